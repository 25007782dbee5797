// Spreads a call over several relays, and remembers which of them are healthy.
import { FatalError, type Logger, pause, type QuorateError, RetryableError } from "@quorate/core";
import { hedgeRequests } from "./hedge.ts";
import { asQuorateError, withRetries } from "./transport.ts";
import type { PublishReport } from "./types.ts";

/** One relay's outcome of a call. */
type Outcome<T> = { readonly url: string; readonly value?: T; readonly error?: QuorateError };

type FanOutOptions = {
  readonly urls: readonly string[];
  readonly logger: Logger;
  readonly timeoutMs: number;
  readonly attempts: number;
  readonly graceMs: number;
  /** Ends every call. */
  readonly signal: AbortSignal | undefined;
};

/** The ways to call a client's relays. */
export type FanOut = {
  /** Runs a call under the caller's and the client's signal. */
  withSignal<T>(signal: AbortSignal | undefined, call: (signal: AbortSignal) => Promise<T>): Promise<T>;
  /** Calls one relay, and records its health. It never rejects. */
  attempt<T>(url: string, call: (url: string) => Promise<T>): Promise<Outcome<T>>;
  /** Queries every relay, but waits for unresponsive ones only if no other responds. It rejects only on abort. */
  askAll<T>(
    signal: AbortSignal,
    call: (url: string) => Promise<T>,
  ): Promise<{ values: readonly T[]; errors: readonly QuorateError[] }>;
  /** Asks about a block until one relay has it. */
  askAny<T>(
    cid: string,
    signal: AbortSignal | undefined,
    ask: (url: string, cid: string, signal: AbortSignal) => Promise<T>,
  ): Promise<T>;
  /** Writes to every relay. Once one accepts, the others get only a grace period. */
  writeAll(
    what: string,
    signal: AbortSignal | undefined,
    write: (url: string, signal: AbortSignal) => Promise<unknown>,
  ): Promise<PublishReport>;
};

/** Creates the fan-out of one client. */
export function createFanOut(options: FanOutOptions): FanOut {
  const { urls, logger, timeoutMs, attempts, graceMs } = options;
  /** Consecutive failures per relay. Blocks are requested from healthy relays first. */
  const failures = new Map<string, number>(urls.map((url) => [url, 0]));
  /** Relays that timed out and haven't responded since. */
  const silent = new Set<string>();

  function recordHealth<T>(url: string, startedAt: number, outcome: Outcome<T>): Outcome<T> {
    const isAnswer = outcome.error === undefined || outcome.error.details?.status === 404;
    failures.set(url, isAnswer ? 0 : (failures.get(url) ?? 0) + 1);
    if (isAnswer) silent.delete(url);
    // Timers may fire a little early.
    else if (performance.now() - startedAt > 0.9 * timeoutMs) silent.add(url);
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

  async function askAll<T>(
    signal: AbortSignal,
    call: (url: string) => Promise<T>,
  ): Promise<{ values: readonly T[]; errors: readonly QuorateError[] }> {
    const asked = urls.map((url) => ({ isSilent: silent.has(url), outcome: attempt(url, call) }));
    let outcomes = await Promise.all(asked.filter(({ isSilent }) => !isSilent).map(({ outcome }) => outcome));
    if (outcomes.every(({ error }) => error !== undefined))
      outcomes = await Promise.all(asked.map(({ outcome }) => outcome));

    signal.throwIfAborted();
    return {
      values: outcomes.flatMap((outcome) => (outcome.error === undefined ? [outcome.value as T] : [])),
      errors: outcomes.flatMap(({ error }) => error ?? []),
    };
  }

  async function attempt<T>(url: string, call: (url: string) => Promise<T>): Promise<Outcome<T>> {
    const startedAt = performance.now();
    try {
      return recordHealth(url, startedAt, { url, value: await call(url) });
    } catch (error) {
      return recordHealth(url, startedAt, { url, error: asQuorateError(error) });
    }
  }

  function askAny<T>(
    cid: string,
    signal: AbortSignal | undefined,
    ask: (url: string, cid: string, signal: AbortSignal) => Promise<T>,
  ): Promise<T> {
    const order = [...urls].sort((a, b) => (failures.get(a) ?? 0) - (failures.get(b) ?? 0));
    return withSignal(signal, (inner) =>
      hedgeRequests(cid, order, inner, async (url, limited) => {
        const outcome = await attempt(url, () => withRetries(attempts, limited, () => ask(url, cid, limited)));
        if (outcome.error !== undefined) throw outcome.error;
        return outcome.value as T;
      }),
    );
  }

  async function writeAll(
    what: string,
    signal: AbortSignal | undefined,
    write: (url: string, signal: AbortSignal) => Promise<unknown>,
  ): Promise<PublishReport> {
    return withSignal(signal, async (inner) => {
      const settled = new Map<string, Outcome<unknown>>();
      let first = (): void => {};
      const oneAccepted = new Promise<void>((resolve) => {
        first = resolve;
      });
      const writes = urls.map(async (url) => {
        const outcome = await attempt(url, () => withRetries(attempts, inner, () => write(url, inner)));
        settled.set(url, outcome);
        if (outcome.error === undefined) first();
      });

      const grace = new AbortController();
      await Promise.race([
        Promise.all(writes),
        oneAccepted.then(() => pause(graceMs, grace.signal)).catch(() => {}),
      ]).finally(() => grace.abort());
      inner.throwIfAborted();

      const accepted = urls.filter((url) => settled.has(url) && settled.get(url)?.error === undefined);
      const failed = urls.flatMap((url) => {
        const error = settled.has(url) ? settled.get(url)?.error : slow(url, graceMs);
        return error === undefined ? [] : [{ url, error }];
      });
      for (const { url, error } of failed) logger.warn("relay_write_failed", { relay: url, what, code: error.code });

      if (accepted.length > 0) return { accepted, failed };
      throw publishFailed(what, failed);
    });
  }

  return { withSignal, attempt, askAll, askAny, writeAll };
}

function slow(url: string, graceMs: number): QuorateError {
  return new RetryableError(
    "RELAY_SLOW",
    `The relay ${new URL(url).host} hadn't answered ${graceMs} ms after another one accepted. It may still answer.`,
  );
}

function publishFailed(what: string, failed: PublishReport["failed"]): QuorateError {
  const errors = failed.map(({ error }) => error);
  const Class = errors.some((error) => error instanceof RetryableError) ? RetryableError : FatalError;
  const why = errors.map((error) => error.message).join(" ");
  return new Class("RELAY_PUBLISH_FAILED", `${what} wasn't accepted by any relay. ${why}`, {
    cause: new AggregateError(errors),
    docsPath: "operate/relay.md",
    details: { codes: errors.map((error) => error.code).join(",") },
  });
}
