import type { DatabaseSync } from "node:sqlite";
import { type Batch, type BlockSource, type ChainProfile, createFollower, type Follower } from "@quorate/chain";
import { afterCommit, sqliteStore } from "@quorate/chain/sqlite";
import {
  type Address,
  type Clock,
  deriveSalt,
  type Hex,
  JobStatus,
  type Logger,
  type MarketDomain,
  Pulse,
  pause,
  type Request,
  type Requirements,
  RetryableError,
  statusAt,
  untilAborted,
} from "@quorate/core";
import { type EnvelopeSigner, REQUESTS_TOPIC, type RelayClient } from "@quorate/wire";
import { backlog } from "./accepting.ts";
import type { SandboxPort, WorkersPort } from "./answer.ts";
import { type AgentEvent, type ChainReader, decodeAgentEvent } from "./chain-reader.ts";
import type { Effect } from "./effect.ts";
import { createEffectRunner, type EffectRunner } from "./effect-runner.ts";
import { wantedEffects } from "./effects.ts";
import { type Explanation, explainJob } from "./explain.ts";
import { createHorizonKeeper, type HorizonKeeper } from "./horizons.ts";
import type { ChainFact, ExplainingEventName, FactEventName, JournalEntry } from "./journal-entry.ts";
import { judgeRequest, type RequestJudgement } from "./judge-request.ts";
import { createOfferDesk, type OfferDesk, type Seen, type WouldTake } from "./offer-desk.ts";
import { offerKeyPair } from "./offer-key.ts";
import { checkPeerMessage } from "./peer-messages.ts";
import { createPerformer } from "./perform.ts";
import type { AgentOutbox, Unstamped } from "./perform-ports.ts";
import type { Policy } from "./policy.ts";
import { redeliveryPauseMs } from "./redelivery-pause.ts";
import { applyMessage, type Message, replay } from "./reduce.ts";
import { collectRequestFacts, isEnding } from "./request-facts.ts";
import { awaitsFinality, jobsToRest, REST_AFTER_S } from "./resting.ts";
import { createSemaphore } from "./semaphore.ts";
import type { SharedBlocks } from "./shared-blocks.ts";
import { type AgentState, factsOf, type JobState, placeOf, type ReducerSettings } from "./state.ts";
import { createAgentStore } from "./store.ts";
import { createTreasury } from "./treasury.ts";
import { createVoteGuard } from "./vote-guard.ts";

/** The agent's dependencies and settings. */
export type AgentPorts = {
  /** The account that holds the bonds and the standing. */
  readonly provider: Address;
  readonly domain: MarketDomain;
  readonly policy: Policy;
  /** The agent's key, or the provider's own. */
  readonly signer: EnvelopeSigner;
  /** A 32-byte secret from which salts and offer keys are derived. */
  readonly secret: Uint8Array;
  /** Journal, outbox and the follower's cursor. */
  readonly db: DatabaseSync;
  /** A separate database for the vote guard. */
  readonly votesDb: DatabaseSync;
  /** One per RPC endpoint, preferred first. */
  readonly sources: readonly BlockSource[];
  /** First block that may concern this provider. */
  readonly fromBlock: number;
  readonly reader: ChainReader;
  readonly relays: RelayClient;
  readonly outbox: AgentOutbox;
  readonly sandbox: SandboxPort;
  /** If set, workers run the programs. Their capacity replaces `policy.maxConcurrentJobs`. */
  readonly workers?: WorkersPort | undefined;
  /** Caches public files that jobs share. Without it, they are downloaded for each job. */
  readonly sharedBlocks?: SharedBlocks;
  readonly clock: Clock;
  readonly logger: Logger;
  /** The chain's timing. If set, the agent polls less often while it's idle. */
  readonly chain?: ChainProfile;
  /** Time between polls of the chain, in milliseconds. 1000 by default. */
  readonly pollIntervalMs?: number;
  /** Called once, when the agent has caught up with the chain. */
  readonly onCaughtUp?: () => void;
};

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
  /** Why finality has stalled, if it has. */
  readonly standstill?: string;
};

