// SPDX-License-Identifier: GPL-3.0-or-later
pragma circom 2.2.3;

include "assert-bits.circom";
include "is-at-least.circom";

// Outputs whether lo <= value <= hi, inverted if negate is 1. That covers <, <=, ==, !=, >=, >, between and outside.
//
// value, lo, hi: 64 bits each, enforced here. If lo > hi, the interval is empty but the proof is still valid, so
// the answer's reader must reject such a statement.
// negate: 0 or 1, enforced here.
// out: 0 or 1.
// Constraints: 325.
template Interval() {
    signal input value;
    signal input lo;
    signal input hi;
    signal input negate;
    signal output out;

    component valueBits = AssertBits(64);
    valueBits.in <== value;
    component loBits = AssertBits(64);
    loBits.in <== lo;
    component hiBits = AssertBits(64);
    hiBits.in <== hi;
    negate * (negate - 1) === 0;

    component fromLo = IsAtLeast(64);
    fromLo.a <== value;
    fromLo.b <== lo;
    component toHi = IsAtLeast(64);
    toHi.a <== hi;
    toHi.b <== value;

    signal inside;
    inside <== fromLo.out * toHi.out;
    out <== inside + negate - 2 * inside * negate;
}
