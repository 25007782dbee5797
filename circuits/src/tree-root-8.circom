// SPDX-License-Identifier: GPL-3.0-or-later
pragma circom 2.2.3;

include "circomlib/circuits/poseidon.circom";
include "insert-at-8.circom";

// Computes the root of an 8-ary Merkle tree from a leaf and its Merkle proof. Each node is the Poseidon8 hash of its
// children. A wrong sibling or index gives another root, so the caller must make the root public.
//
// depth: the number of levels above the leaves, at least 1.
// leaf: from AttributeLeaf or ScorecardLeaf, never a free input.
// siblings[level]: the other seven children, in order, from the leaves up. Any field elements.
// index[level]: the path's position among the children, 0..7, enforced by InsertAt8.
// Constraints: 432 per level.
template TreeRoot8(depth) {
    assert(depth >= 1);
    signal input leaf;
    signal input siblings[depth][7];
    signal input index[depth];
    signal output root;

    component place[depth];
    component hash[depth];
    var node = leaf;
    for (var level = 0; level < depth; level++) {
        place[level] = InsertAt8();
        place[level].item <== node;
        place[level].index <== index[level];
        place[level].others <== siblings[level];
        hash[level] = Poseidon(8);
        hash[level].inputs <== place[level].out;
        node = hash[level].out;
    }
    root <== node;
}
