// SPDX-License-Identifier: GPL-3.0-or-later
pragma circom 2.2.3;

include "circomlib/circuits/poseidon.circom";

// Computes the ID of the person that a record is about (its subject): Poseidon3(Ax, Ay, person).
//
// Ax, Ay: the subject's public key. Consent enforces that it's on the curve.
// person: any field element. It's the hash of the identity document that was checked at registration, or 0.
// Constraints: 261.
template SubjectId() {
    signal input Ax;
    signal input Ay;
    signal input person;
    signal output out;

    component hash = Poseidon(3);
    hash.inputs[0] <== Ax;
    hash.inputs[1] <== Ay;
    hash.inputs[2] <== person;
    out <== hash.out;
}
