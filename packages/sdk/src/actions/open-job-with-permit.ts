import type { MarketClient } from "../client/market-client.ts";
import type { ContractRefused } from "../errors/errors.ts";
import { encodeMulticall } from "../internal/sending/encode-multicall.ts";
import type { WriteErrorCode, WriteResult } from "../internal/sending/types.ts";
import type { Encode } from "../internal/sending/write-action.ts";
import { encodeDepositWithPermit } from "./deposit-with-permit.ts";
import { encodeOpenJob, type OpenJobParameters } from "./open-job.ts";
import { sendWithPermit } from "./paying/send-with-permit.ts";
import type { Permit } from "./sign-permit.ts";

/** Parameters of {@link openJobWithPermit}. */
export type OpenJobWithPermitParameters = OpenJobParameters & {
  /** Base units to deposit into the requester's account in the same transaction. */
  readonly amount: bigint;
  /** An existing permit. Default: signs a new one that is valid for an hour. */
  readonly permit?: Permit;
};

/** Return type of {@link openJobWithPermit}. */
export type OpenJobWithPermitReturnType = WriteResult;

/** Errors that {@link openJobWithPermit} can throw. */
export type OpenJobWithPermitErrorType =
  | ContractRefused
  | { readonly code: WriteErrorCode | "PERMIT_UNSUPPORTED" | "ACCOUNT_BUSY" };

/** Encodes the call that {@link openJobWithPermit} sends, without sending it. The permit must be the requester's. */
export const encodeOpenJobWithPermit: Encode<OpenJobWithPermitParameters & { readonly permit: Permit }> = (
  parameters,
) => {
  const { market, request, amount, permit } = parameters;
  const { token, requester: account } = request;
  return encodeMulticall(market, [
    encodeDepositWithPermit({ market, token, account, amount, permit }),
    encodeOpenJob(parameters),
  ]);
};

/**
 * Deposits and opens a job in one atomic transaction.
 *
 * @param client Must have the requester's wallet.
 * @throws An {@link OpenJobWithPermitErrorType}.
 */
export async function openJobWithPermit(
  client: MarketClient,
  parameters: OpenJobWithPermitParameters,
): Promise<OpenJobWithPermitReturnType> {
  const { amount: value, request, permit } = parameters;
  return sendWithPermit(
    client,
    { token: request.token, value, permit },
    (own) => encodeOpenJobWithPermit({ ...parameters, permit: own, market: client.market }),
    parameters,
  );
}
