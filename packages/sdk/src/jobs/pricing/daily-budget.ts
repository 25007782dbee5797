import { FatalError, RetryableError, systemClock, waitForLock } from "@quorate/core";
import type { Hex } from "viem";
import * as z from "zod";
import type { JobClient } from "../client.ts";
import { describeUnpaid, formatAmount } from "../engine/checks.ts";
import type { RunStore } from "../storage/run-store.ts";
import type { RunOptions } from "../types.ts";

const DAY_MS = 86_400_000;
const LOCK_POLL_MS = 20;
const PREFIX = "daily-";

const reservationSchema = z.object({
  version: z.literal(1),
  escrow: z.string().regex(/^\d+$/).transform(BigInt),
  /** In Unix milliseconds, by the owner's clock. With chain time, an RPC endpoint could renew the budget. */
  at: z.number(),
});

type Reservation = z.output<typeof reservationSchema>;
type Budgeted = Pick<JobClient, "runStore" | "clock" | "dailyJobBudget">;
type Call = Pick<RunOptions, "signal" | "diagnose">;

type Payment = {
  readonly jobId?: Hex;
  readonly escrow: bigint;
  /** What the earlier jobs of its run have cost. */
  readonly spent?: bigint;
};

/**
 * Counts a job's escrow against the daily budget, durably and before it's paid. It stays counted even if the payment
 * seems to fail, since a lost reply looks the same. Without a `jobId`, it only checks that the amount would fit.
 *
 * @throws RetryableError `DAILY_BUDGET_SPENT`; FatalError `BUDGET_TOO_LOW`, `RUN_DAMAGED`
 */
export async function reserveDailyBudget(
  { runStore, clock = systemClock, dailyJobBudget: budget }: Budgeted,
  { jobId, escrow, spent = 0n }: Payment,
  call: Call,
): Promise<void> {
  if (budget === undefined) return;

  const unlock = await waitForLock(() => runStore.lock("daily"), LOCK_POLL_MS, call.signal);
  try {
    const now = clock.now();
    const key = `${PREFIX}${jobId}`;
    const reservations = await readReservations(runStore, now);

    // A job is paid for once, but an earlier panel's payment may be the one that arrives.
    const earlier = reservations.get(key)?.escrow ?? 0n;
    const needed = escrow > earlier ? escrow : earlier;
    reservations.delete(key);
    requireRoom([...reservations.values()], { needed, budget, spent }, call);

    if (jobId !== undefined) await runStore.put(key, JSON.stringify({ version: 1, escrow: `${needed}`, at: now }));
  } finally {
    await unlock();
  }
}

/** Returns those of the last 24 hours by key, and deletes the others. */
async function readReservations(store: RunStore, now: number): Promise<Map<string, Reservation>> {
  const reservations = new Map<string, Reservation>();
  for (const key of await store.keys(PREFIX)) {
    const reservation = parseReservation(key, await store.get(key));
    if (reservation.at + DAY_MS > now) reservations.set(key, reservation);
    else await store.delete(key);
  }
  return reservations;
}

function parseReservation(key: string, text: string | undefined): Reservation {
  try {
    return reservationSchema.parse(JSON.parse(text ?? ""));
  } catch {
    throw new FatalError(
      "RUN_DAMAGED",
      `The record ${key} is damaged or from a newer version, so it's unknown how much of the daily budget is left. ` +
        "Nothing more was paid. Update, or delete it from the run store.",
      { details: { key } },
    );
  }
}

function requireRoom(
  others: readonly Reservation[],
  { needed, budget, spent }: Readonly<Record<"needed" | "budget" | "spent", bigint>>,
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
