import { queryMarketAbi } from "@quorate/abi";
import type { Quote } from "@quorate/core/internal";
import type { WriteOptions, WriteResult } from "../internal/sending/types.ts";
import {
  createEncoder,
  type Encode,
  type Write,
  type WriteError,
  writeAction,
} from "../internal/sending/write-action.ts";

/** Parameters of {@link expire}. */
export type ExpireParameters = WriteOptions & {
  /** The quote that the query was asked with. */
  readonly quote: Quote;
};

/** Return type of {@link expire}. */
export type ExpireReturnType = WriteResult;

/** Errors that {@link expire} can throw. */
export type ExpireErrorType = WriteError;

/** Encodes the call that {@link expire} sends, without sending it. */
export const encodeExpire: Encode<ExpireParameters> = createEncoder(queryMarketAbi, "expire");

/**
 * Ends an unanswered query: refunds the asker and burns the provider's bond. The provider can call it at any time,
 * and anyone can after the deadline.
 */
export const expire: Write<ExpireParameters> = writeAction(encodeExpire);
