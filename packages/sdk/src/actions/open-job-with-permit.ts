import type { MarketClient } from "../client.ts";
import type { ContractRefused } from "../errors.ts";
import { encodeMulticall } from "../internal/encode-multicall.ts";
import { sendWithPermit } from "../internal/send-with-permit.ts";
import type { Encode } from "../internal/write-action.ts";
import { encodeDepositWithPermit } from "./deposit-with-permit.ts";
import { encodeOpenJob, type OpenJobParameters } from "./open-job.ts";
import type { Permit } from "./sign-permit.ts";
import type { WriteErrorCode, WriteResult } from "./types.ts";

/** Parameters of {@link openJobWithPermit}. */
export type OpenJobWithPermitParameters = OpenJobParameters & {
  /** Base units to pay into the requester's account in the same transaction. */
  readonly amount: bigint;
  /** A permit signed before; default: one is signed now, good for an hour. */
  readonly permit?: Permit;
};

/** What {@link openJobWithPermit} returns. */
export type OpenJobWithPermitReturnType = WriteResult;

/** What {@link openJobWithPermit} throws. */
export type OpenJobWithPermitErrorType =
  | ContractRefused
  | { readonly code: WriteErrorCode | "PERMIT_UNSUPPORTED" | "ACCOUNT_BUSY" };

/** The call that {@link openJobWithPermit} sends, for another sender; the permit is the requester's. */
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
 * Funds and opens a job in one transaction: both happen or neither.
 *
 * @param client Market client with the requester's wallet.
 * @param parameters As of `openJob`, with the amount to pay in.
 * @returns Hash and receipt of the mined transaction.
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
