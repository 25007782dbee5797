import type { ChainProfile, Wait } from "@quorate/chain/internal";
import type { Clock } from "@quorate/core/internal";

/** Decides how much of a public chain a data provider reads: only final blocks while idle. */
export type PollingPolicy = {
  /** Whether final blocks and infrequent polls are enough for now. */
  isIdle(): boolean;
  /** Returns true once when work arrives while the follower is idle. */
  needsWakeup(): boolean;
  /**
   * The estimated seconds to finality, for as long as it can't be measured from the blocks read.
   *
   * @param currentMs The block time, if it's been measured since startup.
   */
  finalityS(wait: Wait, currentMs?: number): number | undefined;
};

/** How long a woken follower gets to reach the head. */
const CATCH_UP_MS = 30_000;

/**
 * Creates a {@link PollingPolicy}.
 *
 * @param hasWork Whether a late event could cost money.
 */
export function createPollingPolicy({ blockMs }: ChainProfile, clock: Clock, hasWork: () => boolean): PollingPolicy {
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
    finalityS: ({ blocks, seconds }, currentMs = blockMs) =>
      wasCalm || Math.abs(clock.now() - wokenAt) < CATCH_UP_MS
        ? Math.max(seconds, Math.ceil((blocks * currentMs) / 1_000))
        : undefined,
  };
}
