import { queryMarketAbi } from "@quorate/abi";
import type { Quote } from "@quorate/core/internal";
import type { Hex } from "viem";
import type { WriteOptions, WriteResult } from "../internal/sending/types.ts";
import {
  createEncoder,
  type Encode,
  type Write,
  type WriteError,
  writeAction,
} from "../internal/sending/write-action.ts";

/** Parameters of {@link ask}. */
export type AskParameters = WriteOptions & {
  /** The quote as the provider signed it. Its asker must be the client's account. */
  readonly quote: Quote;
  /** Signed by the provider, or by one of its agents within that agent's limits. */
  readonly signature: Hex;
};

/** Return type of {@link ask}. */
export type AskReturnType = WriteResult;

/** Errors that {@link ask} can throw. */
export type AskErrorType = WriteError;

/** Encodes the call that {@link ask} sends, without sending it. */
export const encodeAsk: Encode<AskParameters> = createEncoder(queryMarketAbi, "ask");

/**
 * Asks a query, which puts the price in escrow and locks the provider's bond. Each query can be asked only once per
 * provider.
 */
export const ask: Write<AskParameters> = writeAction(encodeAsk, ({ quote }) => ({
  token: quote.token,
  amount: quote.price,
}));
