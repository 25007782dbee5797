import {
  type Batch,
  type BlockSource,
  type ChainProfile,
  type ChainWarning,
  createFollower,
  type Follower,
  type FollowerOptions,
  getWait,
} from "@quorate/chain/internal";
import { afterCommit, sqliteStore } from "@quorate/chain/internal/sqlite";
import {
  type Clock,
  type Hex,
  type Logger,
  Mutex,
  Pulse,
  pauseUnlessAborted,
  unixSeconds,
  untilAborted,
} from "@quorate/core/internal";
import { isNonMalleable } from "@quorate/proofs/internal";
import { encodePublishRoot } from "@quorate/sdk/internal/actions";
import { checkpointWal, type Outbox, throttleInfoLogs } from "@quorate/service/internal";
import type {
  DomainInfo,
  KeyExpiry,
  KeyRequest,
  QuestionMessage,
  SealedReply,
  SignedQuestionKey,
  SignedQuote,
  SubjectAction,
  SubjectMessage,
} from "@quorate/wire/internal";
import { isAddressEqual } from "viem";
import { type ChainDataset, type ChainReader, isZeroAddress } from "./chain/chain-reader.ts";
import { type ChainState, createChainState } from "./chain/chain-state.ts";
import { createLiabilities } from "./chain/liabilities.ts";
import { createPollingPolicy, type PollingPolicy } from "./chain/polling-policy.ts";
import { resyncDomain } from "./chain/resync.ts";
import type { DomainConfig } from "./config.ts";
import type { ConsentContext } from "./consent/context.ts";
import { sendAgreements } from "./consent/decide.ts";
import type { Mailbox } from "./consent/mailbox.ts";
import { bindIdentity, type Dataset, findDataset, type Identity, readDatasets } from "./context.ts";
import { createPacer } from "./pacer.ts";
import type { AnswerStep, ProverPort } from "./serving/answer-context.ts";
import { type Answerer, createAnswerer } from "./serving/answerer.ts";
import type { QuoteSigner } from "./serving/quote-context.ts";
import { createQuoteService, type QuoteService } from "./serving/quote-service.ts";
import { createRenewal, type Renewal } from "./serving/renewal.ts";
import { createSubjectService, type SubjectService } from "./serving/subject-service.ts";
import { listSeveralRecords } from "./several-records.ts";
import { createCareers } from "./storage/careers.ts";
import { createConsentLog } from "./storage/consent-log.ts";
import { createHistory, type History } from "./storage/history.ts";
import { createHostedKeys } from "./storage/hosted-keys.ts";
import { createPublications, type Publication, type Publications, type SendRoot } from "./storage/publications.ts";
import { createQuestions, type QuestionPhase, type Questions } from "./storage/questions.ts";
import { createRecords, type Records } from "./storage/records.ts";
import { createReplies } from "./storage/replies.ts";
import type { State } from "./storage/state.ts";
import { createSubjects, type Subjects } from "./storage/subjects.ts";
import { createUses } from "./storage/uses.ts";

/** The version reported to clients. */
const VERSION = "0.6.0";
/** How often open questions are checked while nothing happens. */
const STEP_INTERVAL_MS = 500;
/** How often roots, consents and renewals are checked for being due. */
const TICK_MS = 1_000;
/** How often the datasets' on-chain state is refreshed. */
const DATASETS_MS = { local: 30_000, real: 120_000 } as const;
/** Poll interval while idle. It's longer for endpoints with a small log range. */
const IDLE_POLL_MS = { usual: 60_000, costly: 120_000 } as const;
/** An endpoint that returns fewer blocks per log query than this is expensive to follow. */
const COSTLY_LOG_RANGE = 100;
/** The deepest reorg that the agent can follow on a fast chain, in seconds. */
const MAX_REORG_S = 3_600;
/** How often expired data is removed. */
const CLEANUP_MS = 60_000;
/** Log lines per event and minute that askers and subjects can cause. */
const MAX_LOG_LINES = 300;
/** Delay before a failed publication is retried. */
const RESEND_MS = 30_000;

