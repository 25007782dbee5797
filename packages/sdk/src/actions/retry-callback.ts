import { jobMarketAbi } from "@quorate/abi";
import type { Request } from "@quorate/core";
import { type Encode, encoderOf, type Write, type WriteError, writeAction } from "../internal/write-action.ts";
import type { WriteOptions, WriteResult } from "./types.ts";

/** Parameters of {@link retryCallback}. */
export type RetryCallbackParameters = WriteOptions & {
  /** Of the settled job whose callback failed. */
  readonly request: Request;
};

/** What {@link retryCallback} returns. */
export type RetryCallbackReturnType = WriteResult;

/** What {@link retryCallback} throws. */
export type RetryCallbackErrorType = WriteError;

/** The call that {@link retryCallback} sends, for another sender. */
export const encodeRetryCallback: Encode<RetryCallbackParameters> = encoderOf(jobMarketAbi, "retryCallback");

/** Calls the callback of a settled job again, after it failed. Anyone may; money is not touched. */
export const retryCallback: Write<RetryCallbackParameters> = writeAction(encodeRetryCallback);
