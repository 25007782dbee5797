import { type Address, encodeAbiParameters, type Hex, keccak256 } from "viem";
import type { StructOf } from "../crypto/struct.ts";
import { type MarketDomain, questionKeyTypes, quoteTypes, sealedQuestionTypes } from "../crypto/typed-data.ts";
import { typedDigest } from "../crypto/typed-digest.ts";

/**
 * A data provider's signed promise to answer a query for a price. It mirrors the struct in
 * `contracts/types/Question.sol`, and {@link quoteTypes} documents its fields.
 */
export type Quote = StructOf<typeof quoteTypes.Quote>;

/** A data provider's one-time key for one asker, or for a subject if `asker` is zero. */
export type QuestionKey = StructOf<typeof questionKeyTypes.QuestionKey>;

/** What an asker signs with a sealed question. */
export type SealedQuestion = StructOf<typeof sealedQuestionTypes.SealedQuestion>;

/** State of a question on chain, as the enum of `contracts/types/Question.sol`. */
export const QuestionStatus = { None: 0, Pending: 1, Answered: 2, Expired: 3 } as const;
/** Value of {@link QuestionStatus}. */
export type QuestionStatus = (typeof QuestionStatus)[keyof typeof QuestionStatus];

/** Computes the digest that a data provider or its agent signs for a quote. It's also the question's ID. */
export function quoteDigest(quote: Quote, domain: MarketDomain): Hex {
  return typedDigest("Quote", quoteTypes.Quote, quote, domain);
}

/** Computes the digest that a data provider or its agent signs for a one-time key. */
export function questionKeyDigest(key: QuestionKey, domain: MarketDomain): Hex {
  return typedDigest("QuestionKey", questionKeyTypes.QuestionKey, key, domain);
}

/** Computes the digest that an asker signs for a sealed question. */
export function sealedQuestionDigest(question: SealedQuestion, domain: MarketDomain): Hex {
  return typedDigest("SealedQuestion", sealedQuestionTypes.SealedQuestion, question, domain);
}

/**
 * Computes a dataset's ID. It's bound to the data provider, so that nobody can register someone else's dataset.
 *
 * @param definition The hash of the dataset's definition.
 */
export function datasetIdOf(provider: Address, definition: Hex): Hex {
  return keccak256(encodeAbiParameters([{ type: "address" }, { type: "bytes32" }], [provider, definition]));
}
