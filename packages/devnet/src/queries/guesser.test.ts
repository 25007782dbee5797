import assert from "node:assert/strict";
import { test } from "node:test";
import { cipherOf, hash } from "@quorate/proofs/internal";
import { guess, type Knowledge } from "./guesser.ts";

const knowledge: Knowledge = {
  persons: [11n, 12n],
  subjects: [{ key: [21n, 22n], person: 11n }],
  topics: [31n],
  params: [41n],
  values: [51n],
  metas: [61n],
};
const subjectId = hash(21n, 22n, 11n);

test("finds nothing if all secrets are random", async () => {
  const [k, query] = [999_999n, 888_888n];
  const words = new Set([query, cipherOf(true, k, query), hash(k), hash(subjectId, 777_777n)]);
  assert.deepEqual(await guess(knowledge, words, [{ query, cipher: cipherOf(true, k, query) }]), []);
});

for (const [what, word] of [
  ["a person", 12n],
  ["the hash of a person", hash(12n)],
  ["an attribute, schema or program", 31n],
  ["the parameters of a statement", 41n],
  ["a subject", subjectId],
  ["the reference of a subject", hash(subjectId, 0n)],
  ["a nullifier", hash(subjectId, 31n, 0n, 2n)],
  ["a leaf", hash(subjectId, 31n, 51n, 61n, 0n)],
  ["a query", hash(0n, hash(subjectId, 0n), 11n, 31n, 41n, hash(0n))],
] as const) {
  test(`finds ${what} that has no secret in it`, async () => {
    assert.deepEqual(await guess(knowledge, new Set([word]), []), [{ what, word }]);
  });
}

test("decrypts an answer whose key is a known number", async () => {
  const query = 888_888n;
  const cipher = cipherOf(false, 12n, query);
  const hits = await guess(knowledge, new Set([query, cipher]), [{ query, cipher }]);
  assert.deepEqual(hits, [{ what: "an answer", word: 12n }]);
});
