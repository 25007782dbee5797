import type { ChainProfile, createFollower, Follower, FollowerStatus } from "@quorate/chain/internal";
import { type Address, JobStatus, pause, pauseUnlessAborted, statusAt } from "@quorate/core/internal";
import { getPolicyWaits } from "../config/policy-waits.ts";
import {
  type AgentState,
  type BlockRef,
  getJobFacts,
  type Horizons,
  hasUnknownTerms,
  type JobState,
  wentToOthers,
} from "../journal/state.ts";
import { OfferWatch } from "../offers/offer-watch.ts";
import { REDELIVERY_PAUSE_SECONDS } from "../planning/delivering.ts";
import type { AgentPorts } from "./agent-ports.ts";

/** How often to check whether the woken follower has caught up. */
const CATCH_UP_POLL_MS = 100;
const CATCH_UP_TIMEOUT_MS = 60_000;
/** Poll interval while idle. It's longer for endpoints with a small log range, and longest with nothing at stake. */
const IDLE_POLL_MS = { usual: 60_000, costly: 180_000, dormant: 600_000 } as const;
/**
 * How long the agent isn't dormant: after a start, when offers of a lost data folder may be live, and after the notice
 * of an on-chain request, which a multisig may be slow to send.
 */
const WAKEFUL_MS = { start: 300_000, announcement: 3_600_000 } as const;
const MIN_REFRESH_INTERVAL_MS = 2_000;
/** Offers are made from final blocks if those are at most this much older than the head. */
const MAX_FINAL_AGE_S = 180;
/** An endpoint that returns fewer blocks per log query than this is expensive to follow. */
const COSTLY_LOG_RANGE = 100;
/** The most that common endpoints search at once. A keeper reads a whole day of blocks when it starts. */
const MAX_BATCH_BLOCKS = 10_000;
/** How long the agent follows every block when it expects an event. */
const STAY_ACTIVE_MS = 60_000;
/** How often to recheck bonds that are still locked although this data folder has no work. */
const BONDS_POLL_MS = 600_000;
const BONDS_RETRY_MS = 5_000;
/** The default poll interval. */
export const FINALITY_POLL_MS = 1_000;
/** Finality is polled while idle too, so that an outage is noticed before it matters. */
const IDLE_FINALITY_POLL_MS = 20_000;
/** How often to poll finality during a job while none of its steps can become final. */
const JOB_FINALITY_POLL_MS = 20_000;
/** Poll interval while jobs only wait for their last event to become final. */
const WAITING_POLL_MS = 5_000;
/** The usual interval applies for this long after the event, and before its finality. */
const WAITING_MARGIN_S = 10;
/** In a shorter reveal window, a few seconds could matter. */
const MIN_WAITING_WINDOW_S = 300;

/** What a {@link PollingPolicy} needs from the running agent. */
export type PollingHost = {
  getState(): AgentState;
  getFollower(): Follower | undefined;
  /** Whether the agent has reached the head since it started. */
  isCaughtUp(): boolean;
  /** Updates the state with the blocks that the idle follower has delivered. */
  applyHorizons(): void;
};

/** Decides how much of the chain the agent reads, and how often. An idle agent polls rarely. */
export class PollingPolicy {
  readonly #ports: AgentPorts;
  readonly #host: PollingHost;
  readonly #offers: OfferWatch;
  /** When an event was last expected, in local milliseconds since the epoch. */
  #expectedAt = Number.NEGATIVE_INFINITY;
  #refreshedAt = Number.NEGATIVE_INFINITY;
  #wakefulUntil: number;
  /** Whether the follower has been idle since it last caught up. */
  #isBehind = false;
  /** How many callers are waiting for the follower to catch up. */
  #waiting = 0;
  /** Whether this provider may have bonds locked, which means open jobs, possibly unknown to this data folder. */
  #hasBondsLocked = true;

