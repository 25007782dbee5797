import {
  type Clock,
  FatalError,
  type Logger,
  pauseUnlessAborted,
  silentLogger,
  systemClock,
} from "@quorate/core/internal";
import { chainOf } from "../chains.ts";
import type { Sleep } from "../sleep.ts";
import type { BatchHandler, BlockSource, FollowerStore, LogFilter } from "../types.ts";
import { getWait } from "../waits.ts";
import type { Resync } from "./gap.ts";

/** How fast a follower takes the chain to be right now. */
export type FollowerPace = {
  /** The expected block time in milliseconds, or the measured one if that's faster. Undefined if neither is known. */
  readonly blockMs: number | undefined;
  /** How many blocks behind the head are read one by one. */
  readonly tipBlocks: number;
};

/** Options of `createFollower`. */
export type FollowerOptions<T> = {
  /** RPC endpoints of one chain, in order of preference. */
  readonly sources: readonly BlockSource[];
  readonly store: FollowerStore<T>;
  readonly filter: LogFilter;
  /** EIP-155 chain ID that every source must serve. */
  readonly chainId: number;
  /** First block to deliver, for example the block in which the contract was deployed. */
  readonly fromBlock: number;
  readonly onBatch: BatchHandler<T>;
  /** Confirmations after which a block is final. Default: 12. With 0, blocks are final immediately. */
  readonly confirmations?: number;
  /**
   * How much older than the head a final block must also be, by their timestamps. Default: the time that
   * `confirmations` stand for on this chain, from `getWait`.
   */
  readonly confirmationSeconds?: number;
  /** The block time at startup, in milliseconds. The follower keeps measuring it. Default: the chain profile's. */
  readonly blockMs?: number | undefined;
  /** Uses the chain's `finalized` tag for finality. `confirmations` then only bounds the backfill. */
  readonly useFinalizedTag?: boolean;
  /** How many sources must report the same blocks and logs. Default: 2 with three or more sources, otherwise 1. */
  readonly agreement?: number;
  /** How many delivered headers to keep, which is the deepest reorg that can be handled. Default: 8192. */
  readonly keepHeaders?: number;
  /** Also keeps the headers of this many seconds, however many blocks that is. Default: 0. */
  readonly keepSeconds?: number;
  /** Maximum blocks per request during backfill, reduced to fit the endpoints' limits. Default: 2000. */
  readonly maxRange?: number;
  /** Blocks per batch near the head. Default: 32. */
  readonly tipRange?: number;
  /** Polling interval, with jitter and backoff after failures. Default: 1000. */
  readonly pollIntervalMs?: number;
  /** Also polls when the next block is due, which costs less than one more poll per block. False by default. */
  readonly alignPolls?: boolean;
  /** Maximum polling interval after failures. Default: 30000. */
  readonly maxPollIntervalMs?: number;
  /** Timeout for one request to a source. Default: 10000. */
  readonly requestTimeoutMs?: number;
  /** Use `ignore` on chains whose headers have no real bloom filters. Default: `check`. */
  readonly bloom?: "check" | "ignore";
  /**
   * Reads final blocks from their logs, and delivers only blocks with logs and the last block of each range. This needs
   * few requests, but trusts the sources (two, if there are two) not to omit logs. Blocks near the head are still read
   * one by one.
   */
  readonly sparse?: boolean;
  /**
   * How many blocks behind the head are read one by one, since load-balanced endpoints may lag. Default:
   * `confirmations`, and in sparse mode at least the chain profile's value. It grows if blocks become faster.
   */
  readonly tipBlocks?: number;
  /**
   * Called on each poll in sparse mode. Return true while nothing is at stake, to read only final blocks and poll
   * rarely.
   */
  readonly isCalm?: () => boolean;
  /** Returns the polling interval while `isCalm` is true. Default: 60000. */
  readonly calmPollIntervalMs?: () => number;
  /**
   * Lets a sparse follower come back after a gap, whose logs the endpoints may have pruned. It's called before any of
   * the gap is delivered, and the follower then skips whatever its plan doesn't ask for or can't be read.
   */
  readonly resync?: Resync | undefined;
  /** On how many polls sources without receipts must report "no logs" for a matching bloom filter. Default: 5. */
  readonly patience?: number;
  readonly clock?: Clock;
  readonly logger?: Logger;
  /** Replaces the timer in tests. */
  readonly sleep?: Sleep;
  /** Uniform in [0, 1), for jitter; replaces `Math.random` in tests. */
  readonly random?: () => number;
};

/** {@link FollowerOptions} with every default filled in. */
export type ResolvedFollowerOptions<T> = Required<FollowerOptions<T>>;

/**
 * Fills in defaults and validates the options.
 *
 * @throws `FOLLOWER_CONFIG`.
 */
export function resolveOptions<T>(options: FollowerOptions<T>): ResolvedFollowerOptions<T> {
  const resolved: ResolvedFollowerOptions<T> = {
    confirmations: 12,
    confirmationSeconds: getWait(options.chainId, "confirmation", options.confirmations ?? 12).seconds,
    blockMs: chainOf(options.chainId)?.blockMs,
    useFinalizedTag: false,
    agreement: options.sources.length >= 3 ? 2 : 1,
    keepHeaders: 8192,
    keepSeconds: 0,
    maxRange: 2000,
    tipRange: 32,
    pollIntervalMs: 1000,
    alignPolls: false,
    maxPollIntervalMs: 30_000,
    requestTimeoutMs: 10_000,
    bloom: "check",
    sparse: false,
    tipBlocks: Math.max(
      options.confirmations ?? 12,
      options.sparse === true ? (chainOf(options.chainId)?.depth ?? 12) : 0,
    ),
    isCalm: () => false,
    calmPollIntervalMs: () => 60_000,
    resync: undefined,
    patience: 5,
    clock: systemClock,
    logger: silentLogger,
    sleep: pauseUnlessAborted,
    random: Math.random,
    ...options,
  };
  const wholeFrom = (
    least: number,
    ...names: (
      | "confirmations"
      | "confirmationSeconds"
      | "tipBlocks"
      | "agreement"
      | "keepHeaders"
      | "maxRange"
      | "tipRange"
      | "fromBlock"
      | "patience"
      | "chainId"
    )[]
  ): void => {
    for (const name of names) {
      if (!Number.isSafeInteger(resolved[name]) || resolved[name] < least)
        throw configError(`${name} is ${resolved[name]}, but it must be a whole number of at least ${least}.`);
    }
  };
  wholeFrom(0, "confirmations", "confirmationSeconds", "tipBlocks", "fromBlock");
  wholeFrom(1, "agreement", "keepHeaders", "maxRange", "tipRange", "patience", "chainId");
  if (resolved.sources.length < resolved.agreement)
    throw configError(
      `${resolved.agreement} sources must agree, but only ${resolved.sources.length} are given. ` +
        "Add endpoints or lower agreement.",
    );
  if (resolved.keepHeaders <= resolved.confirmations)
    throw configError(`keepHeaders (${resolved.keepHeaders}) must exceed confirmations (${resolved.confirmations}).`);
  return resolved;
}

/** The error for an invalid follower option. */
export function configError(message: string): FatalError {
  return new FatalError("FOLLOWER_CONFIG", message);
}
