import { type Address, type Hex, Verdict } from "@quorate/core";
import type { GasCost } from "@quorate/service";
import type { ChainFact, JournalEntry } from "../journal/journal-entry.ts";
import { findPlace } from "../journal/state.ts";

/** A week's income from settled jobs in one token, in base units. */
export type TokenEarnings = {
  readonly token: Address;
  readonly jobs: number;
  /** Payment for answers and for standing by. */
  readonly paid: bigint;
  /** Fees for settling jobs. */
  readonly settlementFees: bigint;
  /** Bonds that were lost. */
  readonly lost: bigint;
  /** Quarantined bonds, which are returned after probation. */
  readonly onHold: bigint;
};

/** A provider's earnings in one week, starting on Monday in UTC. */
export type EarningsOfWeek = {
  /** The Monday, such as `2026-12-21`. */
  readonly week: string;
  readonly tokens: readonly TokenEarnings[];
  /** Transaction costs in wei. */
  readonly gas: bigint;
};

/** The accounts whose income counts as the provider's. */
export type EarningAccounts = {
  readonly provider: Address;
  readonly agent?: Address | undefined;
  readonly formerAgents?: readonly Address[];
};

/** The income from one job, and when it settled, in Unix seconds. */
export type JobIncome = TokenEarnings & { readonly at: number };

const DAY_MS = 86_400_000;

/** The journal steps that {@link sumEarnings} reads. */
export const earningSteps = ["chain-fact/JobOpened", "chain-fact/JobSettled", "chain-rolled-back"] as const;

/**
 * Sums a provider's income and costs by week, oldest first. Weeks without a job or a transaction are omitted.
 *
 * @param entries The journal's {@link earningSteps}, in order.
 */
export function sumEarnings(
  entries: Iterable<JournalEntry>,
  costs: readonly GasCost[],
  accounts: EarningAccounts,
): readonly EarningsOfWeek[] {
  const weeks = new Map<string, { readonly tokens: Map<Address, TokenEarnings>; gas: bigint }>();
  const weekAt = (ms: number): { readonly tokens: Map<Address, TokenEarnings>; gas: bigint } => {
    const day = Math.floor(ms / DAY_MS);
    // January 1, 1970 was a Thursday.
    const week = new Date((day - ((day + 3) % 7)) * DAY_MS).toISOString().slice(0, 10);
    const known = weeks.get(week) ?? { tokens: new Map(), gas: 0n };
    weeks.set(week, known);
    return known;
  };
  for (const { at, wei } of costs) weekAt(at).gas += wei;
  for (const { at, ...earned } of listIncome(entries, accounts)) {
    const { tokens } = weekAt(at * 1_000);
    tokens.set(earned.token, sum(tokens.get(earned.token), earned));
  }
  return [...weeks]
    .map(([week, { tokens, gas }]) => ({ week, tokens: [...tokens.values()], gas }))
    .sort((a, b) => a.week.localeCompare(b.week));
}

/** Lists the income from each settled job. */
export function listIncome(entries: Iterable<JournalEntry>, accounts: EarningAccounts): readonly JobIncome[] {
  return listSettledJobs(entries).flatMap((job) => {
    const earned = getJobEarnings(job, accounts);
    return earned === undefined ? [] : [{ ...earned, at: job.at }];
  });
}

type NamedEvent<Name extends ChainFact["event"]["eventName"]> = Extract<
  ChainFact["event"],
  { readonly eventName: Name }
>;

type SettledJob = {
  /** Chain time in Unix seconds. */
  readonly at: number;
  readonly opened: NamedEvent<"JobOpened">["args"];
  readonly settled: NamedEvent<"JobSettled">["args"];
};

/** Lists the jobs that are settled on the canonical chain, ignoring reorged settlements. */
function listSettledJobs(entries: Iterable<JournalEntry>): readonly SettledJob[] {
  type Known = { readonly at: number; readonly fact: ChainFact };
  const jobs = new Map<Hex, readonly Known[]>();
  for (const entry of entries) {
    const facts = jobs.get(entry.jobId) ?? [];
    if (entry.kind === "chain-fact") jobs.set(entry.jobId, [...facts, { at: entry.at, fact: entry.fact }]);
    if (entry.kind === "chain-rolled-back")
      jobs.set(
        entry.jobId,
        facts.filter(({ fact }) => fact.block.number <= entry.toBlock),
      );
  }
  return [...jobs.values()].flatMap((facts) => {
    let opened: SettledJob["opened"] | undefined;
    let end: Pick<SettledJob, "at" | "settled"> | undefined;
    for (const { at, fact } of facts) {
      if (fact.event.eventName === "JobOpened") opened = fact.event.args;
      if (fact.event.eventName === "JobSettled") end = { at, settled: fact.event.args };
    }
    return opened === undefined || end === undefined ? [] : [{ ...end, opened }];
  });
}

function getJobEarnings(
  { opened, settled }: SettledJob,
  { provider, agent, formerAgents = [] }: EarningAccounts,
): TokenEarnings | undefined {
  const { request, places } = opened;
  const own = findPlace({ terms: { places } }, provider);
  const isCarrier = [provider, agent, ...formerAgents].some(
    (account) => account?.toLowerCase() === settled.carrier.toLowerCase(),
  );
  const result = own === undefined ? undefined : settled.results[own];
  if (result === undefined && !isCarrier) return undefined;
  return {
    token: request.token,
    jobs: result === undefined ? 0 : 1,
    paid: result?.paid ?? 0n,
    settlementFees: isCarrier ? request.carrierFee : 0n,
    lost: result?.verdict === Verdict.Late && settled.burnt > 0n ? request.bond : 0n,
    onHold: result?.verdict === Verdict.Fault ? request.bond : 0n,
  };
}

function sum(before: TokenEarnings | undefined, next: TokenEarnings): TokenEarnings {
  if (before === undefined) return next;
  return {
    token: next.token,
    jobs: before.jobs + next.jobs,
    paid: before.paid + next.paid,
    settlementFees: before.settlementFees + next.settlementFees,
    lost: before.lost + next.lost,
    onHold: before.onHold + next.onHold,
  };
}
