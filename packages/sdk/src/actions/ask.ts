import { queryMarketAbi } from "@quorate/abi";
import type { Quote } from "@quorate/core";
import type { Hex } from "viem";
import { type Encode, encoderOf, type Write, type WriteError, writeAction } from "../internal/write-action.ts";
import type { WriteOptions, WriteResult } from "./types.ts";

/** Parameters of {@link ask}. */
export type AskParameters = WriteOptions & {
  /** As the provider signed it; its asker must be the client's account. */
  readonly quote: Quote;
  /** Of the provider, or of an agent of it within its limits. */
  readonly signature: Hex;
};

/** What {@link ask} returns. */
export type AskReturnType = WriteResult;

/** What {@link ask} throws. */
export type AskErrorType = WriteError;

/** The call that {@link ask} sends, for another sender. */
export const encodeAsk: Encode<AskParameters> = encoderOf(queryMarketAbi, "ask");

/** Asks a question: escrows the price, locks the provider's bond. A query is asked once per provider. */
export const ask: Write<AskParameters> = writeAction(encodeAsk, ({ quote }) => ({
  token: quote.token,
  amount: quote.price,
}));