  constructor(ports: AgentPorts, host: PollingHost) {
    this.#ports = ports;
    this.#host = host;
    this.#wakefulUntil = ports.clock.now() + WAKEFUL_MS.start;
    this.#offers = new OfferWatch(ports, () => host.getState());
  }

  /** Follower options that save RPC calls: an idle agent reads only final blocks, and polls rarely. */
  getFollowerOptions(chain: ChainProfile): Partial<Parameters<typeof createFollower>[0]> {
    const { sources, policy } = this.#ports;
    const range = (): number => Math.min(...sources.map((source) => source.logRange?.() ?? Number.POSITIVE_INFINITY));
    return {
      sparse: true,
      blockMs: chain.blockMs,
      maxRange: MAX_BATCH_BLOCKS,
      tipBlocks: Math.max(policy.finality.depth, policy.confirmations, chain.depth),
      isCalm: () => {
        const isCalm = this.#mayRest();
        this.#isBehind ||= isCalm;
        return isCalm;
      },
      calmPollIntervalMs: () => {
        // An offer usually follows a refresh.
        const isOffering = Math.abs(this.#ports.clock.now() - this.#refreshedAt) < IDLE_POLL_MS.usual / 2;
        if (isOffering || this.hasWork()) return IDLE_POLL_MS.usual;
        if (this.#isDormant()) return IDLE_POLL_MS.dormant;

        // Some limits are only known after the endpoint has rejected a query.
        return range() < COSTLY_LOG_RANGE ? IDLE_POLL_MS.costly : IDLE_POLL_MS.usual;
      },
      sleep: (ms, signal) => pauseUnlessAborted(Math.max(ms, this.getMinPollMs()), signal),
    };
  }

  /** Whether missing an event could cost money, because of a live offer, an active job or a pending transaction. */
  hasWork(): boolean {
    return this.#offers.hasOffers() || this.#isBusy();
  }

  mayHaveBondsLocked(): boolean {
    return this.#hasBondsLocked;
  }

  #isBusy(): boolean {
    const { jobs, horizons } = this.#host.getState();
    const { outbox, provider } = this.#ports;
    // The idle follower reads only blocks that no reorg will replace, so a job that went to others stays theirs.
    const own = [...jobs.values()].filter((job) => !this.#isBehind || !wentToOthers(job, provider));
    return outbox.pending().length > 0 || own.some((job) => isActive(job, horizons));
  }

  /** Requests come through relays, so with nothing at stake a poll only shows that the endpoints still work. */
  #isDormant(): boolean {
    return this.#mayRest() && !this.hasWork() && !this.#hasBondsLocked && this.#ports.clock.now() >= this.#wakefulUntil;
  }

  #expectsEvent(): boolean {
    const isExpected = Math.abs(this.#ports.clock.now() - this.#expectedAt) <= STAY_ACTIVE_MS;
    return this.#offers.needsEveryBlock() || isExpected || this.#waiting > 0;
  }

  #isIdle(): boolean {
    return !this.#expectsEvent() && this.#host.isCaughtUp() && !this.#isBusy();
  }

  /** Slows the follower down while jobs only wait for finality, which on some chains is most of their time. */
  getMinPollMs(): number {
    const { policy, domain, outbox } = this.#ports;
    const { jobs, horizons } = this.#host.getState();
    if (horizons === undefined || policy.keeper?.enabled || policy.finality.mode !== "depth") return 0;
    if (this.#expectsEvent() || outbox.pending().length > 0) return 0;

    const { seconds } = getPolicyWaits(policy, domain.chainId).finality;
    const active = [...jobs.values()].filter((job) => isActive(job, horizons));
    const onlyWaits = active.length > 0 && active.every((job) => isFarFromFinal(job, horizons.head.timestamp, seconds));
    return onlyWaits ? WAITING_POLL_MS : 0;
  }

  /** Orders only appear on chain, so a keeper that polls rarely would miss its turns. */
  #mayRest(): boolean {
    return this.#ports.policy.keeper?.enabled !== true && this.#isIdle();
  }

