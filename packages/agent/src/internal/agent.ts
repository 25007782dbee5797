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

/** Everything outside an agent. */
export type AgentPorts = {
  /** Account that holds bond and standing. */
  readonly provider: Address;
  readonly domain: MarketDomain;
  readonly policy: Policy;
  /** The agent's key, or the provider's own. */
  readonly signer: EnvelopeSigner;
  /** 32 bytes that only this agent knows; salts and offer keys follow from it. */
  readonly secret: Uint8Array;
  /** Journal, outbox and the follower's cursor. */
  readonly db: DatabaseSync;
  /** The vote guard's own file. */
  readonly votesDb: DatabaseSync;
  /** One per RPC endpoint, preferred first. */
  readonly sources: readonly BlockSource[];
  /** First block that may concern this provider. */
  readonly fromBlock: number;
  readonly reader: ChainReader;
  readonly relays: RelayClient;
  readonly outbox: AgentOutbox;
  readonly sandbox: SandboxPort;
  /** With them, the agent offers what they can bear, and `policy.maxConcurrentJobs` doesn't count. */
  readonly workers?: WorkersPort | undefined;
  /** Keeps public files that several jobs name; without it relays are asked each time. */
  readonly sharedBlocks?: SharedBlocks;
  readonly clock: Clock;
  readonly logger: Logger;
  /** The chain's times. While nothing is at stake there, it is asked rarely; always at the same pace when absent. */
  readonly chain?: ChainProfile;
  /** Time between polls of the chain, milliseconds; 1000 by default. */
  readonly pollIntervalMs?: number;
  /** Called once, when the agent has read the chain up to its head. */
  readonly onCaughtUp?: () => void;
};

/** Where an agent stands. */
export type AgentStatus = {
  /** Jobs by phase. */
  readonly jobs: Readonly<Record<JobPhase, number>>;
  /** Lines of the journal. */
  readonly entries: number;
  /** Effects that run or wait to be tried again. */
  readonly effects: readonly { readonly key: string; readonly type: string; readonly failures: number }[];
  /** Failures of effects since the start, by code. */
  readonly failures: Readonly<Record<string, number>>;
  /** Paid to this provider in jobs that settled since the start, base units by token. */
  readonly income: Readonly<Record<Address, bigint>>;
  /** Places in opened jobs that it has decided on since the start. */
  readonly seats?: { readonly taken: number; readonly declined: number };
  /** Newest block that the agent has acted on. */
  readonly head?: { readonly number: number; readonly timestamp: number };
  readonly final?: { readonly number: number; readonly timestamp: number };
  /** Local time at which that block arrived, milliseconds since the epoch. */
  readonly lastBlockAt?: number;
  /** True when the follower is at the head of the chain. */
  readonly caughtUp: boolean;
  /**
   * Jobs of the last hour, by the chain's time, in which this provider has a place, and whose offer or vote was not
   * made with this folder.
   */
  readonly foreignJobs: number;
  /** Why no block becomes final; absent while all is well. */
  readonly standstill?: string;
};

/** Phase of a job, for people and metrics. */
export type JobPhase = "offered" | "committing" | "revealing" | "settleable" | "settled";

/** The provider's agent. */
export type Agent = {
  /** Works until aborted. Throws what waiting cannot cure. */
  run(signal: AbortSignal): Promise<void>;
  /** What happened in a job, from the journal; undefined when it does not know the job. */
  explain(jobId: Hex): Explanation | undefined;
  /** What the agent would do with a request now, and why. */
  wouldTake(request: Request, requirements: Requirements, signal: AbortSignal): Promise<WouldTake>;
  status(): AgentStatus;
};

/** Pause between looks at whether the chain was read, milliseconds. */
const FRESH_LOOK_MS = 100;
/** Local pause between looks at refused requests whose reason may pass, milliseconds. */
const RECONSIDER_MS = 5_000;
/** Time between polls while nothing is at stake, milliseconds; longer where one question covers few blocks. */
const CALM_POLL_MS = { usual: 60_000, dear: 180_000 } as const;
/** Blocks of one question for logs below which it is dear to follow every block. */
const DEAR_RANGE = 100;
/** Questions for logs that a poll is worth while nothing is at stake. */
const CALM_QUESTIONS = 8;
/** How far back requests on chain are looked for by an agent that joins or was away, milliseconds. */
const LOOK_BACK_MS = 600_000;
/** Time after which the agent is calm again when it has looked at a request, milliseconds. */
const STIRRED_MS = 60_000;
/** Time between looks at bonds that stay locked though this folder has no work, milliseconds. */
const BONDS_LOOK_MS = 600_000;
const FINALITY_POLL_MS = 1_000;
/** The same without a job while all is well: nothing waits, but an endpoint that is away is better known before. */
const IDLE_FINALITY_POLL_MS = 20_000;
/**
 * A job may take seconds: how long it tells of another copy of the folder, by the chain's time. None of them rests
 * before.
 */
