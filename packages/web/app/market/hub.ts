import {
  type Batch,
  type BlockSource,
  type ChainWarning,
  chainOf,
  createFollower,
  type Follower,
  type FollowerSnapshot,
  type Gap,
  type GapPlan,
  getPollIntervalMs,
  isLocalChain,
  type LogFilter,
} from "@quorate/chain/internal";
import { type Address, isQuorateError, pauseUnlessAborted } from "@quorate/core/internal";
import type { NetworkClients } from "@quorate/sdk/internal";
import { exclusively, openChannel } from "../data/db.ts";
import {
  adoptHistory,
  followerStore,
  forgetIndex,
  type IndexTransaction,
  logsAbove,
  writeBatch,
} from "../data/follower-store.ts";
import { type BlockRange, type Gaps, gapsSetting } from "../data/gaps.ts";
import { readSetting, writeSetting } from "../data/settings.ts";
import { isAttended } from "../lib/attention.ts";
import { tellChainIsBack } from "../lib/chain-is-back.ts";
import { explain } from "../lib/explain.ts";
import { countFirstVisitBlocks } from "./first-visit.ts";
import { type HistoryProgress, readHistory } from "./history.ts";
import { Leadership } from "./leadership.ts";
import { emptyModel, foldLogs, type MarketModel } from "./model.ts";

/** The newest block, as the app shows it. */
export type Head = {
  readonly number: number;
  /** Unix s, of the chain. */
  readonly timestamp: number;
  /** When this tab heard of it, milliseconds of `performance.now()`. */
  readonly heardAt: number;
};

/** What keeps the market from being read. */
export type Problem = {
  readonly code: string;
  readonly message: string;
  /** Unix ms. */
  readonly since: number;
};

/** An index that older history is being read from, or why it was not used. */
export type IndexUse =
  | { readonly kind: "used"; readonly host: string; readonly progress: HistoryProgress }
  | { readonly kind: "refused"; readonly host: string; readonly code: string; readonly message: string };

/** The market as this tab knows it. */
export type HubState = {
  readonly model: MarketModel;
  readonly head: Head | undefined;
  /**
   * Chain time in Unix seconds: the newest block's timestamp plus the time since. Deadlines never use the local clock.
   */
  readonly now: number | undefined;
  /** Newest block that the model contains; -1 before the first. */
  readonly cursor: number;
  /** First block of the index: what happened before is not in the model. Undefined before it is known. */
  readonly since: number | undefined;
  /** Later blocks that the model may lack too, because they were skipped after a gap, or are pruned. */
  readonly missing: BlockRange | undefined;
  /** True once the model reached the head. */
  readonly isCurrent: boolean;
  readonly problem: Problem | undefined;
  /** Undefined where no index is named, and after its history was taken over. */
  readonly index: IndexUse | undefined;
  /** How the chain differs from what the app assumes. */
  readonly warnings: readonly ChainWarning[];
};

/** What a hub reads. */
export type HubOptions = {
  /** The network's unique key. */
  readonly key: string;
  readonly chainId: number;
  readonly market: Address;
  readonly queryMarket?: Address | undefined;
  readonly fromBlock: number;
  readonly confirmations: number;
  /** The most blocks that a first visit reads. It's limited because every header is checked. */
  readonly firstVisitBlocks: number;
  readonly sources: readonly BlockSource[];
  /** For reading contract state after a gap. */
  readonly clients: Pick<NetworkClients, "jobs" | "queries">;
  /** The index that a first visit reads older history from, if any. */
  readonly index?: BlockSource | undefined;
};

/** A message between the tab that follows the chain and the other tabs. */
type Message =
  | { readonly kind: "hello"; readonly isAttended?: boolean }
  | {
      readonly kind: "status";
      readonly head: Omit<Head, "heardAt"> | undefined;
      readonly cursor: number;
      readonly since: number | undefined;
      readonly isCurrent: boolean;
      readonly problem: Problem | undefined;
      readonly index: IndexUse | undefined;
      readonly warnings: readonly ChainWarning[];
      /** Browsers slow down a hidden tab's timers, though it still answers. */
      readonly isHidden?: boolean;
      /** A reorg removed blocks, so the model must be rebuilt. */
      readonly wasRolledBack: boolean;
    };

const POLL_MS = 1_000;
const LOOK_MS = 1_000;
const TICK_MS = 1_000;
/** After so many ticks of silence, a visible tab asks whether the leader is awake, and then replaces it. */
const ASK_TICKS = 2;
const TAKE_OVER_TICKS = 5;
/** How long a tab counts as in use after it says so. */
const ATTENDED_MS = 3_000;
/** An idle page may make one request per block, or per this time if blocks are faster. */
const MIN_IDLE_STEP_MS = 2_000;
/** An idle page polls once in so many steps, which leaves room for the reads that follow a poll. */
const IDLE_STEPS = 20;
/** Setting that says that all of the history was asked for. */
const wholeHistory = (key: string): string => `whole-history/${key}`;