  /** Whether the agent's chain time is stale because it has been idle. */
  isBehind(): boolean {
    return this.#isBehind;
  }

  /** Estimates the head's timestamp without an RPC call. Use it to schedule a decision, never to make one. */
  estimateChainTime(): number {
    const known = this.#host.getState().horizons?.head.timestamp ?? 0;
    if (!this.#isBehind) return known;

    const { head, lastPollAt } = this.#host.getFollower()?.status() ?? {};
    if (head === undefined || lastPollAt === undefined) return known;
    return head.timestamp + Math.floor(Math.abs(this.#ports.clock.now() - lastPollAt) / 1_000);
  }

  /** The timestamp of the newest block that the endpoints agreed on, even if the idle follower hasn't read it. */
  getHeadTime(): number {
    const known = this.#host.getState().horizons?.head.timestamp ?? 0;
    return this.#isBehind ? Math.max(known, this.#host.getFollower()?.status().head?.timestamp ?? 0) : known;
  }

  expectAnnouncement(): void {
    this.#wakefulUntil = this.#ports.clock.now() + WAKEFUL_MS.announcement;
    this.#expectEvent();
  }

  /** Learns the chain's time before an offer. An idle agent skips the newest blocks, which take a call each. */
  async refresh(signal: AbortSignal): Promise<void> {
    const follower = this.#host.getFollower();
    if (!this.#isBehind || follower === undefined) return;

    const { clock } = this.#ports;
    const isRecent = Math.abs(clock.now() - this.#refreshedAt) < MIN_REFRESH_INTERVAL_MS;
    // In a burst of requests, one catch-up serves many.
    if (isRecent || !this.#mayRest()) return this.catchUp(signal);

    this.#refreshedAt = clock.now();
    await this.#poll(follower, () => true, signal);
    this.#host.applyHorizons();

    const finalAge = this.getHeadTime() - (this.#host.getState().horizons?.head.timestamp ?? 0);
    if (finalAge > MAX_FINAL_AGE_S) await this.catchUp(signal);
  }

  /** Wakes the follower, and waits for a poll that gets far enough. */
  async #poll(
    follower: Follower,
    isFarEnough: (status: FollowerStatus) => boolean,
    signal: AbortSignal,
  ): Promise<void> {
    const { clock } = this.#ports;
    const wokenAt = clock.now();
    const isDone = (status: FollowerStatus): boolean => (status.lastPollAt ?? 0) >= wokenAt && isFarEnough(status);

    follower.wake();
    do await pause(CATCH_UP_POLL_MS, signal);
    while (!isDone(follower.status()) && Math.abs(clock.now() - wokenAt) < CATCH_UP_TIMEOUT_MS);
  }

  /** Follows every block for a while. */
  #expectEvent(): void {
    this.#expectedAt = this.#ports.clock.now();
  }

  /** Catches up with the chain before a decision that depends on chain time. The agent may be idle again afterward. */
  async catchUp(signal: AbortSignal): Promise<void> {
    const follower = this.#host.getFollower();
    if (!this.#isBehind || follower === undefined) return;

    this.#waiting += 1;
    try {
      await this.#poll(follower, ({ caughtUp, cursor, head }) => caughtUp && cursor?.number === head?.number, signal);
      this.#isBehind = false;
    } finally {
      this.#waiting -= 1;
    }
  }

  /** Wakes the idle follower as soon as there is work, or an offer may have been taken. */
  async watchForWork(signal: AbortSignal): Promise<void> {
    const { pollIntervalMs = FINALITY_POLL_MS } = this.#ports;
    while (!signal.aborted) {
      if (this.#mayRest() && (await this.#offers.mayBeHired(signal))) this.#expectEvent();
      if (!this.#mayRest()) await this.catchUp(signal).catch(() => {});
      await pause(Math.min(pollIntervalMs, FINALITY_POLL_MS), signal).catch(() => {});
    }
  }

  /** Work may lock bonds. Afterward, the agent is only dormant again once the market reports none locked. */
  async watchBonds(signal: AbortSignal): Promise<void> {
    const { clock, pollIntervalMs = FINALITY_POLL_MS } = this.#ports;
    let checkedAt = Number.NEGATIVE_INFINITY;
    while (!signal.aborted) {
      if (this.hasWork()) [this.#hasBondsLocked, checkedAt] = [true, Number.NEGATIVE_INFINITY];
      else if (this.#hasBondsLocked && this.#isIdle() && Math.abs(clock.now() - checkedAt) >= BONDS_POLL_MS) {
        await this.checkLockedBonds(signal);
        checkedAt = clock.now();
      }
      await pause(pollIntervalMs, signal).catch(() => {});
    }
  }

  async checkLockedBonds(signal: AbortSignal): Promise<void> {
    const { reader, policy, provider, logger } = this.#ports;
    const tokens = Object.keys(policy.tokens) as Address[];
    while (!signal.aborted) {
      try {
        const locked = await Promise.all(tokens.map((token) => reader.locked?.(token, provider) ?? 1n));
        this.#hasBondsLocked = locked.some((amount) => amount > 0n);
        return;
      } catch (error) {
        logger.warn("bonds_not_read", { error });
        await pause(BONDS_RETRY_MS, signal).catch(() => {});
      }
    }
  }

  /** Whether the endpoints' next answers about finality could let a job advance. */
  isFinalityDue(): boolean {
    const { jobs, horizons } = this.#host.getState();
    if (horizons === undefined) return false;

    const { head, deep = head, final } = horizons;
    const candidate = this.#ports.policy.finality.mode === "depth" ? deep : head;
    return [...jobs.values()].some((job) => isActive(job, horizons) && changesBetween(job, final, candidate));
  }

  /** How often to poll finality when no job waits for it. */
  getIdleFinalityPollMs(): number {
    if (this.#ports.chain === undefined) return IDLE_FINALITY_POLL_MS;
    if (this.#isDormant()) return 3 * IDLE_POLL_MS.dormant;
    return this.#isBusy() ? JOB_FINALITY_POLL_MS : IDLE_POLL_MS.costly;
  }
}

/** Whether an opened job still depends on new blocks. Uploading and retaining a result don't. */
function isActive(job: JobState, horizons: Horizons | undefined): boolean {
  if (job.checked !== undefined && job.checked.block > (horizons?.final?.number ?? -1)) return true;
  if (job.chain.length === 0 || hasUnknownTerms(job)) return false;
  if (horizons?.final === undefined || getJobFacts(job, horizons.final.number)?.settled === undefined) return true;

  const nextUploadAt = (job.lastUploadAt ?? 0) + REDELIVERY_PAUSE_SECONDS;
  return job.redeliveryAskedAt !== undefined && horizons.head.timestamp < nextUploadAt;
}

/** Whether a job's commit phase or the job itself has ended, and that won't be final soon. */
function isFarFromFinal(job: JobState, now: number, finalityS: number): boolean {
  const facts = getJobFacts(job);
  if (facts === undefined || facts.terms.revealWindow < MIN_WAITING_WINDOW_S) return false;

  const { status, revealAt } = statusAt(facts, now);
  const endedAt = status === JobStatus.Revealing && facts.openings.length === 0 ? revealAt : facts.settled?.settledAt;
  return endedAt !== undefined && now >= endedAt + WAITING_MARGIN_S && now <= endedAt + finalityS - WAITING_MARGIN_S;
}

/** Whether a job has an event, or passes a deadline that changes its status, after one block and up to another. */
function changesBetween(job: JobState, from: BlockRef | undefined, to: BlockRef): boolean {
  if (from === undefined) return true;
  const blocks = [...job.chain.map(({ block }) => block.number), job.checked?.block ?? -1];
  if (blocks.some((block) => block > from.number && block <= to.number)) return true;

  const facts = getJobFacts(job, from.number);
  return facts !== undefined && statusAt(facts, from.timestamp).status !== statusAt(facts, to.timestamp).status;
}
