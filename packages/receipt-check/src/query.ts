import { FatalError } from "@quorate/core";
import { type Address, encodeAbiParameters, keccak256 } from "viem";
import { assertField, FIELD_MODULUS, hash } from "./field.ts";

/** Bits of a question's nonce. */
export const NONCE_BITS = 128n;
/** Bits of answer keys and subject nonces. */
export const SECRET_BITS = 248n;

/** The parties, market and verifier contract of a query. */
export type QueryContext = {
  readonly chainId: number;
  /** The query market. */
  readonly market: Address;
  readonly provider: Address;
  readonly asker: Address;
  readonly verifier: Address;
  /** 128 random bits. */
  readonly nonce: bigint;
};

/** Computes the hash that binds a query to its chain, market, data provider, asker and verifier. */
export function contextOf({ chainId, market, provider, asker, verifier, nonce }: QueryContext): bigint {
  assertBits(nonce, NONCE_BITS, "The nonce");
  const types = ["uint256", "address", "address", "address", "address", "uint256"].map((type) => ({ type }));
  const encoded = encodeAbiParameters(types, [BigInt(chainId), market, provider, asker, verifier, nonce]);
  return BigInt(keccak256(encoded)) >> 8n;
}

/**
 * Computes a query's blinded reference to its subject.
 *
 * @param subjectId From `subjectIdOf`.
 * @param subjectNonce 248 random bits.
 */
export function subjectRefOf(subjectId: bigint, subjectNonce: bigint): bigint {
  return hash(subjectId, assertBits(subjectNonce, SECRET_BITS, "The subject nonce"));
}

/** Hashes an answer key. A query commits to this hash. */
export function keyHashOf(k: bigint): bigint {
  return hash(assertBits(k, SECRET_BITS, "The answer key"));
}

/** Parts of a query. */
export type QueryParts = {
  /** From {@link contextOf}. */
  readonly context: bigint;
  /** From {@link subjectRefOf}. */
  readonly subjectRef: bigint;
  readonly person: bigint;
  /** From the encoded statement. */
  readonly topic: bigint;
  /** From the encoded statement. */
  readonly params: bigint;
  /** From {@link keyHashOf}. */
  readonly keyHash: bigint;
};

/** Computes the query commitment that goes on chain. */
export function queryOf({ context, subjectRef, person, topic, params, keyHash }: QueryParts): bigint {
  return hash(context, subjectRef, person, topic, params, keyHash);
}

/** Encrypts an answer. Without the answer key `k`, nobody can produce the ciphertext of the opposite answer. */
export function cipherOf(answer: boolean, k: bigint, query: bigint): bigint {
  return hash(k, (assertField(query, "The query") + (answer ? 1n : 0n)) % FIELD_MODULUS);
}

/** Options of {@link openCipher}. */
export type OpenCipherOptions = {
  /**
   * Whether this ciphertext's proof was verified. If so, malleable ciphertexts are accepted too: there, true is false
   * plus one. Default: false.
   */
  readonly isProven?: boolean | undefined;
};

/**
 * Decrypts an answer with the answer key `k`.
 *
 * @throws FatalError `ANSWER_UNREADABLE` if the key is for another query, or the ciphertext was modified.
 */
export function openCipher(
  cipher: bigint,
  k: bigint,
  query: bigint,
  { isProven = false }: OpenCipherOptions = {},
): boolean {
  assertField(cipher, "The cipher");
  const no = cipherOf(false, k, query);
  if (cipher === no) return false;
  if (cipher === cipherOf(true, k, query)) return true;
  if (isProven && cipher === (no + 1n) % FIELD_MODULUS) return true;
  throw new FatalError(
    "ANSWER_UNREADABLE",
    "The answer can't be decrypted. Its key or question is wrong, or someone changed it.",
    { docsPath: "protocol/circuits.md#the-sealed-answer" },
  );
}

/**
 * Rejects a number that has more than `bits` bits.
 *
 * @param name Names the value in the error, since the value may be secret.
 * @throws FatalError `RANDOM_OUT_OF_RANGE`.
 */
function assertBits(value: bigint, bits: bigint, name: string): bigint {
  if (value >= 0n && value >> bits === 0n) return value;
  throw new FatalError("RANDOM_OUT_OF_RANGE", `${name} has more than ${bits} bits. Make it with this library.`, {
    details: { name },
  });
}
