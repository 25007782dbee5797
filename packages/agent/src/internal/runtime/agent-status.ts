import type { ChainWarning } from "@quorate/chain/internal";
import { type Address, type Hex, JobStatus, statusAt } from "@quorate/core/internal";
import { ARCHIVE_AFTER_S } from "../journal/archiving.ts";
import {
  type AgentState,
  findPlace,
  getJobFacts,
  hasUnknownTerms,
  type JobState,
  wentToOthers,
} from "../journal/state.ts";
import type { Refusals } from "../offers/refusals.ts";

/** A snapshot of what the agent is doing. */
export type AgentStatus = {
  /** Jobs by phase. */
  readonly jobs: Readonly<Record<JobPhase, number>>;
  /** Number of journal entries. */
  readonly entries: number;
  /** Effects that are running or waiting for a retry. */
  readonly effects: readonly { readonly key: string; readonly type: string; readonly failures: number }[];
  /** Effect failures since startup, by error code. */
  readonly failures: Readonly<Record<string, number>>;
  /** Income from jobs settled since startup, in base units by token. */
  readonly income: Readonly<Record<Address, bigint>>;
  /** Seats accepted and declined since startup. */
  readonly seats?: { readonly taken: number; readonly declined: number };
  /** Newest block that the agent has acted on. */
  readonly head?: { readonly number: number; readonly timestamp: number };
  readonly final?: { readonly number: number; readonly timestamp: number };
  /** When that block arrived, in local milliseconds since the epoch. */
  readonly lastBlockAt?: number;
  /** True when the follower is at the head of the chain. */
  readonly caughtUp: boolean;
  /**
   * Jobs in the last hour of chain time that include this provider, but whose offer or vote came from another data
   * folder.
   */
  readonly foreignJobs: number;
  /** Open jobs that it offered for, whose panel is unknown because the RPC endpoints have pruned their events. */
  readonly unknownJobs?: readonly UnknownJob[];
  /** Why finality has stalled, if it has. */
  readonly standstill?: string;
  /** The chain's block time in milliseconds, unless it's a local chain. */
  readonly blockMs?: number | undefined;
  /** How the chain differs from its profile or from the policy. */
  readonly warnings?: readonly ChainWarning[];
  /** Set if the agent is a keeper. */
  readonly keeper?: KeeperStatus;
  readonly running?: readonly RunningJob[];
  readonly refusals?: Refusals;
  /** The code with which a default job would now be refused for lack of room. */
  readonly shortage?: string | undefined;
};

/** A job that has opened and isn't settled. */
export type RunningJob = { readonly jobId: Hex; readonly phase: JobPhase };

/** A job that may lock this bond, in base units, until its requester or another provider settles it. */
export type UnknownJob = { readonly jobId: Hex; readonly token: Address; readonly bond: bigint };

/** What the agent is doing as a keeper. */
export type KeeperStatus = {
  /** Orders that it has picked up, and whose end isn't final. */
  readonly orders: number;
  /** Successful transactions since startup, by step. */
  readonly sent: Readonly<Record<string, number>>;
  /** Failed steps since startup, by error code. */
  readonly failures: Readonly<Record<string, number>>;
  /** What counts against `maxDailyLoss`, in base units by token. */
  readonly atRisk: Readonly<Record<Address, bigint>>;
  /** The stakes that haven't come back yet, as decimal strings of base units by token. */
  readonly staked?: Readonly<Record<Address, string>>;
};

/** A job's phase, as shown in status output and metrics. */
export type JobPhase = "offered" | "committing" | "revealing" | "settleable" | "settled";

/** How long a job from another copy of the data folder is reported, in chain time. Jobs aren't archived before that. */
const FOREIGN_JOB_TTL_S = ARCHIVE_AFTER_S;

