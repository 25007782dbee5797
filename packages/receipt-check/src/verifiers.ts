import { FatalError } from "@quorate/core";
import type { Hex } from "viem";
import * as z from "zod/mini";
import { codeHashes } from "./generated/code-hashes.ts";
import { parseWith, word } from "./internal/json.ts";
import { releasedVerifiers } from "./internal/released-verifiers.ts";
import type { VerificationPoints } from "./internal/verification-key.ts";
import type { Circuit } from "./statement.ts";
import { isUsableKey, verificationKeyOf } from "./verify.ts";

/** Code hashes of the verifiers that are trusted, by circuit. */
export type KnownVerifiers = Readonly<Record<Circuit, readonly Hex[]>>;

/**
 * Verification keys of a ceremony: by circuit, or by the code hash of the verifier where a circuit has several.
 * {@link parseVerificationKey} reads them from the published file.
 */
export type VerificationKeys = Readonly<Partial<Record<Circuit, VerificationPoints>>> &
  Readonly<Record<Hex, VerificationPoints>>;

/**
 * Code hashes of the verifiers for development that this version reads: its own first, then that of the first release.
 * Anybody can forge proofs for them, and they stand on local chains only.
 */
export const developmentVerifiers: KnownVerifiers = {
  "sealed-answer": [codeHashes["sealed-answer"], releasedVerifiers["sealed-answer"].codeHash],
  scorecard: [codeHashes.scorecard, releasedVerifiers.scorecard.codeHash],
};

/**
 * The key that the proofs of a verifier are held against.
 *
 * @param circuit Circuit of the verifier.
 * @param codeHash Hash of the verifier's code, as quotes and receipts name it.
 * @param named Keys that come before those for development.
 * @returns Undefined for a verifier that neither the caller nor this version knows.
 */
export function verificationKeyFor(
  circuit: Circuit,
  codeHash: Hex,
  named: VerificationKeys | undefined = undefined,
): VerificationPoints | undefined {
  const wanted = codeHash.toLowerCase();
  const [, ofVerifier] = Object.entries(named ?? {}).find(([name]) => name.toLowerCase() === wanted) ?? [];
  if (ofVerifier !== undefined) return ofVerifier;
  if (named?.[circuit] !== undefined) return named[circuit];
  if (wanted === codeHashes[circuit]) return verificationKeyOf(circuit);
  return wanted === releasedVerifiers[circuit].codeHash ? releasedVerifiers[circuit] : undefined;
}

/**
 * Whether a cipher under a verifier can be changed by nobody who lacks the answer key. Those of the first release are
 * worth something with their proof alone.
 *
 * @param circuit Circuit of the verifier.
 * @param codeHash Hash of the verifier's code.
 */
export function isNonMalleable(circuit: Circuit, codeHash: Hex): boolean {
  return codeHash.toLowerCase() !== releasedVerifiers[circuit].codeHash;
}

const g1 = z.tuple([word, word, z.literal("1")]);
const pair = z.tuple([word, word]);
const g2 = z.tuple([pair, pair, z.tuple([z.literal("1"), z.literal("0")])]);
const publishedKey = z.object({
  protocol: z.literal("groth16"),
  curve: z.literal("bn128"),
  nPublic: z.literal(4),
  vk_alpha_1: g1,
  vk_beta_2: g2,
  vk_gamma_2: g2,
  vk_delta_2: g2,
  IC: z.array(g1).check(z.length(5)),
});

/**
 * Reads the keys of a file of settings.
 *
 * @param published Published files as JSON, by circuit or code hash of a verifier.
 * @throws FatalError `VERIFICATION_KEY_INVALID`.
 */
export function parseVerificationKeys(published: Readonly<Record<string, unknown>> = {}): VerificationKeys {
  return Object.fromEntries(Object.entries(published).map(([name, json]) => [name, parseVerificationKey(json)]));
}

/**
 * Reads a verification key as a ceremony publishes it: the `verification-key.json` that snarkjs exports.
 *
 * @param json Parsed JSON.
 * @throws FatalError `VERIFICATION_KEY_INVALID`.
 */
export function parseVerificationKey(json: unknown): VerificationPoints {
  const key = parseWith(publishedKey, json, "VERIFICATION_KEY_INVALID", "The verification key is malformed");
  const one = ([x, y]: z.infer<typeof g1>): readonly [bigint, bigint] => [x, y];
  const two = ([x, y]: z.infer<typeof g2>): VerificationPoints["beta"] => [x, y];
  const points: VerificationPoints = {
    alpha: one(key.vk_alpha_1),
    beta: two(key.vk_beta_2),
    gamma: two(key.vk_gamma_2),
    delta: two(key.vk_delta_2),
    signals: key.IC.map(one),
  };
  if (isUsableKey(points)) return points;
  throw new FatalError("VERIFICATION_KEY_INVALID", "The verification key has a point that isn't on its curve.");
}

/** @deprecated Use {@link isNonMalleable}. */
export const isCipherFirm: typeof isNonMalleable = isNonMalleable;
