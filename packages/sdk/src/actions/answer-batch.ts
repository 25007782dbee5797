import { queryMarketAbi } from "@quorate/abi";
import { type Encode, encoderOf, type Write, type WriteError, writeAction } from "../internal/write-action.ts";
import type { ProvedAnswer } from "./answer.ts";
import type { WriteOptions, WriteResult } from "./types.ts";

/** Parameters of {@link answerBatch}. */
export type AnswerBatchParameters = WriteOptions & {
  /** All for one verifier. */
  readonly answers: readonly ProvedAnswer[];
};

/** What {@link answerBatch} returns. */
export type AnswerBatchReturnType = WriteResult;

/** What {@link answerBatch} throws. */
export type AnswerBatchErrorType = WriteError;

/** The call that {@link answerBatch} sends, for another sender. */
export const encodeAnswerBatch: Encode<AnswerBatchParameters> = encoderOf(queryMarketAbi, "answerBatch");

/** Answers several questions with one verification. Those that are no longer open are skipped, with an event each. */
export const answerBatch: Write<AnswerBatchParameters> = writeAction(encodeAnswerBatch);
