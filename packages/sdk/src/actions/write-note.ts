import { stringToHex } from "viem";
import type { MarketClient } from "../client/market-client.ts";
import { requireAccount, sendCall } from "../internal/sending/send-call.ts";
import type { WriteErrorCode, WriteOptions, WriteResult } from "../internal/sending/types.ts";

/** Parameters of {@link writeNote}. */
export type WriteNoteParameters = WriteOptions & {
  /** Becomes permanently public. */
  readonly text: string;
};

/** Return type of {@link writeNote}. */
export type WriteNoteReturnType = WriteResult;

/** Errors that {@link writeNote} can throw. */
export type WriteNoteErrorType = { readonly code: WriteErrorCode };

/**
 * Timestamps a text on chain, in a zero-value transaction from the account to itself. MetaMask rejects such
 * transactions.
 *
 * @throws A {@link WriteNoteErrorType}.
 */
export function writeNote(
  client: MarketClient,
  { text, ...options }: WriteNoteParameters,
): Promise<WriteNoteReturnType> {
  return sendCall(client, { to: requireAccount(client).address, data: stringToHex(text), value: 0n }, options);
}