/** A step that was just persisted or is about to run. */
export type DomainStep = AnswerStep | "key-stored" | "question-stored" | "events-stored" | "root-queued";

/** Dependencies of a data provider's agent. */
export type DomainPorts = {
  readonly config: Pick<
    DomainConfig,
    | "name"
    | "profile"
    | "identifier"
    | "login"
    | "privacyUrl"
    | "contact"
    | "offers"
    | "quoteLifeS"
    | "keyLifeS"
    | "askers"
    | "thresholdsPerAsker"
    | "maxRecordAgeS"
    | "limits"
    | "publish"
    | "answer"
    | "gas"
    | "maxLockedBonds"
    | "fromBlock"
    | "finality"
  > & {
    readonly pollIntervalMs: number;
    /** The chain's timing. Without it, every block is read at a fixed interval. */
    readonly chain?: ChainProfile | undefined;
  };
  readonly identity: Identity;
  readonly state: State;
  /** The agent's key, or the provider's own. */
  readonly signer: QuoteSigner;
  readonly reader: ChainReader;
  readonly outbox: Outbox;
  readonly prover: ProverPort;
  /** Without it, there's no consent page. */
  readonly mailbox?: Mailbox | undefined;
  /** One per RPC endpoint, preferred first. */
  readonly sources: readonly BlockSource[];
  readonly clock: Clock;
  readonly logger: Logger;
  /** Observes steps; for tests. */
  readonly onStep?: ((step: DomainStep) => void) | undefined;
  /** Receives each proof's duration in milliseconds. */
  readonly onProved?: ((durationMs: number) => void) | undefined;
  /** Called once, when the agent has caught up with the chain. */
  readonly onCaughtUp?: (() => void) | undefined;
  /** While it returns true, the agent answers what it has quoted, and quotes nothing new. */
  readonly isLeaving?: (() => boolean) | undefined;
};

/** A snapshot of what a data provider's agent is doing. */
export type DomainStatus = {
  readonly questions: Readonly<Record<QuestionPhase, number>>;
  readonly subjects: { readonly subjects: number; readonly enrolled: number };
  readonly datasets: readonly {
    readonly dataset: Hex;
    readonly name: string;
    /** The current root on the finalized chain. */
    readonly root?: bigint | undefined;
    readonly records: number;
    /** Records that aren't in the latest tree yet. */
    readonly pending: number;
    /** The on-chain registration. Absent until the first refresh. */
    readonly chain?: ChainDataset | undefined;
  }[];
  /** True when the follower is at the head of the chain. */
  readonly caughtUp: boolean;
  /** The newest block's timestamp, in Unix seconds. */
  readonly headTime: number;
  /**
   * The shortest window that the agent can meet, in seconds: finality, plus the slowest proof so far, plus the reserve.
   */
  readonly leastWindowS: number;
  /** Local time of the last successful poll, in milliseconds since the epoch. */
  readonly lastPollAt?: number | undefined;
  /** The chain's block time in milliseconds, unless it's a local chain. */
  readonly blockMs?: number | undefined;
  /** How the chain differs from its profile or from the settings. */
  readonly warnings?: readonly ChainWarning[];
};

/** A data provider's agent. */
export type Domain = {
  /** Runs until aborted. Only throws errors that a retry can't fix. */
  run(signal: AbortSignal): Promise<void>;
  info(): DomainInfo;
  key(request: KeyRequest, source: string): Promise<SignedQuestionKey>;
  expireKey(request: KeyExpiry): void;
  question(message: QuestionMessage): Promise<SignedQuote>;
  subject(action: SubjectAction, message: SubjectMessage): Promise<SealedReply>;
  /** Builds and publishes a root for a changed dataset. */
  publish(dataset: Dataset): Publication | undefined;
  /** Publishes every changed dataset, resends roots that failed, and reclaims a dataset whose root was replaced. */
  publishDue(): void;
  /** Applies a follower batch. Call it inside the follower's transaction. */
  takeBatch(batch: Batch): void;
  /** One pass over all open questions. */
  step(signal: AbortSignal): Promise<boolean>;
  /** Refreshes the datasets' on-chain state. */
  refresh(): Promise<void>;
  /** Removes expired data and overwrites erased data. */
  collect(): void;
  status(): DomainStatus;
  readonly datasets: readonly Dataset[];
};