/** Loaded on demand, because a new market has no gaps. */
const loadResync = () => import("./resync.ts");

const isHidden = (): boolean => globalThis.document?.hidden === true;

/**
 * Follows both markets of one network for all tabs of this browser: one tab reads the chain into the index, the others read the
 * index. Every tab folds the same logs into the same model.
 */
export class MarketHub {
  readonly options: HubOptions;
  #state: HubState = {
    model: emptyModel,
    head: undefined,
    now: undefined,
    cursor: -1,
    since: undefined,
    missing: undefined,
    isCurrent: false,
    problem: undefined,
    index: undefined,
    warnings: [],
  };
  readonly #listeners = new Set<() => void>();
  readonly #channel: BroadcastChannel | undefined;
  readonly #end = new AbortController();
  readonly #leadership: Leadership;
  /** Ticks of this tab, while it's visible, since it last heard the leader. Unlike a clock, they stop while it sleeps. */
  #silentTicks = 0;
  #follower: Follower | undefined;
  /** Until when some tab needs every block, in milliseconds of `performance.now()`. */
  #attendedUntil = 0;
  /** An error from before the last successful batch. The follower still reports it until its poll ends. */
  #overcome: unknown;
  /** Reads of the index run one after the other: two at a time would fold a log twice. */
  #reading: Promise<void> = Promise.resolve();

  constructor(options: HubOptions) {
    this.options = options;
    this.#leadership = new Leadership(`follow/${options.key}`);
    this.#channel = openChannel(`follow/${options.key}`);
    this.#channel?.addEventListener("message", ({ data }: MessageEvent<Message>) => this.#hear(data));
  }

  readonly subscribe = (listener: () => void): (() => void) => {
    this.#listeners.add(listener);
    return () => this.#listeners.delete(listener);
  };

  readonly state = (): HubState => this.#state;

  /** Follows the markets until {@link stop}. */
  start(): void {
    void this.#read(0, false);
    this.#tell({ kind: "hello" });
    void this.#lead();
    const ticking = setInterval(() => this.#tick(), TICK_MS);
    this.#end.signal.addEventListener("abort", () => clearInterval(ticking));
  }

  #tick(): void {
    this.#set({});
    this.#watchLeader();

    // A tab that nobody sees needs no newest block.
    const isSeen = !isHidden() || isLocalChain(this.options.chainId);
    if (!isSeen || !isAttended()) return;

    if (this.#leadership.isLeader) this.#attend();
    else this.#tell({ kind: "hello", isAttended: true });
  }

  /** A visible tab replaces a leader that doesn't answer. */
  #watchLeader(): void {
    if (this.#leadership.isLeader || isHidden()) return;

    this.#silentTicks += 1;
    if (this.#silentTicks >= TAKE_OVER_TICKS) this.#takeOver();
    else if (this.#silentTicks >= ASK_TICKS) this.#tell({ kind: "hello" });
  }

  #takeOver(): void {
    this.#silentTicks = 0;
    this.#leadership.takeOver();
  }

  #attend(): void {
    if (this.#isIdle()) this.#follower?.wake();
    this.#attendedUntil = performance.now() + ATTENDED_MS;
  }

  #isIdle(): boolean {
    const { isCurrent, problem } = this.#state;
    return isCurrent && problem === undefined && performance.now() > this.#attendedUntil;
  }

  stop(): void {
    this.#end.abort();
    this.#channel?.close();
  }

  /** Forgets what was read of the chain, and reads it again; keys stay. */
  readonly restart = async (): Promise<void> => {
    await forgetIndex(this.options.key);
    location.reload();
  };

  /** Reads the market from its first block on, however long that takes. */
  readonly readAll = async (): Promise<void> => {
    await writeSetting(wholeHistory(this.options.key), true);
    await this.restart();
  };

  /**
   * Chooses the first block to follow: the saved one, or else the market's first, within a first visit's limit. An
   * index fills any gap, if it passes verification.
   */
  async #firstBlock(signal: AbortSignal): Promise<number> {
    const { key, fromBlock, index, sources, confirmations } = this.options;
    const before = await followerStore(key).load();
    if (before !== undefined && index === undefined) return before.fromBlock;
    if ((await readSetting<boolean>(wholeHistory(key))) === true) {
      // Whoever followed may have stored the shorter history once more, after it was forgotten and before the page was loaded again.
      if (before !== undefined && before.fromBlock > fromBlock) await this.restart();
      return fromBlock;
    }
    const cursor = before?.tail.at(-1)?.number ?? fromBlock - 1;
    for (const source of sources) {
      try {
        const { number } = await source.latest(signal);
        const blocks = await countFirstVisitBlocks(this.options, source, number - cursor, signal);
        const first = Math.max(cursor + 1, number - Math.max(blocks, confirmations));
        const isAdopted = first > cursor + 1 && (await this.#adopt(before, cursor + 1, first - 1, signal));
        return before?.fromBlock ?? (isAdopted ? fromBlock : first);
      } catch (error) {
        signal.throwIfAborted();
        this.#fail(error);
      }
    }
    return await this.#firstBlockLater(signal);
  }

  async #firstBlockLater(signal: AbortSignal): Promise<number> {
    await pauseUnlessAborted(POLL_MS, signal);
    signal.throwIfAborted();
    return await this.#firstBlock(signal);
  }

  /** Imports older history from the index, unless there's none or it fails verification. */
  async #adopt(
    before: FollowerSnapshot | undefined,
    fromBlock: number,
    through: number,
    signal: AbortSignal,
  ): Promise<boolean> {
    const { key, index, chainId, sources } = this.options;
    if (index === undefined) return false;
    const host = index.name;
    try {
      const onProgress = (progress: HistoryProgress): void => {
        this.#set({ index: { kind: "used", host, progress } });
        this.#announce();
      };
      const parts = { before, fromBlock, through, filter: this.#filter() };
      const history = await readHistory({ ...parts, index, sources, chainId, signal, onProgress });
      signal.throwIfAborted();
      await adoptHistory(key, { ...history, origin: { host, through, places: history.places } });
      this.#set({ since: history.snapshot.fromBlock, index: undefined });
      await this.#read(through, false);
      this.#announce();
      return true;
    } catch (error) {
      signal.throwIfAborted();
      const { code, message } = explain(error);
      this.#set({ index: { kind: "refused", host, code, message } });
      this.#announce();
      return false;
    }
  }

  #filter(): LogFilter {
    const { market, queryMarket } = this.options;
    return { address: queryMarket === undefined ? market : [market, queryMarket] };
  }

  /** Follows whenever this tab is the leader. */
  async #lead(): Promise<void> {
    try {
      await this.#leadership.run(this.#end.signal, async (term) => {
        this.#silentTicks = 0;

        // The last leader may have stored a rollback without announcing it.
        const stored = await followerStore(this.options.key).load();
        await this.#read(stored?.tail.at(-1)?.number ?? 0, this.#state.head !== undefined);
        await this.#follow(term);
      });
    } catch (error) {
      if (!this.#end.signal.aborted) this.#fail(error);
    }
  }

  async #follow(signal: AbortSignal): Promise<void> {
    const { key, chainId, confirmations, sources } = this.options;
    const fromBlock = await this.#firstBlock(signal);
    this.#set({ since: fromBlock });
    const store = followerStore(key, () => this.#leadership.resign());
    const chain = chainOf(chainId);
    const pollMs = chain === undefined ? POLL_MS : getPollIntervalMs(chain);
    let batch: Batch | undefined;
    const follower: Follower = createFollower<IndexTransaction>({
      sources,
      chainId,
      fromBlock,
      confirmations: Math.max(0, confirmations - 1),
      pollIntervalMs: pollMs,
      filter: this.#filter(),
      sparse: true,
      resync: (gap) => this.#resync(gap, fromBlock),
      isCalm: () => this.#isIdle(),
      calmPollIntervalMs: () => IDLE_STEPS * Math.max(MIN_IDLE_STEP_MS, follower.status().blockMs ?? 0),
      store: {
        load: () => store.load(),
        commit: async (update, deliver) => {
          signal.throwIfAborted();
          await store.commit(update, deliver);
          if (batch?.skipped !== undefined) await (await loadResync()).noteMissing(key, batch.skipped);
          if (batch !== undefined) {
            this.#overcome = follower.status().lastError;
            this.#take(batch);
          }
          batch = undefined;
        },
      },
      onBatch: async (next, transaction) => {
        await writeBatch(key, next, transaction);
        batch = next;
      },
    });
    this.#follower = follower;
    const watch = setInterval(() => this.#look(follower), LOOK_MS);
    try {
      await follower.run(signal);
    } finally {
      clearInterval(watch);
    }
  }

  async #resync(gap: Gap, firstBlock: number): Promise<GapPlan> {
    const { resyncIndex } = await loadResync();
    await this.#reading;

    // A first visit has chosen its blocks already.
    const readsAll = gap.from === firstBlock || (await readSetting<boolean>(wholeHistory(this.options.key))) === true;
    return await resyncIndex(this.options, this.#state.model, gap, readsAll);
  }

  /** Checks the follower's status, the only place where it reports failures while it retries. */
  #look(follower: Follower): void {
    const { lastError, warnings = [] } = follower.status();
    if (JSON.stringify(warnings) !== JSON.stringify(this.#state.warnings)) {
      this.#set({ warnings });
      this.#announce();
    }
    if (lastError !== undefined && lastError === this.#overcome) return;
    const { problem } = this.#state;
    if (lastError === undefined ? problem === undefined : problem?.code === lastError.code) return;
    this.#set({
      problem:
        lastError === undefined ? undefined : { code: lastError.code, message: lastError.message, since: Date.now() },
    });
    this.#announce();
  }

  #fail(error: unknown): void {
    const { code, message } = explain(error);
    const isReset = isQuorateError(error, "CHAIN_RESET");
    this.#set({ problem: { code: isReset ? "CHAIN_RESET" : code, message, since: Date.now() } });
    this.#announce();
  }

  /** Handles a batch of blocks once this tab has stored it. */
  #take({ rollback, blocks, head, caughtUp }: Batch): void {
    const cursor = blocks.at(-1)?.number ?? rollback?.toBlock ?? this.#state.cursor;
    this.#set({
      head: { number: head.number, timestamp: head.timestamp, heardAt: performance.now() },
      // An idle follower leaves out the newest blocks on purpose.
      isCurrent: caughtUp || this.#isIdle(),
      problem: undefined,
    });
    void this.#read(cursor, rollback !== undefined);
    this.#announce(cursor, rollback !== undefined);
  }

  #hear(message: Message): void {
    if (message.kind === "hello") {
      if (this.#leadership.isLeader && message.isAttended) this.#attend();
      else if (this.#leadership.isLeader) this.#announce();
      return;
    }
    if (this.#leadership.isLeader) {
      // A tab that wakes up hears its successor before it learns that it was replaced.
      if (message.wasRolledBack) void this.#read(0, true);
      return;
    }

    this.#silentTicks = 0;
    if (message.isHidden && !isHidden()) this.#takeOver();

    // Hearing of the same block again mustn't set the chain's time back.
    const { head } = message;
    const known = this.#state.head;
    const isNew = head !== undefined && (head.number !== known?.number || head.timestamp !== known.timestamp);
    this.#set({
      since: message.since,
      isCurrent: message.isCurrent,
      problem: message.problem,
      index: message.index,
      warnings: message.warnings,
      ...(isNew && { head: { ...head, heardAt: performance.now() } }),
    });
    void this.#read(message.cursor, message.wasRolledBack);
  }

  #announce(cursor: number = this.#state.cursor, wasRolledBack = false): void {
    const { head, since, isCurrent, problem, index, warnings } = this.#state;
    this.#tell({
      kind: "status",
      head: head === undefined ? undefined : { number: head.number, timestamp: head.timestamp },
      cursor,
      since,
      isCurrent,
      problem,
      index,
      warnings,
      isHidden: isHidden(),
      wasRolledBack,
    });
  }

  #tell(message: Message): void {
    if (!this.#end.signal.aborted) this.#channel?.postMessage(message);
  }

  /**
   * Applies the index's new logs to the model, or rebuilds the model from all of them.
   *
   * @param cursor - Newest block that the index contains, as far as the caller knows.
   * @param anew - True after a reorg.
   */
  #read(cursor: number, anew: boolean): Promise<void> {
    this.#reading = this.#reading
      .then(async () => {
        const before = anew ? { model: emptyModel, cursor: -1 } : this.#state;
        if (!anew && cursor <= before.cursor) return;
        const logs = await logsAbove(this.options.key, before.cursor);
        const reached = Math.max(cursor, logs.at(-1)?.blockNumber ?? -1);

        const { checks = [], missing } = (await readSetting<Gaps>(gapsSetting(this.options.key))) ?? {};
        const due = checks.filter(({ block }) => block > before.cursor && block <= reached);
        const fold = due.length === 0 ? foldLogs : (await import("./fold-checks.ts")).foldLogsAndChecks;
        this.#set({
          model: fold(before.model, logs, this.options, due),
          cursor: reached,
          ...(missing?.to !== this.#state.missing?.to && { missing }),
        });
      })
      .catch((error: unknown) => this.#fail(error));
    return this.#reading;
  }

  #set(change: Partial<HubState>): void {
    const state = { ...this.#state, ...change };
    const { head } = state;
    const isBack = this.#state.problem !== undefined && state.problem === undefined;
    const now = head && head.timestamp + Math.floor((performance.now() - head.heardAt) / 1_000);
    this.#state = { ...state, now };
    for (const listener of this.#listeners) listener();
    if (isBack) tellChainIsBack();
  }
}

/** The name of the lock for a job's payments. */
export async function spending<T>(id: string, task: () => Promise<T>): Promise<T> {
  return await exclusively(`spend/${id.toLowerCase()}`, task);
}
