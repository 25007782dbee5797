import { type Hex, isQuorateError, pause } from "@quorate/core";
import type { MarketClient } from "../client.ts";
import type { ContractRefused } from "../errors.ts";
import { approvalFor } from "../internal/pay-and-send.ts";
import { accountOf, sendCall } from "../internal/send-call.ts";
import { type DepositParameters, deposit, requireTokens } from "./deposit.ts";
import { depositWithPermit } from "./deposit-with-permit.ts";
import type { WriteErrorCode, WriteResult } from "./types.ts";

/** Parameters of {@link depositTokens}. `onSigned` and `onSent` hear of the deposit alone: an approval may be repeated. */
export type DepositTokensParameters = DepositParameters & {
  /** Told what the wallet may be asked for next. */
  readonly onStep?: (step: "permit" | "approve" | "deposit") => void;
  /** Told when an approval has left the wallet, and waits for a block. */
  readonly onApprovalSent?: (hash: Hex) => void;
};

/** What {@link depositTokens} returns. */
export type DepositTokensReturnType = WriteResult;

/** What {@link depositTokens} throws. */
export type DepositTokensErrorType =
  | ContractRefused
  | { readonly code: WriteErrorCode | "TOKEN_BALANCE_TOO_LOW" | "TOKEN_ALLOWANCE_TOO_LOW" | "ACCOUNT_BUSY" };

/** Looks for an approval that is mined: another node behind the same address may be some blocks late. */
const LOOKS = 10;

/**
 * Pays any token into an account of the market: in one transaction where it has ERC-2612 permits, else after an approval of exactly this
 * amount.
 *
 * @param client Market client with a wallet.
 * @param parameters What to pay, and how long to wait.
 * @returns Hash and receipt of the deposit.
 * @throws A {@link DepositTokensErrorType}: TOKEN_BALANCE_TOO_LOW comes before anything is signed.
 */
export async function depositTokens(
  client: MarketClient,
  { onStep, onApprovalSent, ...payment }: DepositTokensParameters,
): Promise<DepositTokensReturnType> {
  const { token, amount, account: _account, onSigned: _onSigned, onSent: _onSent, ...waiting } = payment;
  await requireTokens(client, { token, payer: accountOf(client).address, amount });
  try {
    onStep?.("permit");
    return await depositWithPermit(client, payment);
  } catch (error) {
    if (!isQuorateError(error, "PERMIT_UNSUPPORTED")) throw error;
  }
  for (const approve of await approvalFor(client, token, amount)) {
    onStep?.("approve");
    await sendCall(client, approve, { ...waiting, onSent: (hash) => onApprovalSent?.(hash) });
  }
  onStep?.("deposit");
  for (let look = 1; ; look++) {
    try {
      return await deposit(client, payment);
    } catch (error) {
      const isEarly = isQuorateError(error, "TOKEN_ALLOWANCE_TOO_LOW") && error.details?.hash === undefined;
      if (!isEarly || look === LOOKS) throw error;
      await pause(client.public.pollingInterval, payment.signal);
    }
  }
}
