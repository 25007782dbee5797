import { bn254 } from "@noble/curves/bn254.js";
import { FIELD_MODULUS } from "./field.ts";
import { verificationKeys } from "./generated/verification-keys.ts";
import type { G1Words, G2Words, VerificationKey, VerificationPoints } from "./internal/verification-key.ts";
import { malleableVerifiers } from "./malleable-verifiers.ts";
import type { Circuit } from "./statement.ts";

/**
 * A Groth16 proof as the contracts take it: `a0, a1, b00, b01, b10, b11, c0, c1`, with B's imaginary parts first.
 * Proofs are malleable, so never use one as an identifier.
 */
export type ProofWords = readonly [bigint, bigint, bigint, bigint, bigint, bigint, bigint, bigint];

/** Public signals of a proof, in the order of the contracts. */
export type Signals = readonly [cipher: bigint, nullifier: bigint, root: bigint, query: bigint];

const G1 = bn254.G1.Point;
const G2 = bn254.G2.Point;
const { Fp, Fp12 } = bn254.fields;

/** Returns this version's development verification key for a circuit. */
export function verificationKeyOf(circuit: Circuit): VerificationKey {
  return verificationKeys[circuit];
}

/**
 * Verifies an untrusted proof offline, in Node or a browser. Like the contracts, it rejects signals outside the field.
 * It also rejects points at infinity, which no honest proof contains. It never throws for invalid numbers.
 *
 * @param signals The public signals, in the contracts' order.
 * @param key Default: that of {@link verificationKeyOf}, or the malleable verifier's.
 */
export async function verifyProof(
  circuit: Circuit,
  proof: ProofWords,
  signals: Signals,
  key?: VerificationPoints,
): Promise<boolean> {
  if (key !== undefined) return checkPairing(proof, signals, key);
  return (
    checkPairing(proof, signals, verificationKeyOf(circuit)) ||
    checkPairing(proof, signals, malleableVerifiers[circuit])
  );
}

function checkPairing(proof: ProofWords, signals: Signals, key: VerificationPoints): boolean {
  if (signals.length !== 4 || signals.some((signal) => signal < 0n || signal >= FIELD_MODULUS)) return false;

  const [a0, a1, b00, b01, b10, b11, c0, c1] = proof;
  const a = parseG1([a0, a1]);
  const b = parseG2([
    [b01, b00],
    [b11, b10],
  ]);
  const c = parseG1([c0, c1]);
  if (a === undefined || b === undefined || c === undefined) return false;

  const [constant, ...bases] = key.signals.map(trustedG1);
  if (constant === undefined || bases.length !== signals.length) return false;
  const inputs = bases.reduce((sum, base, n) => sum.add(base.multiplyUnsafe(signals[n] ?? 0n)), constant);

  const product = bn254.pairingBatch([
    { g1: a.negate(), g2: b },
    { g1: trustedG1(key.alpha), g2: getCachedG2(key.beta) },
    { g1: inputs, g2: getCachedG2(key.gamma) },
    { g1: c, g2: getCachedG2(key.delta) },
  ]);
  return Fp12.eql(product, Fp12.ONE);
}

/** Checks that all points of an untrusted key are in their groups. */
export function isUsableKey({ alpha, beta, gamma, delta, signals }: VerificationPoints): boolean {
  const found = [...[alpha, ...signals].map(parseG1), ...[beta, gamma, delta].map(parseG2)];
  return found.every((point) => point !== undefined);
}

function trustedG1([x, y]: G1Words): InstanceType<typeof G1> {
  return G1.fromAffine({ x, y });
}

function trustedG2([x, y]: G2Words): InstanceType<typeof G2> {
  return G2.fromAffine({ x: { c0: x[0], c1: x[1] }, y: { c0: y[0], c1: y[1] } });
}

/** Caches keys' points. A pairing runs a subgroup check on each new point, which is a quarter of a verification. */
const keyPoints = new WeakMap<G2Words, InstanceType<typeof G2>>();

function getCachedG2(words: G2Words): InstanceType<typeof G2> {
  const point = keyPoints.get(words) ?? trustedG2(words);
  keyPoints.set(words, point);
  return point;
}

/** A point of the curve other than infinity, or undefined. */
function parseG1(words: G1Words): InstanceType<typeof G1> | undefined {
  return words.every(isBaseElement) && words.some((word) => word !== 0n) ? checked(() => trustedG1(words)) : undefined;
}

/** A point of the right subgroup other than infinity, or undefined. */
function parseG2(words: G2Words): InstanceType<typeof G2> | undefined {
  const flat = words.flat();
  return flat.every(isBaseElement) && flat.some((word) => word !== 0n) ? checked(() => trustedG2(words)) : undefined;
}

function isBaseElement(word: bigint): boolean {
  return word >= 0n && word < Fp.ORDER;
}

function checked<P extends { assertValidity(): void }>(make: () => P): P | undefined {
  try {
    const point = make();
    point.assertValidity();
    return point;
  } catch {
    return undefined;
  }
}
