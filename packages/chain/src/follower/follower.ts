import { checkOptions, getBackoffMs, isQuorateError, type OptionNames, QuorateError } from "@quorate/core/internal";
import { ChainResetError, SourceUnavailableError } from "../errors.ts";
import { MAX_CONCURRENT_REQUESTS } from "../sources/limits.ts";
import type { Batch, BlockHeader, BlockRef, ChainWarning } from "../types.ts";
import { type BlockFetcher, ChainMovedError, createBlockFetcher } from "./block-fetcher.ts";
import { Cadence } from "./cadence.ts";
import { ChainWatch } from "./chain-watch.ts";
import { type Failure, GapCrossing, RECENT_BLOCKS } from "./gap.ts";
import { configError, type FollowerOptions, type ResolvedFollowerOptions, resolveOptions } from "./options.ts";
import { type Agreed, isRangeLimit, SourcePool } from "./pool.ts";
import {
  type FollowInput,
  type FollowOutput,
  type FollowResult,
  type FollowState,
  followStep,
  initialFollowState,
} from "./step.ts";

/** A follower's metrics since it was created. */
export type FollowerCounters = {
  readonly blocks: number;
  readonly logs: number;
  readonly batches: number;
  readonly rollbacks: number;
  readonly blocksRemoved: number;
  /** Rollbacks of blocks that were reported as final. If this grows, raise `confirmations`. */
  readonly finalityBroken: number;
  /** Logs that a source omitted, and that a bloom filter, receipts or another source revealed. */
  readonly omissions: number;
  /** Bloom filter matches without logs. These are harmless. */
  readonly bloomFalsePositives: number;
  readonly sourceErrors: number;
  readonly sourceLies: number;
  readonly disagreements: number;
};

/** A follower's progress, for readiness checks and metrics. */
export type FollowerStatus = {
  /** Newest delivered block. */
  readonly cursor: BlockRef | undefined;
  /** Newest block of the chain at the last successful poll. */
  readonly head: BlockRef | undefined;
  readonly finalTo: number | undefined;
  /** True when the last poll succeeded and left the cursor within 30 seconds of the head. */
  readonly caughtUp: boolean;
  /** Time of the last successful poll, in Unix milliseconds. */
  readonly lastPollAt: number | undefined;
  /** Why the last poll failed; `undefined` after a success. */
  readonly lastError: QuorateError | undefined;
  readonly sources: readonly {
    readonly name: string;
    readonly healthy: boolean;
    readonly head: number | undefined;
    readonly failures: number;
    readonly lies: number;
  }[];
  readonly counters: FollowerCounters;
  /** The latest block time in milliseconds: measured after the first minute, and expected before. */
  readonly blockMs?: number | undefined;
  /** How the chain differs from what's assumed about it. Each warning is also logged once. */
  readonly warnings?: readonly ChainWarning[];
};

/** Follows a chain and delivers its blocks to a consumer. It runs one operation at a time. */
export type Follower = {
  /**
   * Follows the chain until aborted, retrying when sources fail.
   *
   * @throws `CHAIN_RESET`, `CHAIN_MISMATCH`, `REORG_TOO_DEEP`, `FOLLOWER_CONFIG`, or what the handler or the store
   *   threw.
   */
  run(signal: AbortSignal): Promise<void>;
  /** Catches up to the current head and returns, retrying when sources fail. Throws like `run`, and when aborted. */
  sync(signal: AbortSignal): Promise<FollowerStatus>;
  status(): FollowerStatus;
  /** Polls now instead of waiting for the interval. */
  wake(): void;
};

const FOLLOWER_OPTIONS: OptionNames<FollowerOptions<unknown>> = {
  sources: true,
  store: true,
  filter: true,
  chainId: true,
  fromBlock: true,
  onBatch: true,
  confirmations: true,
  confirmationSeconds: true,
  blockMs: true,
  useFinalizedTag: "boolean",
  agreement: true,
  keepHeaders: true,
  keepSeconds: true,
  maxRange: true,
  tipRange: true,
  pollIntervalMs: true,
  alignPolls: "boolean",
  maxPollIntervalMs: true,
  requestTimeoutMs: true,
  bloom: { check: true, ignore: true },
  sparse: "boolean",
  tipBlocks: true,
  isCalm: true,
  calmPollIntervalMs: true,
  resync: true,
  patience: true,
  clock: true,
  logger: true,
  sleep: true,
  random: true,
};