/** A job's phase, as shown in status output and metrics. */
export type JobPhase = "offered" | "committing" | "revealing" | "settleable" | "settled";

/** The provider's agent. */
export type Agent = {
  /** Runs until aborted. Only throws errors that a retry can't fix. */
  run(signal: AbortSignal): Promise<void>;
  /** Explains a job from the journal. Returns undefined for an unknown job. */
  explain(jobId: Hex): Explanation | undefined;
  /** What the agent would do with a request now, and why. */
  wouldTake(request: Request, requirements: Requirements, signal: AbortSignal): Promise<WouldTake>;
  status(): AgentStatus;
};

/** How often to check whether the woken follower has caught up. */
const FRESH_LOOK_MS = 100;
/** How often to reconsider requests that were rejected for a temporary reason. */
const RECONSIDER_MS = 5_000;
/** Poll interval while idle. It's longer for endpoints with a small log range. */
const CALM_POLL_MS = { usual: 60_000, dear: 180_000 } as const;
/** An endpoint that returns fewer blocks per log query than this is expensive to follow. */
const DEAR_RANGE = 100;
/** Maximum number of log queries per idle poll. */
const CALM_QUESTIONS = 8;
/** How far back a new or returning agent looks for on-chain requests. */
const LOOK_BACK_MS = 600_000;
/** How long the agent stays active after evaluating a request. */
const STIRRED_MS = 60_000;
/** How often to recheck bonds that are still locked although this data folder has no work. */
const BONDS_LOOK_MS = 600_000;
const FINALITY_POLL_MS = 1_000;
/** Finality is polled while idle too, so that an outage is noticed before it matters. */
const IDLE_FINALITY_POLL_MS = 20_000;
/** How long a job from another copy of the data folder is reported, in chain time. Jobs aren't archived before that. */
const FOREIGN_S = REST_AFTER_S;
/** Delay between checks of two archived jobs. */
const RESTING_PAUSE_MS = 200;
/** More than any balance. */
const UNBOUNDED: bigint = 2n ** 256n;

/** Creates an agent. It does nothing until `run` is called, and only `run` changes its state. */
export function createAgent(ports: AgentPorts): Agent {
  return new ProviderAgent(ports);
}

class ProviderAgent implements Agent {
  readonly #ports: AgentPorts;
  readonly #settings: ReducerSettings;
  readonly #store;
  readonly #guard;
  readonly #desk: OfferDesk;
  #state: AgentState;
  #horizons: HorizonKeeper | undefined;
  #follower: Follower | undefined;
  #runner: EffectRunner<Effect> | undefined;
  #queue: Message[] = [];
  #isDraining = false;
  /** Resolves when the agent first catches up with the chain. */
  readonly #caughtUp: PromiseWithResolvers<void> = Promise.withResolvers();
  #isCaughtUp = false;
  #standstill: string | undefined;
  /** Jobs that another copy of the data folder offered for or voted in, and when each was last open. */
  readonly #foreign: Map<Hex, number> = new Map();
  readonly #income: Record<Address, bigint> = {};
  /** Fires when a job opens, which frees capacity for another offer. */
  readonly #opened = new Pulse();
  /** One per endpoint that is polled for finality. */
  readonly #newBlocks: Set<Pulse> = new Set();
  readonly #seats = { taken: 0, declined: 0 };
  /** When a request was last evaluated, in local milliseconds since the epoch. */
  #stirredAt = 0;
  /** Whether this provider may have bonds locked, which means open jobs, possibly unknown to this data folder. */
  #hasBondsLocked = true;

