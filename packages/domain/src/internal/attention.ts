import type { ChainProfile } from "@quorate/chain";
import type { Clock } from "@quorate/core";

/**
 * How much of a real chain a data provider reads: nothing from before it joined, and little while nothing is at stake.
 */
export type PollingPolicy = {
  /** Whether final blocks are enough now, and rare polls. */
  isIdle(): boolean;
  /** Whether the follower has to be woken: it was told to be calm, and now there is work. True once each time. */
  needsWakeup(): boolean;
  /**
   * Seconds until a block is final, while the blocks that were read can't show it.
   *
   * @param confirmations Blocks on top of a final one.
   */
  finalityS(confirmations: number): number | undefined;
  /**
   * The first block that a state without any wants, by the first head that it sees. Later heads don't move it.
   *
   * @param sinceMs Local time from which events may concern it, milliseconds since the epoch.
   */
  getStartBlock(sinceMs: number): (head: number) => number;
};

/** Time that the follower has to reach the head after it was woken, milliseconds. */
const CATCH_UP_MS = 30_000;
/** So many times as many blocks as its profile says a chain may have made. */
const BLOCK_RATE_MARGIN = 2;

/**
 * Makes an {@link PollingPolicy}.
 *
 * @param chain Its times.
 * @param clock Local time.
 * @param hasWork Whether a late event could cost anything.
 */
export function createPollingPolicy(
  { blockMs, depth }: ChainProfile,
  clock: Clock,
  hasWork: () => boolean,
): PollingPolicy {
  let wasCalm = false;
  let wokenAt = Number.NEGATIVE_INFINITY;
  return {
    isIdle() {
      if (hasWork()) return false;
      wasCalm = true;
      return true;
    },
    needsWakeup() {
      if (!wasCalm || !hasWork()) return false;
      wasCalm = false;
      wokenAt = clock.now();
      return true;
    },
    finalityS: (confirmations) =>
      wasCalm || Math.abs(clock.now() - wokenAt) < CATCH_UP_MS
        ? Math.ceil((confirmations * blockMs) / 1_000)
        : undefined,
    getStartBlock(sinceMs) {
      let first: number | undefined;
      return (head) => {
        first ??= head - BLOCK_RATE_MARGIN * (depth + Math.ceil(Math.abs(clock.now() - sinceMs) / blockMs));
        return first;
      };
    },
  };
}
