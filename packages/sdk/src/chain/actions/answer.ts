import { queryMarketAbi } from "@quorate/abi";
import type { Quote } from "@quorate/core/internal";
import type { WriteOptions } from "../sending/types.ts";
import { createEncoder, type Encode, type Write, writeAction } from "../sending/write-action.ts";

/**
 * A Groth16 proof as the contract takes it: a (2 words), b (4) and c (2), in the order of snarkjs's Solidity calldata.
 */
export type ProofWords = readonly [bigint, bigint, bigint, bigint, bigint, bigint, bigint, bigint];

/** An answer to one query, with its proof. */
export type ProvedAnswer = {
  /** The quote that the query was asked with. */
  readonly quote: Quote;
  /** The answer, encrypted with the asker's key. */
  readonly cipher: bigint;
  /** Marks one use of the record's budget as spent. */
  readonly nullifier: bigint;
  readonly proof: ProofWords;
};

/** Parameters of {@link answer}. */
export type AnswerParameters = WriteOptions & ProvedAnswer;

/** Encodes the call that {@link answer} sends, without sending it. */
export const encodeAnswer: Encode<AnswerParameters> = createEncoder(queryMarketAbi, "answer");

/**
 * Answers a query with a proof. The contract stores the encrypted answer and pays the quote's provider, no matter
 * who sends the transaction.
 */
export const answer: Write<AnswerParameters> = writeAction(encodeAnswer);
