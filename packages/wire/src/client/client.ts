import {
  type Address,
  FatalError,
  type Hex,
  isQuorateError,
  MAX_BLOCK_BYTES,
  pause,
  type QuorateError,
  RetryableError,
  silentLogger,
  systemClock,
  unixSeconds,
  verifyBlockAsync,
} from "@quorate/core";
import { type Envelope, encodeEnvelope } from "../envelope.ts";
import { relayError } from "../errors.ts";
import { MAX_MESSAGE_BYTES, MAX_PROFILE_BYTES } from "../limits.ts";
import { blockStateSchema, relayInfoSchema } from "../pages.ts";
import { encodePresence, encodeProfile, type ProfileRecord } from "../profile.ts";
import { encodeTerms } from "../provider-terms.ts";
import { routes, routeUrl } from "../routes.ts";
import { watchClocks } from "./clocks.ts";
import { hedgeRequests } from "./hedge.ts";
import { isMissingRoute, newestRecords, newestTerms, readProfile, readProfiles, readTermsList } from "./profiles.ts";
import { createSubscription } from "./subscription.ts";
import { noneAnswered, readTopic, VerifiedMessages } from "./topic.ts";
import { asQuorateError, badResponse, exchangeBytes, parseJson, withRetries } from "./transport.ts";
import type {
  CallOptions,
  PublishReport,
  PutBlockOptions,
  RelayClient,
  RelayClientOptions,
  RelayState,
  SubscribeOptions,
  Subscription,
} from "./types.ts";

/** Maximum relays per client. */
const MAX_RELAYS = 16;

/** One relay's outcome of a call. */
type Outcome<T> = { readonly url: string; readonly value?: T; readonly error?: QuorateError };

/**
 * Creates a client for several untrusted relays. It writes to all, reads from all, verifies everything, and limits the
 * size and duration of every response. One relay that lies, hangs or floods doesn't affect the others.
 *
 * @throws FatalError `INVALID_RELAY_URL` for a URL that isn't HTTP or HTTPS, or unless there are 1 to 16 URLs.
 */
