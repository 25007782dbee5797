import { FatalError } from "@quorate/core";
import { type Address, encodeAbiParameters, keccak256 } from "viem";
import { assertField, FIELD_MODULUS, hash } from "./field.ts";

/** Bits of a question's nonce. */
export const NONCE_BITS = 128n;
/** Bits of answer keys and subject nonces. */
export const SECRET_BITS = 248n;

/** Who asks whom, where, and which contract judges the proof. */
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

/**
 * Number that binds a query to chain, market, provider, asker and verifier.
 *
 * @param context Who asks whom, where.
 */
export function contextOf({ chainId, market, provider, asker, verifier, nonce }: QueryContext): bigint {
  assertBits(nonce, NONCE_BITS, "The nonce");
  const types = ["uint256", "address", "address", "address", "address", "uint256"].map((type) => ({ type }));
  const encoded = encodeAbiParameters(types, [BigInt(chainId), market, provider, asker, verifier, nonce]);
  return BigInt(keccak256(encoded)) >> 8n;
}

/**
 * Blinded name of a subject in a query.
 *
 * @param subjectId From `subjectIdOf`.
 * @param subjectNonce 248 random bits.
 */
export function subjectRefOf(subjectId: bigint, subjectNonce: bigint): bigint {
  return hash(subjectId, assertBits(subjectNonce, SECRET_BITS, "The subject nonce"));
}

/**
 * Hash of an answer key, which a query commits to.
 *
 * @param k Answer key.
 */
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
  /** Of the encoded statement. */
  readonly topic: bigint;
  /** Of the encoded statement. */
  readonly params: bigint;
  /** From {@link keyHashOf}. */
  readonly keyHash: bigint;
};

/**
 * The query that the chain sees.
 *
 * @param parts Field elements.
 */
export function queryOf({ context, subjectRef, person, topic, params, keyHash }: QueryParts): bigint {
  return hash(context, subjectRef, person, topic, params, keyHash);
}

/**
 * Seals an answer. Nobody without the key can make the cipher of the other answer.
 *
 * @param answer True or false.
 * @param k Answer key.
 * @param query The query that commits to the key.
 */
export function cipherOf(answer: boolean, k: bigint, query: bigint): bigint {
  return hash(k, (assertField(query, "The query") + (answer ? 1n : 0n)) % FIELD_MODULUS);
}

/** What {@link openCipher} may rely on. */
export type OpenCipherOptions = {
  /**
   * Whether the proof of this very cipher was verified. Then ciphers of the first release are read as well: there true
   * was false plus one, so that anybody could change one into the other. False unless given.
   */
  readonly isProven?: boolean | undefined;
};

/**
 * Opens an answer.
 *
 * @param cipher From the chain.
 * @param k Answer key.
 * @param query The query that commits to the key.
 * @param options Whether its proof was verified.
 * @throws FatalError `ANSWER_UNREADABLE` when the key is not of this query, or the cipher was changed.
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
 * Refuses a number that has too many bits.
 *
 * @param value Number, maybe a secret.
 * @param bits Most bits.
 * @param name For the message.
 * @throws FatalError `RANDOM_OUT_OF_RANGE`.
 */
export function assertBits(value: bigint, bits: bigint, name: string): bigint {
  if (value >= 0n && value >> bits === 0n) return value;
  throw new FatalError("RANDOM_OUT_OF_RANGE", `${name} has more than ${bits} bits. Make it with this library.`, {
    details: { name },
  });
}
