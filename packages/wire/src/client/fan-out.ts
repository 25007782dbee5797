// Spreads a call over several relays, and remembers which of them are healthy.
import {
  FatalError,
  getServerHealth,
  type Logger,
  Pulse,
  pause,
  type QuorateError,
  RetryableError,
  ServerHealth,
} from "@quorate/core/internal";
import { type Download, hedgeRequests } from "./hedge.ts";
import { MIN_RATES } from "./progress.ts";
import { asQuorateError, withRetries } from "./transport.ts";
import type { PublishReport } from "./types.ts";

/** One relay's outcome of a call. */
type Outcome<T> = { readonly url: string; readonly value?: T; readonly error?: QuorateError };

/** How long a block may make no progress before the next relay is asked, on top of two round trips. */
const HEDGE_MS = 1_000;

/** The share of the grace period that an unresponsive relay gets, in case it has recovered. */
const SHORT_GRACE = 0.1;

/** Unlike a rate limit, these refusals last until stored data expires. */
const NO_ROOM = /^(RELAY_FULL|TOPIC_FULL|(SENDER|SOURCE)_QUOTA_EXCEEDED)$/;

type FanOutOptions = {
  readonly getUrls: () => readonly string[];
  readonly logger: Logger;
  readonly timeoutMs: number;
  readonly attempts: number;
  readonly graceMs: number;
  /** Whether to use the process's records, so that a hung relay costs it one timeout, however many clients it has. */
  readonly sharesHealth?: boolean | undefined;
  /** Ends every call. */
  readonly signal: AbortSignal | undefined;
};

/** The ways to call a client's relays. */
export type FanOut = {
  /** Runs a call under the caller's and the client's signal. */
  withSignal<T>(signal: AbortSignal | undefined, call: (signal: AbortSignal) => Promise<T>): Promise<T>;
  /** Queries every relay. Once one answers, the others get only a grace period. It rejects only on abort. */
  probeAll<T>(signal: AbortSignal, call: (url: string) => Promise<T>): Promise<readonly Outcome<T>[]>;
  /**
   * Queries every relay. After a sufficient answer, the others get only a grace period. It rejects only on abort, but
   * a signal that times out leaves the answers so far, if one is sufficient.
   *
   * @param isSufficient An empty answer says nothing about what the other relays have.
   */
  askAll<T>(
    signal: AbortSignal,
    isSufficient: (value: T) => boolean,
    call: (url: string) => Promise<T>,
  ): Promise<{ values: readonly T[]; errors: readonly QuorateError[] }>;
  /** Asks about a block until one relay has it. */
  askAny<T>(cid: string, signal: AbortSignal | undefined, download: Download<T>): Promise<T>;
  /** Writes to every relay. Once one accepts, the others get only a grace period. */
  writeAll(
    what: string,
    signal: AbortSignal | undefined,
    write: (url: string, signal: AbortSignal) => Promise<unknown>,
  ): Promise<PublishReport>;
};