/** The agent as the rest of its server sees it. */
export type InternalDomain = Domain & {
  readonly consent: ConsentContext | undefined;
  /** Like `publishDue`, but requests are served while it builds the trees. */
  publishInSlices(signal: AbortSignal): Promise<void>;
  readonly renewBudgets: Renewal;
};

/**
 * Creates a data provider's agent. It does nothing until `run` is called.
 *
 * @throws FatalError `DOMAIN_MISMATCH`, `DATASET_UNKNOWN`, `STATE_CORRUPT`.
 */
export function createDomain(ports: DomainPorts): InternalDomain {
  return new DomainAgent(ports);
}

class DomainAgent implements InternalDomain {
  readonly datasets: readonly Dataset[];
  readonly consent: ConsentContext | undefined;
  readonly renewBudgets: Renewal;
  readonly #ports: DomainPorts;
  readonly #subjects: Subjects;
  readonly #history: History;
  readonly #records: Records;
  readonly #publications: Publications;
  readonly #questions: Questions;
  readonly #chain: ChainState;
  readonly #quotes: QuoteService;
  readonly #subjectService: SubjectService;
  readonly #answerer: Answerer;
  readonly #polling: PollingPolicy | undefined;
  readonly #pulse = new Pulse();
  readonly #publishing = new Mutex();
  readonly #onChain = new Map<number, ChainDataset>();
  #codeHashes: ReadonlyMap<string, Hex> = new Map();
  #follower: Follower | undefined;
  /** Datasets that got a new root since startup because the chain had a different one. */
  readonly #reclaimed = new Set<number>();
  #isCaughtUp = false;
  #ended = 0;
  #resentAt = 0;
  #isRootRequested = false;
  /** When changes were last looked for, and when a root was last made, in monotonic milliseconds. */
  #checkedAtMs = Number.NEGATIVE_INFINITY;
  #publishedAtMs = Number.NEGATIVE_INFINITY;
  #slowestProofMs = 0;

