import { jobMarketAbi } from "@quorate/abi";
import type { Address } from "viem";
import type { MarketClient } from "../clients/market-client.ts";
import { requireAccount } from "../sending/send-call.ts";
import type { WriteOptions, WriteResult } from "../sending/types.ts";
import { createEncoder, type Encode } from "../sending/write-action.ts";
import { sendWithPermit } from "./paying/send-with-permit.ts";
import type { Permit } from "./sign-permit.ts";

/** Parameters of {@link depositWithPermit}. */
export type DepositWithPermitParameters = WriteOptions & {
  /** An ERC-20 token that supports ERC-2612 permits. */
  readonly token: Address;
  /** The market account to credit. Default: the payer's. */
  readonly account?: Address;
  /** In base units. */
  readonly amount: bigint;
  /** An existing permit. Default: signs a new one that is valid for an hour. */
  readonly permit?: Permit;
};

/** Return type of {@link depositWithPermit}. */
export type DepositWithPermitReturnType = WriteResult;

const encodePermitted = createEncoder(jobMarketAbi, "depositWithPermit");

/** Encodes the call that {@link depositWithPermit} sends, without sending it. The permit must be the sender's. */
export const encodeDepositWithPermit: Encode<
  DepositWithPermitParameters & { readonly account: Address; readonly permit: Permit }
> = ({ permit, ...payment }) => encodePermitted({ ...payment, ...permit });

/**
 * Deposits tokens into a market account, using a permit instead of an approval transaction. It still works if someone
 * front-runs the permit.
 *
 * @throws `PERMIT_UNSUPPORTED`, `ACCOUNT_BUSY`.
 */
export async function depositWithPermit(
  client: MarketClient,
  parameters: DepositWithPermitParameters,
): Promise<DepositWithPermitReturnType> {
  const { token, amount: value, permit, account = requireAccount(client).address } = parameters;
  return sendWithPermit(
    client,
    { token, value, permit },
    (own) => encodeDepositWithPermit({ ...parameters, account, permit: own, market: client.market }),
    parameters,
  );
}