/** Creates the fan-out of one client. */
export function createFanOut(options: FanOutOptions): FanOut {
  const { getUrls, logger, timeoutMs, attempts, graceMs } = options;
  const getHealth = options.sharesHealth ? getServerHealth : createHealthRecords();
  let downloads = 0;

  const isUnresponsive = (url: string): boolean => getHealth(url).lag === "late" || getHealth(url).isSilent;
  const getGraceMs = (url: string): number => (isUnresponsive(url) ? SHORT_GRACE * graceMs : graceMs);

  function recordHealth<T>(url: string, startedAt: number, outcome: Outcome<T>): Outcome<T> {
    const isAnswer = outcome.error === undefined || outcome.error.details?.status === 404;
    const health = getHealth(url);
    // Only reads are timed, since a write or a block may take long.
    if (isAnswer) health.recordResult({ isSlow: health.lag === "slow" });
    else health.recordFailure();

    // Timers may fire a little early.
    const hasTimedOut = !isAnswer && performance.now() - startedAt > 0.9 * timeoutMs;
    if (hasTimedOut) health.recordWait({ isTimeout: true });
    return outcome;
  }

  async function withSignal<T>(signal: AbortSignal | undefined, call: (signal: AbortSignal) => Promise<T>): Promise<T> {
    const controller = new AbortController();
    const outer = [signal, options.signal].filter((one) => one !== undefined);
    const onAbort = (event: Event): void => controller.abort((event.target as AbortSignal).reason);

    for (const one of outer) {
      one.throwIfAborted();
      one.addEventListener("abort", onAbort, { once: true });
    }

    try {
      return await call(controller.signal);
    } finally {
      for (const one of outer) one.removeEventListener("abort", onAbort);
    }
  }

  /**
   * Calls every relay, and waits until each has finished or used up its time. Those go on in the background.
   *
   * @param getWaitMs How much longer a relay gets, once another has given this answer.
   */
  async function gather<T>(
    signal: AbortSignal,
    call: (url: string) => Promise<T>,
    getWaitMs: (url: string, answer: T) => number,
  ): Promise<readonly Outcome<T>[]> {
    const urls = getUrls();
    const outcomes = new Map<string, Outcome<T>>();
    const deadlines = new Map<string, number>(urls.map((url) => [url, Infinity]));
    const changed = new Pulse();

    const finish = (outcome: Outcome<T>): void => {
      outcomes.set(outcome.url, outcome);
      deadlines.delete(outcome.url);
      changed.fire();
      if (outcome.error !== undefined) return;

      for (const [url, deadline] of deadlines)
        deadlines.set(url, Math.min(deadline, performance.now() + getWaitMs(url, outcome.value as T)));
    };
    for (const url of urls) void attempt(url, call).then(finish);

    while (deadlines.size > 0) {
      const leftMs = Math.max(0, Math.max(...deadlines.values()) - performance.now());
      const hasChanged = await changed.wait(signal, leftMs === Infinity ? undefined : leftMs);
      if (!hasChanged) break;
    }
    return urls.map((url) => outcomes.get(url) ?? { url, error: slow(url) });
  }

  async function probeAll<T>(signal: AbortSignal, call: (url: string) => Promise<T>): Promise<readonly Outcome<T>[]> {
    const outcomes = await gather(signal, call, () => graceMs);
    signal.throwIfAborted();
    return outcomes;
  }

  async function askAll<T>(
    signal: AbortSignal,
    isSufficient: (value: T) => boolean,
    call: (url: string) => Promise<T>,
  ): Promise<{ values: readonly T[]; errors: readonly QuorateError[] }> {
    const startedAt = performance.now();
    const read = async (url: string): Promise<T> => {
      const value = await call(url);
      getHealth(url).recordResult({ isSlow: performance.now() - startedAt > graceMs });
      return value;
    };

    const outcomes = await gather(signal, read, (url, answer) => {
      // A slow relay would miss every grace period, and a caller that polls would never see what only it has.
      const { lag } = getHealth(url);
      const isNeeded = isSufficient(answer) ? lag === "slow" : lag !== "silent";
      return isNeeded ? Infinity : getGraceMs(url);
    });

    const values = outcomes.flatMap(({ value, error }) => (error === undefined ? [value as T] : []));
    const hasAnswerAtDeadline = values.some(isSufficient) && signal.reason?.name === "TimeoutError";
    if (!hasAnswerAtDeadline) signal.throwIfAborted();

    for (const { url, error } of outcomes) {
      const health = getHealth(url);
      if (error?.code === "RELAY_SLOW" && health.lag === undefined) health.recordWait({ isTimeout: false });
    }
    return { values, errors: outcomes.flatMap(({ error }) => error ?? []) };
  }

  /** Calls one relay, and records its health. It never rejects. */
  async function attempt<T>(url: string, call: (url: string) => Promise<T>): Promise<Outcome<T>> {
    const startedAt = performance.now();
    try {
      return recordHealth(url, startedAt, { url, value: await call(url) });
    } catch (error) {
      return recordHealth(url, startedAt, { url, error: asQuorateError(error) });
    }
  }

  async function askAny<T>(cid: string, signal: AbortSignal | undefined, download: Download<T>): Promise<T> {
    const compare = (a: ServerHealth, b: ServerHealth): number =>
      a.failures - b.failures || a.transferMs - b.transferMs;
    const order = getUrls().toSorted((a, b) => compare(getHealth(a), getHealth(b)));
    const latencies = order.flatMap((url) => getHealth(url).latencyMs ?? []);
    const delayMs = HEDGE_MS + (latencies.length === 0 ? 0 : Math.min(2 * Math.min(...latencies), timeoutMs / 2));
    const getMinRate = (): number => MIN_RATES.link / downloads;

    downloads += 1;
    try {
      return await withSignal(signal, (inner) =>
        hedgeRequests(cid, order, { signal: inner, delayMs, getMinRate }, observe(download)),
      );
    } finally {
      downloads -= 1;
    }
  }

  /** Retries a download, and records how its relay did. */
  function observe<T>(download: Download<T>): Download<T> {
    return async (url, signal, onBytes) => {
      const startedAt = performance.now();
      let hasBegun = false;
      const count = (bytes: number): void => {
        if (!hasBegun) getHealth(url).latencyMs = performance.now() - startedAt;
        hasBegun = true;
        onBytes(bytes);
      };

      const retrying = () => withRetries(attempts, signal, () => download(url, signal, count), { logger });
      const { value, error } = await attempt(url, retrying);
      if (error !== undefined) throw error;

      const tookMs = performance.now() - startedAt;
      getHealth(url).transferMs = tookMs > HEDGE_MS ? tookMs : 0;
      return value as T;
    };
  }

  async function writeAll(
    what: string,
    signal: AbortSignal | undefined,
    write: (url: string, signal: AbortSignal) => Promise<unknown>,
  ): Promise<PublishReport> {
    return withSignal(signal, async (inner) => {
      // Retrying a hung or full relay in the background would keep a finished command from exiting.
      let hasReturned = false;
      const written = new AbortController();
      const mayTakeIt = new Set(getUrls());

      const waitForRoom = async (url: string, ms: number, refusal: QuorateError): Promise<void> => {
        const { code, message } = refusal;
        mayTakeIt.delete(url);
        if (mayTakeIt.size === 0) logger.warn("relay_write_delayed", { code, message: `${message} Trying again.` });

        await pause(ms, AbortSignal.any([inner, written.signal])).catch(() => Promise.reject(refusal));
      };

      const writeTo = async (url: string): Promise<void> => {
        try {
          await withRetries(attempts, inner, () => write(url, inner), {
            isHopeless: () => hasReturned && isUnresponsive(url),
            wait: (ms, error) => (NO_ROOM.test(error.code) ? waitForRoom(url, ms, error) : pause(ms, inner)),
            logger,
          });
          written.abort();
        } catch (error) {
          mayTakeIt.delete(url);
          throw error;
        }
      };

      const outcomes = await gather(inner, writeTo, getGraceMs);
      hasReturned = true;
      inner.throwIfAborted();

      const accepted = outcomes.filter(({ error }) => error === undefined).map(({ url }) => url);
      const failed = outcomes.flatMap(({ url, error }) => (error === undefined ? [] : [{ url, error }]));
      if (accepted.length === 0) throw publishFailed(what, failed);

      for (const { url, error } of failed) logger.warn("relay_write_failed", { relay: url, what, code: error.code });
      return { accepted, failed };
    });
  }

  return { withSignal, probeAll, askAll, askAny, writeAll };
}

function createHealthRecords(): (url: string) => ServerHealth {
  const records = new Map<string, ServerHealth>();
  return (url) => {
    const health = records.get(url) ?? new ServerHealth();
    records.set(url, health);
    return health;
  };
}

function slow(url: string): QuorateError {
  return new RetryableError(
    "RELAY_SLOW",
    `The relay ${new URL(url).host} is much slower than another one. It may still answer.`,
  );
}

function publishFailed(what: string, failed: PublishReport["failed"]): QuorateError {
  const errors = failed.map(({ error }) => error);
  const Class = errors.some((error) => error instanceof RetryableError) ? RetryableError : FatalError;
  const why = errors.map((error) => error.message).join(" ");
  return new Class("RELAY_PUBLISH_FAILED", `${what} wasn't accepted by any relay. ${why}`, {
    cause: new AggregateError(errors),
    docsPath: "operate/servers.md#run-a-relay",
    details: { codes: errors.map((error) => error.code).join(",") },
  });
}
