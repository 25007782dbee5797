// SPDX-License-Identifier: GPL-3.0-or-later
pragma circom 2.2.3;

// Inserts item among seven others, so that out[index] is item, and the others keep their order.
//
// item, others: any field elements.
// index: 0..7, enforced here by its one-hot encoding.
// Constraints: 30.
template InsertAt8() {
    signal input item;
    signal input index;
    signal input others[7];
    signal output out[8];

    // hot is the one-hot encoding of index: each entry is 0 or 1, they sum to 1, and the 1 is at position index.
    signal hot[8];
    var ones = 0;
    var position = 0;
    for (var i = 0; i < 8; i++) {
        hot[i] <-- index == i ? 1 : 0;
        hot[i] * (hot[i] - 1) === 0;
        ones += hot[i];
        position += hot[i] * i;
    }
    ones === 1;
    position === index;

    // out[i] is others[i] if i < index, item if i == index, and others[i - 1] if i > index.
    var left = 1;
    var right = 0;
    signal kept[7];
    signal placed[8];
    signal moved[7];
    for (var i = 0; i < 8; i++) {
        left -= hot[i];
        placed[i] <== hot[i] * item;
        var sum = placed[i];
        if (i < 7) {
            kept[i] <== left * others[i];
            sum += kept[i];
        }
        if (i > 0) {
            moved[i - 1] <== right * others[i - 1];
            sum += moved[i - 1];
        }
        right += hot[i];
        out[i] <== sum;
    }
}
