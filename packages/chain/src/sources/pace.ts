import type { NodeLimits } from "@quorate/core";
import { type Sleep, sleep } from "../sleep.ts";
import { getPresetLimits } from "./limits.ts";
import { parseRpcLimitError } from "./refusal.ts";

/** Sends calls to a node no faster than it takes them. */
export type RateLimiter = {
  /**
   * Makes a call when it is its turn, and again after a refusal for too many calls.
   *
   * @param call - is told whether it goes alone, so in no batch
   * @param options - what ends the wait; what the call costs beside others; whether it goes before those that wait
   */
  take<R>(call: (alone: boolean) => Promise<R>, options?: TakeOptions): Promise<R>;
  /** Calls that were answered so far: a node that answers others has not fallen silent. */
  answered(): number;
};

/** Options of {@link RateLimiter.take}. */
export type TakeOptions = {
  readonly signal?: AbortSignal | undefined;
  readonly weight?: number;
  /** It searches for logs, which some nodes count as several calls. */
  readonly isSearch?: boolean;
  readonly isUrgent?: boolean;
};

/** Calls that are under way together where nothing is known. */
const DEFAULT_CONCURRENCY = 100;
/** Calls that go beside each other to a node that takes no lists of them. */
const UNBATCHED_CONCURRENCY = 10;
/** Time that a node rests after it refused calls for their rate, unless it names another. */
const RATE_LIMIT_COOLDOWN_MS = 1_000;
/** Refusals of one call in a row after which its error counts. */
const MAX_REFUSALS = 16;
/** Calls that succeed before one more is tried at once, and more in a second. */
const CALLS_PER_STEP = 100;
/**
 * What stays of the rate after a refusal; more of a low one, since a busy node refuses now and then whatever the rate.
 */
const RATE_DECREASE = { high: 0.7, low: 0.9, lowAt: 20, most: 0.5 } as const;
/** Calls that a search for logs is found to count for at most. */
const MAX_LOG_QUERY_COST = 8;
/**
 * A node that has refused nothing for so long may only have been busy: while calls wait, the rate grows in steps.
 * Milliseconds.
 */
const RECOVERY_MS = { after: 30_000, step: 5_000 } as const;
/** Growth of the rate: before the first refusal, after it, and long after it. */
const RATE_INCREASE = { untried: 1.5, tried: 1.1, recovering: 1.25 } as const;
/** Part of a second's calls that may go at once: what went before it counts in the node's second too. */
const BURST = 1 / 4;

/**
 * Hosted nodes limit the calls of a request, and the calls or credits of a second. Each has its own limits: they are
 * found by sending less after a refusal, and a little more after many answers.
 *
 * @param limits - never passed
 * @param first - where to begin; at the limits if absent
 * @param wait - replaces waiting, for tests
 * @param now - replaces the clock, for tests; milliseconds
 */