const FOREIGN_S = REST_AFTER_S;
/** Between looks at two jobs at rest, milliseconds. */
const RESTING_PAUSE_MS = 200;
/** More than any balance. */
const UNBOUNDED: bigint = 2n ** 256n;

/**
 * Makes an agent. It does nothing before `run`; nothing but `run` changes its state.
 *
 * @param ports Everything outside.
 */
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
  /** Resolves when the chain was read up to its head for the first time. */
  readonly #caughtUp: PromiseWithResolvers<void> = Promise.withResolvers();
  #isCaughtUp = false;
  #standstill: string | undefined;
  /** Jobs that another copy of the folder offered for or voted in, and when they were last open. */
  readonly #foreign: Map<Hex, number> = new Map();
  readonly #income: Record<Address, bigint> = {};
  /** A job that is opened leaves room for the next offer. */
  readonly #opened = new Pulse();
  /** One for each endpoint that is asked about finality. */
  readonly #newBlocks: Set<Pulse> = new Set();
  readonly #seats = { taken: 0, declined: 0 };
  /** Local time at which a request was last worth a look, milliseconds since the epoch. */
  #stirredAt = 0;
  /**
   * Whether the market may hold bonds of this provider: jobs are open then, also such that this folder doesn't know.
   */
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
    // Where there is work, it is more urgent, and the chain is read from where the agent was.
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
      // A request can only be judged at a time that is known: an offer made at old time would be born expired.
      caughtUp.then(() => this.#desk.run(signal)),
      this.#seeRequests(relays, signal),
      ...sources.map((source) => caughtUp.then(() => this.#followFinality(source, signal))),
      this.#watchRedeliveries(relays, signal),
      this.#watchResting(relays, signal),
      ...(this.#ports.chain === undefined ? [] : [this.#watchBonds(signal)]),
      treasury.run(signal),
    ];
    try {
      // Any of them ends by itself only with an error that waiting cannot cure.
      await Promise.race([...tasks, untilAborted(signal)]);
    } finally {
      stop.abort(new Error("the agent is stopping"));
      await Promise.allSettled(tasks);
      await this.#runner.idle();
      logger.info("agent_stopped", this.#store.counts());
    }
  }

  /** Few questions: an agent that joins begins near the head, and one without work asks rarely. */
  #sparsely({ blockMs, depth }: ChainProfile): Partial<Parameters<typeof createFollower>[0]> {
    const { sources, policy } = this.#ports;
    const range = (): number => Math.min(...sources.map((source) => source.logRange?.() ?? Number.POSITIVE_INFINITY));
    return {
      sparse: true,
      tipBlocks: Math.max(policy.finality.depth, policy.confirmations, depth),
      isCalm: () => this.#isCalm(),
      // Some limits are known only once a question was refused.
      calmPollIntervalMs: () => (range() < DEAR_RANGE ? CALM_POLL_MS.dear : CALM_POLL_MS.usual),
      readFrom: (head, logRange) => {
        if (!this.#hasWork() && !this.#hasBondsLocked)
          return head - Math.min(Math.ceil(LOOK_BACK_MS / blockMs), CALM_QUESTIONS * logRange);
        // No job can hold a bond for longer.
        return this.#hasWork() ? 0 : head - Math.ceil((policy.windows.longestLockSeconds * 1_000) / blockMs);
      },
    };
  }

  /** Whether a missed event could cost anything: an offer that stands, a job under way, a transaction. */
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

  /** Reads the chain up to its head before something is decided by its time. */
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

  /** Work may lock bonds. Once it's over, blocks are left out again when the market says that none is locked. */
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

  /** Makes an entry durable, with the chain's time, and reduces it. */
  #record(entry: Unstamped, also?: () => void): void {
    const stamped = { ...entry, at: this.#state.horizons?.head.timestamp ?? 0 } as JournalEntry;
    this.#store.together(() => {
      also?.();
      this.#store.append([stamped]);
      // Effects may record again at once: never inside this transaction.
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

  /** Reduces messages one after the other, also when reducing one brings the next. */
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

  /** Runs inside the follower's transaction: entries and cursor become durable together. */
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
      // While the chain is being read up, its newest block is yet unknown: nothing is decided by old time.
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
    // Before anything is decided by these blocks: a job that is over may be closed at once.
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
    // Their results are kept no longer: they come back to be closed.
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
      // Finality moves with blocks. The timeout is for an endpoint that lags, and outlasts the follower's jitter.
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
   * Settled jobs are many and ask rarely: one after the other instead of a connection each, and the older the rarer.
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

  /** Jobs at rest may be thousands: whoever asks for an old result waits a little longer, and no relay is flooded. */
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

  /** What asks for the result of a job again, and wasn't served yet. */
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

  /**
   * What speaks against a request even if everybody were rich and nothing were promised yet: costs no look at the
   * chain.
   */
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
    // A new job would have to open on what is less than final.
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

  /** Whether a request gets no offer now. */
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

  /** Seed and terms are durable before anything is signed with them. */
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
