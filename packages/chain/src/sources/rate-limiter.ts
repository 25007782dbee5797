import { type NodeLimits, pauseUnlessAborted } from "@quorate/core/internal";
import type { Sleep } from "../sleep.ts";
import { parseRpcLimitError } from "./limit-errors.ts";
import { getPresetLimits } from "./limits.ts";

/** Keeps calls within an RPC endpoint's rate limit. */
export type RateLimiter = {
  /**
   * Queues a call, and retries it if the endpoint reports a rate or batch limit.
   *
   * @param call Receives whether it must be sent outside a batch.
   */
  take<R>(call: (isUnbatched: boolean) => Promise<R>, options?: TakeOptions): Promise<R>;
  /** Responses so far. An endpoint that responds to other calls isn't down. */
  answered(): number;
};

/** Options of {@link RateLimiter.take}. */
export type TakeOptions = {
  readonly signal?: AbortSignal | undefined;
  readonly weight?: number;
  /** It's a log query, which some endpoints count as several calls. */
  readonly isSearch?: boolean;
  readonly isUrgent?: boolean;
  /** The caller never batches it, so its refusal says nothing about batches. */
  readonly isUnbatched?: boolean;
  /**
   * Whether to wait out a rate limit. Otherwise the endpoint's refusal is thrown, even one of another call.
   *
   * @param lockoutMs How long the endpoint will have refused every call when the pause ends.
   */
  readonly mayWait?: ((lockoutMs: number) => boolean) | undefined;
};

/** A queued call. */
type Waiter = Pick<TakeOptions, "mayWait"> & {
  readonly weight: () => number;
  readonly start: () => void;
  readonly reject: (error: unknown) => void;
};

/** Concurrent calls when no limit is known. */
const DEFAULT_CONCURRENCY = 100;
/** Concurrent calls to an endpoint that doesn't support batches. */
const UNBATCHED_CONCURRENCY = 10;
/** Pause after a rate limit error without `Retry-After`. */
const RATE_LIMIT_COOLDOWN_MS = 1_000;
/** Consecutive refusals of one call before its error is thrown. */
const MAX_REFUSALS = 16;
/** Successful calls before concurrency and rate are increased. */
const CALLS_PER_STEP = 100;
/** Rate factor after a refusal. A low rate drops less, since a busy endpoint refuses some calls at any rate. */
const RATE_DECREASE = { high: 0.7, low: 0.9, lowAt: 20, most: 0.5 } as const;
/** Upper bound on the estimated cost of a log query, in calls. */
const MAX_LOG_QUERY_COST = 8;
/**
 * After this long without a refusal, the endpoint may only have been busy. The rate then grows in steps while calls are
 * queued.
 */
const RECOVERY_MS = { after: 30_000, step: 5_000 } as const;
/** Rate growth before the first refusal, after it, and long after it. */
const RATE_INCREASE = { untried: 1.5, tried: 1.1, recovering: 1.25 } as const;
/** Share of a second's calls that may be sent in a burst. Earlier calls count toward the endpoint's second too. */
const BURST = 1 / 4;
/** The longest window that an endpoint is assumed to count calls over, and the resolution of the record of calls. */
const HISTORY_MS = { length: 60_000, slot: 250 } as const;
/** A lockout that lasts longer than this can't come from a limit per second. */
const LOCKOUT_MS = 2_500;
/** Share of the rate that a lockout revealed to continue with. */
const LOCKOUT_MARGIN = 0.9;

/** The weight of the calls that succeeded in one slot of time. */
type Slot = { readonly at: number; searches: number; others: number };

/**
 * An endpoint that counts over a rolling window takes a burst, then refuses everything until the burst has left the
 * window. So its limit is what it took, over the time until it took calls again.
 */
function getWindowRate(history: readonly Slot[], searchCost: number, now: number): number {
  let [weight, rate] = [0, 0];
  for (const { at, searches, others } of history.toReversed()) {
    weight += searches * searchCost + others;
    rate = Math.max(rate, (weight * 1_000) / (now - at));
  }
  return rate;
}

/**
 * Creates an adaptive rate limiter. Hosted endpoints limit calls per batch, and calls or credits per second. It
 * discovers these limits by slowing down after a refusal, and speeding up a little after many successes.
 *
 * @param limits Never exceeded.
 * @param first The initial limits. Default: `limits`.
 * @param wait Replaces the timer in tests.
 * @param now Replaces the clock in tests, in milliseconds.
 */
