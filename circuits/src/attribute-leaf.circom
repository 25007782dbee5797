// SPDX-License-Identifier: GPL-3.0-or-later
pragma circom 2.2.3;

include "circomlib/circuits/poseidon.circom";

// Hashes a record with one attribute into its Merkle leaf: Poseidon5(subjectId, attribute, value, meta, nk). Scorecard
// leaves use Poseidon6 and inner nodes Poseidon8, so none of the three can pass for another.
//
// subjectId: from SubjectId. meta: from RecordMeta. value: 64 bits, enforced by Interval.
// attribute (its ID), nk (the subject's nullifier key): any field elements.
// Constraints: 321.
template AttributeLeaf() {
    signal input subjectId;
    signal input attribute;
    signal input value;
    signal input meta;
    signal input nk;
    signal output out;

    component hash = Poseidon(5);
    hash.inputs[0] <== subjectId;
    hash.inputs[1] <== attribute;
    hash.inputs[2] <== value;
    hash.inputs[3] <== meta;
    hash.inputs[4] <== nk;
    out <== hash.out;
}
