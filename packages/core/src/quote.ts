import { type Address, encodeAbiParameters, type Hex, keccak256 } from "viem";
import type { StructOf } from "./struct.ts";
import { type MarketDomain, questionKeyTypes, quoteTypes, sealedQuestionTypes } from "./typed-data.ts";
import { typedDigest } from "./typed-digest.ts";

/**
 * What a domain provider signs: it will answer this query for this price. The struct of `contracts/types/Question.sol`;
 * {@link quoteTypes} says what each member is.
 */
export type Quote = StructOf<typeof quoteTypes.Quote>;

/** A one-time key of a domain provider for one asker, or for a subject when `asker` is zero. */
export type QuestionKey = StructOf<typeof questionKeyTypes.QuestionKey>;

/** What an asker signs with a sealed question. */
export type SealedQuestion = StructOf<typeof sealedQuestionTypes.SealedQuestion>;

/** State of a question on chain, as the enum of `contracts/types/Question.sol`. */
export const QuestionStatus = { None: 0, Pending: 1, Answered: 2, Expired: 3 } as const;
/** Value of {@link QuestionStatus}. */
export type QuestionStatus = (typeof QuestionStatus)[keyof typeof QuestionStatus];

/**
 * Digest that a provider or its agent signs to quote; the id of the question that is asked with it.
 *
 * @param domain Query market that it is for.
 */
export function quoteDigest(quote: Quote, domain: MarketDomain): Hex {
  return typedDigest("Quote", quoteTypes.Quote, quote, domain);
}

/**
 * Digest that a provider or its agent signs for a one-time key.
 *
 * @param key One-time key.
 * @param domain Query market that it is for.
 */
export function questionKeyDigest(key: QuestionKey, domain: MarketDomain): Hex {
  return typedDigest("QuestionKey", questionKeyTypes.QuestionKey, key, domain);
}

/**
 * Digest that an asker signs with a sealed question.
 *
 * @param question Asker, dataset, one-time key, hash of what is sealed.
 * @param domain Query market that it is for.
 */
export function sealedQuestionDigest(question: SealedQuestion, domain: MarketDomain): Hex {
  return typedDigest("SealedQuestion", sealedQuestionTypes.SealedQuestion, question, domain);
}

/**
 * Id of a dataset: bound to its provider, so that nobody can register the dataset of another.
 *
 * @param provider Domain provider.
 * @param definition Hash of the dataset's definition.
 */
export function datasetIdOf(provider: Address, definition: Hex): Hex {
  return keccak256(encodeAbiParameters([{ type: "address" }, { type: "bytes32" }], [provider, definition]));
}
