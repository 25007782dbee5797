import {
  type Address,
  checkOptions,
  FatalError,
  type Hex,
  isQuorateError,
  type OptionNames,
  RetryableError,
  silentLogger,
  systemClock,
  unixSeconds,
} from "@quorate/core/internal";
import { type Envelope, encodeEnvelope } from "../envelope.ts";
import { relayError } from "../errors.ts";
import { MAX_MESSAGE_BYTES, MAX_PROFILE_BYTES } from "../limits.ts";
import { relayInfoSchema } from "../pages.ts";
import { encodePresence, encodeProfile, type ProfileRecord } from "../profile.ts";
import { encodeTerms, type TermsStatement } from "../provider-terms.ts";
import { routes, routeUrl } from "../routes.ts";
import { createBlockCalls } from "./blocks.ts";
import { watchClocks } from "./clocks.ts";
import { createFanOut } from "./fan-out.ts";
import {
  keepConfirmed,
  newestRecords,
  newestTerms,
  readProfile,
  readProfiles,
  readTermsList,
  type SignedRecord,
} from "./profiles.ts";
import { createSubscription } from "./subscription.ts";
import { noneAnswered, readTopic, VerifiedMessages } from "./topic.ts";
import { badResponse, exchangeBytes, parseJson, withRetries } from "./transport.ts";
import type {
  CallOptions,
  RelayClient,
  RelayClientOptions,
  RelayState,
  SubscribeOptions,
  Subscription,
} from "./types.ts";

/** Maximum relays per client. */
const MAX_RELAYS = 16;

/** Anyone can post to a topic, so one relay's messages say nothing about the others'. */
const neverSufficient = (): boolean => false;
const hasEntries = ({ size }: ReadonlyMap<string, unknown>): boolean => size > 0;
const hasProfiles = (records: readonly SignedRecord[]): boolean => records.length > 0;
const hasProfile = (record: SignedRecord | undefined): boolean => record !== undefined;

const RELAY_CLIENT_OPTIONS: OptionNames<RelayClientOptions> = {
  urls: true,
  getUrls: true,
  domain: true,
  confirmAgents: true,
  fetch: true,
  clock: true,
  logger: true,
  signal: true,
  timeoutMs: true,
  attempts: true,
  graceMs: true,
  waitMs: true,
};

/**
 * Creates a client for several untrusted relays. It writes to all, reads from all, verifies everything, and limits the
 * size and duration of every response. One relay that lies, hangs or floods doesn't affect the others.
 *
 * @throws FatalError `INVALID_RELAY_URL` for a URL that isn't HTTP or HTTPS, or unless there are 1 to 16 URLs.
 */
