// SPDX-License-Identifier: GPL-3.0-or-later
pragma circom 2.2.3;

include "circomlib/circuits/babyjub.circom";
include "circomlib/circuits/eddsaposeidon.circom";
include "circomlib/circuits/poseidon.circom";

// Proves that the subject consented to this query about this record, with an EdDSA-Poseidon signature (R8, S) by their
// public key A over Poseidon3(tag, query, leaf): S * B8 = R8 + Poseidon5(R8, A, message) * 8 * A.
//
// tag: the domain separator, from circuits.json. No other message that the key signs may start with it.
// A, R8: Baby Jubjub points, enforced here, because circomlib's point addition is only complete on the curve.
// EdDSAPoseidonVerifier rejects keys of small order, and an S that isn't below the subgroup's order.
// query: from Query. leaf: from AttributeLeaf or ScorecardLeaf.
// Constraints: 4,471.
template Consent(tag) {
    signal input Ax;
    signal input Ay;
    signal input R8x;
    signal input R8y;
    signal input S;
    signal input query;
    signal input leaf;

    component keyOnCurve = BabyCheck();
    keyOnCurve.x <== Ax;
    keyOnCurve.y <== Ay;
    component nonceOnCurve = BabyCheck();
    nonceOnCurve.x <== R8x;
    nonceOnCurve.y <== R8y;

    component message = Poseidon(3);
    message.inputs[0] <== tag;
    message.inputs[1] <== query;
    message.inputs[2] <== leaf;

    component signature = EdDSAPoseidonVerifier();
    signature.enabled <== 1;
    signature.Ax <== Ax;
    signature.Ay <== Ay;
    signature.R8x <== R8x;
    signature.R8y <== R8y;
    signature.S <== S;
    signature.M <== message.out;
}
