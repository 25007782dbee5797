import { checkOptions, type Hex, isQuorateError, type OptionNames, pause } from "@quorate/core/internal";
import type { MarketClient } from "../clients/market-client.ts";
import { requireAccount, sendCall } from "../sending/send-call.ts";
import type { WriteResult } from "../sending/types.ts";
import { JOURNAL_OPTIONS, WRITE_OPTIONS } from "../sending/write-action.ts";
import { type DepositParameters, deposit, requireTokens } from "./deposit.ts";
import { depositWithPermit } from "./deposit-with-permit.ts";
import { getApprovalCalls } from "./paying/pay-and-send.ts";

/**
 * Parameters of {@link depositTokens}. `onSigned` and `onSent` are only called for the deposit, because an approval is
 * safe to repeat.
 */
export type DepositTokensParameters = DepositParameters & {
  /** Called before each step that may prompt the wallet. */
  readonly onStep?: (step: "permit" | "approve" | "deposit") => void;
  /** Called when the approval has been sent and is waiting to be mined. */
  readonly onApprovalSent?: (hash: Hex) => void;
};

/** Return type of {@link depositTokens}. */
export type DepositTokensReturnType = WriteResult;

/** How often to poll for a mined approval. Behind a load balancer, the next RPC server may be a few blocks behind. */
const MAX_POLLS = 10;

const DEPOSIT_TOKENS_PARAMETERS: OptionNames<DepositTokensParameters> = {
  ...WRITE_OPTIONS,
  ...JOURNAL_OPTIONS,
  token: true,
  account: true,
  amount: true,
  onStep: true,
  onApprovalSent: true,
};

/**
 * Deposits any ERC-20 token into a market account. It takes one transaction if the token supports ERC-2612 permits.
 * Otherwise it first approves the exact amount.
 *
 * @returns The deposit's hash and receipt.
 * @throws `TOKEN_BALANCE_TOO_LOW` is thrown before anything is signed.
 */
export async function depositTokens(
  client: MarketClient,
  parameters: DepositTokensParameters,
): Promise<DepositTokensReturnType> {
  checkOptions("depositTokens", parameters, DEPOSIT_TOKENS_PARAMETERS);
  const { onStep, onApprovalSent, ...payment } = parameters;
  const { token, amount, account: _account, onSigned: _onSigned, onSent: _onSent, ...waiting } = payment;
  await requireTokens(client, { token, payer: requireAccount(client).address, amount });

  try {
    onStep?.("permit");
    return await depositWithPermit(client, payment);
  } catch (error) {
    if (!isQuorateError(error, "PERMIT_UNSUPPORTED")) throw error;
  }

  for (const approve of await getApprovalCalls(client, token, amount)) {
    onStep?.("approve");
    await sendCall(client, approve, { ...waiting, onSent: (hash) => onApprovalSent?.(hash) });
  }

  onStep?.("deposit");
  for (let poll = 1; ; poll++) {
    try {
      return await deposit(client, payment);
    } catch (error) {
      const isEarly = isQuorateError(error, "TOKEN_ALLOWANCE_TOO_LOW") && error.details?.hash === undefined;
      if (!isEarly || poll === MAX_POLLS) throw error;
      await pause(client.public.pollingInterval, payment.signal);
    }
  }
}
