// SPDX-License-Identifier: GPL-3.0-or-later
pragma circom 2.2.3;

include "assert-bits.circom";

// Packs a record's validity period and budget: validFrom | validUntil << 40 | budget << 80.
//
// validFrom, validUntil: Unix seconds, 40 bits each, enforced here.
// budget: how many queries the record may answer, 16 bits, enforced here.
// out: 96 bits. The range checks make the packing unambiguous.
// Constraints: 96.
template RecordMeta() {
    signal input validFrom;
    signal input validUntil;
    signal input budget;
    signal output out;

    component fromBits = AssertBits(40);
    fromBits.in <== validFrom;
    component untilBits = AssertBits(40);
    untilBits.in <== validUntil;
    component budgetBits = AssertBits(16);
    budgetBits.in <== budget;
    out <== validFrom + validUntil * (1 << 40) + budget * (1 << 80);
}
