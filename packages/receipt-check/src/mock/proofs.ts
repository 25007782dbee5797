// Proofs for tests. Anyone who knows a trusted setup's secrets can prove anything. Here they're public, so a test gets
// a proof in a millisecond while the real verification still runs.
import { bn254 } from "@noble/curves/bn254.js";
import type { ProofWords, Signals } from "../verify.ts";

const G1 = bn254.G1.Point;
const G2 = bn254.G2.Point;

/** The secrets; gamma and delta are 1. */
const ALPHA = 2n;
const BETA = 3n;
/** For the constant and each public signal. */
const SIGNALS = [5n, 7n, 11n, 13n, 17n] as const;

function toG1(secret: bigint): readonly [string, string, "1"] {
  const { x, y } = G1.BASE.multiply(secret).toAffine();
  return [`${x}`, `${y}`, "1"];
}

function toG2(secret: bigint): readonly [readonly [string, string], readonly [string, string], readonly ["1", "0"]] {
  const { x, y } = G2.BASE.multiply(secret).toAffine();
  return [
    [`${x.c0}`, `${x.c1}`],
    [`${y.c0}`, `${y.c1}`],
    ["1", "0"],
  ];
}

/** The verification key of these proofs, in the form that a ceremony publishes. */
export function mockVerificationKey(): object {
  return {
    protocol: "groth16",
    curve: "bn128",
    nPublic: SIGNALS.length - 1,
    vk_alpha_1: toG1(ALPHA),
    vk_beta_2: toG2(BETA),
    vk_gamma_2: toG2(1n),
    vk_delta_2: toG2(1n),
    IC: SIGNALS.map(toG1),
  };
}

/** Forges a proof for any public signals. */
export function mockProof(signals: Signals): ProofWords {
  const inputs = signals.reduce((sum, signal, n) => sum + signal * (SIGNALS[n + 1] ?? 0n), SIGNALS[0]);
  // With A and B the generators, e(A, B) = e(alpha, beta) · e(inputs, 1) · e(C, 1) leaves one C.
  const rest = bn254.fields.Fr.create(1n - ALPHA * BETA - inputs);
  const a = G1.BASE.toAffine();
  const b = G2.BASE.toAffine();
  const c = G1.BASE.multiply(rest).toAffine();
  return [a.x, a.y, b.x.c1, b.x.c0, b.y.c1, b.y.c0, c.x, c.y];
}