  constructor(ports: DomainPorts) {
    const { config, identity, state, signer, reader, outbox, prover, clock, logger, onStep } = ports;
    this.#ports = ports;
    this.#polling = config.chain && createPollingPolicy(config.chain, clock, () => this.#hasWork());
    bindIdentity(state.db, identity);
    this.datasets = readDatasets(state.db);
    for (const { dataset } of config.offers) findDataset(this.datasets, dataset);
    this.#subjects = createSubjects(state);
    for (const group of this.#subjects.sharing())
      logger.error("nullifier_key_shared", { subjects: group.map(({ id }) => id) });
    this.#records = createRecords(state);
    const several = listSeveralRecords(
      { subjects: this.#subjects, records: this.#records },
      this.datasets,
      unixSeconds(clock),
    );
    if (several.length > 0) logger.warn("several_records", { people: several.length });
    this.#history = createHistory(state, this.#subjects);
    this.#publications = createPublications(state, this.datasets, logger);
    const uses = createUses(state);
    this.#questions = createQuestions(state, uses);
    this.#chain = createChainState({
      state,
      provider: identity.provider,
      datasets: this.datasets,
      publications: this.#publications,
      questions: this.#questions,
      logger,
    });
    // Chain time may be ahead of local time, and the contract checks quotes against it.
    const now = (): number => Math.max(unixSeconds(clock), this.#chain.headTime());
    const shared = {
      identity,
      state,
      datasets: this.datasets,
      subjects: this.#subjects,
      history: this.#history,
      consents: createConsentLog(state),
      hostedKeys: createHostedKeys(state, this.#subjects, identity.provider),
      records: this.#records,
      careers: createCareers(state),
      publications: this.#publications,
      questions: this.#questions,
      uses,
      now,
      logger,
    };
    const desks = { ...shared, logger: throttleInfoLogs(logger, MAX_LOG_LINES) };
    this.#quotes = createQuoteService({
      ...desks,
      policy: config,
      signer,
      liabilities: createLiabilities({
        policy: config,
        provider: identity.provider,
        agent: signer.address,
        isLeaving: ports.isLeaving,
        reader,
        questions: this.#questions,
      }),
      reader,
      leastWindowS: () => this.#getMinWindowS(),
      getGraceS: (datasetId) => this.#onChain.get(datasetId)?.graceS ?? 0,
      onStep,
    });
    this.#subjectService = createSubjectService({ ...desks, maxRecordAgeS: config.maxRecordAgeS });
    this.renewBudgets = createRenewal({ ...shared, keyLifeS: config.keyLifeS });
    this.consent = ports.mailbox && {
      ...desks,
      config,
      clock,
      mailbox: ports.mailbox,
      reader,
      replies: createReplies(state),
      requestRoot: () => {
        this.#isRootRequested = true;
      },
    };
    this.#answerer = createAnswerer({
      ...shared,
      policy: config.answer,
      chain: this.#chain,
      reader,
      outbox,
      prover,
      chainNow: () => this.#chain.headTime(),
      nowMs: () => clock.now(),
      onStep: (step) => onStep?.(step),
      onProved: (durationMs) => {
        this.#slowestProofMs = Math.max(this.#slowestProofMs, durationMs);
        ports.onProved?.(durationMs);
      },
    });
  }

  /** Questions are only answered once final. The age of the newest final block shows how long that takes. */
  #getMinWindowS(): number {
    const { answer, finality } = this.#ports.config;
    const { blocks, seconds } = getWait(this.#ports.identity.chainId, "confirmation", finality.confirmations);
    const wait = { blocks, seconds: finality.seconds ?? seconds };
    const finalityS =
      this.#polling?.finalityS(wait, this.#follower?.status().blockMs) ??
      Math.max(wait.seconds, this.#chain.finalityS(blocks));
    return finalityS + Math.ceil(this.#slowestProofMs / 1_000) + answer.reserveS;
  }

  info(): DomainInfo {
    const { config, identity, signer, mailbox } = this.#ports;
    // A sign-in only works at the address that the login returns to.
    const url = config.login === undefined ? "consent/" : new URL(".", config.login.redirectUri).href;
    const needsSignature = config.askers.mode === "listed" || undefined;
    return {
      ...identity,
      name: config.name,
      version: VERSION,
      agent: signer.address,
      ...(config.profile === undefined ? {} : { profile: config.profile }),
      ...(config.identifier === undefined ? {} : { identifier: config.identifier }),
      ...(config.maxRecordAgeS === undefined ? {} : { maxRecordAgeS: config.maxRecordAgeS }),
      ...(mailbox === undefined ? {} : { consentPage: { url, relays: mailbox.listRelays(), needsSignature } }),
      datasets: this.datasets.map((dataset) => {
        const root = this.#publications.current(dataset.id)?.root;
        return {
          dataset: dataset.dataset,
          definition: dataset.definition,
          ...(root === undefined ? {} : { root }),
          offers: config.offers
            .filter((offer) => findDataset(this.datasets, offer.dataset).id === dataset.id)
            .flatMap(({ circuit, verifier, token, price, bond, window }) => {
              const verifierCodeHash = this.#codeHashes.get(verifier);
              return verifierCodeHash === undefined
                ? []
                : [{ circuit, verifier, verifierCodeHash, token, price, bond, window }];
            }),
        };
      }),
    };
  }

  key(request: KeyRequest, source: string): Promise<SignedQuestionKey> {
    return this.#quotes.key(request, source);
  }

  expireKey(request: KeyExpiry): void {
    this.#quotes.expireKey(request);
  }

  question(message: QuestionMessage): Promise<SignedQuote> {
    return this.#quotes.question(message);
  }

  async subject(action: SubjectAction, message: SubjectMessage): Promise<SealedReply> {
    const reply = await this.#subjectService.handle(action, message);
    if (action === "enrol") {
      this.#isRootRequested = true;
      this.#pulse.fire();
    }
    return reply;
  }

  publish(dataset: Dataset): Publication | undefined {
    const publication = this.#publications.publish(dataset.id, unixSeconds(this.#ports.clock), this.#sendRoot(dataset));
    if (publication !== undefined) this.#reportRoot(dataset, publication);
    return publication;
  }

  #reportRoot({ definition }: Dataset, { changes }: Publication): void {
    this.#publishedAtMs = performance.now();
    this.#ports.onStep?.("root-queued");
    this.#ports.logger.info("root_made", { dataset: definition.name, changes });
  }

  takeBatch(batch: Batch): void {
    const { state, logger, onStep } = this.#ports;
    this.#chain.take(batch);
    afterCommit(state.db, () => {
      if (batch.rollback !== undefined)
        logger.warn("chain_rolled_back", { toBlock: batch.rollback.toBlock, removed: batch.rollback.removed });
      onStep?.("events-stored");
      this.#pulse.fire();
      if (!batch.caughtUp || this.#isCaughtUp) return;
      this.#isCaughtUp = true;
      this.#ports.onCaughtUp?.();
    });
  }

  async step(signal: AbortSignal): Promise<boolean> {
    const changed = await this.#answerer.step(signal);
    const { answered, expired, lapsed } = this.#questions.counts();
    const ended = answered + expired + lapsed;
    // Overwritten data must not survive in the WAL.
    if (ended !== this.#ended && checkpointWal(this.#ports.state.db)) this.#ended = ended;
    return changed;
  }

  async refresh(): Promise<void> {
    const { reader, identity, config, logger } = this.#ports;
    for (const { id, dataset, definition } of this.datasets) {
      const found = await reader.dataset(dataset);
      if (isZeroAddress(found.provider)) logger.warn("dataset_unregistered", { dataset, name: definition.name });
      else if (isAddressEqual(found.provider, identity.provider)) this.#onChain.set(id, found);
    }
    const hashes = new Map<string, Hex>();
    for (const { circuit, verifier } of config.offers) {
      const hash = await reader.codeHash(verifier);
      if (hash === undefined) logger.error("verifier_without_code", { verifier });
      else if (!isNonMalleable(circuit, hash)) logger.error("verifier_of_first_release", { verifier });
      else hashes.set(verifier, hash);
    }
    this.#codeHashes = hashes;
  }

  collect(): void {
    const now = Math.max(unixSeconds(this.#ports.clock), this.#chain.headTime());
    this.#questions.dropExpiredKeys(now);
    this.#history.dropExpired(now);
    this.#records.dropRemoved();
    this.consent?.replies.dropExpired(unixSeconds(this.#ports.clock));
    for (const { id } of this.datasets)
      this.#publications.prune(id, this.#chain.finalTime(), this.#onChain.get(id)?.graceS ?? Number.MAX_SAFE_INTEGER);
    checkpointWal(this.#ports.state.db);
  }

  status(): DomainStatus {
    const follower = this.#follower?.status();
    return {
      questions: this.#questions.counts(),
      subjects: this.#subjects.counts(),
      datasets: this.datasets.map(({ id, dataset, definition }) => ({
        dataset,
        name: definition.name,
        root: this.#publications.current(id)?.root,
        records: this.#records.count(id),
        pending: this.#publications.pending(id),
        chain: this.#onChain.get(id),
      })),
      caughtUp: follower?.caughtUp ?? false,
      headTime: this.#chain.headTime(),
      leastWindowS: this.#getMinWindowS(),
      lastPollAt: follower?.lastPollAt,
      blockMs: follower?.blockMs,
      warnings: follower?.warnings ?? [],
    };
  }

  async run(outer: AbortSignal): Promise<void> {
    const { config, identity, state, sources, outbox, clock, logger } = this.#ports;
    const stop = new AbortController();
    const signal = AbortSignal.any([outer, stop.signal]);

    const store = sqliteStore(state.db, "market");
    const snapshot = await store.load();
    this.#follower = createFollower({
      sources,
      store,
      filter: { address: identity.market },
      chainId: identity.chainId,
      fromBlock: snapshot?.fromBlock ?? config.fromBlock,
      confirmations: config.finality.confirmations,
      ...(config.finality.seconds === undefined ? {} : { confirmationSeconds: config.finality.seconds }),
      ...(config.finality.agreement === undefined ? {} : { agreement: config.finality.agreement }),
      keepSeconds: MAX_REORG_S,
      pollIntervalMs: config.pollIntervalMs,
      ...this.#getFollowerOptions(),
      onBatch: (batch) => this.takeBatch(batch),
      clock,
      logger,
    });

    logger.info("domain_started", { provider: identity.provider, datasets: this.datasets.length });
    const tasks = [
      this.#follower.run(signal),
      outbox.run(signal),
      this.#every(config.chain === undefined ? DATASETS_MS.local : DATASETS_MS.real, () => this.refresh(), signal),
      this.#every(CLEANUP_MS, () => this.collect(), signal),
      this.#every(TICK_MS, () => this.renewBudgets(signal), signal),
      this.#every(
        config.publish.everyS === 0 ? STEP_INTERVAL_MS : TICK_MS,
        () => this.#publishOnSchedule(signal),
        signal,
      ),
      this.#every(TICK_MS, () => this.consent && sendAgreements(this.consent), signal),
      this.#work(signal),
    ];

    try {
      // A task only ends on its own with a fatal error.
      await Promise.race([...tasks, untilAborted(signal)]);
    } finally {
      stop.abort(new Error("the agent is stopping"));
      await Promise.allSettled(tasks);
      logger.info("domain_stopped");
    }
  }

  #getFollowerOptions(): Partial<FollowerOptions<unknown>> {
    const { config, identity, sources, reader, logger } = this.#ports;
    if (this.#polling === undefined || config.chain === undefined) return {};

    const saved = { datasets: this.datasets, publications: this.#publications, questions: this.#questions };
    const tokens = [...new Set(config.offers.map(({ token }) => token))];
    const resyncPorts = { ...saved, provider: identity.provider, tokens, chain: this.#chain, reader, logger };
    const isCostly = (): boolean =>
      sources.some((source) => (source.logRange?.() ?? COSTLY_LOG_RANGE) < COSTLY_LOG_RANGE);
    return {
      sparse: true,
      blockMs: config.chain.blockMs,
      tipBlocks: Math.max(config.finality.confirmations, config.chain.depth),
      isCalm: this.#polling.isIdle,
      calmPollIntervalMs: () => (isCostly() ? IDLE_POLL_MS.costly : IDLE_POLL_MS.usual),
      resync: (gap) => resyncDomain(resyncPorts, gap),
    };
  }

  #hasWork(): boolean {
    return !this.#isCaughtUp || this.#awaitsEvents();
  }

  /** Whether there is a live quote, an open question, a pending transaction, or a root that isn't final yet. */
  #awaitsEvents(): boolean {
    if (this.#questions.openCount() > 0 || this.#ports.outbox.pending().length > 0) return true;
    return this.datasets.some(({ id }) => {
      const last = this.#publications.last(id);
      return last !== undefined && last.publishedAt === undefined;
    });
  }

  async #work(signal: AbortSignal): Promise<void> {
    while (!signal.aborted) {
      let changed = false;
      try {
        if (this.#polling?.needsWakeup()) this.#follower?.wake();
        changed = await this.step(signal);
      } catch (error) {
        if (signal.aborted) return;
        this.#ports.logger.error("step_failed", { error });
      }
      if (!changed) await this.#pulse.wait(signal, STEP_INTERVAL_MS);
    }
  }

  #sendRoot({ dataset }: Dataset): SendRoot {
    const { outbox, identity } = this.#ports;
    return (key, root) =>
      void outbox.enqueue({ key, ...encodePublishRoot({ market: identity.market, dataset, root }), simulate: true });
  }

  /** Publishes periodically. If a person is waiting, only the time since the last root counts. */
  async #publishOnSchedule(signal: AbortSignal): Promise<void> {
    const { everyS, requestedEveryS = everyS } = this.#ports.config.publish;
    const isRequested = this.#isRootRequested;
    const dueAtMs = isRequested ? this.#publishedAtMs + requestedEveryS * 1_000 : this.#checkedAtMs + everyS * 1_000;
    if (everyS > 0 && performance.now() < dueAtMs) return;

    // A request that arrives meanwhile is for the next root.
    this.#isRootRequested = false;
    try {
      await this.publishInSlices(signal);
    } catch (error) {
      this.#isRootRequested ||= isRequested;
      throw error;
    }
    this.#checkedAtMs = performance.now();
  }

  publishDue(): void {
    for (const dataset of this.#listRegistered()) {
      this.#repairRoot(dataset);
      this.publish(dataset);
    }
  }

  publishInSlices(signal: AbortSignal): Promise<void> {
    return this.#publishing.run(async () => {
      const pacer = createPacer(signal);
      for (const dataset of this.#listRegistered()) {
        this.#repairRoot(dataset);

        const now = unixSeconds(this.#ports.clock);
        const publication = await this.#publications.publishInSlices(dataset.id, now, this.#sendRoot(dataset), pacer);
        if (publication !== undefined) this.#reportRoot(dataset, publication);
      }
    });
  }

  #listRegistered(): readonly Dataset[] {
    return this.datasets.filter(({ id }) => this.#onChain.has(id));
  }

  /** Acts if the newest root didn't reach the chain, or was replaced there. */
  #repairRoot(dataset: Dataset): void {
    const { outbox, clock, logger } = this.#ports;
    const last = this.#publications.last(dataset.id);
    if (last === undefined) return;

    const isWaiting = last.publishedAt === undefined;
    const item = isWaiting ? outbox.status(last.outboxKey) : undefined;
    if (isWaiting && item === undefined) {
      // It was queued for an agent key that has been replaced.
      this.#publications.resend(dataset.id, this.#sendRoot(dataset));
    } else if (item?.status === "abandoned" || item?.status === "reverted") {
      // Check both directions, since the clock may have been set back.
      if (Math.abs(clock.now() - this.#resentAt) < RESEND_MS) return;
      this.#resentAt = clock.now();
      logger.error("publication_failed", { name: dataset.definition.name, reason: item.reason?.message });
      this.#publications.resend(dataset.id, this.#sendRoot(dataset));
    } else if (this.#isUnknown(last, dataset) && !this.#reclaimed.has(dataset.id)) {
      // Pending changes bring a new root anyway.
      if (this.#publications.pending(dataset.id) > 0) return;

      // After a restore, the chain has a root that this state lacks, so nobody could ask. Replace it only once, or two
      // agents for the same dataset would fight forever.
      this.#reclaimed.add(dataset.id);
      logger.warn("root_reclaimed", { name: dataset.definition.name });
      this.#reportRoot(dataset, this.#publications.reclaim(dataset.id, unixSeconds(clock), this.#sendRoot(dataset)));
    }
  }

  /** Whether the chain replaced the newest root by one that is not in this state. */
  #isUnknown({ supersededAt, revoked }: Publication, { id }: Dataset): boolean {
    return supersededAt !== undefined && !revoked && this.#publications.current(id) === undefined;
  }

  /** Runs a task now and then periodically, tolerating failures. */
  async #every(pauseMs: number, work: () => unknown, signal: AbortSignal): Promise<void> {
    while (!signal.aborted) {
      let failed = false;
      try {
        await work();
      } catch (error) {
        failed = true;
        if (!signal.aborted) this.#ports.logger.warn("task_failed", { error });
      }
      await pauseUnlessAborted(failed ? Math.min(pauseMs, 2_000) : pauseMs, signal);
    }
  }
}
