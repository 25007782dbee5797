// SPDX-License-Identifier: GPL-3.0-or-later
pragma circom 2.2.3;

include "circomlib/circuits/bitify.circom";

// Proves 0 <= in < 2^n. Every value passes this range check before it's compared or packed, because comparisons and
// packing are unsound for field elements that are wider than expected.
//
// n: 1..252, so that 2^n is below the modulus, and the bit decomposition is unique.
// in: any field element. Its range is enforced here.
// Constraints: n.
template AssertBits(n) {
    assert(n >= 1 && n <= 252);
    signal input in;

    component bits = Num2Bits(n);
    bits.in <== in;
}
