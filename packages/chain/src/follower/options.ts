import { type Clock, FatalError, type Logger, silentLogger, systemClock } from "@quorate/core";
import { chainOf } from "../chains.ts";
import { type Sleep, sleep } from "../sleep.ts";
import type { BatchHandler, BlockSource, FollowerStore, LogFilter } from "../types.ts";

/** Ports and settings of `createFollower`. */
export type FollowerOptions<T> = {
  /** Nodes of one chain, preferred first. */
  readonly sources: readonly BlockSource[];
  readonly store: FollowerStore<T>;
  readonly filter: LogFilter;
  /** EIP-155 chain id that every source must serve. */
  readonly chainId: number;
  /** First block to deliver, for example the block in which the contract was deployed. */
  readonly fromBlock: number;
  readonly onBatch: BatchHandler<T>;
  /** Blocks that must follow a block before it is final; 12 by default, 0 is final at once. */
  readonly confirmations?: number;
  /**
   * Takes finality from the chain's `finalized` tag in place of `confirmations`, which then only bounds the back-fill.
   */
  readonly useFinalizedTag?: boolean;
  /** Sources that must report the same blocks and logs; by default 2 with three or more sources, else 1. */
  readonly agreement?: number;
  /** Delivered headers kept: the deepest reorganisation that is an ordinary event; 8192 by default. */
  readonly keepHeaders?: number;
  /** Largest range of a request during back-fill; 2000 by default. Halved when a node refuses. */
  readonly maxRange?: number;
  /** Blocks of one batch near the head; 32 by default. */
  readonly tipRange?: number;
  /** Time between polls; 1000 by default, with jitter, longer after failures. */
  readonly pollIntervalMs?: number;
  /** Also polls when the next block is due, which costs less than one more poll per block. False by default. */
  readonly alignPolls?: boolean;
  /** Longest time between polls after failures; 30000 by default. */
  readonly maxPollIntervalMs?: number;
  /** Longest wait for one answer of a source; 10000 by default. */
  readonly requestTimeoutMs?: number;
  /** `ignore` on chains whose headers carry no real blooms; `check` by default. */
  readonly bloom?: "check" | "ignore";
  /**
   * Reads final blocks by their logs alone, and delivers those that have some, and the last one of each range. Costs
   * few questions; that logs are complete is then the word of the sources, two of them where there are two. Blocks near
   * the head are read one by one all the same.
   */
  readonly sparse?: boolean;
  /**
   * Blocks below the head that are read one by one, since nodes behind one address may be late; by default
   * `confirmations`, and for a sparse follower at least what the chain's profile says.
   */
  readonly tipBlocks?: number;
  /**
   * Asked at each poll of a sparse follower: while nothing is at stake, final blocks are enough, and polls are rare.
   */
  readonly isCalm?: () => boolean;
  /** Time between polls while nothing is at stake, as asked for each time; 60000 by default. */
  readonly calmPollIntervalMs?: () => number;
  /**
   * Asked at each poll of a sparse follower: the first block whose logs are wanted, by the number of the newest block
   * and the blocks that one question for logs covers. What lies below is left out if it wasn't read before. The poll
   * waits for the answer.
   */
  readonly readFrom?: (head: number, logRange: number) => number | Promise<number>;
  /** Polls on which sources without receipts must repeat "no logs" against a bloom; 5 by default. */
  readonly patience?: number;
  readonly clock?: Clock;
  readonly logger?: Logger;
  /** Replaces waiting, for tests. */
  readonly sleep?: Sleep;
  /** Uniform in [0, 1), for jitter; replaces `Math.random` in tests. */
  readonly random?: () => number;
};

/** {@link FollowerOptions} with every default filled in. */
export type ResolvedFollowerOptions<T> = Required<FollowerOptions<T>>;

/**
 * Fills in defaults and refuses settings that cannot work.
 *
 * @throws `FOLLOWER_CONFIG`.
 */
export function resolveOptions<T>(options: FollowerOptions<T>): ResolvedFollowerOptions<T> {
  const resolved: ResolvedFollowerOptions<T> = {
    confirmations: 12,
    useFinalizedTag: false,
    agreement: options.sources.length >= 3 ? 2 : 1,
    keepHeaders: 8192,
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
    readFrom: () => 0,
    patience: 5,
    clock: systemClock,
    logger: silentLogger,
    sleep,
    random: Math.random,
    ...options,
  };
  const wholeFrom = (
    least: number,
    ...names: (
      | "confirmations"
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
  wholeFrom(0, "confirmations", "tipBlocks", "fromBlock");
  wholeFrom(1, "agreement", "keepHeaders", "maxRange", "tipRange", "patience", "chainId");
  if (resolved.sources.length < resolved.agreement)
    throw configError(
      `${resolved.agreement} sources must agree, but only ${resolved.sources.length} are given. Add endpoints or lower agreement.`,
    );
  if (resolved.keepHeaders <= resolved.confirmations)
    throw configError(`keepHeaders (${resolved.keepHeaders}) must exceed confirmations (${resolved.confirmations}).`);
  return resolved;
}

/** A setting of a follower that cannot work. */
export function configError(message: string): FatalError {
  return new FatalError("FOLLOWER_CONFIG", message);
}
