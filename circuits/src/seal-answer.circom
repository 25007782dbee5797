// SPDX-License-Identifier: GPL-3.0-or-later
pragma circom 2.2.3;

include "circomlib/circuits/poseidon.circom";

// Encrypts the answer with the asker's one-time key: Poseidon2(k, query + answer). With k, you compute both hashes and
// compare. Without it, you can't read the answer, or flip it: the ciphertext isn't malleable.
//
// query + 1 may wrap to 0, but still differs from query, so true and false always hash different inputs.
//
// answer: 0 or 1, enforced by the caller.
// k: the key that query commits to. query: from Query.
// Constraints: 240.
template SealAnswer() {
    signal input answer;
    signal input k;
    signal input query;
    signal output out;

    component hash = Poseidon(2);
    hash.inputs[0] <== k;
    hash.inputs[1] <== query + answer;
    out <== hash.out;
}
