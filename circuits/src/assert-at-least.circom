// SPDX-License-Identifier: GPL-3.0-or-later
pragma circom 2.2.3;

include "assert-bits.circom";

// Proves b <= a, by range-checking a - b to n bits. If a < b, the difference wraps to above p - 2^n, and fails.
//
// n: 1..251.
// a, b: n bits each, enforced by the caller (AssertBits).
// Constraints: n.
template AssertAtLeast(n) {
    assert(n >= 1 && n <= 251);
    signal input a;
    signal input b;

    component difference = AssertBits(n);
    difference.in <== a - b;
}
