import assert from "node:assert/strict";
import { test } from "node:test";
import {
  cipherOf,
  contextOf,
  FIELD_MODULUS,
  hash,
  keyHashOf,
  openCipher,
} from "@quorate/receipt-check/internal/questions";
import { assertCode } from "@quorate/testkit";
import { keccak256, toBytes } from "viem";
import {
  CONSENT_TAG,
  generateAnswerKey,
  generateNonce,
  generateSubjectNonce,
  nullifierOf,
  type Question,
  queryOfQuestion,
} from "./query.ts";
import { subjectFromSecret } from "./subject.ts";
import { ASKER, buildProofParameters, income, PERSON, PROVIDER } from "./testing/fixture.ts";

const { question } = buildProofParameters();

test("every field of a question changes its query, which needs only the answer key's hash", () => {
  const query = queryOfQuestion(question);
  const { k, ...rest } = question;
  assert.equal(queryOfQuestion({ ...rest, keyHash: keyHashOf(k) }), query);
  const changes: readonly Partial<Question>[] = [
    { chainId: 1 },
    { market: ASKER },
    { provider: ASKER },
    { asker: PROVIDER },
    { verifier: ASKER },
    { nonce: 100n },
    { subjectKey: subjectFromSecret(new Uint8Array(32), PROVIDER).publicKey },
    { subjectNonce: 1n },
    { person: PERSON + 1n },
    { k: 1n },
    { statement: income({ relation: "at-least", value: "100000.01" }) },
    { statement: income({ relation: "less-than", value: "100000" }) },
    { statement: { ...question.statement, asOf: question.statement.asOf + 1 } },
  ];
  const queries = changes.map((change) => queryOfQuestion({ ...question, ...change }));
  assert.equal(new Set([query, ...queries]).size, changes.length + 1);
  assert.ok(contextOf(question) >> 248n === 0n);
});

test("rejects oversized numbers and invalid keys", async () => {
  for (const change of [{ nonce: 1n << 128n }, { nonce: -1n }, { subjectNonce: 1n << 248n }, { k: 1n << 248n }]) {
    await assertCode(() => queryOfQuestion({ ...question, ...change }), "RANDOM_OUT_OF_RANGE");
  }
  await assertCode(() => queryOfQuestion({ ...question, person: FIELD_MODULUS }), "FIELD_OVERFLOW");
  await assertCode(() => queryOfQuestion({ ...question, subjectKey: [0n, 1n] }), "SUBJECT_KEY_INVALID");
});

test("an answer decrypts only with its key and query", async () => {
  const query = queryOfQuestion(question);
  for (const answer of [true, false]) {
    const cipher = cipherOf(answer, question.k, query);
    assert.equal(openCipher(cipher, question.k, query), answer);
    await assertCode(() => openCipher(cipher, question.k + 1n, query), "ANSWER_UNREADABLE");
    await assertCode(() => openCipher(cipher, question.k, query + 2n), "ANSWER_UNREADABLE");
    await assertCode(() => openCipher(cipher + FIELD_MODULUS, question.k, query), "FIELD_OVERFLOW");
  }
});

test("a ciphertext is non-malleable: adding or subtracting one makes it unreadable", async () => {
  for (const query of [queryOfQuestion(question), 0n, FIELD_MODULUS - 1n]) {
    for (const answer of [true, false]) {
      for (const step of [1n, FIELD_MODULUS - 1n]) {
        const changed = (cipherOf(answer, question.k, query) + step) % FIELD_MODULUS;
        await assertCode(() => openCipher(changed, question.k, query), "ANSWER_UNREADABLE");
      }
    }
    assert.notEqual(cipherOf(true, question.k, query), cipherOf(false, question.k, query));
  }
});

test("a malleable ciphertext from the first release decrypts once its proof is verified", async () => {
  const query = queryOfQuestion(question);
  const pad = hash(question.k, query);
  await assertCode(() => openCipher(pad + 1n, question.k, query), "ANSWER_UNREADABLE");
  const open = (cipher: bigint) => openCipher(cipher, question.k, query, { isProven: true });
  assert.deepEqual([open(pad), open(pad + 1n)], [false, true]);
  await assertCode(() => open(pad + 2n), "ANSWER_UNREADABLE");
});

test("random values are fresh and have the right size", () => {
  for (const [make, bits] of [
    [generateAnswerKey, 248n],
    [generateNonce, 128n],
    [generateSubjectNonce, 248n],
  ] as const) {
    const numbers = Array.from({ length: 50 }, make);
    assert.equal(new Set(numbers).size, numbers.length);
    assert.ok(numbers.every((number) => number >= 0n && number >> bits === 0n));
    assert.ok(numbers.some((number) => number >> (bits - 8n) !== 0n));
  }
});

test("each use, record and topic has its own nullifier", () => {
  const parts = { nk: 5n, nullifierTopic: 6n, validFrom: 7, i: 0 };
  const all = [
    parts,
    { ...parts, i: 1 },
    { ...parts, validFrom: 8 },
    { ...parts, nullifierTopic: 7n },
    { ...parts, nk: 6n },
  ];
  assert.equal(new Set(all.map(nullifierOf)).size, all.length);
});

test("the consent tag is derived from its domain string", () => {
  assert.equal(BigInt(keccak256(toBytes("quorate/consent/v1"))) >> 8n, CONSENT_TAG);
});
