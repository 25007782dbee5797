import { getChainTimeouts, isLocalChain } from "@quorate/chain/internal";
import { pause } from "@quorate/core/internal";
import { hasObserved } from "../../../chain/reading/observed.ts";
import { explain, type RequesterContext } from "../context.ts";
import type { JobRecord } from "../storage/record.ts";
import { type ChainWait, waitForFinality } from "./wait-for-finality.ts";

/** The deadlines of one wait for a result. */
export type DeliveryTimer = {
  /** Aborts when it's time to give up. */
  readonly deadline: AbortSignal;
  /** Whether providers should have delivered. Asking them sooner would make them upload twice. */
  isOverdue(): boolean;
};

type Options = {
  /** The block of the settlement, if it's known. */
  readonly settledAt: number | undefined;
  /** Counts from now. The default counts from finality. */
  readonly timeoutMs: number | undefined;
  readonly onWait: ((wait: ChainWait) => void) | undefined;
  /** Stops the timer. */
  readonly signal: AbortSignal;
};

/** Nothing lags on a local chain, so a result that is already known isn't awaited for long. */
const LOCAL_TIMEOUT_MS = 15_000;

/** Starts timing the delivery of a settled job's result. */
export function startDeliveryTimer(
  context: RequesterContext,
  { jobId, localVote }: Pick<JobRecord, "jobId" | "localVote">,
  { settledAt, timeoutMs, onWait, signal }: Options,
): DeliveryTimer {
  const { chainId } = context.client;
  const { lagMs, receiptMs } = getChainTimeouts(chainId);
  const isFresh = hasObserved(context, `settled ${jobId}`);

  if (timeoutMs !== undefined) {
    const dueAt = performance.now() + (isFresh ? Math.min(lagMs, timeoutMs) / 4 : 0);
    return { deadline: AbortSignal.timeout(timeoutMs), isOverdue: () => performance.now() >= dueAt };
  }

  const graceMs = isLocalChain(chainId) && localVote !== undefined ? LOCAL_TIMEOUT_MS : lagMs;
  const stallMs = isLocalChain(chainId) ? lagMs + LOCAL_TIMEOUT_MS : receiptMs;
  const report = (reason: ChainWait["reason"], seconds: number): void => {
    try {
      onWait?.({ jobId, reason, seconds });
    } catch (error) {
      // A faulty listener mustn't cut the wait short, which would blame the providers.
      context.logger.warn("result.listener-failed", { jobId, ...explain(error) });
    }
  };

  let dueAt = Number.POSITIVE_INFINITY;
  const run = async (): Promise<void> => {
    const onEstimate = (seconds: number): void => report("finality", seconds);
    const end = await waitForFinality(context, settledAt, { signal, stallMs, onEstimate });
    if (end === "stalled") return report("stalled", stallMs / 1_000);

    dueAt = performance.now() + (end === "final" || isFresh ? graceMs / 4 : 0);
    report("delivery", graceMs / 1_000);
    await pause(graceMs, signal);
  };

  const deadline = new AbortController();
  const expire = (): void => deadline.abort();
  void run().then(expire, expire);
  return { deadline: deadline.signal, isOverdue: () => performance.now() >= dueAt };
}
