import { queryMarketAbi } from "@quorate/abi";
import type { WriteOptions, WriteResult } from "../internal/sending/types.ts";
import {
  createEncoder,
  type Encode,
  type Write,
  type WriteError,
  writeAction,
} from "../internal/sending/write-action.ts";
import type { ProvedAnswer } from "./answer.ts";

/** Parameters of {@link answerBatch}. */
export type AnswerBatchParameters = WriteOptions & {
  /** All must use the same verifier. */
  readonly answers: readonly ProvedAnswer[];
};

/** Return type of {@link answerBatch}. */
export type AnswerBatchReturnType = WriteResult;

/** Errors that {@link answerBatch} can throw. */
export type AnswerBatchErrorType = WriteError;

/** Encodes the call that {@link answerBatch} sends, without sending it. */
export const encodeAnswerBatch: Encode<AnswerBatchParameters> = createEncoder(queryMarketAbi, "answerBatch");

/**
 * Answers several queries with one batch verification. Queries that are no longer open are skipped, and each emits
 * an event.
 */
export const answerBatch: Write<AnswerBatchParameters> = writeAction(encodeAnswerBatch);
