import { jobMarketAbi } from "@quorate/abi";
import type { Request } from "@quorate/core";
import type { WriteOptions, WriteResult } from "../internal/sending/types.ts";
import {
  createEncoder,
  type Encode,
  type Write,
  type WriteError,
  writeAction,
} from "../internal/sending/write-action.ts";

/** Parameters of {@link retryCallback}. */
export type RetryCallbackParameters = WriteOptions & {
  /** The request of the settled job whose callback failed. */
  readonly request: Request;
};

/** Return type of {@link retryCallback}. */
export type RetryCallbackReturnType = WriteResult;

/** Errors that {@link retryCallback} can throw. */
export type RetryCallbackErrorType = WriteError;

/** Encodes the call that {@link retryCallback} sends, without sending it. */
export const encodeRetryCallback: Encode<RetryCallbackParameters> = createEncoder(jobMarketAbi, "retryCallback");

/** Retries the failed callback of a settled job. Anyone can call it, and it moves no money. */
export const retryCallback: Write<RetryCallbackParameters> = writeAction(encodeRetryCallback);