export function createRateLimiter(
  limits: Pick<NodeLimits, "batch" | "perSecond"> = {},
  first: Pick<NodeLimits, "batch" | "perSecond"> = {},
  wait: Sleep = sleep,
  now: () => number = () => performance.now(),
): RateLimiter {
  const most = limits.batch === undefined || limits.batch <= 1 ? DEFAULT_CONCURRENCY : limits.batch;
  const fastest = limits.perSecond ?? Number.POSITIVE_INFINITY;
  let areAlone = limits.batch === 1;
  let size = Math.min(most, areAlone ? UNBATCHED_CONCURRENCY : (first.batch ?? most));
  let rate = Math.min(fastest, first.perSecond ?? fastest);
  let running = 0;
  let succeeded = 0;
  let refusals = 0;
  let rest: Promise<void> | undefined;
  /** Weight that may go now, where the calls of a second are limited. */
  let credit = 0;
  let creditAt = now();
  /** Weight that went out since `sentAt`. */
  let sent = 0;
  let sentAt = now();
  /** What of it was answered. */
  let taken = 0;
  let searchCost = 1;
  let recoverAt = Number.POSITIVE_INFINITY;
  let isResting = false;
  let isWaking = false;
  const waiting: { readonly weight: () => number; readonly signal: AbortSignal; readonly start: () => void }[] = [];

  const release = (): void => {
    const atOnce = Math.max(1, rate * BURST);
    credit = Number.isFinite(rate) ? Math.min(atOnce, credit + ((now() - creditAt) / 1_000) * rate) : rate;
    creditAt = now();
    for (let next = waiting[0]; next !== undefined && running < size; next = waiting[0]) {
      // A call that costs more than may go at once goes as soon as that much has come together, and the next ones wait
      // longer.
      const needed = Math.min(next.weight(), atOnce);
      // What was let through during a rest would all go at its end.
      if (isResting && !next.signal.aborted) return;
      if (credit < needed && !next.signal.aborted) {
        wakeIn(((needed - credit) / rate) * 1_000);
        return;
      }
      credit -= next.signal.aborted ? 0 : next.weight();
      running += 1;
      waiting.shift();
      next.start();
    }
  };
  const wakeIn = (ms: number): void => {
    if (isWaking) return;
    isWaking = true;
    void wait(Math.ceil(ms), new AbortController().signal).then(() => {
      isWaking = false;
      release();
    });
  };
  const enter = async (weight: () => number, signal: AbortSignal, isUrgent: boolean): Promise<void> => {
    const turn = new Promise<void>((start) => waiting[isUrgent ? "unshift" : "push"]({ weight, signal, start }));
    release();
    await turn;
  };
  const slowDown = (waitMs: number | undefined, isSearch: boolean, signal: AbortSignal): void => {
    const seen = Math.min(rate, sent / Math.max(1, (now() - sentAt) / 1_000));
    const gently =
      seen > RATE_DECREASE.lowAt ? RATE_DECREASE.high * seen : RATE_DECREASE.low * Math.min(rate, RATE_DECREASE.lowAt);
    // Refused again within a second: what the node answered meanwhile is what it takes.
    const isFarOff = rest !== undefined && now() - sentAt < 1_000;
    const next = Math.min(
      rate,
      Math.max(1, isFarOff ? Math.min(gently, Math.max(taken, rate * RATE_DECREASE.most)) : gently),
    );
    // Where searches alone are too many, they count for more, and other calls keep their rate. Where others are,
    // searches keep theirs.
    const cut = Number.isFinite(rate) ? rate / next : 1;
    const before = searchCost;
    searchCost = isSearch ? Math.min(MAX_LOG_QUERY_COST, before * cut) : Math.max(1, before / cut);
    rate = isSearch ? (next * searchCost) / before : next;
    isResting = true;
    recoverAt = now() + (waitMs ?? 0) + RECOVERY_MS.after;
    rest = wait(waitMs ?? RATE_LIMIT_COOLDOWN_MS, signal).then(() => {
      [isResting, credit, creditAt, sent, taken, sentAt] = [false, 0, now(), 0, 0, now()];
      release();
    });
  };

  return {
    answered: () => succeeded,
    async take(call, { signal = new AbortController().signal, weight = 1, isSearch = false, isUrgent = false } = {}) {
      const cost = (): number => (isSearch ? Math.max(weight, Math.min(2 * rate, weight * searchCost)) : weight);
      for (let tries = 1; ; tries += 1) {
        await enter(cost, signal, isUrgent || tries > 1);
        const [wereAlone, refusalsThen] = [areAlone, refusals];
        try {
          await rest;
          signal.throwIfAborted();
          sent += cost();
          const result = await call(wereAlone);
          taken += cost();
          succeeded += 1;
          if (succeeded % CALLS_PER_STEP === 0) {
            size = Math.min(most, size + 1);
            rate = Math.min(fastest, rate * (refusals === 0 ? RATE_INCREASE.untried : RATE_INCREASE.tried));
          }
          if (waiting.length > 0 && now() >= recoverAt) {
            if (rate === fastest) searchCost = 1;
            [rate, recoverAt] = [Math.min(fastest, rate * RATE_INCREASE.recovering), now() + RECOVERY_MS.step];
          }
          return result;
        } catch (error) {
          const refusal = signal.aborted ? undefined : parseRpcLimitError(error);
          const isOfMany = refusal?.kind === "rate" || (refusal?.kind === "batch" && !wereAlone);
          if (!isOfMany || tries >= MAX_REFUSALS) throw error;
          // One refusal meets all calls that went together.
          if (refusals === refusalsThen) {
            refusals += 1;
            if (refusal.kind === "rate") slowDown(refusal.waitMs, isSearch, signal);
            else if (size === 1) [areAlone, size] = [true, Math.min(most, UNBATCHED_CONCURRENCY)];
            else size = Math.max(1, Math.min(refusal.most ?? size, Math.floor(size / 2)));
          }
        } finally {
          running -= 1;
          release();
        }
      }
    },
  };
}

const limiters = new Map<string, RateLimiter>();

/**
 * The pace at which one process asks an endpoint, whoever asks: the node counts all of them together.
 *
 * @param url URL of a node.
 * @param limits - what the node's owner says of it; those of the first who asks count
 */
export function getRateLimiter(url: string, limits: NodeLimits = {}): RateLimiter {
  const known = limiters.get(url);
  if (known !== undefined) return known;
  const limiter = createRateLimiter(limits, getPresetLimits(url));
  limiters.set(url, limiter);
  return limiter;
}
