import type { MarketClient } from "../client/market-client.ts";
import type { ContractRefused } from "../errors/errors.ts";
import { encodeMulticall } from "../internal/sending/encode-multicall.ts";
import type { WriteErrorCode, WriteResult } from "../internal/sending/types.ts";
import type { Encode } from "../internal/sending/write-action.ts";
import { type AskParameters, encodeAsk } from "./ask.ts";
import { encodeDepositWithPermit } from "./deposit-with-permit.ts";
import { sendWithPermit } from "./paying/send-with-permit.ts";
import type { Permit } from "./sign-permit.ts";

/** Parameters of {@link askWithPermit}. */
export type AskWithPermitParameters = AskParameters & {
  /** Base units to deposit into the asker's account in the same transaction. */
  readonly amount: bigint;
  /** An existing permit. Default: signs a new one that is valid for an hour. */
  readonly permit?: Permit;
};

/** Return type of {@link askWithPermit}. */
export type AskWithPermitReturnType = WriteResult;

/** Errors that {@link askWithPermit} can throw. */
export type AskWithPermitErrorType =
  | ContractRefused
  | { readonly code: WriteErrorCode | "PERMIT_UNSUPPORTED" | "ACCOUNT_BUSY" };

/** Encodes the call that {@link askWithPermit} sends, without sending it. The permit must be the asker's. */
export const encodeAskWithPermit: Encode<AskWithPermitParameters & { readonly permit: Permit }> = (parameters) => {
  const { market, quote, amount, permit } = parameters;
  const { token, asker: account } = quote;
  return encodeMulticall(market, [
    encodeDepositWithPermit({ market, token, account, amount, permit }),
    encodeAsk(parameters),
  ]);
};

/**
 * Deposits and asks a query in one atomic transaction.
 *
 * @param client A query market client with the asker's wallet.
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
