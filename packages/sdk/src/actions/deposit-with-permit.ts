import { jobMarketAbi } from "@quorate/abi";
import type { Address } from "viem";
import type { MarketClient } from "../client.ts";
import type { ContractRefused } from "../errors.ts";
import { accountOf } from "../internal/send-call.ts";
import { sendWithPermit } from "../internal/send-with-permit.ts";
import { type Encode, encoderOf } from "../internal/write-action.ts";
import type { Permit } from "./sign-permit.ts";
import type { WriteErrorCode, WriteOptions, WriteResult } from "./types.ts";

/** Parameters of {@link depositWithPermit}. */
export type DepositWithPermitParameters = WriteOptions & {
  /** ERC-20 token with ERC-2612 permits. */
  readonly token: Address;
  /** Account in the market that is credited; default the payer. */
  readonly account?: Address;
  /** Base units. */
  readonly amount: bigint;
  /** A permit signed before; default: one is signed now, good for an hour. */
  readonly permit?: Permit;
};

/** What {@link depositWithPermit} returns. */
export type DepositWithPermitReturnType = WriteResult;

/** What {@link depositWithPermit} throws. */
export type DepositWithPermitErrorType =
  | ContractRefused
  | { readonly code: WriteErrorCode | "PERMIT_UNSUPPORTED" | "ACCOUNT_BUSY" };

const encodePermitted = encoderOf(jobMarketAbi, "depositWithPermit");

/** The call that {@link depositWithPermit} sends, for another sender; the permit is the sender's. */
export const encodeDepositWithPermit: Encode<
  DepositWithPermitParameters & { readonly account: Address; readonly permit: Permit }
> = ({ permit, ...payment }) => encodePermitted({ ...payment, ...permit });

/**
 * Pays tokens into an account of the market with a signature instead of an allowance transaction. A permit that somebody
 * used first does no harm.
 *
 * @param client Market client with a wallet.
 * @param parameters What to pay, and how long to wait.
 * @returns Hash and receipt of the mined transaction.
 * @throws A {@link DepositWithPermitErrorType}.
 */
export async function depositWithPermit(
  client: MarketClient,
  parameters: DepositWithPermitParameters,
): Promise<DepositWithPermitReturnType> {
  const { token, amount: value, permit, account = accountOf(client).address } = parameters;
  return sendWithPermit(
    client,
    { token, value, permit },
    (own) => encodeDepositWithPermit({ ...parameters, account, permit: own, market: client.market }),
    parameters,
  );
}
