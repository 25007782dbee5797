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
} from "@quorate/receipt-check/questions";
import { isPublicKey, type PublicKey, subjectIdOf } from "./subject.ts";

/** Domain of consents: the first 31 bytes of `keccak256("quorate/consent/v1")`. */
export const CONSENT_TAG = 208876146933108880334822937997292221358453683056084102763631729319135506915n;

/** All that a query commits to, but for the answer key. */
export type OpeningWithoutKey = QueryContext & {
  readonly subjectKey: PublicKey;
  /** 248 random bits. */
  readonly subjectNonce: bigint;
  /** From `personOf`; 0 for a record of nobody's papers. */
  readonly person: bigint;
  readonly statement: Statement;
};

/** All that a query commits to: the opening of a question. */
export type Question = OpeningWithoutKey & {
  /** Answer key, 248 random bits, fresh for each question. */
  readonly k: bigint;
};

/** What a subject sees of a question: all but the answer key. */
export type BlindQuestion = OpeningWithoutKey & {
  /** Poseidon1 of the answer key. */
  readonly keyHash: bigint;
};

/**
 * The query of a question.
 *
 * @param question Opening, with the answer key or with its hash.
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

/** Makes an answer key: 31 random bytes, for one question. */
export function generateAnswerKey(): bigint {
  return randomBits(SECRET_BITS);
}

/** Makes the nonce of a question: 16 random bytes. */
export function generateNonce(): bigint {
  return randomBits(NONCE_BITS);
}

/** Makes the nonce that blinds the subject of a question: 31 random bytes. */
export function generateSubjectNonce(): bigint {
  return randomBits(SECRET_BITS);
}

/**
 * What a subject signs to consent.
 *
 * @param query From {@link queryOfQuestion}.
 * @param leaf From `leafOf`.
 */
export function consentMessage(query: bigint, leaf: bigint): bigint {
  return hash(CONSENT_TAG, query, leaf);
}

/** What a nullifier is made of. */
export type NullifierParts = {
  /** Of the subject. */
  readonly nk: bigint;
  /** Attribute, or schema of a scorecard. */
  readonly nullifierTopic: bigint;
  /** Of the record, unix s. */
  readonly validFrom: number;
  /** Number of the use, from 0, below the budget. */
  readonly i: number;
};

/**
 * Nullifier of one use of a record.
 *
 * @param parts Subject's key, record, number of the use.
 */
export function nullifierOf({ nk, nullifierTopic, validFrom, i }: NullifierParts): bigint {
  return hash(nk, nullifierTopic, BigInt(validFrom), BigInt(i));
}

function randomBits(bits: bigint): bigint {
  const bytes = crypto.getRandomValues(new Uint8Array(Number(bits) / 8));
  return bytes.reduce((sum, byte) => (sum << 8n) | BigInt(byte), 0n);
}
