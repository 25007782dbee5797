// SPDX-License-Identifier: GPL-3.0-or-later
pragma circom 2.2.3;

include "assert-bits.circom";
include "circomlib/circuits/poseidon.circom";

// Proves i < budget, and outputs the nullifier for use i of a record: Poseidon4(nk, topic, validFrom, i). The market
// accepts each nullifier once per provider, so a record can answer at most `budget` queries.
//
// nk (the secret nullifier key), topic (the attribute or schema), validFrom: the same values as in the leaf.
// i: 16 bits, enforced here. budget: 16 bits, enforced by RecordMeta. A budget of 0 has no valid i.
// Constraints: 329.
template BudgetNullifier() {
    signal input nk;
    signal input topic;
    signal input validFrom;
    signal input i;
    signal input budget;
    signal output out;

    component indexBits = AssertBits(16);
    indexBits.in <== i;
    // If i >= budget, then budget - 1 - i wraps to a field element near p, which fails this range check.
    component left = AssertBits(16);
    left.in <== budget - 1 - i;

    component hash = Poseidon(4);
    hash.inputs[0] <== nk;
    hash.inputs[1] <== topic;
    hash.inputs[2] <== validFrom;
    hash.inputs[3] <== i;
    out <== hash.out;
}
