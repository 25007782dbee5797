import { checkOptions, type OptionNames } from "@quorate/core/internal";
import type { Address } from "viem";
import type { MarketClient } from "../clients/market-client.ts";
import { read } from "../reading/read.ts";
import { type FundingTarget, withFundingJournal } from "../sending/funding-journal.ts";
import { resolvePending } from "../sending/resolve-pending.ts";
import { requireAccount } from "../sending/send-call.ts";
import type { JournaledSender } from "../sending/send-journal.ts";
import type { WriteOptions } from "../sending/types.ts";
import { canBatchCalls } from "../wallets/wallet-capabilities.ts";
import { encodeDeposit, requireTokens } from "./deposit.ts";
import { depositTokens } from "./deposit-tokens.ts";
import { getAccount } from "./get-account.ts";
import { getApprovalCalls, sendBatchJournaled, sendJournaled, withJournal } from "./paying/pay-and-send.ts";

/** Parameters of {@link fundAccount}. */
export type FundAccountParameters = Pick<WriteOptions, "signal" | "timeoutMs"> & {
  /** The recipient: a key that you control and that signs without prompting. */
  readonly account: Address;
  readonly token: Address;
  /** The target for its available balance in the market, in base units. */
  readonly amount: bigint;
  /** The target for its gas balance, in wei. */
  readonly gas: bigint;
  /** Pass it after `TRANSACTION_UNKNOWN`, if the wallet lost track of a top-up and its history shows nothing pending. */
  readonly nothingIsPending?: boolean | undefined;
};

const FUND_ACCOUNT_PARAMETERS: OptionNames<FundAccountParameters> = {
  signal: true,
  timeoutMs: true,
  account: true,
  token: true,
  amount: true,
  gas: true,
  nothingIsPending: "boolean",
};

/**
 * Tops up an account so that it can request and open jobs on its own, and the wallet doesn't have to confirm each job.
 * It takes one prompt if the wallet can batch calls (EIP-5792), and three otherwise. Safe to repeat: it waits for an
 * earlier top-up, such as a Safe's proposal, and then only sends what's missing.
 *
 * @param client Has the wallet that pays. To remember a top-up across a restart, it needs a `sending` store, as
 *   the clients of `connect` have.
 * @throws `TOKEN_BALANCE_TOO_LOW`, `ACCOUNT_BUSY`.
 */
export async function fundAccount(client: MarketClient, parameters: FundAccountParameters): Promise<void> {
  checkOptions("fundAccount", parameters, FUND_ACCOUNT_PARAMETERS);
  const { account, token, amount, gas } = parameters;
  const target = { token, amount, gas };

  await withFundingJournal(client, parameters, async (journal) => {
    const { earlier } = journal;
    // Balances that reached the earlier target settle the matter, even if the wallet has forgotten its batch.
    if (earlier !== undefined && !(await isFunded(client, account, earlier.target)))
      await resolvePending(earlier.sender, undefined);

    await topUp(journal.begin(target), account, target);
    await journal.clear();
  });
}

async function topUp(sender: JournaledSender<string>, account: Address, target: FundingTarget): Promise<void> {
  const { client } = sender;
  const { token, amount, gas } = await getShortfall(client, account, target);
  const transfers = gas === 0n ? [] : [{ to: account, data: "0x", value: gas } as const];
  if (amount > 0n) await requireTokens(client, { token, payer: requireAccount(client).address, amount });

  if (amount > 0n && (await canBatchCalls(client))) {
    const approvals = await getApprovalCalls(client, token, amount);
    const deposit = encodeDeposit({ market: client.market, token, account, amount });
    const sent = await sendBatchJournaled(sender, "deposit", [...approvals, deposit, ...transfers]);
    if (sent !== undefined) return;
  }

  for (const call of transfers) await sendJournaled(sender, "gas", call);
  if (amount > 0n)
    await withJournal(sender, "deposit", (hooks) => depositTokens(client, { account, token, amount, ...hooks }));
}

async function isFunded(client: MarketClient, account: Address, target: FundingTarget): Promise<boolean> {
  const { amount, gas } = await getShortfall(client, account, target);
  return amount === 0n && gas === 0n;
}

async function getShortfall(
  client: MarketClient,
  account: Address,
  { token, amount, gas }: FundingTarget,
): Promise<FundingTarget> {
  const [{ free }, wei] = await Promise.all([
    getAccount(client, { token, account }),
    read(client.public.getBalance({ address: account })),
  ]);
  return { token, amount: amount > free ? amount - free : 0n, gas: gas > wei ? gas - wei : 0n };
}