/**
 * Creates a chain follower. It's idle until `run` or `sync` is called.
 *
 * @typeParam T The store's transaction handle.
 * @throws `FOLLOWER_CONFIG`.
 */
export function createFollower<T>(options: FollowerOptions<T>): Follower {
  checkOptions("createFollower", options, FOLLOWER_OPTIONS);
  return new ChainFollower(resolveOptions(options), options.confirmationSeconds === undefined);
}

/** A follower is caught up while its cursor is at most this far behind the head, in seconds of chain time. */
const MAX_LAG_S = 30;
/** Blocks per batch if each of them costs a call to an endpoint that may have a rate limit. */
const MAX_DENSE_RANGE = 256;

class ChainFollower<T> implements Follower {
  readonly #options: ResolvedFollowerOptions<T>;
  readonly #pool: SourcePool;
  readonly #fetcher: BlockFetcher;
  readonly #cadence = new Cadence();
  readonly #watch: ChainWatch;
  readonly #gaps: GapCrossing | undefined;
  #state: FollowState | undefined;
  #busy = false;
  #caughtUp = false;
  #wake: () => void = () => {};
  #lastPollAt: number | undefined;
  #lastError: QuorateError | undefined;
  readonly #counters = { blocks: 0, logs: 0, batches: 0, rollbacks: 0, blocksRemoved: 0, finalityBroken: 0 };

  constructor(options: ResolvedFollowerOptions<T>, isWaitInBlocks: boolean) {
    this.#options = options;
    this.#watch = new ChainWatch(options, isWaitInBlocks);
    this.#pool = new SourcePool({ ...options, maxCooldownMs: options.maxPollIntervalMs });
    this.#fetcher = createBlockFetcher({ ...options, pool: this.#pool });
    this.#gaps = options.sparse && options.resync !== undefined ? new GapCrossing(options.resync) : undefined;
  }

