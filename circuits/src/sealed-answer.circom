// SPDX-License-Identifier: GPL-3.0-or-later
pragma circom 2.2.3;

include "attribute-leaf.circom";
include "budget-nullifier.circom";
include "consent.circom";
include "interval.circom";
include "query.circom";
include "record-meta.circom";
include "seal-answer.circom";
include "subject-id.circom";
include "tree-root-8.circom";
include "valid-at.circom";

// The sealed-answer circuit. A data provider proves that it correctly answered whether one attribute of a record is in
// a range, without revealing the record, the range or the yes/no answer. It proves that:
// 1. the record is a leaf of the Merkle tree with this `root`, and is valid at asOf;
// 2. `query` commits to the statement (attribute, lo, hi, negate, asOf), the subject, the context and the key k;
// 3. the record's subject signed this `query` about this record;
// 4. `nullifier` belongs to one of the record's `budget` uses;
// 5. `cipher` is the answer, encrypted with k: Poseidon2(k, query + answer), where answer is 1 or 0.
//
// The four outputs are the only public signals. Each input's comment gives its range and, in parentheses, the template
// that enforces it. Inputs without a range can be any field element. See docs/protocol/circuits.md.
//
// depth: the number of tree levels above the leaves. tag: the domain separator of consents.
// form: this circuit's 16-bit number. It's packed into the query hash, so that a query is only valid in one circuit.
// Constraints: 9,994 at depth 7.
template SealedAnswer(depth, tag, form) {
    assert(form >= 0 && form < 65536);
    signal input Ax; // the subject's public key, on the curve (Consent)
    signal input Ay;
    signal input person; // hash of the subject's identity document, or 0
    signal input attribute; // the attribute's ID
    signal input value; // the attribute's value, 64 bits (Interval)
    signal input validFrom; // Unix seconds, 40 bits (RecordMeta)
    signal input validUntil; // Unix seconds, 40 bits (RecordMeta)
    signal input budget; // how many queries the record may answer, 16 bits (RecordMeta)
    signal input nk; // the subject's secret nullifier key, which keeps a record's nullifiers unlinkable
    signal input siblings[depth][7]; // the record's Merkle proof
    signal input index[depth]; // its position at each level, 0..7 (TreeRoot8)
    signal input lo; // lower bound, 64 bits (Interval)
    signal input hi; // upper bound, 64 bits (Interval)
    signal input negate; // 1 to ask whether the value is outside the range, else 0 (Interval)
    signal input asOf; // the date that the query is about, in Unix seconds, 40 bits (ValidAt)
    signal input context; // hash of the chain, market, provider, asker, verifier and a nonce
    signal input subjectNonce; // blinds the subject's ID in the query hash
    signal input k; // the asker's one-time key for the answer
    signal input R8x; // the subject's signature (R8, S), with R8 on the curve (Consent)
    signal input R8y;
    signal input S;
    signal input i; // which use of the record this is, 16 bits and below budget (BudgetNullifier)
    signal output cipher;
    signal output nullifier;
    signal output root;
    signal output query;

    // Hash the record, and compute the Merkle root.
    component subject = SubjectId();
    subject.Ax <== Ax;
    subject.Ay <== Ay;
    subject.person <== person;
    component meta = RecordMeta();
    meta.validFrom <== validFrom;
    meta.validUntil <== validUntil;
    meta.budget <== budget;
    component leaf = AttributeLeaf();
    leaf.subjectId <== subject.out;
    leaf.attribute <== attribute;
    leaf.value <== value;
    leaf.meta <== meta.out;
    leaf.nk <== nk;
    component tree = TreeRoot8(depth);
    tree.leaf <== leaf.out;
    tree.siblings <== siblings;
    tree.index <== index;
    root <== tree.root;

    // Evaluate the statement, and hash the query.
    component valid = ValidAt();
    valid.validFrom <== validFrom;
    valid.validUntil <== validUntil;
    valid.asOf <== asOf;
    component statement = Interval();
    statement.value <== value;
    statement.lo <== lo;
    statement.hi <== hi;
    statement.negate <== negate;
    component question = Query();
    question.context <== context;
    question.subjectId <== subject.out;
    question.subjectNonce <== subjectNonce;
    question.person <== person;
    question.topic <== attribute;
    question.params <== lo + hi * (1 << 64) + asOf * (1 << 128) + negate * (1 << 168) + form * (1 << 232);
    question.k <== k;
    query <== question.out;

    // Verify the subject's consent, and compute the nullifier.
    component consent = Consent(tag);
    consent.Ax <== Ax;
    consent.Ay <== Ay;
    consent.R8x <== R8x;
    consent.R8y <== R8y;
    consent.S <== S;
    consent.query <== question.out;
    consent.leaf <== leaf.out;
    component use = BudgetNullifier();
    use.nk <== nk;
    use.topic <== attribute;
    use.validFrom <== validFrom;
    use.i <== i;
    use.budget <== budget;
    nullifier <== use.out;

    component seal = SealAnswer();
    seal.answer <== statement.out;
    seal.k <== k;
    seal.query <== question.out;
    cipher <== seal.out;
}
