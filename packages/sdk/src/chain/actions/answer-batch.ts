import { queryMarketAbi } from "@quorate/abi";
import type { WriteOptions } from "../sending/types.ts";
import { createEncoder, type Encode } from "../sending/write-action.ts";
import type { ProvedAnswer } from "./answer.ts";

/** Parameters of {@link answerBatch}. */
export type AnswerBatchParameters = WriteOptions & {
  /** All must use the same verifier. */
  readonly answers: readonly ProvedAnswer[];
};

/** Encodes the call that {@link answerBatch} sends, without sending it. */
export const encodeAnswerBatch: Encode<AnswerBatchParameters> = createEncoder(queryMarketAbi, "answerBatch");
