import { FatalError } from "@quorate/core";
import type { Hex } from "viem";
import * as z from "zod/mini";
import { codeHashes } from "./generated/code-hashes.ts";
import { parseWith, word } from "./internal/json.ts";
import type { VerificationPoints } from "./internal/verification-key.ts";
import { malleableVerifiers } from "./malleable-verifiers.ts";
import type { Circuit } from "./statement.ts";
import { isUsableKey, verificationKeyOf } from "./verify.ts";

/** Code hashes of the trusted verifiers, by circuit. */
export type KnownVerifiers = Readonly<Record<Circuit, readonly Hex[]>>;

/**
 * A trusted setup's verification keys, by circuit, or by the verifier's code hash if a circuit has several.
 * {@link parseVerificationKey} reads them from the published file.
 */
export type VerificationKeys = Readonly<Partial<Record<Circuit, VerificationPoints>>> &
  Readonly<Record<Hex, VerificationPoints>>;

/**
 * Code hashes of the development verifiers: the current ones first, then the malleable ones. Anyone can forge proofs
 * for them, so they're only for local chains and testnets.
 */
export const developmentVerifiers: KnownVerifiers = {
  "sealed-answer": [codeHashes["sealed-answer"], malleableVerifiers["sealed-answer"].codeHash],
  scorecard: [codeHashes.scorecard, malleableVerifiers.scorecard.codeHash],
};

/**
 * Looks up a verifier's verification key. Undefined for an unknown verifier.
 *
 * @param codeHash The verifier's code hash, as in quotes and receipts.
 * @param named Keys that take precedence over the development keys.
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
  return wanted === malleableVerifiers[circuit].codeHash ? malleableVerifiers[circuit] : undefined;
}

/**
 * Checks whether a verifier's ciphertexts can't be altered without the answer key. Those that can mean nothing without
 * their proof.
 */
export function isNonMalleable(circuit: Circuit, codeHash: Hex): boolean {
  return codeHash.toLowerCase() !== malleableVerifiers[circuit].codeHash;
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
  contributors: z.optional(z.array(z.string())),
});

/**
 * Parses the verification keys in a settings file.
 *
 * @param published The published JSON files, by circuit or verifier code hash.
 * @throws FatalError `VERIFICATION_KEY_INVALID`.
 */
export function parseVerificationKeys(published: Readonly<Record<string, unknown>> = {}): VerificationKeys {
  return Object.fromEntries(Object.entries(published).map(([name, json]) => [name, parseVerificationKey(json)]));
}

/**
 * Parses a trusted setup's verification key: the `verification-key.json` that snarkjs exports.
 *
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
    ...(key.contributors && { contributors: key.contributors }),
  };
  if (isUsableKey(points)) return points;
  throw new FatalError("VERIFICATION_KEY_INVALID", "The verification key has a point that isn't on its curve.");
}
