import { stringToHex } from "viem";
import type { MarketClient } from "../client.ts";
import { accountOf, sendCall } from "../internal/send-call.ts";
import type { WriteErrorCode, WriteOptions, WriteResult } from "./types.ts";

/** Parameters of {@link writeNote}. */
export type WriteNoteParameters = WriteOptions & {
  /** Public from then on, for good. */
  readonly text: string;
};

/** What {@link writeNote} returns. */
export type WriteNoteReturnType = WriteResult;

/** What {@link writeNote} throws. */
export type WriteNoteErrorType = { readonly code: WriteErrorCode };

/**
 * Writes a text on chain, in a transaction of the account to itself that moves nothing: proof that somebody said it by then.
 * MetaMask refuses such a transaction.
 *
 * @param client Market client with a wallet.
 * @param parameters The text, and how long to wait.
 * @returns Hash and receipt of the mined transaction.
 * @throws A {@link WriteNoteErrorType}.
 */
export function writeNote(
  client: MarketClient,
  { text, ...options }: WriteNoteParameters,
): Promise<WriteNoteReturnType> {
  return sendCall(client, { to: accountOf(client).address, data: stringToHex(text), value: 0n }, options);
}
