// Faults whose cost is measured. Each has the market to itself, and lasts from before a job's request until its result.
import { randomBytes } from "node:crypto";
import { disturb, getLinks } from "./fault-kinds.ts";
import { listParties, type Organization, type Site } from "./site.ts";
import type { JobOutcome, JobTerms } from "./work.ts";

/** Work that counts toward the run's result. */
export type CountedWork = {
  /** Undefined if it got stuck. */
  runJob(terms?: Partial<JobTerms>): Promise<JobOutcome | undefined>;
  runCheck(): Promise<void>;
};

export type MeasuredFault = {
  readonly name: string;
  readonly title: string;
  /** Returns members of the summary. */
  measure(site: Site, work: CountedWork): Promise<Readonly<Record<string, number>>>;
};

const JOB_BYTES = 5_000_000;

/** A figure above its limit fails the run. They leave room for a busy machine. */
export const LIMITS = { hungLaterJobRatio: 3, slowLinkBytesRatio: 2 } as const;

export const measuredFaults: readonly MeasuredFault[] = [
  { name: "hung-endpoint", title: "the first of everybody's three endpoints never answers", measure: hangEndpoint },
  { name: "slow-link", title: "a 5 MB job needs a provider at 1 Mbit/s and 1.5 s round trips", measure: slowLink },
];

async function hangEndpoint(site: Site, { runJob, runCheck }: CountedWork): Promise<Record<string, number>> {
  const timeJob = async (): Promise<number> => (await runJob())?.seconds ?? Number.NaN;

  // A market's first job also warms up its caches.
  await timeJob();
  const usual = ((await timeJob()) + (await timeJob())) / 2;

  const endpoints = listParties(site).flatMap(({ links }) => links.chain.slice(0, 1));
  const heal = disturb(endpoints, { do: "hang" });
  const [first, later] = [await timeJob(), await timeJob()];
  await runCheck();
  heal();

  return { hungFirstJobRatio: round(first / usual), hungLaterJobRatio: round(later / usual) };
}

async function slowLink({ organizations, downlink }: Site, { runJob }: CountedWork): Promise<Record<string, number>> {
  const victim = organizations[0] as Organization;
  const heal = disturb(getLinks(victim), { do: "delay", ms: 1_500 });
  downlink.bitsPerSecond = 1_000_000;
  downlink.received.clear();

  const excluded = organizations.slice(3).map(({ provider }) => provider);
  await runJob({ files: { "data.bin": randomBytes(JOB_BYTES) }, seats: 3, quorum: 3, spares: 0, excluded });
  downlink.bitsPerSecond = undefined;
  heal();

  const bytes = victim.links.relays.reduce((sum, { url }) => sum + (downlink.received.get(url) ?? 0), 0);
  return { slowLinkBytes: bytes, slowLinkBytesRatio: round(bytes / JOB_BYTES) };
}

function round(ratio: number): number {
  return Number(ratio.toFixed(2));
}
