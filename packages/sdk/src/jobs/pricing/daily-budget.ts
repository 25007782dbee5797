// A job is counted under its payment lock, before each attempt to pay. So a job whose lock is free, and for which
// nothing signed can still pay, needn't count, however its call ended.
import { FatalError, RetryableError } from "@quorate/core";
import { type Hex, isHash } from "viem";
import type { JobClient } from "../client.ts";
import { describeUnpaid, formatAmount } from "../engine/checks.ts";
import type { RunCost } from "../engine/state.ts";
import { tryPaymentLock } from "../opener.ts";
import { readEscrowStatus } from "../steps/payment/escrow-status.ts";
import { storedEscrow } from "../steps/payment/open-selected-job.ts";
import { requireRecord } from "../steps/tracking/recover-job.ts";
import type { RunOptions } from "../types.ts";
import { DAY_MS, type Entry, type Ledger, markSettled, sumEntries, updateLedger } from "./daily-ledger.ts";

type Call = Pick<RunOptions, "signal" | "diagnose">;

type Payment = {
  readonly jobId?: Hex;
  readonly escrow: bigint;
  /** What the earlier jobs of its run have cost. */
  readonly spent?: RunCost;
};

/**
 * Counts a job's escrow against the daily budget, durably and before it's paid. The caller holds the job's payment
 * lock. Without a `jobId`, it only checks that the amount would fit.
 *
 * @throws RetryableError `DAILY_BUDGET_SPENT`; FatalError `BUDGET_TOO_LOW`, `RUN_DAMAGED`
 */
export async function reserveDailyBudget(
  client: JobClient,
  { jobId, escrow, spent }: Payment,
  call: Call,
): Promise<void> {
  const budget = client.dailyJobBudget;
  if (budget === undefined) return;

  const makeRoom = async (ledger: Ledger, needed: bigint): Promise<void> => {
    const getOthers = (): Entry[] => [...ledger.entries].flatMap(([name, entry]) => (name === jobId ? [] : entry));
    if (needed <= budget) await releaseUnpaid(client, ledger, sumEntries(getOthers()).escrow + needed - budget, call);
    requireRoom(getOthers(), { needed, budget, spent }, call);
  };
  if (jobId === undefined) return updateLedger(client, call.signal, (ledger) => makeRoom(ledger, escrow));

  const status = await readEscrowStatus(client, jobId);
  if (status === "paid" || status === "settled") return;

  // A job is paid for once, but an earlier panel's payment may be the one that arrives.
  const record = await requireRecord(client, jobId);
  const earlier = status === "pending" || record.transactions.length > 0 ? storedEscrow(record) : 0n;
  const needed = escrow > earlier ? escrow : earlier;
  const isTooLateToRefuse = status === "pending" && escrow <= earlier;

  await updateLedger(client, call.signal, async (ledger) => {
    if (!isTooLateToRefuse) await makeRoom(ledger, needed);
    ledger.entries.set(jobId, { escrow: needed, at: ledger.now, expiry: record.request.expiry });
  });
}

/** Looks up the unsettled jobs, newest first, until it has found the missing amount. */
async function releaseUnpaid(client: JobClient, ledger: Ledger, missing: bigint, { signal }: Call): Promise<void> {
  let released = 0n;

  for (const [jobId, { escrow, expiry }] of [...ledger.entries].reverse()) {
    if (released >= missing) return;
    if (!isHash(jobId)) continue;
    signal?.throwIfAborted();

    const unlock = await tryPaymentLock(client, jobId);
    if (unlock === undefined) continue;

    const status = await readEscrowStatus(client, jobId, expiry).finally(unlock);
    if (status === "settled") markSettled(ledger, jobId);
    if (status !== "unpaid") continue;

    ledger.entries.delete(jobId);
    released += escrow;
  }
}

function requireRoom(
  others: readonly Entry[],
  { needed, budget, spent }: { readonly needed: bigint; readonly budget: bigint; readonly spent: RunCost | undefined },
  call: Call,
): void {
  const problem = `The job needs ${formatAmount(needed, call)}, and the daily budget of ${formatAmount(budget, call)}`;
  const unpaid = describeUnpaid(spent, call);
  if (needed > budget)
    throw new FatalError("BUDGET_TOO_LOW", `${problem} is less than that. ${unpaid} Raise the budget.`);

  let total = needed;
  for (const { escrow, at } of others.toSorted((one, other) => other.at - one.at)) {
    total += escrow;
    if (total <= budget) continue;

    throw new RetryableError(
      "DAILY_BUDGET_SPENT",
      `${problem} has too little left. ${unpaid} Repeat the same call after ${new Date(at + DAY_MS).toISOString()}.`,
    );
  }
}
