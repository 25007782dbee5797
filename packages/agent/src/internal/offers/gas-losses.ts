import type { DatabaseSync } from "node:sqlite";
import { type Address, type Hex, Verdict } from "@quorate/core/internal";
import { isKnownRequester } from "../capacity/requesters.ts";
import type { Policy } from "../config/policy.ts";
import type { JournalEntry } from "../journal/journal-entry.ts";
import { findPlace } from "../journal/state.ts";
import type { Reason } from "../planning/judge-panel.ts";

// `spent` and `earned` are in gas, at the rate of the offer: a later rise in fees isn't the requester's doing.
const schema = `
CREATE TABLE IF NOT EXISTS job_gas (
  job_id TEXT PRIMARY KEY, requester TEXT NOT NULL, per_megagas TEXT NOT NULL, settlement_fee TEXT NOT NULL,
  place INTEGER, spent INTEGER NOT NULL DEFAULT 0, earned INTEGER NOT NULL DEFAULT 0, ended_at INTEGER
) STRICT, WITHOUT ROWID;
CREATE INDEX IF NOT EXISTS job_gas_by_end ON job_gas (ended_at, requester, spent, earned);`;

const DAY = 86_400;

/** About a hundred declines. */
const DEFAULT_MAX_DAILY_LOSS = 5_000_000;
/** One stranger's share of the limit that all strangers have together. */
const STRANGER_SHARE = 1 / 5;
/** Terms that lose money whenever a job has no result are taken on trust, which ends with the first such job or two. */
const UNCOVERED_SHARE = 1 / 20;
/** Keeps sums within SQLite's integers, however cheap gas is. */
const MAX_EARNED = 1e9;

/** The gas that each requester's jobs of the last day cost beyond what they paid, by lowercase address. */
export type GasLosses = ReadonlyMap<Address, number>;

/** An offer's terms that decide what its job earns. Amounts are in base units. */
type Offered = {
  readonly jobId: Hex;
  /** For an order's job, its consumer. */
  readonly requester: Address;
  /** Zero without a coin rate. Only a job that pays its price then counts as covered. */
  readonly perMegagas: bigint;
  readonly settlementFee: bigint;
};

/** Records what each job costs and earns. Call it inside the journal's transactions. */
export class GasLedger {
  readonly #db: DatabaseSync;
  readonly #provider: Address;
  readonly #sender: string;

  constructor(db: DatabaseSync, provider: Address, sender: Address) {
    db.exec(schema);
    this.#db = db;
    this.#provider = provider;
    this.#sender = sender.toLowerCase();
  }

  noteOffer({ jobId, requester, perMegagas, settlementFee }: Offered): void {
    this.#db
      .prepare("INSERT OR REPLACE INTO job_gas (job_id, requester, per_megagas, settlement_fee) VALUES (?, ?, ?, ?)")
      .run(jobId, requester.toLowerCase(), String(perMegagas), String(settlementFee));
  }

  note(entry: JournalEntry): void {
    const { jobId, at } = entry;
    if (entry.kind === "chain-fact") this.#noteEvent(entry);

    if (entry.kind === "transaction-ended") {
      this.#update(jobId, "spent = spent + ?", Number(entry.gasUsed ?? 0n));
      // A requester can put off the settlement for days.
      if (entry.duty === "decline") this.#update(jobId, "ended_at = ?", at);
    }

    if (entry.kind === "job-closed")
      this.#db.prepare("DELETE FROM job_gas WHERE job_id = ? AND coalesce(ended_at, 0) <= ?").run(jobId, at - DAY);
  }

  #noteEvent({ jobId, at, fact: { event } }: Extract<JournalEntry, { kind: "chain-fact" }>): void {
    if (event.eventName === "JobOpened")
      this.#update(jobId, "place = ?", findPlace({ terms: event.args }, this.#provider) ?? null);
    if (event.eventName !== "JobSettled") return;

    const row = this.#db.prepare("SELECT * FROM job_gas WHERE job_id = ? AND place IS NOT NULL").get(jobId);
    const result = row && event.args.results[row.place as number];
    if (row === undefined || result === undefined) return;

    const rate = Number(row.per_megagas);
    const fee = event.args.carrier.toLowerCase() === this.#sender ? Number(row.settlement_fee) : 0;
    const earned = rate === 0 ? 0 : Math.floor((1e6 * (Number(result.paid) + fee)) / rate);
    const isAssumedCovered = rate === 0 && result.verdict === Verdict.Aligned;
    this.#update(jobId, "earned = ?, ended_at = ?", Math.min(earned, MAX_EARNED), isAssumedCovered ? null : at);

    // No job is open for this long.
    this.#db.prepare("DELETE FROM job_gas WHERE ended_at <= ?").run(at - 60 * DAY);
  }

  #update(jobId: Hex, changes: string, ...values: readonly (number | null)[]): void {
    this.#db.prepare(`UPDATE job_gas SET ${changes} WHERE job_id = ?`).run(...values, jobId);
  }
}

/**
 * Sums up the last day's losses. The database needn't be writable, or have the table.
 *
 * @param now Chain time in Unix seconds.
 */
export function readGasLosses(db: DatabaseSync, now: number): GasLosses {
  if (db.prepare("SELECT 1 FROM sqlite_schema WHERE name = 'job_gas'").get() === undefined) return new Map();

  const rows = db
    .prepare("SELECT requester, sum(spent - earned) loss FROM job_gas WHERE ended_at > ? GROUP BY 1 HAVING loss > 0")
    .all(now - DAY);
  return new Map(rows.map(({ requester, loss }) => [requester as Address, loss as number]));
}

/**
 * Says why a requester gets no more offers today, if so. New accounts are free, so strangers share one limit. Each known
 * requester has its own, which strangers can't use up.
 *
 * @param isCovered Whether the job's fees pay for its gas if it has no result.
 * @param members Those whom the market's founders admitted.
 */
export function judgeGasLosses(
  policy: Policy,
  losses: GasLosses,
  requester: Address,
  isCovered: boolean,
  members: readonly Address[] = [],
): Reason | undefined {
  const isKnown = (account: Address): boolean => isKnownRequester({ policy, members }, account);
  const limit = (policy.gas.maxDailyLoss ?? DEFAULT_MAX_DAILY_LOSS) * (isCovered ? 1 : UNCOVERED_SHARE);

  const check = (whose: string, lost: number, max: number): Reason | undefined => {
    if (lost <= max) return undefined;

    const terms = isCovered ? "" : " for jobs whose no-result fee doesn't cover their gas";
    const message = `${whose} jobs left ${lost} gas unpaid in a day, and the limit is ${Math.floor(max)}${terms}`;
    return { code: "GAS_LOSS_LIMIT", message };
  };

  const own = losses.get(requester) ?? 0;
  if (isKnown(requester)) return check("this requester's", own, limit);

  // One stranger can overshoot its share with the offers that it holds, and mustn't shut out the others by that.
  const share = limit * STRANGER_SHARE;
  const strangers = [...losses].filter(([account]) => !isKnown(account));
  const total = strangers.reduce((sum, [, lost]) => sum + Math.min(lost, 2 * share), 0);
  return check("this requester's", own, share) ?? check("unknown requesters'", total, limit);
}