export function createRelayClient(options: RelayClientOptions): RelayClient {
  const urls = [...new Set(options.urls.map(normalizeUrl))];
  if (urls.length === 0 || urls.length > MAX_RELAYS) {
    throw new FatalError("INVALID_RELAY_URL", `A client needs 1 to ${MAX_RELAYS} relays, but got ${urls.length}.`);
  }
  const {
    domain,
    fetch: given = (input, init) => globalThis.fetch(input, init),
    clock = systemClock,
    logger = silentLogger,
    timeoutMs = 10_000,
    attempts = 3,
    graceMs = 3_000,
    waitMs = 20_000,
  } = options;
  const clocks = watchClocks(given, clock);
  const fetch_ = clocks.fetch;
  const verified = new VerifiedMessages();
  /** Consecutive failures per relay. Blocks are requested from healthy relays first. */
  const failures = new Map<string, number>(urls.map((url) => [url, 0]));
  /** Relays that timed out and haven't responded since. */
  const silent = new Set<string>();

  function note<T>(url: string, startedAt: number, outcome: Outcome<T>): Outcome<T> {
    const isAnswer = outcome.error === undefined || outcome.error.details?.status === 404;
    failures.set(url, isAnswer ? 0 : (failures.get(url) ?? 0) + 1);
    if (isAnswer) silent.delete(url);
    // Timers may fire a little early.
    else if (performance.now() - startedAt > 0.9 * timeoutMs) silent.add(url);
    return outcome;
  }

  /** Runs a call under the caller's and the client's signal. */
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

  /** Queries every relay, but waits for unresponsive ones only if no other responds. It rejects only on abort. */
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
      return note(url, startedAt, { url, value: await call(url) });
    } catch (error) {
      return note(url, startedAt, { url, error: asQuorateError(error) });
    }
  }

  /** Asks about a block until one relay has it. */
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

  /** Writes to every relay. Once one accepts, the others get only a grace period. */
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

  function send(method: "POST" | "PUT", url: string, json: string, signal: AbortSignal): Promise<unknown> {
    const headers = { "content-type": "application/json", accept: "application/json" };
    return exchangeBytes(fetch_, { url, method, headers, body: json, signal, timeoutMs, maxBytes: MAX_MESSAGE_BYTES });
  }

  async function fetchBlock(url: string, cid: string, signal: AbortSignal): Promise<Uint8Array> {
    const target = routeUrl(url, routes.getBlock, { cid }, { format: "raw" });
    const bytes = await exchangeBytes(fetch_, {
      url: target,
      method: "GET",
      headers: { accept: "application/vnd.ipld.raw" },
      signal,
      timeoutMs,
      maxBytes: MAX_BLOCK_BYTES,
    });
    if (!(await verifyBlockAsync(cid, bytes))) throw badResponse(target, "its bytes don't match the CID");
    return bytes;
  }

  /** Returns a block's expiry at a relay in Unix seconds, or 0 if it's missing or unknown. */
  async function getBlockExpiry(url: string, cid: string, signal: AbortSignal): Promise<number> {
    const target = routeUrl(url, routes.getBlockState, { cid });
    const headers = { accept: "application/json" };
    try {
      const exchange = { url: target, method: "GET" as const, headers, signal, timeoutMs, maxBytes: MAX_MESSAGE_BYTES };
      return blockStateSchema.parse(parseJson(await exchangeBytes(fetch_, exchange), target)).expiry;
    } catch {
      signal.throwIfAborted();
      return 0;
    }
  }

  return {
    urls,
    domain,
    clockBehindS: clocks.behindS,

    publish: async (envelope, { signal }: CallOptions = {}) => {
      const json = JSON.stringify(encodeEnvelope(envelope));
      assertSize(json, MAX_MESSAGE_BYTES, "INVALID_MESSAGE", "message");
      return writeAll(`The ${envelope.kind} message`, signal, (url, inner) =>
        send("POST", routeUrl(url, routes.postMessage), json, inner),
      );
    },

    subscribe: (topic: Hex, subscribeOptions: SubscribeOptions = {}): Subscription =>
      createSubscription(
        { urls, domain, fetch: fetch_, clock, logger, signal: options.signal, timeoutMs, waitMs, verified },
        topic,
        subscribeOptions,
      ),

    list: (topic, { signal }: CallOptions = {}) =>
      withSignal(signal, async (inner) => {
        const { values, errors } = await askAll(inner, (url) =>
          withDeadline(inner, timeoutMs, (limited) =>
            readTopic({ fetch: fetch_, url, topic, timeoutMs, signal: limited }, domain, unixSeconds(clock), verified),
          ),
        );
        if (values.length === 0) throw noneAnswered(`The topic ${topic}`, errors);
        const merged = new Map<Hex, Envelope>(values.flatMap((found) => [...found]));
        return [...merged]
          .sort(([a, first], [b, second]) => first.createdAt - second.createdAt || (a < b ? -1 : 1))
          .map(([, envelope]) => envelope);
      }),

    putBlock: async (cid, bytes, { signal, until }: PutBlockOptions = {}) => {
      if (!(await verifyBlockAsync(cid, bytes))) {
        throw relayError("BLOCK_MISMATCH", `The bytes don't match ${cid.slice(0, 80)}, or are larger than 1 MiB.`);
      }
      // It's read when sent, so a page's main thread copies it once for all relays.
      const body = new Blob([new Uint8Array(bytes)]);
      return writeAll(`The block ${cid}`, signal, async (url, inner) => {
        if (until !== undefined && (await getBlockExpiry(url, cid, inner)) >= until) return;
        await exchangeBytes(fetch_, {
          url: routeUrl(url, routes.putBlock, { cid }),
          method: "PUT",
          headers: { "content-type": "application/vnd.ipld.raw", accept: "application/json" },
          body,
          signal: inner,
          timeoutMs: 3 * timeoutMs,
          maxBytes: MAX_MESSAGE_BYTES,
        });
      });
    },

    getBlock: (cid, { signal }: CallOptions = {}) => askAny(cid, signal, fetchBlock),

    checkBlock: (cid, { signal }: CallOptions = {}) =>
      askAny(cid, signal, async (...where) => {
        if ((await getBlockExpiry(...where)) === 0) await fetchBlock(...where);
      }),

    putProfile: async (profile, { signal }: CallOptions = {}) => {
      const json = JSON.stringify(encodeProfile(profile));
      assertSize(json, MAX_PROFILE_BYTES, "INVALID_PROFILE", "profile");
      return writeAll("The profile", signal, (url, inner) =>
        send("PUT", routeUrl(url, routes.putProfile, { provider: profile.provider }), json, inner),
      );
    },

    putPresence: async (presence, { signal }: CallOptions = {}) => {
      const json = JSON.stringify(encodePresence(presence));
      return writeAll("The sign of life", signal, (url, inner) =>
        send("PUT", routeUrl(url, routes.putPresence, { provider: presence.provider }), json, inner),
      );
    },

    putTerms: async (statement, { signal }: CallOptions = {}) => {
      const json = JSON.stringify(encodeTerms(statement));
      assertSize(json, MAX_PROFILE_BYTES, "INVALID_PROFILE", "statement of terms");
      return writeAll("The terms", signal, async (url, inner) => {
        try {
          await send("PUT", routeUrl(url, routes.putTerms, { provider: statement.provider }), json, inner);
        } catch (error) {
          if (!isMissingRoute(error)) throw error;
        }
      });
    },

    listTerms: (records, { signal }: CallOptions = {}) =>
      withSignal(signal, async (inner) => {
        const nowS = unixSeconds(clock);
        const { values, errors } = await askAll(inner, (url) =>
          withDeadline(inner, 2 * timeoutMs, (limited) =>
            readTermsList({ fetch: fetch_, url, domain, nowS, timeoutMs, signal: limited }),
          ),
        );
        if (values.length === 0) throw noneAnswered("The terms", errors);
        return newestTerms(values, records, domain);
      }),

    listProfiles: ({ signal }: CallOptions = {}) =>
      withSignal(signal, async (inner) => {
        const nowS = unixSeconds(clock);
        const { values, errors } = await askAll(inner, (url) =>
          withDeadline(inner, 2 * timeoutMs, (limited) =>
            readProfiles({ fetch: fetch_, url, domain, nowS, timeoutMs, signal: limited }),
          ),
        );
        if (values.length === 0) throw noneAnswered("The profiles", errors);
        return newestRecords(values, domain);
      }),

    getProfile: (provider: Address, { signal }: CallOptions = {}) =>
      withSignal(signal, async (inner) => {
        const nowS = unixSeconds(clock);
        const { values, errors } = await askAll(inner, async (url) => {
          try {
            return await withDeadline(inner, timeoutMs, (limited) =>
              withRetries(attempts, limited, () =>
                readProfile({ fetch: fetch_, url, domain, nowS, timeoutMs, signal: limited }, provider),
              ),
            );
          } catch (error) {
            if (isQuorateError(error, "PROFILE_NOT_FOUND")) return undefined;
            throw error;
          }
        });
        if (values.length === 0) throw noneAnswered(`The profile of ${provider}`, errors);
        const records = values.filter((record): record is ProfileRecord => record !== undefined);
        return (await newestRecords([records], domain))[0];
      }),

    status: ({ signal }: CallOptions = {}) =>
      withSignal(signal, async (inner) => {
        const readInfo = async (url: string) => {
          const target = routeUrl(url, routes.getInfo);
          const headers = { accept: "application/json" };
          const exchange = { url: target, method: "GET" as const, headers, signal: inner, timeoutMs, maxBytes: 65_536 };
          const info = relayInfoSchema.safeParse(parseJson(await exchangeBytes(fetch_, exchange), target));
          if (!info.success) throw badResponse(target, "it doesn't describe a relay", info.error);
          return info.data;
        };
        const outcomes = await Promise.all(urls.map((url) => attempt(url, readInfo)));
        inner.throwIfAborted();
        return outcomes.map(
          ({ url, value, error }): RelayState => (error === undefined ? { url, info: value } : { url, error }),
        );
      }),
  };
}

