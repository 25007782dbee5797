import { Verdict } from "@quorate/core/internal";
import type { Address, Hex } from "viem";
import type { TrustPolicy } from "./policy.ts";
import { findCreditedNewcomer, getKnownAccounts, type RecordedJob } from "./track-record.ts";

/** How often a provider's answer was accepted, it was at fault, and it was late or declined. */
export type VerdictCounts = { readonly aligned: number; readonly faults: number; readonly missed: number };

/** A provider's track record in the jobs that count. */
export type ProviderHistory = {
  readonly provider: Address;
  /** Counted jobs in which it was active: as a seat, a promoted spare, or a shadow that voted. */
  readonly jobs: number;
  readonly aligned: number;
  readonly faults: number;
  /** Jobs in which it was late or declined. */
  readonly missed: number;
  /** The IDs of the counted jobs, oldest first. */
  readonly counted: readonly Hex[];
  /** Its verdicts in all jobs that were read, whether they count or not. */
  readonly read?: VerdictCounts | undefined;
  /** The most that other jobs can add, and why they weren't read. A trust policy assumes the worst of them. */
  readonly unread?: (VerdictCounts & { readonly doubt: string }) | undefined;
};

/** Track records by lowercase provider address. */
export type TrustedHistory = ReadonlyMap<string, ProviderHistory>;

const EMPTY: Omit<ProviderHistory, "provider"> = { jobs: 0, aligned: 0, faults: 0, missed: 0, counted: [] };

/** Returns a provider's track record, which is all zeros for an unknown provider. */
export function getProviderHistory(history: TrustedHistory, provider: Address): ProviderHistory {
  return history.get(provider.toLowerCase()) ?? { provider, ...EMPTY };
}

/**
 * Builds track records from settled jobs. Your own jobs count, and those of the policy's known requesters. Another job
 * only counts for a provider if enough of its co-panelists are on the trust list. It helps an unlisted provider only if
 * an admitted account or a listed provider paid for it, or else a Sybil could buy any track record.
 *
 * @param jobs In chain order. Open jobs are ignored.
 * @param requester Your own account.
 * @param members The accounts that the market's founders admitted.
 */
export function buildHistory(
  jobs: Iterable<RecordedJob>,
  policy: TrustPolicy,
  requester: Address,
  members: readonly Address[] = [],
): TrustedHistory {
  const knownRequesters = new Set(
    [requester, ...policy.history.knownRequesters].map((account) => account.toLowerCase()),
  );
  const known = getKnownAccounts(policy.allow, members);

  const isVouchedFor = (job: RecordedJob, provider: Address, verdict: Verdict): boolean => {
    // Anyone can open a panel that a provider has said it will decline.
    if (verdict === Verdict.Declined) return false;
    if (countCoPanelists(job, provider, known.organizations) < policy.history.leastKnownCoPanelists) return false;

    const needsCredit = verdict === Verdict.Aligned && !known.organizations.has(provider.toLowerCase());
    return !needsCredit || findCreditedNewcomer(job, known) === provider.toLowerCase();
  };

  const histories = new Map<string, ProviderHistory>();
  const read = new Map<string, VerdictCounts>();
  for (const job of jobs) {
    if (job.settled === undefined) continue;

    const isOwn = knownRequesters.has(job.request.requester.toLowerCase());
    job.settled.results.forEach(({ verdict }, place) => {
      const provider = job.terms.places[place]?.provider;
      if (provider === undefined || verdict === Verdict.Standby || verdict === Verdict.None) return;

      read.set(provider.toLowerCase(), addVerdict(read.get(provider.toLowerCase()) ?? EMPTY, verdict));
      if (!isOwn && !isVouchedFor(job, provider, verdict)) return;

      const before = getProviderHistory(histories, provider);
      histories.set(provider.toLowerCase(), {
        provider,
        jobs: before.jobs + 1,
        ...addVerdict(before, verdict),
        counted: [...before.counted, job.jobId],
      });
    });
  }

  return new Map([...histories].map(([provider, history]) => [provider, { ...history, read: read.get(provider) }]));
}

/** Returns a provider's verdict in one job, as counts. */
export function readVerdicts({ terms, settled }: RecordedJob, provider: Address): VerdictCounts {
  const place = terms.places.findIndex((each) => each.provider.toLowerCase() === provider.toLowerCase());
  return addVerdict(EMPTY, settled?.results[place]?.verdict);
}

function addVerdict({ aligned, faults, missed }: VerdictCounts, verdict: Verdict | undefined): VerdictCounts {
  return {
    aligned: aligned + Number(verdict === Verdict.Aligned),
    faults: faults + Number(verdict === Verdict.Fault),
    missed: missed + Number(verdict === Verdict.Late || verdict === Verdict.Declined),
  };
}

/** Counts the known organizations that computed the same job, other than the provider's own. */
function countCoPanelists(job: RecordedJob, provider: Address, known: ReadonlyMap<string, string>): number {
  const own = known.get(provider.toLowerCase());
  const organizations = new Set<string>();
  job.terms.places.forEach((place, index) => {
    const verdict = job.settled?.results[index]?.verdict;
    const organization = known.get(place.provider.toLowerCase());
    // Only a co-panelist whose answer was accepted vouches for the provider's.
    const vouches = organization !== undefined && organization !== own && verdict === Verdict.Aligned;
    if (vouches) organizations.add(organization);
  });
  return organizations.size;
}
