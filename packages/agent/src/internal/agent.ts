import {
  type Batch,
  type BlockSource,
  type ChainWarning,
  createFollower,
  type Follower,
} from "@quorate/chain/internal";
import { afterCommit, inTransaction, sqliteStore } from "@quorate/chain/internal/sqlite";
import { deriveSalt, type Hex, Pulse, type Request, type Requirements, untilAborted } from "@quorate/core/internal";
import { decodeOrderLog } from "@quorate/sdk/internal/orders";
import { CANCELLATIONS_TOPIC, REQUESTS_TOPIC, type RelayClient, readRedeliveryNotice } from "@quorate/wire/internal";
import { isStranger } from "./capacity/requesters.ts";
import { getPolicyWaits, listWaitWarnings } from "./config/policy-waits.ts";
import { awaitsFinality, findJobsToArchive } from "./journal/archiving.ts";
import { keepJournalCompact } from "./journal/compact-journal.ts";
import type { ChainFact, ExplainingEventName, FactEventName, JournalEntry } from "./journal/journal-entry.ts";
import { applyMessage, type Message, replay } from "./journal/reduce.ts";
import type { AgentState, ReducerSettings } from "./journal/state.ts";
import { createAgentStore } from "./journal/store.ts";
import { type Explanation, explainJob } from "./monitoring/explain.ts";
import { authenticateCancellation } from "./offers/cancellations.ts";
import { GasLedger } from "./offers/gas-losses.ts";
import { OfferMaker } from "./offers/offer-maker.ts";
import { RefusalLog } from "./offers/refusals.ts";
import { createRequestQueue, type RequestQueue, type WouldTake } from "./offers/request-queue.ts";
import { isOrderContract, listOrderContracts } from "./orders/order-contracts.ts";
import { OrderKeeper, type SeenOrderEvent } from "./orders/order-keeper.ts";
import { OrderRequests } from "./orders/order-requests.ts";
import { createSparePlaces, type SparePlaces } from "./orders/spare-places.ts";
import type { AnswerProgress } from "./performing/answer.ts";
import { createEffectRunner, type EffectRunner } from "./performing/effect-runner.ts";
import { createPerformer } from "./performing/perform.ts";
import type { Unstamped } from "./performing/perform-ports.ts";
import { RedeliveryWatcher } from "./performing/redelivery-watcher.ts";
import { createVoteGuard } from "./performing/vote-guard.ts";
import type { Effect } from "./planning/effect.ts";
import { wantedEffects } from "./planning/effects.ts";
import type { AgentPorts } from "./runtime/agent-ports.ts";
import { type AgentStatus, JobStats } from "./runtime/agent-status.ts";
import { type AgentEvent, decodeAgentEvent } from "./runtime/chain-reader.ts";
import { createHorizonTracker, type HorizonTracker, KEEP } from "./runtime/horizons.ts";
import { FINALITY_POLL_MS, PollingPolicy } from "./runtime/polling-policy.ts";
import { resyncAgent } from "./runtime/resync.ts";
import { createTreasury } from "./runtime/treasury.ts";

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

/** How often to look for offers to renew, and for temporarily rejected requests to reconsider. */
const RECONSIDER_MS = 5_000;

/** Creates an agent. It does nothing until `run` is called, and only `run` changes its state. */
export function createAgent(ports: AgentPorts): Agent {
  return new ProviderAgent(ports);
}

class ProviderAgent implements Agent {
  readonly #ports: AgentPorts;
  readonly #settings: ReducerSettings;
  readonly #store;
  readonly #guard;
  readonly #ledger: GasLedger;
  readonly #requests: RequestQueue;
  readonly #polling: PollingPolicy;
  readonly #stats: JobStats;
  readonly #refusals = new RefusalLog();
  readonly #redeliveries: RedeliveryWatcher;
  readonly #places: SparePlaces;
  readonly #phases = new Map<Hex, AnswerProgress>();
  readonly #offers: OfferMaker;
  readonly #orders: OrderRequests | undefined;
  readonly #keeper: OrderKeeper | undefined;
  #state: AgentState;
  #horizons: HorizonTracker | undefined;
  #follower: Follower | undefined;
  #runner: EffectRunner<Effect> | undefined;
  #queue: Message[] = [];
  #isDraining = false;
  /** Resolves when the agent first catches up with the chain. */
  readonly #caughtUp: PromiseWithResolvers<void> = Promise.withResolvers();
  #isCaughtUp = false;
  #stallReason: string | undefined;
  /** Fires when a job opens or settles, which frees capacity for another offer. */
  readonly #capacityFreed = new Pulse();
  /** One per endpoint that is polled for finality. */
  readonly #newBlocks: Set<Pulse> = new Set();

