import { queryMarketAbi } from "@quorate/abi";
import type { Quote } from "@quorate/core";
import { type Encode, encoderOf, type Write, type WriteError, writeAction } from "../internal/write-action.ts";
import type { WriteOptions, WriteResult } from "./types.ts";

/** A Groth16 proof as the contract takes it: a (2), b (4), c (2), in the order of snarkjs' Solidity calldata. */
export type ProofWords = readonly [bigint, bigint, bigint, bigint, bigint, bigint, bigint, bigint];

/** A proved answer to one question. */
export type ProvedAnswer = {
  /** As it was asked. */
  readonly quote: Quote;
  /** Answer under the asker's key. */
  readonly cipher: bigint;
  /** One use of the record's budget. */
  readonly nullifier: bigint;
  readonly proof: ProofWords;
};

/** Parameters of {@link answer}. */
export type AnswerParameters = WriteOptions & ProvedAnswer;

/** What {@link answer} returns. */
export type AnswerReturnType = WriteResult;

/** What {@link answer} throws. */
export type AnswerErrorType = WriteError;

/** The call that {@link answer} sends, for another sender. */
export const encodeAnswer: Encode<AnswerParameters> = encoderOf(queryMarketAbi, "answer");

/** Answers a question with a proof: pays the provider of the quote, whoever sends it, and stores the cipher. */
export const answer: Write<AnswerParameters> = writeAction(encodeAnswer);
