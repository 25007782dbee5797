import type { Address } from "viem";
import type { MarketClient } from "../client.ts";
import { walletSilent } from "../internal/finish-sent.ts";
import { approvalFor } from "../internal/pay-and-send.ts";
import { read } from "../internal/read.ts";
import { awaitBatch, batchFailed, canBatchCalls, newBatchId, sendBatch } from "../internal/send-batch.ts";
import { accountOf, sendCall } from "../internal/send-call.ts";
import { encodeDeposit, requireTokens } from "./deposit.ts";
import { depositTokens } from "./deposit-tokens.ts";
import { getAccount } from "./get-account.ts";
import type { WriteErrorCode, WriteOptions } from "./types.ts";

/** Parameters of {@link fundAccount}. */
export type FundAccountParameters = Pick<WriteOptions, "signal" | "timeoutMs"> & {
  /** Who gets it: a key of your own, which acts without asking. */
  readonly account: Address;
  /** ERC-20 token. */
  readonly token: Address;
  /** Base units that it shall have free in the market. */
  readonly amount: bigint;
  /** Wei that it shall have for gas. */
  readonly gas: bigint;
};

/** What {@link fundAccount} throws. */
export type FundAccountErrorType = {
  readonly code: WriteErrorCode | "TOKEN_BALANCE_TOO_LOW" | "ACCOUNT_BUSY";
};

/**
 * Sends an account what it lacks to request and open jobs by itself, so that a wallet confirms once and not for each job: with one prompt
 * where the wallet sends several calls as one (EIP-5792), else with three. May be repeated: what arrived is not sent again.
 *
 * @param client Market client with the wallet that pays.
 * @param parameters Who gets what.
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
  if (missing > 0n) await requireTokens(client, { token, payer: accountOf(client).address, amount: missing });
  const transfers = transfer.value === 0n ? [] : [transfer];
  if (missing > 0n && (await canBatchCalls(client))) {
    const approve = await approvalFor(client, token, missing);
    const payIn = encodeDeposit({ market: client.market, token, account, amount: missing });
    const id = await sendBatch(client, [...approve, payIn, ...transfers], newBatchId());
    if (id !== undefined) {
      const end = await awaitBatch(client, id, { signal: options.signal, timeoutMs: options.timeoutMs ?? 180_000 });
      if (end === "failed") throw batchFailed();
      if (end === "unknown") throw walletSilent({ account });
      return;
    }
  }
  for (const call of transfers) await sendCall(client, call, options);
  if (missing > 0n) await depositTokens(client, { account, token, amount: missing, ...options });
}
