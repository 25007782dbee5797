import { queryMarketAbi } from "@quorate/abi";
import type { Quote } from "@quorate/core";
import { type Encode, encoderOf, type Write, type WriteError, writeAction } from "../internal/write-action.ts";
import type { WriteOptions, WriteResult } from "./types.ts";

/** Parameters of {@link expire}. */
export type ExpireParameters = WriteOptions & {
  /** As it was asked. */
  readonly quote: Quote;
};

/** What {@link expire} returns. */
export type ExpireReturnType = WriteResult;

/** What {@link expire} throws. */
export type ExpireErrorType = WriteError;

/** The call that {@link expire} sends, for another sender. */
export const encodeExpire: Encode<ExpireParameters> = encoderOf(queryMarketAbi, "expire");

/** Ends a question without an answer: the price goes back to the asker, the bond is burnt. By anybody after the deadline, by the provider at any time. */
export const expire: Write<ExpireParameters> = writeAction(encodeExpire);
