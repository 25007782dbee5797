import assert from "node:assert/strict";
import { readFileSync } from "node:fs";
import { test } from "node:test";
import { bn254 } from "@noble/curves/bn254.js";
import { assertCode, testHash } from "@quorate/testkit";
import type { Hex } from "viem";
import { FIELD_MODULUS } from "./field.ts";
import { malleableVerifiers } from "./malleable-verifiers.ts";
import { mockProof, mockVerificationKey } from "./mock/proofs.ts";
import { developmentVerifiers, isNonMalleable, parseVerificationKey, verificationKeyFor } from "./verifiers.ts";
import { type ProofWords, type Signals, verificationKeyOf, verifyProof } from "./verify.ts";

const key = parseVerificationKey(mockVerificationKey());
const signals: Signals = [0n, 1n, 2n, FIELD_MODULUS - 1n];
const proof = mockProof(signals);

function verify(words: readonly bigint[], inputs: readonly bigint[] = signals, points = key): Promise<boolean> {
  return verifyProof("scorecard", words as ProofWords, inputs as Signals, points);
}

test("a signal must be in the field, and not just equal to the right one modulo it", async () => {
  assert.equal(await verify(proof), true);
  assert.equal(await verify(proof, signals.with(0, FIELD_MODULUS)), false);
  assert.equal(await verify(proof, signals.with(3, -1n)), false);
});

test("a proof has four signals, and its key a point for each", async () => {
  const longer = { ...key, signals: [...key.signals, key.alpha] };
  assert.equal(await verify(proof, [...signals, 0n], longer), false);
  assert.equal(await verify(proof, signals, longer), false);
});

test("each point of a proof must be on its curve, reduced, and not at infinity", async () => {
  const { ORDER } = bn254.fields.Fp;
  for (const [start, end] of [
    [0, 2],
    [2, 6],
    [6, 8],
  ] as const) {
    assert.equal(await verify([...proof].fill(0n, start, end)), false);
    for (const offset of [1n, ORDER, -ORDER])
      assert.equal(await verify(proof.with(start, proof[start] + offset)), false);
  }
});

test("a published key keeps its contributors, and is refused with a point off its curve", async () => {
  assert.deepEqual(parseVerificationKey({ ...mockVerificationKey(), contributors: ["Ada"] }).contributors, ["Ada"]);

  const published = { ...mockVerificationKey(), vk_alpha_1: ["1", "1", "1"] };
  await assertCode(() => parseVerificationKey(published), "VERIFICATION_KEY_INVALID");
});

test("a verifier's key is the one for its code hash, then for its circuit, then the built-in one", () => {
  const [current, first] = developmentVerifiers.scorecard as [Hex, Hex];
  const named = { [first]: key, scorecard: { ...key } };
  assert.equal(verificationKeyFor("scorecard", first, named), key);
  assert.equal(verificationKeyFor("scorecard", current, named), named.scorecard);

  const builtIn = [current, first, testHash(1)].map((hash) => verificationKeyFor("scorecard", hash));
  assert.deepEqual(builtIn, [verificationKeyOf("scorecard"), malleableVerifiers.scorecard, undefined]);
  assert.deepEqual([isNonMalleable("scorecard", current), isNonMalleable("scorecard", first)], [true, false]);
});

test("without a key, a proof is verified with the development keys", async () => {
  const vectors = JSON.parse(readFileSync(new URL("../../../test/vectors/proofs.json", import.meta.url), "utf8"));
  const [real] = vectors.questions;
  assert.equal(await verifyProof(real.circuit, real.proof.map(BigInt), real.signals.map(BigInt)), true);
});
