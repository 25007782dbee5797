// What each offer and each open job ties up at a provider.
import {
  type Address,
  Flag,
  type Hex,
  JobStatus,
  type Request,
  type Requirements,
  statusAt,
  ZERO_ADDRESS,
  ZERO_HASH,
} from "@quorate/core/internal";
import type { OrderOrigin } from "../journal/journal-entry.ts";
import { type AgentState, findPlace, getJobFacts, type JobState } from "../journal/state.ts";
import type { AnswerProgress } from "../performing/answer.ts";
import { getActiveWindow, reportTime } from "../planning/committing.ts";
import { isStranger, type RequesterLists } from "./requesters.ts";
import type { Run } from "./schedule.ts";

/** What the SDK asks for by default. */
export const DEFAULT_JOB = { commitWindow: 1_440, limits: { wallTimeMs: 60_000, outputBytes: 4_194_304 } } as const;

/** What one job ties up. Addresses are lowercase. */
export type Holding = Run & {
  /** For an order's job, its consumer. */
  readonly requester: string;
  readonly orderId?: Hex | undefined;
  /** `opened` isn't accepted yet. `idle` needs no slot: it has run, can't run, was declined, or is a spare. */
  readonly stage: "offered" | "opened" | "waiting" | "running" | "idle";
  readonly commitWindow: number;
  readonly token: string;
  readonly bond: bigint;
  readonly gas: bigint;
  /** Disk space for a result that isn't stored yet. */
  readonly bytes: bigint;
};

/** Whose holdings are counted. */
export type Holder = RequesterLists & {
  readonly provider: Address;
  /** What each answer is doing, if the agent runs. */
  readonly phases?: ReadonlyMap<Hex, AnswerProgress> | undefined;
};

type Job = {
  readonly jobId: Hex;
  readonly request: Pick<Request, "requester" | "token" | "bond" | "callbackGas" | "commitWindow">;
  readonly requirements?: { readonly limits: Pick<Requirements["limits"], "wallTimeMs" | "outputBytes"> } | undefined;
  readonly order?: OrderOrigin | undefined;
};

/** What an offer ties up, if its commit window starts at that time. */
export function getOfferHolding(lists: RequesterLists, job: Job, startedAt: number): Holding {
  const { jobId, request, requirements, order } = job;
  const requester = (order?.consumer ?? request.requester).toLowerCase();
  const seconds = (requirements?.limits.wallTimeMs ?? 0) / 1_000;
  return {
    jobId,
    requester,
    orderId: order?.orderId,
    isStranger: isStranger(lists, requester),
    stage: "offered",
    seconds,
    startBy: reportTime(startedAt, request.commitWindow) - seconds,
    commitWindow: request.commitWindow,
    token: request.token.toLowerCase(),
    bond: request.bond,
    gas: BigInt(lists.policy.gas.perJob + Math.ceil((request.callbackGas * 64) / 63)),
    bytes: BigInt(requirements?.limits.outputBytes ?? 0),
  };
}

/** What a default job of an unknown account ties up. Its bond is up to about twice the base price. */
export function getDefaultHolding(lists: RequesterLists, token: Address, now: number): Holding {
  const bond = 2n * (lists.policy.tokens[token]?.prices.base ?? 0n);
  const request = { requester: ZERO_ADDRESS, token, bond, callbackGas: 0, commitWindow: DEFAULT_JOB.commitWindow };
  return getOfferHolding(lists, { jobId: ZERO_HASH, request, requirements: DEFAULT_JOB }, now);
}

/** What a job ties up at that time, if anything. A canceled offer counts, because it can still be opened. */
export function getHolding(holder: Holder, job: JobState, now: number): Holding | undefined {
  const facts = getJobFacts(job);
  if (facts === undefined) {
    const { request, offer } = job;
    return request && offer && now < offer.expiry ? getOfferHolding(holder, { ...job, request }, now) : undefined;
  }

  const { request } = facts;
  const place = findPlace(facts, holder.provider);
  if (place === undefined || facts.settled !== undefined) return undefined;

  const window = getActiveWindow(facts, place);
  const held = getOfferHolding(holder, { ...job, request }, window?.startedAt ?? now);
  if (facts.declined.includes(place)) {
    const isBondLocked = (request.flags & Flag.SetVotes) !== 0;
    return isBondLocked ? { ...held, stage: "idle", gas: 0n, bytes: 0n } : undefined;
  }

  const phase = holder.phases?.get(job.jobId);
  if (job.vote !== undefined || phase === "locked") return { ...held, stage: "idle", bytes: 0n };

  const isDue = window !== undefined && statusAt(facts, now).status === JobStatus.Committing;
  if (!isDue || phase === "missing" || job.panel?.stays === false) return { ...held, stage: "idle" };
  if (job.panel === undefined) return { ...held, stage: "opened" };
  return { ...held, stage: phase === "running" ? "running" : "waiting" };
}

/** Everything that is tied up beside one job. An order's offers count once, since only one can be opened. */
export function listHoldings(holder: Holder, state: AgentState, beside: Holding): readonly Holding[] {
  const now = state.horizons?.head.timestamp ?? 0;
  const orders = new Set([beside.orderId]);

  return [...state.jobs.values()].flatMap((job) => {
    const held = getHolding(holder, job, now);
    if (held === undefined || held.jobId === beside.jobId) return [];
    if (held.stage !== "offered" || held.orderId === undefined) return [held];
    if (orders.has(held.orderId)) return [];

    orders.add(held.orderId);
    return [held];
  });
}