export function createRelayClient(options: RelayClientOptions): RelayClient {
  checkOptions("createRelayClient", options, RELAY_CLIENT_OPTIONS);
  const initial = parseUrls(options.urls);
  const getUrls = (): readonly string[] => (options.getUrls === undefined ? initial : parseUrls(options.getUrls()));
  const isFixed = options.getUrls === undefined;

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
  const sharesHealth = (options.fetch ?? options.timeoutMs ?? options.graceMs) === undefined;
  const fanOut = createFanOut({ sharesHealth, getUrls, logger, timeoutMs, attempts, graceMs, signal: options.signal });
  const { withSignal, probeAll, askAll, writeAll } = fanOut;

  function send(method: "POST" | "PUT", url: string, json: string, signal: AbortSignal): Promise<unknown> {
    const headers = { "content-type": "application/json", accept: "application/json" };
    return exchangeBytes(fetch_, { url, method, headers, body: json, signal, timeoutMs, maxBytes: MAX_MESSAGE_BYTES });
  }

  /** It runs after the relays have answered, so that a slow chain doesn't count against them. */
  async function mergeRecords(lists: readonly (readonly SignedRecord[])[]): Promise<readonly ProfileRecord[]> {
    return newestRecords(await Promise.all(lists.map((list) => keepConfirmed(list, options.confirmAgents))), domain);
  }

  return {
    get urls() {
      return getUrls();
    },
    domain,
    clockBehindS: clocks.behindS,
    ...createBlockCalls(fanOut, fetch_, { timeoutMs, domain, clock }),

    publish: async (envelope, options: CallOptions = {}) => {
      checkOptions("publish", options, { signal: true });
      const { signal } = options;
      const json = JSON.stringify(encodeEnvelope(envelope));
      assertSize(json, MAX_MESSAGE_BYTES, "INVALID_MESSAGE", "message");
      return writeAll(`The ${envelope.kind} message`, signal, (url, inner) =>
        send("POST", routeUrl(url, routes.postMessage), json, inner),
      );
    },

    subscribe: (topic: Hex, subscribeOptions: SubscribeOptions = {}): Subscription => {
      checkOptions("subscribe", subscribeOptions, { signal: true, after: true, isQuiet: "boolean" });
      return createSubscription(
        { getUrls, isFixed, domain, fetch: fetch_, clock, logger, signal: options.signal, timeoutMs, waitMs, verified },
        topic,
        subscribeOptions,
      );
    },

    list: async (topic, options = {}) => {
      checkOptions("list", options, { signal: true, cursors: true });
      const { signal, cursors } = options;
      return withSignal(signal, async (inner) => {
        const { values, errors } = await askAll(inner, neverSufficient, (url) =>
          withDeadline(fetch_, inner, timeoutMs, async (limited) => {
            const request = { url, topic, after: cursors?.get(url), timeoutMs, ...limited };
            return { url, ...(await readTopic(request, domain, unixSeconds(clock), verified)) };
          }),
        );
        if (values.length === 0) throw noneAnswered(`The topic ${topic}`, errors);
        for (const { url, cursor } of values) if (cursor !== undefined) cursors?.set(url, cursor);

        const merged = new Map<Hex, Envelope>(values.flatMap(({ found }) => [...found]));
        return [...merged]
          .sort(([a, first], [b, second]) => first.createdAt - second.createdAt || (a < b ? -1 : 1))
          .map(([, envelope]) => envelope);
      });
    },

    putProfile: async (profile, options: CallOptions = {}) => {
      checkOptions("putProfile", options, { signal: true });
      const { signal } = options;
      const json = JSON.stringify(encodeProfile(profile));
      assertSize(json, MAX_PROFILE_BYTES, "INVALID_PROFILE", "profile");
      return writeAll("The profile", signal, (url, inner) =>
        send("PUT", routeUrl(url, routes.putProfile, { provider: profile.provider }), json, inner),
      );
    },

    putPresence: async (presence, options: CallOptions = {}) => {
      checkOptions("putPresence", options, { signal: true });
      const { signal } = options;
      const json = JSON.stringify(encodePresence(presence));
      return writeAll("The sign of life", signal, (url, inner) =>
        send("PUT", routeUrl(url, routes.putPresence, { provider: presence.provider }), json, inner),
      );
    },

    putTerms: async (statement, options: CallOptions = {}) => {
      checkOptions("putTerms", options, { signal: true });
      const { signal } = options;
      const json = JSON.stringify(encodeTerms(statement));
      assertSize(json, MAX_PROFILE_BYTES, "INVALID_PROFILE", "statement of terms");
      return writeAll("The terms", signal, async (url, inner) => {
        await send("PUT", routeUrl(url, routes.putTerms, { provider: statement.provider }), json, inner);
      });
    },

    listTerms: async (records, options: CallOptions = {}) => {
      checkOptions("listTerms", options, { signal: true });
      const { signal } = options;
      return withSignal(signal, async (inner) => {
        const nowS = unixSeconds(clock);
        const { values, errors } = await askAll<ReadonlyMap<string, TermsStatement>>(inner, hasEntries, (url) =>
          withDeadline(fetch_, inner, 2 * timeoutMs, (limited) =>
            readTermsList({ url, domain, nowS, timeoutMs, ...limited }),
          ),
        );
        if (values.length === 0) throw noneAnswered("The terms", errors);
        return newestTerms(values, records, domain);
      });
    },

    listProfiles: async (options: CallOptions = {}) => {
      checkOptions("listProfiles", options, { signal: true });
      const { signal } = options;
      return withSignal(signal, async (inner) => {
        const nowS = unixSeconds(clock);
        const { values, errors } = await askAll(inner, hasProfiles, (url) =>
          withDeadline(fetch_, inner, 2 * timeoutMs, (limited) =>
            readProfiles({ url, domain, nowS, timeoutMs, ...limited }),
          ),
        );
        if (values.length === 0) throw noneAnswered("The profiles", errors);
        return mergeRecords(values);
      });
    },

    getProfile: async (provider: Address, options: CallOptions = {}) => {
      checkOptions("getProfile", options, { signal: true });
      const { signal } = options;
      return withSignal(signal, async (inner) => {
        const nowS = unixSeconds(clock);
        const { values, errors } = await askAll(inner, hasProfile, async (url) => {
          try {
            return await withDeadline(fetch_, inner, timeoutMs, (limited) =>
              withRetries(
                attempts,
                AbortSignal.any([inner, AbortSignal.timeout(timeoutMs)]),
                () => readProfile({ url, domain, nowS, timeoutMs, ...limited }, provider),
                { logger },
              ),
            );
          } catch (error) {
            if (isQuorateError(error, "PROFILE_NOT_FOUND")) return undefined;
            throw error;
          }
        });
        if (values.length === 0) throw noneAnswered(`The profile of ${provider}`, errors);

        return (await mergeRecords(values.map((record) => (record === undefined ? [] : [record]))))[0];
      });
    },

    status: async (options = {}) => {
      checkOptions("status", options, { signal: true, sender: true });
      const { signal, sender } = options;
      return withSignal(signal, async (inner) => {
        const readInfo = async (url: string) => {
          const target = routeUrl(url, routes.getInfo, {}, { sender });
          const headers = { accept: "application/json" };
          const exchange = { url: target, method: "GET" as const, headers, signal: inner, timeoutMs, maxBytes: 65_536 };
          const info = relayInfoSchema.safeParse(parseJson(await exchangeBytes(fetch_, exchange), target));
          if (!info.success) throw badResponse(target, "it doesn't describe a relay", info.error);
          return info.data;
        };

        const outcomes = await probeAll(inner, readInfo);
        return outcomes.map(
          ({ url, value, error }): RelayState => (error === undefined ? { url, info: value } : { url, error }),
        );
      });
    },
  };
}

