import type { Address } from "@quorate/core/internal";
import type { GasCost } from "@quorate/service/internal";
import { type Income, OWN_ACCOUNT } from "../journal/job-totals.ts";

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
  /** Jobs that were settled while the agent was away, and whose payment is unknown. No other field includes them. */
  readonly unknownJobs?: number;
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

/** Income on the day that begins at a time, in Unix seconds. */
export type DailyIncome = TokenEarnings & { readonly at: number };

const DAY_MS = 86_400_000;

/**
 * Sums a provider's income and costs by week, oldest first. Weeks without a job or a transaction are omitted.
 */
export function sumEarnings(
  incomes: readonly Income[],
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
  for (const { at, ...earned } of listOwnIncome(incomes, accounts)) {
    const { tokens } = weekAt(at * 1_000);
    tokens.set(earned.token, sum(tokens.get(earned.token), earned));
  }
  return [...weeks]
    .map(([week, { tokens, gas }]) => ({ week, tokens: [...tokens.values()], gas }))
    .sort((a, b) => a.week.localeCompare(b.week));
}

/** Picks a provider's pay and bonds, and the settlement fees of all its accounts. */
export function listOwnIncome(incomes: readonly Income[], accounts: EarningAccounts): readonly DailyIncome[] {
  const { provider, agent, formerAgents = [] } = accounts;
  const carriers = [agent, ...formerAgents].map((account) => account?.toLowerCase());

  return incomes.flatMap(({ day: at, account, unknownJobs, ...earned }): readonly DailyIncome[] => {
    if (account === provider.toLowerCase() || account === OWN_ACCOUNT) {
      const isEmpty = earned.jobs + unknownJobs === 0 && earned.settlementFees === 0n;
      return isEmpty ? [] : [{ ...earned, at, ...(unknownJobs > 0 && { unknownJobs }) }];
    }

    const hasFees = carriers.includes(account) && earned.settlementFees > 0n;
    return hasFees ? [{ ...earned, at, jobs: 0, paid: 0n, lost: 0n, onHold: 0n }] : [];
  });
}

function sum(before: TokenEarnings | undefined, next: TokenEarnings): TokenEarnings {
  if (before === undefined) return next;

  const unknownJobs = (before.unknownJobs ?? 0) + (next.unknownJobs ?? 0);
  return {
    token: next.token,
    jobs: before.jobs + next.jobs,
    paid: before.paid + next.paid,
    settlementFees: before.settlementFees + next.settlementFees,
    lost: before.lost + next.lost,
    onHold: before.onHold + next.onHold,
    ...(unknownJobs > 0 && { unknownJobs }),
  };
}
