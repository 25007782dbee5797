// The one way in which a follower comes back after a gap: check saved work against contract state, read the missed
// events only as far as that work needs them, and go on near the head.
import type { BlockRef } from "../types.ts";

/** What a consumer is asked after a gap. */
export type Gap = {
  /** The first block that hasn't been read. */
  readonly from: number;
  /** The block at which to read contract state. Every event after it will be delivered. */
  readonly block: number;
  /** The block time in milliseconds, if it's known. */
  readonly blockMs: number | undefined;
  /** The block range of one log request. */
  readonly logRange: number;
};

/** Which events of a gap a consumer still wants. They may be missing without an error, so it mustn't rely on them. */
export type GapPlan = {
  /** How many blocks before the head to read. Default: only those that aren't final. */
  readonly lookbackBlocks?: number | undefined;
  /** Whether saved work needs the events after this block, or from the first block if none was read. Default: no. */
  readonly needsEvents?: ((cursor: BlockRef | undefined) => boolean) | undefined;
};

/** Checks a consumer's saved work against contract state, and stores what it finds. It's retried if it throws. */
export type Resync = (gap: Gap, signal: AbortSignal) => Promise<GapPlan>;

/** How a poll sees the chain. */
export type GapView = {
  /** The first block that hasn't been read. */
  readonly from: number;
  readonly head: number;
  readonly tipBlocks: number;
  readonly blockMs: number | undefined;
  /** The block range of one log request. */
  readonly logRange: number;
  readonly isCalm: boolean;
};

/** A follower that has more unread blocks than this is in a gap. */
export const RECENT_BLOCKS = 1_024;
/** An empty answer means "no events" for blocks this recent. Reth's `--full`, the least generous, keeps 10,064. */
const KEPT_BLOCKS = 8_192;
/** Nethermind keeps the state of 64 blocks, and the chain moves on while it's read. */
const MAX_STATE_DEPTH = 48;
/** Up to this many log requests cost about as much as a check. */
const CHEAP_LOG_REQUESTS = 8;
/**
 * How long old blocks have to fail before they're skipped, by {@link Failure}. A skip is for good, so a rate limit or an
 * archive endpoint's short outage mustn't cause one. But endpoints word their refusals in many ways, or just time out.
 */
const PATIENCE_MS = { pruned: 0, "pruned-at-some": 30_000, other: 300_000 } as const;

/** Why blocks couldn't be read. With `pruned-at-some`, the other endpoints couldn't be asked. */
export type Failure = keyof typeof PATIENCE_MS;

type Crossing = {
  /** The block whose state was checked. */
  readonly checked: number;
  /** The first block that wasn't final then. Reading resumes there at the latest. */
  readonly tip: number;
  /** Where reading resumes once saved work needs no more events. */
  resumeAt: number;
  needsEvents: GapPlan["needsEvents"];
};

/** Notices a follower's gaps, and decides which of their blocks are read. */
export class GapCrossing {
  readonly #resync: Resync;
  #crossing: Crossing | undefined;
  #isFirstPoll = true;
  #isCheckDue = false;
  #failingSince: number | undefined;

  constructor(resync: Resync) {
    this.#resync = resync;
  }

  /**
   * Begins a poll. After a gap, it has the consumer check its work first.
   *
   * @returns The error of a check that failed, if the gap is short enough to be read from its logs instead.
   */
  async begin(view: GapView, signal: AbortSignal): Promise<unknown> {
    try {
      if (this.#needsCheck(view)) await this.#check(view, signal);
      this.#isFirstPoll = false;
      return undefined;
    } catch (error) {
      if (this.#isCheckDue || view.head - view.from > KEPT_BLOCKS) throw error;
      return error;
    }
  }

  #needsCheck({ from, head, tipBlocks, logRange, isCalm }: GapView): boolean {
    if (this.#isCheckDue) return true;

    const crossing = this.#crossing;
    if (crossing !== undefined && from < crossing.tip && head - crossing.checked <= RECENT_BLOCKS) return false;

    // A busy follower that lags reads on. Checking all of its work again and again would slow it down further.
    const unread = head - tipBlocks - from;
    const isCostly = (isCalm || this.#isFirstPoll) && unread > CHEAP_LOG_REQUESTS * logRange;
    return unread > RECENT_BLOCKS || isCostly;
  }

  async #check({ from, head, tipBlocks, blockMs, logRange }: GapView, signal: AbortSignal): Promise<void> {
    const block = Math.max(0, head - Math.min(tipBlocks, MAX_STATE_DEPTH));
    const { lookbackBlocks = 0, needsEvents } = await this.#resync({ from, block, blockMs, logRange }, signal);

    const tip = head - tipBlocks + 1;
    this.#crossing = { checked: block, tip, resumeAt: Math.min(tip, head - lookbackBlocks), needsEvents };
    this.#isCheckDue = false;
  }

  /** The first block whose logs are needed, after this cursor. */
  getReadFrom(cursor: BlockRef | undefined): number {
    const crossing = this.#crossing;
    if (crossing === undefined) return 0;

    const isInGap = (cursor?.number ?? -1) + 1 < crossing.resumeAt;
    return isInGap && crossing.needsEvents?.(cursor) === true ? 0 : crossing.resumeAt;
  }

  /**
   * Notes that blocks couldn't be read.
   *
   * @returns Whether they will be skipped.
   */
  noteFailure(from: number, head: number, failure: Failure, nowMs: number): boolean {
    if (failure === "other" && head - from <= KEPT_BLOCKS) return false;

    this.#failingSince ??= nowMs;
    if (Math.abs(nowMs - this.#failingSince) < PATIENCE_MS[failure]) return false;

    const crossing = this.#crossing;
    if (crossing === undefined || from + 1 >= crossing.tip) {
      this.#isCheckDue = true;
      return false;
    }

    // Some of the lookback may be left.
    crossing.needsEvents = undefined;
    if (from + 1 >= crossing.resumeAt) crossing.resumeAt = Math.ceil((from + 2 + crossing.tip) / 2);
    crossing.resumeAt = Math.min(crossing.resumeAt, crossing.tip);
    return true;
  }

  /**
   * Notes a delivered batch.
   *
   * @returns Whether its rollback has voided the check, which must be repeated before the next batch.
   */
  noteBatch(rolledBackTo: number | undefined): boolean {
    this.#failingSince = undefined;
    if (rolledBackTo !== undefined && rolledBackTo < (this.#crossing?.checked ?? 0)) this.#isCheckDue = true;
    return this.#isCheckDue;
  }
}