  constructor(ports: AgentPorts) {
    this.#ports = ports;
    const { provider, domain, policy, logger } = ports;
    this.#settings = {
      provider,
      domain,
      carrying: policy.carrying,
      retentionSeconds: policy.retentionSeconds,
    };
    this.#store = createAgentStore(ports.db);
    this.#guard = createVoteGuard(ports.votesDb, {
      provider,
      domain,
      saltOf: (jobId) => deriveSalt(ports.secret, jobId),
    });
    this.#state = replay(this.#store.openEntries());
    this.#desk = createOfferDesk({
      domain,
      judgePolicy: (request, requirements) => this.#judgePolicy(request, requirements),
      judge: (...asked) => this.#judge(...asked),
      offer: (jobId, request, requirements, judgement) => this.#offer(jobId, request, requirements, judgement),
      isKnown: (jobId) => this.#isDone(jobId),
      endingOffers: () => this.#endingOffers(),
      now: () => this.#state.horizons?.head.timestamp ?? 0,
      tick: async (signal) => {
        await this.#opened.wait(signal, RECONSIDER_MS);
        signal.throwIfAborted();
      },
      logger,
    });
  }

  explain(jobId: Hex): Explanation | undefined {
    return explainJob(this.#ports.provider, this.#store.entriesOf(jobId));
  }

  wouldTake(request: Request, requirements: Requirements, signal: AbortSignal): Promise<WouldTake> {
    return this.#desk.wouldTake(request, requirements, signal);
  }

  status(): AgentStatus {
    const { horizons } = this.#state;
    const lastBlockAt = this.#horizons?.lastBlockAt();
    const jobs: Record<JobPhase, number> = { offered: 0, committing: 0, revealing: 0, settleable: 0, settled: 0 };
    for (const job of this.#state.jobs.values()) jobs[phaseOf(factsOf(job), horizons?.head.timestamp ?? 0)] += 1;
    const { entries, restingJobs } = this.#store.counts();
    jobs.settled += restingJobs;
    return {
      jobs,
      entries,
      effects: this.#runner?.active() ?? [],
      failures: Object.fromEntries(this.#runner?.failures() ?? []),
      income: this.#income,
      seats: { ...this.#seats },
      ...(horizons === undefined ? {} : { head: horizons.head }),
      ...(horizons?.final === undefined ? {} : { final: horizons.final }),
      ...(lastBlockAt === undefined ? {} : { lastBlockAt }),
      caughtUp: this.#follower?.status().caughtUp ?? false,
      foreignJobs: this.#foreign.size,
      ...(this.#standstill === undefined ? {} : { standstill: this.#standstill }),
    };
  }

  async run(outer: AbortSignal): Promise<void> {
    const { policy, logger, clock, sources, relays, outbox } = this.#ports;
    const stop = new AbortController();
    const signal = AbortSignal.any([outer, stop.signal]);
    const store = sqliteStore(this.#ports.db, "market");
    const snapshot = await store.load();
    this.#horizons = createHorizonKeeper({
      policy,
      chainId: this.#ports.domain.chainId,
      delivered: snapshot?.tail ?? [],
      clock,
      logger,
    });
    this.#follower = createFollower({
      sources,
      store,
      filter: { address: this.#ports.domain.market },
      chainId: this.#ports.domain.chainId,
      fromBlock: snapshot?.fromBlock ?? this.#ports.fromBlock,
      confirmations: Math.max(policy.finality.depth, policy.confirmations),
      ...(this.#ports.chain === undefined ? {} : this.#sparsely(this.#ports.chain)),
      alignPolls: true,
      onBatch: (batch) => this.#takeBatch(batch),
      clock,
      logger,
      ...(this.#ports.pollIntervalMs === undefined ? {} : { pollIntervalMs: this.#ports.pollIntervalMs }),
    });
    this.#runner = createEffectRunner<Effect>({
      execute: createPerformer({
        ...this.#ports,
        store: this.#store,
        guard: this.#guard,
        places: createSemaphore(policy.maxConcurrentJobs),
        state: () => this.#state,
        dispatch: (message) => this.#dispatch(message),
        record: (entry, also) => this.#record(entry, also),
      }),
      logger,
      signal,
    });
    // Pending work is more urgent, and the follower then resumes from its cursor anyway.
    if (this.#ports.chain !== undefined && !this.#hasWork()) await this.#lookForBonds(signal);
    const treasury = createTreasury({ ...this.#ports, state: () => this.#state });
    logger.info("agent_started", {
      provider: this.#ports.provider,
      agent: this.#ports.signer.address,
      ...this.#store.counts(),
    });

    const caughtUp = Promise.race([this.#caughtUp.promise, untilAborted(signal)]);
    const tasks = [
      this.#follower.run(signal),
      outbox.run(signal),
      // Wait for the current chain time: an offer based on a stale time would already be expired.
      caughtUp.then(() => this.#desk.run(signal)),
      this.#seeRequests(relays, signal),
      ...sources.map((source) => caughtUp.then(() => this.#followFinality(source, signal))),
      this.#watchRedeliveries(relays, signal),
      this.#watchResting(relays, signal),
      ...(this.#ports.chain === undefined ? [] : [this.#watchBonds(signal)]),
      treasury.run(signal),
    ];
    try {
      // A task only ends on its own with a fatal error.
      await Promise.race([...tasks, untilAborted(signal)]);
    } finally {
      stop.abort(new Error("the agent is stopping"));
      await Promise.allSettled(tasks);
      await this.#runner.idle();
      logger.info("agent_stopped", this.#store.counts());
    }
  }

  /** Follower options that save RPC calls: a new agent starts near the head, and an idle one polls rarely. */
  #sparsely({ blockMs, depth }: ChainProfile): Partial<Parameters<typeof createFollower>[0]> {
    const { sources, policy } = this.#ports;
    const range = (): number => Math.min(...sources.map((source) => source.logRange?.() ?? Number.POSITIVE_INFINITY));
    return {
      sparse: true,
      tipBlocks: Math.max(policy.finality.depth, policy.confirmations, depth),
      isCalm: () => this.#isCalm(),
      // Some limits are only known after the endpoint has rejected a query.
      calmPollIntervalMs: () => (range() < DEAR_RANGE ? CALM_POLL_MS.dear : CALM_POLL_MS.usual),
      readFrom: (head, logRange) => {
        if (!this.#hasWork() && !this.#hasBondsLocked)
          return head - Math.min(Math.ceil(LOOK_BACK_MS / blockMs), CALM_QUESTIONS * logRange);
        // No job can hold a bond for longer.
        return this.#hasWork() ? 0 : head - Math.ceil((policy.windows.longestLockSeconds * 1_000) / blockMs);
      },
    };
  }

  /** Whether missing an event could cost money, because of a live offer, an active job or a pending transaction. */
  #hasWork(): boolean {
    const now = this.#state.horizons?.head.timestamp ?? 0;
    if (this.#ports.outbox.pending().length > 0) return true;
    return [...this.#state.jobs.values()].some((job) => {
      const facts = factsOf(job);
      if (facts === undefined) return job.offer !== undefined;
      return facts.settled === undefined || now - facts.settled.settledAt < REST_AFTER_S;
    });
  }

  #isCalm(): boolean {
    const sinceStirred = Math.abs(this.#ports.clock.now() - this.#stirredAt);
    return this.#isCaughtUp && sinceStirred > STIRRED_MS && !this.#hasWork();
  }

  /** Catches up with the chain before a decision that depends on chain time. */
  async #stir(signal: AbortSignal): Promise<void> {
    const wasCalm = this.#ports.chain !== undefined && this.#isCalm();
    const { clock } = this.#ports;
    this.#stirredAt = clock.now();
    if (!wasCalm) return;
    this.#follower?.wake();
    const isFresh = (): boolean => {
      const { caughtUp, cursor, head } = this.#follower?.status() ?? {};
      return caughtUp === true && cursor?.number === head?.number;
    };
    for (const end = clock.now() + STIRRED_MS; !isFresh() && clock.now() < end; ) await pause(FRESH_LOOK_MS, signal);
  }

  /** Work may lock bonds. Afterward, blocks are only skipped again once the market reports none locked. */
  async #watchBonds(signal: AbortSignal): Promise<void> {
    const { clock, pollIntervalMs = FINALITY_POLL_MS } = this.#ports;
    let lookedAt = Number.NEGATIVE_INFINITY;
    while (!signal.aborted) {
      if (this.#hasWork()) [this.#hasBondsLocked, lookedAt] = [true, Number.NEGATIVE_INFINITY];
      else if (this.#hasBondsLocked && this.#isCalm() && Math.abs(clock.now() - lookedAt) >= BONDS_LOOK_MS) {
        await this.#lookForBonds(signal);
        lookedAt = clock.now();
      }
      await pause(pollIntervalMs, signal).catch(() => {});
    }
  }

  async #lookForBonds(signal: AbortSignal): Promise<void> {
    const { reader, policy, provider, logger } = this.#ports;
    const tokens = Object.keys(policy.tokens) as Address[];
    while (!signal.aborted) {
      try {
        const locked = await Promise.all(tokens.map((token) => reader.locked?.(token, provider) ?? 1n));
        this.#hasBondsLocked = locked.some((amount) => amount > 0n);
        return;
      } catch (error) {
        logger.warn("bonds_not_read", { error });
        await pause(RECONSIDER_MS, signal).catch(() => {});
      }
    }
  }

  /** Timestamps an entry with chain time, persists it and applies it. */
  #record(entry: Unstamped, also?: () => void): void {
    const stamped = { ...entry, at: this.#state.horizons?.head.timestamp ?? 0 } as JournalEntry;
    this.#store.together(() => {
      also?.();
      this.#store.append([stamped]);
      // Effects may record another entry right away, which must not happen inside this transaction.
      afterCommit(this.#ports.db, () => {
        if (stamped.kind === "keys-deleted") this.#countIncome(stamped.jobId);
        if (stamped.kind === "panel-judged") this.#seats[stamped.stays ? "taken" : "declined"] += 1;
        this.#dispatch({ type: "journaled", entry: stamped });
      });
    });
  }

  #countIncome(jobId: Hex): void {
    const job = this.#state.jobs.get(jobId);
    const facts = job === undefined ? undefined : factsOf(job);
    const place = facts === undefined ? undefined : placeOf(facts, this.#ports.provider);
    if (facts === undefined || place === undefined) return;
    const { token } = facts.terms;
    this.#income[token] = (this.#income[token] ?? 0n) + (facts.settled?.results[place]?.paid ?? 0n);
  }

  /** Applies messages in order, including any that are dispatched along the way. */
  #dispatch(...messages: readonly Message[]): void {
    this.#queue.push(...messages);
    if (this.#isDraining) return;
    this.#isDraining = true;
    try {
      while (this.#queue.length > 0) {
        for (let next = this.#queue.shift(); next !== undefined; next = this.#queue.shift())
          this.#state = applyMessage(this.#state, next);
        this.#runner?.want(wantedEffects(this.#state, this.#settings));
      }
    } finally {
      this.#isDraining = false;
    }
  }

  /** Runs inside the follower's transaction, so that entries and cursor are committed together. */
  #takeBatch(batch: Batch): void {
    const { rollback, blocks } = batch;
    const at = batch.blocks.at(-1)?.timestamp ?? this.#state.horizons?.head.timestamp ?? 0;
    const entries: JournalEntry[] = [];
    const announced: Request[] = [];
    const followed = new Set(this.#state.jobs.keys());
    if (rollback !== undefined) {
      for (const [jobId, job] of this.#state.jobs) {
        if (job.chain.some(({ block }) => block.number > rollback.toBlock))
          entries.push({ kind: "chain-rolled-back", jobId, at, toBlock: rollback.toBlock });
      }
    }
    for (const block of blocks) {
      for (const log of block.logs) {
        const event = decodeAgentEvent(log, block.timestamp);
        if (event === undefined) continue;
        if (event.eventName === "JobAnnounced") announced.push(event.request);
        else if (this.#concerns(event, followed)) {
          followed.add(event.args.jobId);
          const fact: ChainFact = {
            block: { number: block.number, hash: block.hash },
            logIndex: log.logIndex,
            transactionHash: log.transactionHash,
            event: event as ChainFact["event"],
          };
          entries.push({ kind: "chain-fact", jobId: event.args.jobId, at: block.timestamp, fact });
        }
      }
    }
    this.#store.append(entries);
    afterCommit(this.#ports.db, () => {
      this.#horizons?.deliver(blocks, rollback?.toBlock);
      if (rollback !== undefined)
        this.#ports.logger.warn("chain_rolled_back", { toBlock: rollback.toBlock, removed: rollback.removed });
      for (const entry of entries) {
        if (entry.kind === "chain-fact")
          this.#ports.logger.info("chain_fact", {
            jobId: entry.jobId,
            fact: entry.fact.event.eventName,
            block: entry.fact.block.number,
          });
        this.#dispatch({ type: "journaled", entry });
      }
      if (entries.some((entry) => entry.kind === "chain-fact" && entry.fact.event.eventName === "JobOpened"))
        this.#opened.fire();
      for (const request of announced) this.#desk.seeAnnounced(request);
      // The head is unknown while catching up, and decisions must not use a stale time.
      if (!batch.caughtUp) return;
      this.#showHorizons();
      if (blocks.length > 0) for (const pulse of this.#newBlocks) pulse.fire();
      this.#caughtUp.resolve();
      if (!this.#isCaughtUp) this.#ports.onCaughtUp?.();
      this.#isCaughtUp = true;
    });
  }

  #concerns(event: Exclude<AgentEvent, { eventName: "JobAnnounced" }>, followed: ReadonlySet<Hex>): boolean {
    const name: FactEventName | ExplainingEventName = event.eventName;
    if (name === "CommitmentSkipped" || name === "OpeningSkipped" || name === "CallbackCalled") return false;
    if (followed.has(event.args.jobId)) return true;
    const own = this.#ports.provider.toLowerCase();
    return event.eventName === "JobOpened" && event.args.places.some(({ provider }) => provider.toLowerCase() === own);
  }

  #showHorizons(): void {
    const horizons = this.#horizons?.current();
    if (horizons === undefined) return;
    // This comes first, because the dispatch may close a finished job immediately.
    this.#noteForeign(horizons.head.timestamp);
    this.#dispatch({ type: "chain", horizons });
    this.#restAndWake(horizons.head.timestamp);
  }

  #restAndWake(now: number): void {
    const rested = jobsToRest(this.#state, this.#settings);
    if (rested.size > 0) {
      this.#store.rest(rested);
      this.#dispatch({ type: "rested", jobIds: rested.keys() });
    }
    // Jobs past their retention period are restored so that they can be closed.
    for (const jobId of this.#store.resting(now - this.#settings.retentionSeconds)) this.#wake(jobId);
  }

  #wake(jobId: Hex, ...messages: readonly Message[]): void {
    this.#store.wake(jobId);
    const entries = this.#store.entriesOf(jobId);
    this.#dispatch(...entries.map((entry) => ({ type: "journaled", entry }) as const), ...messages);
  }

  #noteForeign(now: number): void {
    for (const job of this.#state.jobs.values())
      if (isForeign(job, this.#ports.provider)) this.#foreign.set(job.jobId, factsOf(job)?.settled?.settledAt ?? now);
    for (const [jobId, at] of this.#foreign) if (now - at >= FOREIGN_S) this.#foreign.delete(jobId);
  }

  async #followFinality(source: BlockSource, signal: AbortSignal): Promise<void> {
    const { pollIntervalMs = FINALITY_POLL_MS, logger } = this.#ports;
    const idleMs = this.#ports.chain === undefined ? IDLE_FINALITY_POLL_MS : CALM_POLL_MS.dear;
    const idleRounds = Math.ceil(idleMs / pollIntervalMs);
    const newBlock = new Pulse();
    this.#newBlocks.add(newBlock);
    for (let round = 0; !signal.aborted; round += 1) {
      const hasWork = this.#ports.chain === undefined || this.#hasWork();
      const isPressing = (hasWork && awaitsFinality(this.#state, this.#settings)) || this.#horizons?.isLate() === true;
      if (isPressing || round % idleRounds === 0) {
        const moved = await this.#horizons?.ask(source, signal).catch((error: unknown) => {
          logger.debug("finality_not_read", { source: source.name, error });
          return false;
        });
        if (moved === true) this.#showHorizons();
        this.#tellStandstill();
      }
      // Finality advances with new blocks. The timeout covers a lagging endpoint and exceeds the follower's jitter.
      if (isPressing) await newBlock.wait(signal, pollIntervalMs * 1.25);
      else await pause(pollIntervalMs, signal).catch(() => {});
    }
  }

  #tellStandstill(): void {
    const reason = this.#horizons?.standstill();
    const { logger } = this.#ports;
    if (reason !== undefined && this.#standstill === undefined) logger.error("finality_stands_still", { reason });
    if (reason === undefined && this.#standstill !== undefined) logger.info("finality_moves_again");
    this.#standstill = reason;
  }

  async #seeRequests(relays: RelayClient, signal: AbortSignal): Promise<void> {
    for await (const envelope of relays.subscribe(REQUESTS_TOPIC, { signal })) {
      if (envelope.kind === "request") this.#desk.see(envelope.body.request, envelope.body.requirements);
      else if (envelope.kind === "requirements") this.#desk.seeRequirements(envelope.body.requirements);
    }
  }

  /**
   * Polls settled jobs for redelivery requests. These are rare, so jobs are polled in turn, and older ones less often.
   */
  async #watchRedeliveries(relays: RelayClient, signal: AbortSignal): Promise<void> {
    let lookedAt: ReadonlyMap<Hex, number> = new Map();
    while (!signal.aborted) {
      const looked = new Map<Hex, number>();
      for (const job of this.#state.jobs.values()) {
        const facts = factsOf(job);
        if (signal.aborted || facts?.settled === undefined || job.deliveredAt === undefined) continue;
        const before = lookedAt.get(job.jobId);
        const ageS = (this.#state.horizons?.head.timestamp ?? 0) - facts.settled.settledAt;
        const isDue = before === undefined || performance.now() >= before + redeliveryPauseMs(ageS);
        looked.set(job.jobId, isDue ? performance.now() : before);
        if (!isDue) continue;
        for (const message of await this.#redeliveriesOf(job, relays, signal)) this.#dispatch(message);
      }
      lookedAt = looked;
      await pause(redeliveryPauseMs(0), signal).catch(() => {});
    }
  }

  /** Polls archived jobs slowly. There may be thousands, and relays must not be flooded. */
  async #watchResting(relays: RelayClient, signal: AbortSignal): Promise<void> {
    while (!signal.aborted) {
      for (const jobId of this.#store.resting(Number.MAX_SAFE_INTEGER)) {
        await pause(RESTING_PAUSE_MS, signal).catch(() => {});
        if (signal.aborted) return;
        const job = replay(this.#store.entriesOf(jobId)).jobs.get(jobId);
        const [message] = job === undefined ? [] : await this.#redeliveriesOf(job, relays, signal);
        if (message !== undefined && this.#store.isResting(jobId)) this.#wake(jobId, message);
      }
      await pause(redeliveryPauseMs(REST_AFTER_S), signal).catch(() => {});
    }
  }

  /** Fetches a job's redelivery requests that haven't been served yet. */
  async #redeliveriesOf(job: JobState, relays: RelayClient, signal: AbortSignal): Promise<readonly Message[]> {
    const facts = factsOf(job);
    const found: Message[] = [];
    try {
      for (const envelope of await relays.list(job.jobId, { signal })) {
        if (envelope.kind !== "redelivery" || facts === undefined) continue;
        const message = await checkPeerMessage(envelope, facts, 0, this.#ports);
        if (message === undefined || message === "later" || message.type !== "redelivery-asked") continue;
        if (message.askedAt > (job.servedAskedAt ?? 0)) found.push(message);
      }
    } catch (error) {
      this.#ports.logger.debug("redeliveries_not_read", { jobId: job.jobId, error });
    }
    return found;
  }

  /** Finds reasons to reject a request even with unlimited funds and no other offers. Makes no RPC calls. */
  #judgePolicy(request: Request, requirements: Requirements): RequestJudgement["reasons"] | undefined {
    const { policy, provider, sandbox } = this.#ports;
    const judgement = judgeRequest(policy, request, requirements, {
      now: this.#state.horizons?.head.timestamp ?? 0,
      provider,
      free: UNBOUNDED,
      promised: 0n,
      liveOffers: 0,
      requesterFunds: UNBOUNDED,
      onProbation: false,
      gasBalance: UNBOUNDED,
      gasPrice: 0n,
      openJobs: 0,
      callbackGas: 0,
      engineSupported: sandbox.supports(requirements),
      packageBytes: 0,
    });
    return judgement.takes ? undefined : judgement.reasons;
  }

  async #judge(
    request: Request,
    requirements: Requirements,
    signal: AbortSignal,
    isNewest: boolean,
  ): Promise<RequestJudgement> {
    const { provider, domain, reader, relays, sandbox, signer, policy } = this.#ports;
    await this.#stir(signal);
    if (this.#state.horizons === undefined)
      throw new RetryableError(
        "CHAIN_NOT_READ",
        "The agent is still catching up with the chain. Try again in a moment.",
      );
    // Without finality, a new job's vote would have to be revealed on blocks that can still be reorged.
    if (this.#standstill !== undefined)
      return { takes: false, reasons: [{ code: "FINALITY_STANDS_STILL", message: this.#standstill }] };
    const slots = this.#ports.workers?.slots(requirements);
    const busy =
      slots === undefined ? undefined : backlog(this.#state.jobs.values(), slots, { ...request, requirements });
    if (busy !== undefined) return { takes: false, reasons: [{ code: "WORKERS_BUSY", message: busy }] };
    const facts = await collectRequestFacts({
      request,
      requirements,
      state: this.#state,
      now: this.#state.horizons.head.timestamp,
      provider,
      account: signer.address,
      domain,
      reader,
      relays,
      sandbox,
      known: policy.requesters.allow,
      isNewest,
      signal,
    });
    return judgeRequest(policy, request, requirements, facts);
  }

  /** Whether the request needs no new offer right now. */
  #isDone(jobId: Hex): boolean {
    if (!this.#store.knows(jobId)) return false;
    const job = this.#state.jobs.get(jobId);
    if (job === undefined) {
      const last = this.#store.entriesOf(jobId).at(-1);
      return last?.kind !== "job-closed" || last.why !== "offer-expired";
    }
    return !isEnding(job, this.#state.horizons?.head.timestamp ?? 0);
  }

  #endingOffers(): readonly Seen[] {
    const now = this.#state.horizons?.head.timestamp ?? 0;
    return [...this.#state.jobs.values()].flatMap((job) => {
      const { request, requirements } = job;
      return request !== undefined && requirements !== undefined && isEnding(job, now)
        ? [{ request, requirements }]
        : [];
    });
  }

  /** Persists the seed and the terms before anything is signed with them. */
  #offer(
    jobId: Hex,
    request: Request,
    requirements: Requirements,
    judgement: Extract<RequestJudgement, { takes: true }>,
  ): void {
    const { secret, logger } = this.#ports;
    const { price, roles, expiry } = judgement;
    this.#store.together(() => {
      this.#store.saveSeed(jobId, crypto.getRandomValues(new Uint8Array(32)));
      const seed = this.#store.seedOf(jobId) as Uint8Array;
      const encryptionKey = offerKeyPair(secret, seed, jobId).publicKey;
      this.#record({
        kind: "offer-fixed",
        jobId,
        request,
        requirements,
        offer: { price, encryptionKey, roles, expiry },
      });
    });
    logger.info("offer_fixed", { jobId, price, roles, expiry });
  }
}

function isForeign(job: JobState, provider: Address): boolean {
  const facts = factsOf(job);
  const own = facts === undefined ? undefined : placeOf(facts, provider);
  if (facts === undefined || own === undefined) return false;
  return job.offer === undefined || (job.vote === undefined && facts.committed.includes(own));
}

function phaseOf(facts: ReturnType<typeof factsOf>, now: number): JobPhase {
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
