import type { MarketClient } from "../client.ts";
import type { ContractRefused } from "../errors.ts";
import { encodeMulticall } from "../internal/encode-multicall.ts";
import { sendWithPermit } from "../internal/send-with-permit.ts";
import type { Encode } from "../internal/write-action.ts";
import { type AskParameters, encodeAsk } from "./ask.ts";
import { encodeDepositWithPermit } from "./deposit-with-permit.ts";
import type { Permit } from "./sign-permit.ts";
import type { WriteErrorCode, WriteResult } from "./types.ts";

/** Parameters of {@link askWithPermit}. */
export type AskWithPermitParameters = AskParameters & {
  /** Base units to pay into the asker's account in the same transaction. */
  readonly amount: bigint;
  /** A permit signed before; default: one is signed now, good for an hour. */
  readonly permit?: Permit;
};

/** What {@link askWithPermit} returns. */
export type AskWithPermitReturnType = WriteResult;

/** What {@link askWithPermit} throws. */
export type AskWithPermitErrorType =
  | ContractRefused
  | { readonly code: WriteErrorCode | "PERMIT_UNSUPPORTED" | "ACCOUNT_BUSY" };

/** The call that {@link askWithPermit} sends, for another sender; the permit is the asker's. */
export const encodeAskWithPermit: Encode<AskWithPermitParameters & { readonly permit: Permit }> = (parameters) => {
  const { market, quote, amount, permit } = parameters;
  const { token, asker: account } = quote;
  return encodeMulticall(market, [
    encodeDepositWithPermit({ market, token, account, amount, permit }),
    encodeAsk(parameters),
  ]);
};

/**
 * Funds and asks a question in one transaction: both happen or neither.
 *
 * @param client Client of the query market, with the asker's wallet.
 * @param parameters As of `ask`, with the amount to pay in.
 * @returns Hash and receipt of the mined transaction.
 * @throws An {@link AskWithPermitErrorType}.
 */
export async function askWithPermit(
  client: MarketClient,
  parameters: AskWithPermitParameters,
): Promise<AskWithPermitReturnType> {
  const { amount: value, quote, permit } = parameters;
  return sendWithPermit(
    client,
    { token: quote.token, value, permit },
    (own) => encodeAskWithPermit({ ...parameters, permit: own, market: client.market }),
    parameters,
  );
}
