import { bn254 } from "@noble/curves/bn254.js";
import { FIELD_MODULUS } from "./field.ts";
import { verificationKeys } from "./generated/verification-keys.ts";
import { releasedVerifiers } from "./internal/released-verifiers.ts";
import type { G1Words, G2Words, VerificationKey, VerificationPoints } from "./internal/verification-key.ts";
import type { Circuit } from "./statement.ts";

/**
 * A Groth16 proof as the contracts take it: `a0, a1, b00, b01, b10, b11, c0, c1`, the coordinates of B with the
 * imaginary part first. Never an id: another proof with the same signals is easily made of it.
 */
export type ProofWords = readonly [bigint, bigint, bigint, bigint, bigint, bigint, bigint, bigint];

/** Public signals of a proof, in the order of the contracts. */
export type Signals = readonly [cipher: bigint, nullifier: bigint, root: bigint, query: bigint];

const G1 = bn254.G1.Point;
const G2 = bn254.G2.Point;
const { Fp, Fp12 } = bn254.fields;

/** Key that proofs of a circuit verify under: the one for development that this version ships. */
export function verificationKeyOf(circuit: Circuit): VerificationKey {
  return verificationKeys[circuit];
}

/**
 * Verifies a proof without a chain, in browsers as well. As the contracts, it refuses signals that are no field
 * elements; stricter than these, also points at infinity, which no honest proof holds.
 *
 * @param circuit Circuit that it shall be of.
 * @param proof From anybody.
 * @param signals Public signals in the order of the contracts, from anybody.
 * @param key Verification key; unless given, the one of {@link verificationKeyOf} or that of the first release.
 * @returns Whether it is valid; never throws for numbers.
 * @see Groth, "On the Size of Pairing-Based Non-interactive Arguments", 2016
 */
export async function verifyProof(
  circuit: Circuit,
  proof: ProofWords,
  signals: Signals,
  key?: VerificationPoints,
): Promise<boolean> {
  if (key !== undefined) return checkPairing(proof, signals, key);
  return (
    checkPairing(proof, signals, verificationKeyOf(circuit)) || checkPairing(proof, signals, releasedVerifiers[circuit])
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

/**
 * Whether all points of a key lie where they have to.
 *
 * @param key From anywhere.
 */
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

/** Points of keys. A pairing checks each new point for its subgroup, which is a quarter of a verification. */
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
