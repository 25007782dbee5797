import { getChainTimeouts } from "@quorate/chain";
import type { Address } from "viem";
import type { MarketClient } from "../client.ts";
import { getApprovalCalls } from "../internal/pay-and-send.ts";
import { read } from "../internal/read.ts";
import { walletUnresponsive } from "../internal/resolve-pending.ts";
import { awaitBatch, batchFailed, newBatchId, sendBatch } from "../internal/send-batch.ts";
import { requireAccount, sendCall } from "../internal/send-call.ts";
import { canBatchCalls } from "../internal/wallet-capabilities.ts";
import { encodeDeposit, requireTokens } from "./deposit.ts";
import { depositTokens } from "./deposit-tokens.ts";
import { getAccount } from "./get-account.ts";
import type { WriteErrorCode, WriteOptions } from "./types.ts";

/** Parameters of {@link fundAccount}. */
export type FundAccountParameters = Pick<WriteOptions, "signal" | "timeoutMs"> & {
  /** The recipient: a key that you control and that signs without prompting. */
  readonly account: Address;
  readonly token: Address;
  /** The target for its available balance in the market, in base units. */
  readonly amount: bigint;
  /** The target for its gas balance, in wei. */
  readonly gas: bigint;
};

/** Errors that {@link fundAccount} can throw. */
export type FundAccountErrorType = {
  readonly code: WriteErrorCode | "TOKEN_BALANCE_TOO_LOW" | "ACCOUNT_BUSY";
};

/**
 * Tops up an account so that it can request and open jobs on its own, and the wallet doesn't have to confirm each job.
 * It takes one prompt if the wallet can batch calls (EIP-5792), and three otherwise. Safe to repeat: it only sends
 * what's missing.
 *
 * @param client Has the wallet that pays.
 * @throws A {@link FundAccountErrorType}.
 */
export async function fundAccount(client: MarketClient, parameters: FundAccountParameters): Promise<void> {
  const { account, token, amount, gas, ...options } = parameters;
  const [{ free }, wei] = await Promise.all([
    getAccount(client, { token, account }),
    read(client.public.getBalance({ address: account })),
  ]);
  const missing = amount > free ? amount - free : 0n;
  const transfer = { to: account, data: "0x", value: gas > wei ? gas - wei : 0n } as const;
  if (missing > 0n) await requireTokens(client, { token, payer: requireAccount(client).address, amount: missing });
  const transfers = transfer.value === 0n ? [] : [transfer];
  if (missing > 0n && (await canBatchCalls(client))) {
    const approve = await getApprovalCalls(client, token, missing);
    const payIn = encodeDeposit({ market: client.market, token, account, amount: missing });
    const id = await sendBatch(client, [...approve, payIn, ...transfers], newBatchId());
    if (id !== undefined) {
      const { signal, timeoutMs = getChainTimeouts(client.chainId).receiptMs } = options;
      const end = await awaitBatch(client, id, { signal, timeoutMs });
      if (end === "failed") throw batchFailed();
      if (end === "unknown") throw walletUnresponsive({ account });
      return;
    }
  }
  for (const call of transfers) await sendCall(client, call, options);
  if (missing > 0n) await depositTokens(client, { account, token, amount: missing, ...options });
}