  constructor(ports: AgentPorts) {
    this.#ports = ports;
    const { provider, domain, policy, logger } = ports;
    this.#settings = {
      provider,
      domain,
      carrying: policy.carrying,
      retentionSeconds: policy.retentionSeconds,
    };

    // On PostgreSQL, each transaction that changes the schema uploads every row again.
    const [store, ledger] = inTransaction(
      ports.db,
      () => [createAgentStore(ports.db), new GasLedger(ports.db, provider, ports.signer.address)] as const,
    );
    this.#store = store;
    this.#ledger = ledger;
    this.#guard = createVoteGuard(ports.votesDb, {
      provider,
      domain,
      saltOf: (jobId) => deriveSalt(ports.secret, jobId),
    });
    this.#state = replay(this.#store.openEntries());

    const getState = (): AgentState => this.#state;
    this.#polling = new PollingPolicy(ports, {
      getState,
      getFollower: () => this.#follower,
      isCaughtUp: () => this.#isCaughtUp,
      applyHorizons: () => this.#applyHorizons(),
    });
    this.#stats = new JobStats(provider, getState);
    this.#redeliveries = new RedeliveryWatcher(ports, this.#store, {
      getState,
      estimateChainTime: () => this.#polling.estimateChainTime(),
      dispatch: (message) => this.#dispatch(message),
      restore: (jobId, message) => this.#restore(jobId, message),
    });

    this.#places = createSparePlaces(policy.maxConcurrentJobs);
    this.#orders = ports.orders && new OrderRequests(ports, ports.orders);
    if (ports.orders !== undefined && policy.keeper?.enabled)
      this.#keeper = new OrderKeeper({ ...ports, ...ports.orders }, this.#places, getState);

    const offers = new OfferMaker(ports, this.#store, {
      orders: this.#orders,
      ledger: this.#ledger,
      phases: this.#phases,
      getState,
      listWaiting: () => this.#requests.listWaiting(),
      getStallReason: () => this.#stallReason,
      polling: this.#polling,
      record: (entry) => this.#record(entry),
    });
    this.#offers = offers;
    this.#requests = createRequestQueue({
      domain,
      judgePolicy: (request, requirements) => offers.judgePolicy(request, requirements),
      judge: (...asked) => offers.judge(...asked),
      offer: (jobId, request, requirements, judgement) => {
        offers.offer(jobId, request, requirements, judgement);
        this.#refusals.noteOffer(jobId);
      },
      onRefused: (jobId, reasons) => this.#refusals.add({ jobId, at: ports.clock.now(), reasons }),
      getConsumer: (request) => this.#orders?.getConsumer(request),
      isStranger: (requester) => isStranger(ports, requester),
      isKnown: (jobId) => offers.isDone(jobId),
      listExpiringOffers: () => offers.listExpiringOffers(),
      now: () => this.#state.horizons?.head.timestamp ?? 0,
      tick: async (signal) => {
        await this.#capacityFreed.wait(signal, RECONSIDER_MS);
        signal.throwIfAborted();
      },
      logger,
    });
  }

  explain(jobId: Hex): Explanation | undefined {
    return explainJob(this.#ports.provider, this.#store.getEntries(jobId));
  }

  wouldTake(request: Request, requirements: Requirements, signal: AbortSignal): Promise<WouldTake> {
    return this.#requests.wouldTake(request, requirements, signal);
  }

  status(): AgentStatus {
    const { horizons } = this.#state;
    const follower = this.#follower?.status();
    const lastBlockAt = this.#horizons?.lastBlockAt();
    const jobs = this.#stats.countByPhase();
    const { entries, restingJobs } = this.#store.counts();
    jobs.settled += restingJobs;
    return {
      jobs,
      entries,
      effects: this.#runner?.active() ?? [],
      failures: Object.fromEntries(this.#runner?.failures() ?? []),
      running: this.#stats.listRunning(),
      refusals: this.#refusals.read(),
      shortage: this.#offers.findShortage(),
      income: this.#stats.income,
      seats: { ...this.#stats.seats },
      ...(horizons === undefined ? {} : { head: horizons.head }),
      ...(horizons?.final === undefined ? {} : { final: horizons.final }),
      ...(lastBlockAt === undefined ? {} : { lastBlockAt }),
      caughtUp: follower?.caughtUp ?? false,
      blockMs: follower?.blockMs,
      warnings: [...(follower?.warnings ?? []), ...this.#listWaitWarnings()],
      foreignJobs: this.#stats.foreign.size,
      unknownJobs: this.#stats.listUnknown(),
      ...(this.#stallReason === undefined ? {} : { standstill: this.#stallReason }),
      ...(this.#keeper && { keeper: this.#keeper.status() }),
    };
  }

  #listWaitWarnings(): readonly ChainWarning[] {
    const blockMs = this.#follower?.status().blockMs;
    return blockMs === undefined ? [] : listWaitWarnings(this.#ports.policy, this.#ports.domain.chainId, blockMs);
  }

  async run(outer: AbortSignal): Promise<void> {
    const { policy, logger, clock, sources, relays, outbox, domain, orders } = this.#ports;
    const stop = new AbortController();
    const signal = AbortSignal.any([outer, stop.signal]);
    const store = sqliteStore(this.#ports.db, "market");
    const snapshot = await store.load();
    this.#horizons = createHorizonTracker({
      policy,
      chainId: this.#ports.domain.chainId,
      delivered: snapshot?.tail ?? [],
      clock,
      logger,
    });
    const waits = getPolicyWaits(policy, this.#ports.domain.chainId);
    this.#follower = createFollower({
      sources,
      store,
      filter: { address: orders === undefined ? domain.market : [domain.market, ...listOrderContracts(orders)] },
      chainId: this.#ports.domain.chainId,
      fromBlock: snapshot?.fromBlock ?? this.#ports.fromBlock,
      confirmations: Math.max(policy.finality.depth, policy.confirmations),
      confirmationSeconds: Math.max(waits.finality.seconds, waits.confirmation.seconds),
      ...(this.#ports.chain === undefined ? {} : this.#polling.getFollowerOptions(this.#ports.chain)),
      resync: (gap) =>
        resyncAgent(
          this.#ports,
          {
            keeper: this.#keeper,
            getState: () => this.#state,
            record: (entry) => this.#record(entry),
            mayHaveBondsLocked: () => this.#polling.mayHaveBondsLocked(),
          },
          gap,
        ),
      keepSeconds: KEEP.seconds,
      alignPolls: true,
      onBatch: (batch) => this.#handleBatch(batch),
      clock,
      logger,
      ...(this.#ports.pollIntervalMs === undefined ? {} : { pollIntervalMs: this.#ports.pollIntervalMs }),
    });
    for (const warning of this.#listWaitWarnings()) logger.warn("policy_outdated", warning);
    this.#runner = createEffectRunner<Effect>({
      execute: createPerformer({
        ...this.#ports,
        store: this.#store,
        guard: this.#guard,
        places: this.#places,
        phases: this.#phases,
        state: () => this.#state,
        dispatch: (message) => this.#dispatch(message),
        record: (entry, also) => this.#record(entry, also),
      }),
      logger,
      signal,
    });
    // Pending work is more urgent, and the follower then resumes from its cursor anyway.
    if (this.#ports.chain !== undefined && !this.#polling.hasWork()) await this.#polling.checkLockedBonds(signal);
    const treasury = createTreasury({ ...this.#ports, state: () => this.#state });
    logger.info("agent_started", {
      provider: this.#ports.provider,
      agent: this.#ports.signer.address,
      ...this.#store.counts(),
    });

    const isIdle = (): boolean => [...this.#state.jobs.values()].every((job) => job.keysDeletedAt !== undefined);
    const caughtUp = Promise.race([this.#caughtUp.promise, untilAborted(signal)]);
    const tasks = [
      this.#follower.run(signal),
      outbox.run(signal),
      // Wait for the current chain time: an offer based on a stale time would already be expired.
      caughtUp.then(() => this.#requests.run(signal)),
      this.#watchCancellations(relays, signal),
      this.#watchRequests(relays, signal),
      ...sources.map((source) => caughtUp.then(() => this.#followFinality(source, signal))),
      this.#redeliveries.watchSettled(relays, signal),
      this.#redeliveries.watchArchived(relays, signal),
      this.#redeliveries.watchNotices(relays, signal),
      ...(this.#ports.chain === undefined
        ? []
        : [this.#polling.watchBonds(signal), this.#polling.watchForWork(signal)]),
      // Its first poll would otherwise find no chain time, and the next one can be a quarter of an hour later.
      caughtUp.then(() => treasury.run(signal)),
      caughtUp.then(() => keepJournalCompact({ db: this.#ports.db, logger, isIdle }, signal)),
      caughtUp.then(() => this.#keeper?.run(signal) ?? untilAborted(signal)),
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

  /** Timestamps an entry with chain time, persists it and applies it. */
  #record(entry: Unstamped, also?: () => void): void {
    const at = entry.kind === "offer-fixed" ? this.#polling.getHeadTime() : (this.#state.horizons?.head.timestamp ?? 0);
    const stamped = { ...entry, at } as JournalEntry;
    this.#store.transaction(() => {
      also?.();
      this.#store.append([stamped]);
      this.#ledger.note(stamped);
      // Effects may record another entry right away, which must not happen inside this transaction.
      afterCommit(this.#ports.db, () => {
        if (stamped.kind === "keys-deleted") this.#stats.countIncome(stamped.jobId);
        if (stamped.kind === "panel-judged") this.#stats.seats[stamped.stays ? "taken" : "declined"] += 1;
        this.#dispatch({ type: "journaled", entry: stamped });
      });
    });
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
  #handleBatch(batch: Batch): void {
    const { rollback, blocks } = batch;
    const at = batch.blocks.at(-1)?.timestamp ?? this.#state.horizons?.head.timestamp ?? 0;
    const entries: JournalEntry[] = [];
    const announced: Request[] = [];
    const ordered: SeenOrderEvent[] = [];
    const followed = new Set(this.#state.jobs.keys());

    if (rollback !== undefined) {
      for (const [jobId, job] of this.#state.jobs) {
        const lastBlock = Math.max(job.chain.at(-1)?.block.number ?? -1, job.checked?.block ?? -1);
        if (lastBlock > rollback.toBlock)
          entries.push({ kind: "chain-rolled-back", jobId, at, toBlock: rollback.toBlock });
      }
    }

    for (const block of blocks) {
      for (const log of block.logs) {
        if (isOrderContract(this.#ports.orders, log.address)) {
          const event = decodeOrderLog(log);
          if (event !== undefined) ordered.push({ event, log, at: block.timestamp });
          continue;
        }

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
    for (const entry of entries) this.#ledger.note(entry);
    this.#keeper?.handleBatch(batch, ordered);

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

      if (entries.some(freesCapacity)) {
        this.#requests.skipBackoff();
        this.#capacityFreed.fire();
      }

      for (const { event, at } of ordered) this.#orders?.note(event, at);
      for (const request of announced) this.#requests.addAnnounced(request);

      // The head is unknown while catching up, and decisions must not use a stale time.
      if (!batch.caughtUp) return;
      this.#applyHorizons();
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

  #applyHorizons(): void {
    const horizons = this.#horizons?.current();
    if (horizons === undefined) return;
    // This comes first, because the dispatch may close a finished job immediately.
    this.#stats.trackForeignJobs(horizons.head.timestamp);
    this.#dispatch({ type: "chain", horizons });
    for (const job of this.#stats.takeNewUnknown()) this.#ports.logger.warn("job_terms_unknown", job);
    this.#archiveAndRestore(horizons.head.timestamp);
  }

  #archiveAndRestore(now: number): void {
    const archived = findJobsToArchive(this.#state, this.#settings);
    if (archived.size > 0) {
      this.#store.archive(archived);
      this.#dispatch({ type: "rested", jobIds: archived.keys() });
    }
    // Jobs past their retention period are restored so that they can be closed.
    for (const jobId of this.#store.listArchived(now - this.#settings.retentionSeconds)) this.#restore(jobId);
  }

  #restore(jobId: Hex, ...messages: readonly Message[]): void {
    this.#store.unarchive(jobId);
    const entries = this.#store.getEntries(jobId);
    this.#dispatch(...entries.map((entry) => ({ type: "journaled", entry }) as const), ...messages);
  }

  async #followFinality(source: BlockSource, signal: AbortSignal): Promise<void> {
    const { pollIntervalMs = FINALITY_POLL_MS, logger } = this.#ports;
    const newBlock = new Pulse();
    this.#newBlocks.add(newBlock);
    let polledAt = Number.NEGATIVE_INFINITY;
    while (!signal.aborted) {
      const isLocal = this.#ports.chain === undefined;
      const isDue = isLocal ? awaitsFinality(this.#state, this.#settings) : this.#polling.isFinalityDue();
      const isUrgent = isDue || this.#horizons?.isLate() === true;
      if (isUrgent || performance.now() - polledAt >= this.#polling.getIdleFinalityPollMs()) {
        polledAt = performance.now();
        const moved = await this.#horizons?.poll(source, signal).catch((error: unknown) => {
          logger.debug("finality_not_read", { source: source.name, error });
          return false;
        });
        if (moved === true) this.#applyHorizons();
        this.#reportStall();
      }
      // Finality advances with new blocks. The timeout covers a lagging endpoint and exceeds the follower's jitter.
      await newBlock.wait(signal, pollIntervalMs * 1.25);
    }
  }

  #reportStall(): void {
    const reason = this.#horizons?.getStallReason();
    const { logger } = this.#ports;
    if (reason !== undefined && this.#stallReason === undefined) logger.error("finality_stands_still", { reason });
    if (reason === undefined && this.#stallReason !== undefined) logger.info("finality_moves_again");
    this.#stallReason = reason;
  }

  async #watchCancellations(relays: RelayClient, signal: AbortSignal): Promise<void> {
    for await (const envelope of relays.subscribe(CANCELLATIONS_TOPIC, { signal, isQuiet: true })) {
      const noticed = readRedeliveryNotice(envelope);
      if (noticed !== undefined) this.#redeliveries.notice(noticed);

      const cancellation = await authenticateCancellation(envelope, this.#ports.domain);
      if (cancellation !== undefined) this.#cancel(cancellation.jobId);
    }
  }

  #cancel(jobId: Hex): void {
    this.#requests.cancel(jobId);
    if (!this.#store.has(jobId) || this.#store.isCanceled(jobId)) return;

    this.#store.markCanceled(jobId);
    this.#ports.logger.info("offer_released", { jobId });
    this.#requests.skipBackoff();
    this.#capacityFreed.fire();
  }

  async #watchRequests(relays: RelayClient, signal: AbortSignal): Promise<void> {
    for await (const envelope of relays.subscribe(REQUESTS_TOPIC, { signal, isQuiet: true })) {
      if (envelope.kind === "request") this.#requests.add(envelope.body.request, envelope.body.requirements);
      else if (envelope.kind === "requirements") {
        this.#requests.addRequirements(envelope.body.requirements);
        // An announcement follows, which an idle agent would see minutes late.
        this.#polling.expectAnnouncement();
      }
    }
  }
}

function freesCapacity(entry: JournalEntry): boolean {
  return entry.kind === "chain-fact" && ["JobOpened", "JobSettled"].includes(entry.fact.event.eventName);
}
