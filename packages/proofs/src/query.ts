import { FatalError } from "@quorate/core";
import {
  assertField,
  contextOf,
  encodeStatement,
  hash,
  keyHashOf,
  NONCE_BITS,
  type QueryContext,
  queryOf,
  SECRET_BITS,
  type Statement,
  subjectRefOf,
} from "@quorate/receipt-check/internal/questions";
import { isPublicKey, type PublicKey, subjectIdOf } from "./subject.ts";

/** The domain separator of consents: the first 31 bytes of `keccak256("quorate/consent/v1")`. */
export const CONSENT_TAG = 208876146933108880334822937997292221358453683056084102763631729319135506915n;

/** Everything that a query commits to, except the answer key. */
export type OpeningWithoutKey = QueryContext & {
  readonly subjectKey: PublicKey;
  /** 248 random bits. */
  readonly subjectNonce: bigint;
  /** From `personOf`, or 0 for a record without an identity document. */
  readonly person: bigint;
  readonly statement: Statement;
};

/** Everything that a query commits to. */
export type Question = OpeningWithoutKey & {
  /** Answer key, 248 random bits, fresh for each question. */
  readonly k: bigint;
};

/** A question as its subject sees it, without the answer key. */
export type BlindQuestion = OpeningWithoutKey & {
  /** Poseidon1 of the answer key. */
  readonly keyHash: bigint;
};

/**
 * Computes a question's query commitment, from either the answer key or its hash.
 *
 * @throws FatalError `SUBJECT_KEY_INVALID`, `FIELD_OVERFLOW`, `RANDOM_OUT_OF_RANGE`, and what `encodeStatement` throws.
 */
export function queryOfQuestion(question: Question | BlindQuestion): bigint {
  const { subjectKey, subjectNonce, person, statement } = question;
  if (!isPublicKey(subjectKey)) {
    throw new FatalError(
      "SUBJECT_KEY_INVALID",
      "The person's key isn't a valid Baby Jubjub point. Ask them for their card again.",
    );
  }
  const { topic, params } = encodeStatement(statement);
  return queryOf({
    context: contextOf(question),
    subjectRef: subjectRefOf(subjectIdOf(subjectKey, person), subjectNonce),
    person: assertField(person, "The person"),
    topic,
    params,
    keyHash: "k" in question ? keyHashOf(question.k) : assertField(question.keyHash, "The hash of the answer key"),
  });
}

/** Generates a 31-byte answer key. Use it for one question only. */
export function generateAnswerKey(): bigint {
  return randomBits(SECRET_BITS);
}

/** Generates a question's 16-byte nonce. */
export function generateNonce(): bigint {
  return randomBits(NONCE_BITS);
}

/** Generates the 31-byte nonce that blinds a question's subject. */
export function generateSubjectNonce(): bigint {
  return randomBits(SECRET_BITS);
}

/**
 * Computes the message that a subject signs to consent.
 *
 * @param query From {@link queryOfQuestion}.
 * @param leaf From `leafOf`.
 */
export function consentMessage(query: bigint, leaf: bigint): bigint {
  return hash(CONSENT_TAG, query, leaf);
}

/** The inputs of a nullifier. */
export type NullifierParts = {
  /** The subject's nullifier key. */
  readonly nk: bigint;
  /** Attribute, or schema of a scorecard. */
  readonly nullifierTopic: bigint;
  /** The record's start, in Unix seconds. */
  readonly validFrom: number;
  /** Which use of the record this is: from 0, and below the budget. */
  readonly i: number;
};

/** Computes the nullifier for one use of a record. */
export function nullifierOf({ nk, nullifierTopic, validFrom, i }: NullifierParts): bigint {
  return hash(nk, nullifierTopic, BigInt(validFrom), BigInt(i));
}

function randomBits(bits: bigint): bigint {
  const bytes = crypto.getRandomValues(new Uint8Array(Number(bits) / 8));
  return bytes.reduce((sum, byte) => (sum << 8n) | BigInt(byte), 0n);
}