function normalizeUrl(text: string): string {
  const url = URL.canParse(text) ? new URL(text) : undefined;
  if (
    url === undefined ||
    (url.protocol !== "http:" && url.protocol !== "https:") ||
    url.search !== "" ||
    url.hash !== ""
  ) {
    throw new FatalError(
      "INVALID_RELAY_URL",
      `${text.slice(0, 200)} isn't a relay's base URL. Use http(s)://host[:port][/path].`,
    );
  }
  return url.href.replace(/\/+$/, "");
}

function assertSize(json: string, maxBytes: number, code: "INVALID_MESSAGE" | "INVALID_PROFILE", what: string): void {
  const size = new TextEncoder().encode(json).byteLength;
  if (size > maxBytes) throw relayError(code, `The ${what} has ${size} bytes as JSON, but the limit is ${maxBytes}.`);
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

/** Runs a call that may take several exchanges under one deadline. */
async function withDeadline<T>(
  signal: AbortSignal,
  deadlineMs: number,
  call: (signal: AbortSignal) => Promise<T>,
): Promise<T> {
  const controller = new AbortController();
  const onAbort = (): void => controller.abort(signal.reason);
  signal.addEventListener("abort", onAbort, { once: true });
  const timer = setTimeout(
    () => controller.abort(new RetryableError("RELAY_TIMEOUT", `A relay did not finish within ${deadlineMs} ms.`)),
    deadlineMs,
  );
  try {
    return await call(controller.signal);
  } finally {
    clearTimeout(timer);
    signal.removeEventListener("abort", onAbort);
  }
}
