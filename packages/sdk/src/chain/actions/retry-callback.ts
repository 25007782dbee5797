import { jobMarketAbi } from "@quorate/abi";
import type { Request } from "@quorate/core";
import type { WriteOptions } from "../sending/types.ts";
import { checkedAction, createEncoder, type Encode, type Write, writeAction } from "../sending/write-action.ts";

/** Parameters of {@link retryCallback}. */
export type RetryCallbackParameters = WriteOptions & {
  /** The request of the settled job whose callback failed. */
  readonly request: Request;
};

/** Encodes the call that {@link retryCallback} sends, without sending it. */
const encodeRetryCallback: Encode<RetryCallbackParameters> = createEncoder(jobMarketAbi, "retryCallback");

/** Retries the failed callback of a settled job. Anyone can call it, and it moves no money. */
export const retryCallback: Write<RetryCallbackParameters> = checkedAction(
  "retryCallback",
  { request: true },
  writeAction(encodeRetryCallback),
);
