// What status and earnings need of a job, as numbers that add up.
import { type Address, Verdict } from "@quorate/core/internal";
import { type ChainFact, decodeEntry, type JournalEntry } from "./journal-entry.ts";

/** One account's income in one token on one day. Amounts are in base units. */
export type Income = {
  /** When the day began, in Unix seconds. */
  readonly day: number;
  readonly token: Address;
  /** In lowercase, or {@link OWN_ACCOUNT}. */
  readonly account: string;
  readonly jobs: number;
  readonly paid: bigint;
  readonly settlementFees: bigint;
  readonly lost: bigint;
  readonly onHold: bigint;
  /** Further jobs that were settled, but whose events were pruned before the agent read them. */
  readonly unknownJobs: number;
};

/** The journal steps that {@link listJobIncome} reads. The offer only matters if there's a `job-checked` among them. */
export const incomeSteps: readonly string[] = [
  "chain-fact/JobOpened",
  "chain-fact/JobSettled",
  "chain-rolled-back",
  "job-checked",
];

/** Decodes the rows of a job that {@link listJobIncome} needs. */
export function decodeIncomeRows(rows: readonly { readonly step: string; readonly body: string }[]): JournalEntry[] {
  const steps = rows.some(({ step }) => step === "job-checked") ? [...incomeSteps, "offer-fixed"] : incomeSteps;
  return rows.filter(({ step }) => steps.includes(step)).map(({ body }) => decodeEntry(body));
}

/** Stands for the agent's provider, in a job whose panel is unknown. */
export const OWN_ACCOUNT: string = "own";

const DAY_S = 86_400;
const NOTHING = { jobs: 0, paid: 0n, settlementFees: 0n, lost: 0n, onHold: 0n, unknownJobs: 0 } as const;

type EventArgs<Name> = Extract<ChainFact["event"], { readonly eventName: Name }>["args"];

/**
 * Lists what one job paid each of its providers, and whoever settled it. A reorged settlement doesn't count.
 *
 * @param entries The job's, in order.
 */
export function listJobIncome(entries: readonly JournalEntry[]): readonly Income[] {
  let kept: JournalEntry[] = [];
  for (const entry of entries) {
    if (entry.kind === "chain-rolled-back") kept = kept.filter((earlier) => getBlock(earlier) <= entry.toBlock);
    else kept.push(entry);
  }

  const facts = kept.filter((entry) => entry.kind === "chain-fact");
  const opening = facts.findLast(({ fact }) => fact.event.eventName === "JobOpened");
  const settlement = facts.findLast(({ fact }) => fact.event.eventName === "JobSettled");
  const check = kept.findLast((entry) => entry.kind === "job-checked");
  const isCheckedSettled = check?.checked.phase === "accepted" || check?.checked.phase === "inconclusive";
  const end = settlement ?? (isCheckedSettled ? check : undefined);

  const opened = opening?.fact.event.args as EventArgs<"JobOpened"> | undefined;
  const request = opened?.request ?? kept.find((entry) => entry.kind === "offer-fixed")?.request;
  if (end === undefined || request === undefined) return [];

  const blank = { ...NOTHING, day: end.at - (end.at % DAY_S), token: request.token };
  if (opened === undefined || settlement === undefined) {
    const accounts = opened?.places.map(({ provider }) => provider.toLowerCase()) ?? [OWN_ACCOUNT];
    return accounts.map((account) => ({ ...blank, account, unknownJobs: 1 }));
  }

  const { places } = opened;
  const { results, carrier, burnt } = settlement.fact.event.args as EventArgs<"JobSettled">;
  const shares = results.slice(0, places.length).map(({ verdict, paid }, place) => ({
    ...blank,
    account: String(places[place]?.provider).toLowerCase(),
    jobs: 1,
    paid,
    lost: verdict === Verdict.Late && burnt > 0n ? request.bond : 0n,
    onHold: verdict === Verdict.Fault ? request.bond : 0n,
  }));
  return [...shares, { ...blank, account: carrier.toLowerCase(), settlementFees: request.carrierFee }];
}

function getBlock(entry: JournalEntry): number {
  if (entry.kind === "chain-fact") return entry.fact.block.number;
  return entry.kind === "job-checked" ? entry.checked.block : 0;
}

/** Adds incomes to totals by day, token and account, or subtracts them. */
export function addIncome(totals: Map<string, Income>, incomes: Iterable<Income>, sign: 1 | -1 = 1): void {
  const factor = BigInt(sign);
  for (const income of incomes) {
    const key = `${income.day}/${income.token}/${income.account}`;
    const before = totals.get(key) ?? NOTHING;
    totals.set(key, {
      ...income,
      jobs: before.jobs + sign * income.jobs,
      paid: before.paid + factor * income.paid,
      settlementFees: before.settlementFees + factor * income.settlementFees,
      lost: before.lost + factor * income.lost,
      onHold: before.onHold + factor * income.onHold,
      unknownJobs: before.unknownJobs + sign * income.unknownJobs,
    });
  }
}