/** Collects the figures in {@link AgentStatus} that aren't part of the reducer's state. */
export class JobStats {
  readonly #provider: Address;
  readonly #getState: () => AgentState;
  /** Jobs that another copy of the data folder offered for or voted in, and when each was last open. */
  readonly foreign: Map<Hex, number> = new Map();
  readonly income: Record<Address, bigint> = {};
  readonly seats: { taken: number; declined: number } = { taken: 0, declined: 0 };
  #reportedUnknown: ReadonlySet<Hex> = new Set();

  constructor(provider: Address, getState: () => AgentState) {
    this.#provider = provider;
    this.#getState = getState;
  }

  countByPhase(): Record<JobPhase, number> {
    const { horizons } = this.#getState();
    const counts: Record<JobPhase, number> = { offered: 0, committing: 0, revealing: 0, settleable: 0, settled: 0 };
    for (const job of this.#listOwn()) counts[getPhase(getJobFacts(job), horizons?.head.timestamp ?? 0)] += 1;
    return counts;
  }

  listRunning(): readonly RunningJob[] {
    const { horizons } = this.#getState();
    return this.#listOwn()
      .map((job) => ({ jobId: job.jobId, phase: getPhase(getJobFacts(job), horizons?.head.timestamp ?? 0) }))
      .filter(({ phase }) => phase !== "offered" && phase !== "settled");
  }

  #listOwn(): readonly JobState[] {
    const jobs = [...this.#getState().jobs.values()];
    return jobs.filter((job) => !wentToOthers(job, this.#provider) && !hasUnknownTerms(job));
  }

  listUnknown(): readonly UnknownJob[] {
    const { jobs, horizons } = this.#getState();
    return [...jobs.values()].flatMap((job) => {
      const { jobId, request, checked } = job;
      // Until the follower has passed the checked block, the job's opening may still come.
      const isLost =
        checked?.phase === "open" && checked.block <= (horizons?.head.number ?? -1) && hasUnknownTerms(job);
      return isLost && request !== undefined ? [{ jobId, token: request.token, bond: request.bond }] : [];
    });
  }

  /** Lists the unknown jobs that the last call didn't. */
  takeNewUnknown(): readonly UnknownJob[] {
    const [unknown, reported] = [this.listUnknown(), this.#reportedUnknown];
    this.#reportedUnknown = new Set(unknown.map(({ jobId }) => jobId));
    return unknown.filter(({ jobId }) => !reported.has(jobId));
  }

  countIncome(jobId: Hex): void {
    const job = this.#getState().jobs.get(jobId);
    const facts = job === undefined ? undefined : getJobFacts(job);
    const place = facts === undefined ? undefined : findPlace(facts, this.#provider);
    if (facts === undefined || place === undefined) return;
    const { token } = facts.terms;
    this.income[token] = (this.income[token] ?? 0n) + (facts.settled?.results[place]?.paid ?? 0n);
  }

  trackForeignJobs(now: number): void {
    for (const job of this.#getState().jobs.values())
      if (isForeign(job, this.#provider)) this.foreign.set(job.jobId, getJobFacts(job)?.settled?.settledAt ?? now);
    for (const [jobId, at] of this.foreign) if (now - at >= FOREIGN_JOB_TTL_S) this.foreign.delete(jobId);
  }
}

function isForeign(job: JobState, provider: Address): boolean {
  const facts = getJobFacts(job);
  const own = facts === undefined ? undefined : findPlace(facts, provider);
  if (facts === undefined || own === undefined) return false;
  return job.offer === undefined || (job.vote === undefined && facts.committed.includes(own));
}

function getPhase(facts: ReturnType<typeof getJobFacts>, now: number): JobPhase {
  switch (statusAt(facts, now).status) {
    case JobStatus.None:
      return "offered";
    case JobStatus.Committing:
      return "committing";
    case JobStatus.Revealing:
      return "revealing";
    case JobStatus.Settleable:
      return "settleable";
    default:
      return "settled";
  }
}