  async run(signal: AbortSignal): Promise<void> {
    await this.#exclusive(async () => {
      while (!signal.aborted) {
        const failures = await this.#attempt(signal);
        if (signal.aborted) break;
        const woken = new AbortController();
        this.#wake = () => woken.abort();
        await this.#options.sleep(this.#delay(failures), AbortSignal.any([signal, woken.signal]));
      }
    });
  }

  wake(): void {
    this.#wake();
  }

  async sync(signal: AbortSignal): Promise<FollowerStatus> {
    return await this.#exclusive(async () => {
      for (;;) {
        signal.throwIfAborted();
        const failures = await this.#attempt(signal);
        signal.throwIfAborted();
        if (failures === 0 && this.#caughtUp) return this.status();
        await this.#options.sleep(this.#delay(failures), signal);
      }
    });
  }

  status(): FollowerStatus {
    const ref = (block: BlockRef | undefined): BlockRef | undefined =>
      block === undefined ? undefined : { number: block.number, hash: block.hash, timestamp: block.timestamp };
    const usable = new Set(this.#pool.usable());
    return {
      cursor: ref(this.#state?.tail.at(-1)),
      head: ref(this.#state?.head),
      finalTo: this.#state?.finalTo,
      caughtUp: this.#caughtUp,
      lastPollAt: this.#lastPollAt,
      lastError: this.#lastError,
      sources: this.#pool.entries.map((entry) => ({
        name: entry.source.name,
        healthy: usable.has(entry) && entry.head !== undefined && entry.source.health?.isSilent !== true,
        head: entry.head?.number,
        failures: entry.failures,
        lies: entry.lies,
      })),
      counters: {
        ...this.#counters,
        ...this.#fetcher.counters,
        sourceErrors: this.#pool.sourceErrors,
        sourceLies: this.#pool.sourceLies,
        disagreements: this.#pool.disagreements,
      },
      blockMs: this.#watch.getBlockMs(),
      warnings: this.#watch.listWarnings(),
    };
  }

  async #exclusive<R>(work: () => Promise<R>): Promise<R> {
    if (this.#busy) throw configError("This follower is already running. Use one run or sync at a time.");
    this.#busy = true;
    try {
      return await work();
    } finally {
      this.#busy = false;
    }
  }

  #failures = 0;

  /** Polls once. Returns the number of consecutive failures, and throws errors that a retry can't fix. */
  async #attempt(signal: AbortSignal): Promise<number> {
    const { answers } = this.#pool;
    const begun = this.#options.clock.now();
    try {
      const hasReachedHead = await this.#poll(signal);
      // Only a long poll gives the chain time to get far ahead.
      const isHeadStale = this.#options.clock.now() - begun > MAX_LAG_S * 1_000;
      this.#isBehind = isHeadStale && (await this.#readLagS(signal)) > MAX_LAG_S;
      this.#caughtUp = hasReachedHead && !this.#isBehind;

      if (this.#state?.head !== undefined) this.#cadence.observe(this.#state.head, begun);
      this.#lastError = undefined;
      this.#lastPollAt = this.#options.clock.now();
      this.#failures = 0;
    } catch (error) {
      if (signal.aborted) return this.#failures;
      if (!isTransient(error)) throw error;
      // Back off only while nothing responds. An endpoint that loses some responses is still polled normally.
      this.#failures = this.#pool.answers > answers ? 1 : this.#failures + 1;
      this.#caughtUp = false;
      this.#lastError = error instanceof QuorateError ? error : undefined;
      this.#options.logger.warn("follower.poll-failed", { failures: this.#failures, error });
    }
    return this.#failures;
  }

  #isBehind = false;

  /** Reads the head again, and returns how far the cursor is behind it. */
  async #readLagS(signal: AbortSignal): Promise<number> {
    const { head } = await this.#readHead(signal);
    return head.timestamp - (this.#state?.tail.at(-1) ?? head).timestamp;
  }

  async #readHead(signal: AbortSignal): Promise<Agreed> {
    const heads = await this.#pool.poll(this.#state?.genesisHash, signal);
    return await this.#pool.agree(heads, this.#state?.tail.at(-1)?.hash, signal);
  }

  #delay(failures: number): number {
    if (failures === 0 && this.#isBehind) return 0;
    const { pollIntervalMs, calmPollIntervalMs, maxPollIntervalMs, random, alignPolls, clock } = this.#options;
    const isCalm = this.#state?.isCalm === true && this.#options.isCalm();
    const addJitter = (ms: number): number => ms * (0.8 + random() * 0.4);

    if (failures > 0) {
      const backoffMs = addJitter(getBackoffMs(failures, pollIntervalMs, maxPollIntervalMs));
      // No source is available until the first cooldown ends.
      return Math.max(backoffMs, Math.min(this.#pool.getWaitMs(), maxPollIntervalMs));
    }

    const delayMs = addJitter(isCalm ? calmPollIntervalMs() : pollIntervalMs);
    if (alignPolls && !isCalm) return this.#cadence.getDelayMs(clock.now(), pollIntervalMs, delayMs);
    return delayMs;
  }

  async #load(): Promise<FollowState> {
    const { store, chainId, fromBlock } = this.#options;
    const snapshot = await store.load();
    if (snapshot !== undefined && snapshot.chainId !== chainId)
      throw configError(
        `The stored state is for chain ${snapshot.chainId}, not ${chainId}. Use another state or correct the chain id.`,
      );
    if (snapshot !== undefined && snapshot.fromBlock > fromBlock)
      throw configError(
        `The stored state begins at block ${snapshot.fromBlock} and lacks the blocks from ${fromBlock}. ` +
          "Delete it to read the chain again.",
      );
    return initialFollowState(this.#options, snapshot);
  }

  /** Returns whether the cursor has reached the head that the poll began with. */
  async #poll(signal: AbortSignal): Promise<boolean> {
    this.#state ??= await this.#load();

    const agreed = await this.#readHead(signal);
    const finalized = await this.#finalized(agreed, signal);

    const { sparse, isCalm } = this.#options;
    this.#watch.observe(agreed.head);
    const pace = this.#watch.getPace();
    await this.#checkGap(this.#state, agreed, signal);

    // What a gap's plan needs can change with every batch.
    const getReadFrom = (): number => this.#gaps?.getReadFrom(this.#state?.tail.at(-1)) ?? 0;
    let input: FollowInput = {
      type: "head",
      head: agreed.head,
      finalized,
      ...(sparse ? { readFrom: getReadFrom(), isCalm: isCalm() } : {}),
    };

    for (;;) {
      const config = { ...this.#state.config, tipBlocks: pace.tipBlocks, maxRange: this.#getMaxRange(agreed) };
      const before: FollowState = { ...this.#state, config, readFrom: getReadFrom() };
      const { state, output }: FollowResult = followStep(before, input);
      const batch = output.type === "deliver" ? await this.#deliver(output, before) : undefined;
      this.#state = state;

      const isCheckVoid = batch !== undefined && this.#gaps?.noteBatch(batch.rollback?.toBlock) === true;
      if (isCheckVoid) return await this.#poll(signal);
      if (output.type === "halt") throw output.error;
      if (output.type === "wait") {
        if (output.because === "moved") throw new ChainMovedError("the chain moved while it was read");
        return output.because === "caught-up";
      }
      input = await this.#execute(output, agreed, signal);
    }
  }

  async #checkGap({ tail, config }: FollowState, agreed: Agreed, signal: AbortSignal): Promise<void> {
    const from = (tail.at(-1)?.number ?? config.fromBlock - 1) + 1;
    const view = { ...this.#watch.getPace(), from, head: agreed.head.number, logRange: getLogRange(agreed) };
    try {
      const error = await this.#gaps?.begin({ ...view, isCalm: this.#state?.isCalm === true }, signal);
      if (error !== undefined) this.#options.logger.warn("follower.state-not-checked", { error });
    } catch (error) {
      throw new SourceUnavailableError("Every endpoint", "a read of the contracts' state", error);
    }
  }

  /** One round of requests per batch, so that a long catch-up delivers as it goes and a failure loses little. */
  #getMaxRange(agreed: Agreed): number {
    const { maxRange, sparse } = this.#options;
    const isMetered = !sparse && agreed.supporters.some(({ source }) => source.logRange !== undefined);
    return Math.min(maxRange, MAX_CONCURRENT_REQUESTS * getLogRange(agreed), isMetered ? MAX_DENSE_RANGE : maxRange);
  }

  /** Performs the state machine's output. */
  async #execute(
    output: Exclude<FollowOutput, { type: "halt" | "wait" }>,
    agreed: Agreed,
    signal: AbortSignal,
  ): Promise<FollowInput> {
    switch (output.type) {
      case "need-header":
        return { type: "header", header: await this.#readDeliveredHeader(output.number, agreed, signal) };
      case "need-identity":
        return {
          type: "identity",
          genesisHash: await this.#pool.identity(agreed.supporters, this.#state?.genesisHash, signal),
        };
      case "need-blocks":
        try {
          return {
            type: "blocks",
            blocks: await this.#fetcher.fetch({ ...output, head: agreed.head }, agreed.supporters, signal),
          };
        } catch (error) {
          if (signal.aborted) throw error;
          if (isRangeLimit(error)) {
            this.#options.logger.info("follower.range-halved", { from: output.from, to: output.to });
            return { type: "failed", tooLarge: output.deep };
          }

          const failure = this.#classifyFailure(error);
          if (this.#gaps?.noteFailure(output.from, agreed.head.number, failure, this.#options.clock.now()) === true) {
            this.#options.logger.info("follower.logs-pruned", { from: output.from, to: output.to, error });
            return { type: "delivered" };
          }

          if (this.#state !== undefined)
            this.#state = followStep(this.#state, { type: "failed", tooLarge: false }).state;
          throw error;
        }
      case "deliver":
        return { type: "delivered" };
      default:
        return output satisfies never;
    }
  }

  #classifyFailure(error: unknown): Failure {
    if (!isQuorateError(error, "HISTORY_PRUNED")) return "other";
    return this.#pool.usable().length === this.#pool.entries.length ? "pruned" : "pruned-at-some";
  }

  /** Reads the chain's header at a delivered block's height. One that is pruned is too old for a reorg. */
  async #readDeliveredHeader(
    number: number,
    agreed: Agreed,
    signal: AbortSignal,
  ): Promise<Pick<BlockHeader, "number" | "hash"> | undefined> {
    const mayBePruned = this.#gaps !== undefined && agreed.head.number - number > RECENT_BLOCKS;
    const header = await this.#header(number, agreed, signal).catch((error: unknown) => {
      if (!mayBePruned || !isQuorateError(error, "HISTORY_PRUNED")) throw error;
    });
    if (header !== undefined || !mayBePruned) return header ?? undefined;

    const stored = this.#state?.genesisHash;
    const genesisHash = await this.#pool.identity(agreed.supporters, stored, signal);
    if (stored !== undefined && genesisHash !== stored) throw new ChainResetError(stored, genesisHash);
    return this.#state?.tail.find((delivered) => delivered.number === number);
  }

  async #header(number: number, agreed: Agreed, signal: AbortSignal): Promise<BlockHeader | undefined> {
    let last: unknown;
    for (const entry of agreed.supporters) {
      try {
        const header = await this.#pool.ask(entry, `block ${number}`, signal, (source, inner) =>
          source.header(number, inner),
        );
        if (header !== undefined) return header;
      } catch (error) {
        signal.throwIfAborted();
        last = error;
      }
    }
    if (last !== undefined) throw last;
    return undefined;
  }

  async #finalized(agreed: Agreed, signal: AbortSignal): Promise<number | undefined> {
    if (!this.#options.useFinalizedTag) return undefined;
    // Take the lowest finalized block. A source without the tag leaves finality unchanged.
    const answers = await Promise.all(
      agreed.supporters.map((entry) =>
        this.#pool.attempt(entry, signal, async (source, inner) => await source.finalized?.(inner)),
      ),
    );
    const numbers = answers.flatMap((header) => (header === undefined ? [] : [header.number]));
    return numbers.length === 0 ? (this.#state?.finalTo ?? this.#options.fromBlock - 1) : Math.min(...numbers);
  }

  async #deliver(output: Extract<FollowOutput, { type: "deliver" }>, before: FollowState): Promise<Batch> {
    const { batch, update } = output;
    await this.#options.store.commit(update, (tx) => this.#options.onBatch(batch, tx));
    // Progress resets the failure count, so a long catch-up doesn't have to succeed in one go.
    this.#failures = 0;
    this.#counters.batches += 1;
    this.#counters.blocks += batch.blocks.length;
    this.#counters.logs += batch.blocks.reduce((sum, block) => sum + block.logs.length, 0);
    if (batch.rollback === undefined) return batch;
    this.#counters.rollbacks += 1;
    this.#counters.blocksRemoved += batch.rollback.removed;
    const broken = before.finalTo !== undefined && batch.rollback.toBlock < before.finalTo;
    if (broken) this.#counters.finalityBroken += 1;
    this.#options.logger[broken ? "error" : "info"](broken ? "follower.finality-broken" : "follower.rollback", {
      ...batch.rollback,
    });
    return batch;
  }
}

function getLogRange({ supporters }: Agreed): number {
  return Math.min(...supporters.map(({ source }) => source.logRange?.() ?? Number.POSITIVE_INFINITY));
}

/** Whether a later poll may succeed. */
function isTransient(error: unknown): boolean {
  return (
    error instanceof ChainMovedError ||
    isRangeLimit(error) ||
    ["SOURCE_UNAVAILABLE", "SOURCE_LIED", "SOURCES_DISAGREE", "HISTORY_PRUNED"].some((code) =>
      isQuorateError(error, code),
    )
  );
}