export function createRateLimiter(
  limits: Pick<NodeLimits, "batch" | "perSecond"> = {},
  first: Pick<NodeLimits, "batch" | "perSecond"> = {},
  wait: Sleep = pauseUnlessAborted,
  now: () => number = () => performance.now(),
): RateLimiter {
  const maxSize = limits.batch === undefined || limits.batch <= 1 ? DEFAULT_CONCURRENCY : limits.batch;
  const maxRate = limits.perSecond ?? Number.POSITIVE_INFINITY;
  let isBatchingOff = limits.batch === 1;
  let size = Math.min(maxSize, isBatchingOff ? UNBATCHED_CONCURRENCY : (first.batch ?? maxSize));
  let rate = Math.min(maxRate, first.perSecond ?? maxRate);
  let running = 0;
  let succeeded = 0;
  let refusals = 0;
  /** The pause after a rate limit error. It has no timer of its own, which would keep an idle process alive. */
  let rest: { readonly until: number; readonly lockoutMs: number; readonly refusal: unknown } | undefined;
  /** The token bucket: weight that may be sent now. */
  let credit = 0;
  let creditAt = now();
  /** Weight sent since `sentAt`. */
  let sent = 0;
  let sentAt = now();
  /** The part of `sent` that succeeded. */
  let taken = 0;
  let searchCost = 1;
  let recoverAt = Number.POSITIVE_INFINITY;
  let waking: AbortController | undefined;
  const history: Slot[] = [];
  /** Since when every call has been refused, and the cost of a log query after the first refusal. */
  let lockout: { readonly since: number; readonly searchCost: number } | undefined;
  const waiting: Waiter[] = [];

  const release = (): void => {
    if (rest !== undefined) {
      // Otherwise, calls admitted during the pause would all be sent when it ends.
      if (now() < rest.until || waking !== undefined) {
        wakeIn(rest.until - now());
        return;
      }
      [creditAt, credit, sent, taken, sentAt, rest] = [rest.until, 0, 0, 0, now(), undefined];
    }

    const atOnce = Math.max(1, rate * BURST);
    credit = Number.isFinite(rate) ? Math.min(atOnce, credit + ((now() - creditAt) / 1_000) * rate) : rate;
    creditAt = now();
    for (let next = waiting[0]; next !== undefined && running < size; next = waiting[0]) {
      // A call that costs more than a burst is sent once the bucket is full, and later calls wait longer.
      const needed = Math.min(next.weight(), atOnce);
      if (credit < needed) {
        wakeIn(((needed - credit) / rate) * 1_000);
        return;
      }
      credit -= next.weight();
      running += 1;
      waiting.shift();
      next.start();
    }
  };

  const wakeIn = (ms: number): void => {
    if (waking !== undefined || waiting.length === 0) return;
    waking = new AbortController();
    void wait(Math.ceil(ms), waking.signal).then(() => {
      waking = undefined;
      release();
    });
  };

  const dismiss = (waiter: Waiter, error: unknown): void => {
    if (waiting.includes(waiter)) waiting.splice(waiting.indexOf(waiter), 1);
    if (waiting.length === 0) waking?.abort();
    waiter.reject(error);
  };

  const dismissIfImpatient = (waiter: Waiter): void => {
    if (rest === undefined || now() >= rest.until) return;
    if (waiter.mayWait?.(rest.lockoutMs) === false) dismiss(waiter, rest.refusal);
  };

  const enter = (weight: () => number, { signal, isUrgent, mayWait }: TakeOptions): Promise<void> => {
    let onAbort = (): void => {};

    return new Promise<void>((start, reject) => {
      signal?.throwIfAborted();
      const waiter = { weight, mayWait, start, reject };
      onAbort = () => dismiss(waiter, signal?.reason);
      signal?.addEventListener("abort", onAbort);

      waiting[isUrgent ? "unshift" : "push"](waiter);
      dismissIfImpatient(waiter);
      release();
    }).finally(() => signal?.removeEventListener("abort", onAbort));
  };

  const slowDown = (refusal: unknown, waitMs: number | undefined, isSearch: boolean): void => {
    const seen = Math.min(rate, sent / Math.max(1, (now() - sentAt) / 1_000));
    const gently =
      seen > RATE_DECREASE.lowAt ? RATE_DECREASE.high * seen : RATE_DECREASE.low * Math.min(rate, RATE_DECREASE.lowAt);
    // After a second refusal within a second, what succeeded in between is the endpoint's limit.
    const isFarOff = Number.isFinite(recoverAt) && now() - sentAt < 1_000;
    const next = Math.min(
      rate,
      Math.max(1, isFarOff ? Math.min(gently, Math.max(taken, rate * RATE_DECREASE.most)) : gently),
    );

    // If only log queries are refused, raise their cost and keep the rate of other calls. Otherwise, keep the rate of
    // log queries.
    const cut = Number.isFinite(rate) ? rate / next : 1;
    const before = searchCost;
    searchCost = isSearch ? Math.min(MAX_LOG_QUERY_COST, before * cut) : Math.max(1, before / cut);
    rate = isSearch ? (next * searchCost) / before : next;

    lockout ??= { since: now(), searchCost };
    recoverAt = now() + (waitMs ?? 0) + RECOVERY_MS.after;

    const until = now() + (waitMs ?? RATE_LIMIT_COOLDOWN_MS);
    rest = { until, lockoutMs: until - lockout.since, refusal };
    for (const waiter of [...waiting]) dismissIfImpatient(waiter);
  };

  /** Each refusal of a lockout has lowered the rate, although they all had one cause. */
  const endLockout = (): void => {
    if (lockout !== undefined && now() - lockout.since > LOCKOUT_MS) {
      const revealed = Math.min(maxRate, LOCKOUT_MARGIN * getWindowRate(history, lockout.searchCost, now()));
      if (revealed > rate || revealed / lockout.searchCost > rate / searchCost)
        [rate, searchCost] = [revealed, lockout.searchCost];
    }
    lockout = undefined;
  };

  const record = (weight: number, isSearch: boolean): void => {
    while (now() - (history[0]?.at ?? now()) > HISTORY_MS.length) history.shift();
    let slot = history.at(-1);
    if (slot === undefined || now() - slot.at >= HISTORY_MS.slot) {
      slot = { at: now(), searches: 0, others: 0 };
      history.push(slot);
    }
    slot[isSearch ? "searches" : "others"] += weight;
  };

  return {
    answered: () => succeeded,
    async take(call, { signal, weight = 1, isSearch = false, isUrgent = false, isUnbatched = false, mayWait } = {}) {
      const cost = (): number => (isSearch ? Math.max(weight, Math.min(2 * rate, weight * searchCost)) : weight);
      for (let tries = 0; ; ) {
        await enter(cost, { signal, isUrgent: isUrgent || tries > 0, mayWait });
        const [wasUnbatched, refusalsThen] = [isUnbatched || isBatchingOff, refusals];
        try {
          // A pause has begun since it was admitted.
          if (rest !== undefined) continue;

          signal?.throwIfAborted();
          tries += 1;
          sent += cost();
          const result = await call(wasUnbatched);

          taken += cost();
          if (refusals === refusalsThen) endLockout();
          record(weight, isSearch);
          succeeded += 1;

          if (succeeded % CALLS_PER_STEP === 0) {
            size = Math.min(maxSize, size + 1);
            rate = Math.min(maxRate, rate * (refusals === 0 ? RATE_INCREASE.untried : RATE_INCREASE.tried));
          }

          if (waiting.length > 0 && now() >= recoverAt) {
            if (rate === maxRate) searchCost = 1;
            [rate, recoverAt] = [Math.min(maxRate, rate * RATE_INCREASE.recovering), now() + RECOVERY_MS.step];
          }
          return result;
        } catch (error) {
          const refusal = signal?.aborted ? undefined : parseRpcLimitError(error);
          const isRetryable = refusal?.kind === "rate" || (refusal?.kind === "batch" && !wasUnbatched);
          if (!isRetryable || tries >= MAX_REFUSALS) throw error;
          // One refusal hits all calls that were sent together.
          if (refusals === refusalsThen) {
            refusals += 1;
            if (refusal.kind === "rate") slowDown(error, refusal.waitMs, isSearch);
            else if (size === 1) [isBatchingOff, size] = [true, Math.min(maxSize, UNBATCHED_CONCURRENCY)];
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
 * Returns the process-wide rate limiter for an RPC URL, since the endpoint counts all callers together.
 *
 * @param limits The configured limits. The first caller's apply.
 */
export function getRateLimiter(url: string, limits: NodeLimits = {}): RateLimiter {
  const known = limiters.get(url);
  if (known !== undefined) return known;
  const limiter = createRateLimiter(limits, getPresetLimits(url));
  limiters.set(url, limiter);
  return limiter;
}
