// The escrows of the last 24 hours, in one record of the run store.
import { FatalError, systemClock, waitForLock } from "@quorate/core/internal";
import type { Hex } from "viem";
import * as z from "zod";
import type { RunStore } from "../../store/run-store.ts";
import type { JobClient, JobClientOptions } from "../client.ts";

export const DAY_MS = 86_400_000;

/** Settled jobs are added up by such periods, which bounds the record's size. */
const PERIOD_MS = 300_000;
const LOCK_POLL_MS = 20;
const PREFIX = "daily-";
const LEDGER_PREFIX = `${PREFIX}ledger-`;

/** An unsettled job's escrow, or the sum of a period's settled jobs. */
export type Entry = {
  readonly escrow: bigint;
  /** In Unix milliseconds, by the owner's clock. With chain time, an RPC endpoint could renew the budget. */
  readonly at: number;
  /** When an unsettled job's request expires, in chain time. Its record may be erased by then. */
  readonly expiry?: number | undefined;
};

export type Ledger = {
  /** Random, so that a folder's ledger can move into a store that has one. */
  readonly id: string;
  readonly now: number;
  /** By job ID, or by ledger and period. */
  readonly entries: Map<string, Entry>;
};

const entrySchema = z.object({
  escrow: z.string().regex(/^\d+$/).transform(BigInt),
  at: z.number(),
  expiry: z.number().optional(),
});

// Stores of format 5 have a record without `entries` for each job. A ledger also has the members of one large job.
const recordSchema = entrySchema.extend({
  version: z.literal(1),
  entries: z.record(z.string(), entrySchema).optional(),
});

/**
 * Changes the ledger under its lock. Changes are saved even if `change` throws.
 *
 * @throws FatalError `RUN_DAMAGED`
 */
export async function updateLedger(
  { runStore, clock = systemClock }: Pick<JobClientOptions, "runStore" | "clock">,
  signal: AbortSignal | undefined,
  change: (ledger: Ledger) => unknown,
): Promise<void> {
  const unlock = await waitForLock(() => runStore.lock("daily"), LOCK_POLL_MS, signal);
  try {
    const ledger = await loadLedger(runStore, clock.now());
    const before = encodeLedger(ledger);
    try {
      await change(ledger);
    } finally {
      const after = encodeLedger(ledger);
      if (after !== before) await runStore.put(LEDGER_PREFIX + ledger.id, after);
    }
  } finally {
    await unlock();
  }
}

/**
 * Tells the daily budget how a job ended. A failure doesn't fail the call: the job just keeps counting, and is looked up
 * when the budget runs short.
 */
export async function recordJobEnd(
  client: JobClient,
  jobId: Hex,
  end: "canceled" | "settled",
  signal: AbortSignal | undefined,
): Promise<void> {
  if (client.dailyJobBudget === undefined) return;

  try {
    await updateLedger(client, signal, (ledger) =>
      end === "settled" ? markSettled(ledger, jobId) : ledger.entries.delete(jobId.toLowerCase()),
    );
  } catch (error) {
    client.logger?.warn("budget.not-updated", { jobId, error });
  }
}

/** Adds a job to its period's sum, so that it's never looked up again. */
export function markSettled({ id, entries }: Ledger, jobId: Hex): void {
  const job = entries.get(jobId);
  if (job === undefined) return;

  const period = `${id}-${Math.floor(job.at / PERIOD_MS)}`;
  entries.set(period, sumEntries([job, entries.get(period) ?? { escrow: 0n, at: 0 }]));
  entries.delete(jobId);
}

/** The total escrow, and the time of the latest. */
export function sumEntries(entries: Iterable<Entry>): Entry {
  const sum = { escrow: 0n, at: 0 };
  for (const { escrow, at } of entries) {
    sum.escrow += escrow;
    sum.at = Math.max(sum.at, at);
  }
  return sum;
}

/** Merges any other records into the ledger, and deletes them. If a crash interrupts that, nothing counts twice. */
async function loadLedger(store: RunStore, now: number): Promise<Ledger> {
  const keys = await store.keys(PREFIX);
  const own = keys.find((key) => key.startsWith(LEDGER_PREFIX)) ?? LEDGER_PREFIX + crypto.randomUUID().slice(-12);
  const ledger: Ledger = { id: own.slice(LEDGER_PREFIX.length), now, entries: new Map() };

  for (const key of keys) {
    for (const [name, entry] of parseEntries(key, await store.get(key))) {
      const isLargest = entry.escrow >= (ledger.entries.get(name)?.escrow ?? 0n);
      if (isLargest && entry.at + DAY_MS > now) ledger.entries.set(name, entry);
    }
  }

  const merged = keys.filter((key) => key !== own);
  if (merged.length > 0) await store.put(own, encodeLedger(ledger));
  for (const key of merged) await store.delete(key);
  return ledger;
}

function encodeLedger({ entries }: Ledger): string {
  const record = { version: 1, ...sumEntries(entries.values()), entries: Object.fromEntries(entries) };
  return JSON.stringify(record, (_, value) => (typeof value === "bigint" ? String(value) : value));
}

function parseEntries(key: string, text: string | undefined): readonly (readonly [string, Entry])[] {
  try {
    const { escrow, at, entries } = recordSchema.parse(JSON.parse(text ?? ""));
    return entries === undefined ? [[key.slice(PREFIX.length), { escrow, at }]] : Object.entries(entries);
  } catch {
    throw new FatalError(
      "RUN_DAMAGED",
      `The record ${key} is damaged or from a newer version, so it's unknown how much of the daily budget is left. ` +
        "Nothing more was paid. Update, or delete it from the run store.",
      { details: { key } },
    );
  }
}