function parseUrls(texts: readonly string[]): readonly string[] {
  const urls = [...new Set(texts.map(normalizeUrl))];
  if (urls.length > 0 && urls.length <= MAX_RELAYS) return urls;
  throw new FatalError("INVALID_RELAY_URL", `A client needs 1 to ${MAX_RELAYS} relays, but got ${urls.length}.`);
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

/** Runs a call that may take several exchanges. One that is under way may finish, but none begins after the deadline. */
async function withDeadline<T>(
  fetch_: typeof fetch,
  signal: AbortSignal,
  deadlineMs: number,
  call: (limited: { readonly fetch: typeof fetch; readonly signal: AbortSignal }) => Promise<T>,
): Promise<T> {
  const controller = new AbortController();
  const onAbort = (): void => controller.abort(signal.reason);
  signal.addEventListener("abort", onAbort, { once: true });

  const dueAt = performance.now() + deadlineMs;
  const fetchInTime: typeof fetch = (input, init) => {
    if (performance.now() < dueAt) return fetch_(input, init);
    controller.abort(new RetryableError("RELAY_TIMEOUT", `A relay did not finish within ${deadlineMs} ms.`));
    throw controller.signal.reason;
  };

  try {
    return await call({ fetch: fetchInTime, signal: controller.signal });
  } finally {
    signal.removeEventListener("abort", onAbort);
  }
}
