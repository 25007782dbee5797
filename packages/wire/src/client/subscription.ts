import {
  type Clock,
  type Hex,
  isQuorateError,
  type Logger,
  type MarketDomain,
  pause,
  unixSeconds,
} from "@quorate/core/internal";
import type { Envelope } from "../envelope.ts";
import type { Cursor } from "../pages.ts";
import { type CheckedMessage, checkPage, readPage, type VerifiedMessages } from "./topic.ts";
import { getJitteredBackoffMs } from "./transport.ts";
import type { RelayCursors, SubscribeOptions, Subscription } from "./types.ts";
import { waitForMessage } from "./wait-for-message.ts";

/** What a subscription needs from its client. */
export type SubscriptionContext = {
  readonly getUrls: () => readonly string[];
  /** Whether the relays never change. */
  readonly isFixed: boolean;
  readonly domain: MarketDomain;
  readonly fetch: typeof fetch;
  readonly clock: Clock;
  readonly logger: Logger;
  readonly signal: AbortSignal | undefined;
  readonly timeoutMs: number;
  readonly waitMs: number;
  readonly isQuiet?: boolean | undefined;
  /** Shared with whatever else the client reads. */
  readonly verified: VerifiedMessages;
};

/** Digests remembered per relay, so that a flood evicts only that relay's entries. */
const MAX_REMEMBERED = 20_000;

/** An empty response faster than this means that the relay didn't long-poll. */
const INSTANT_MS = 250;

/** How often a subscription looks for added and removed relays. */
const URLS_POLL_MS = 1_000;

/** How long to use only long polls after an event stream has failed. */
const STREAM_RETRY_MS = 600_000;

const MIN_BACKOFF_MS = 250;
const MAX_BACKOFF_MS = 30_000;

/** One relay's new messages, waiting for the consumer. */
type Batch = {
  readonly url: string;
  readonly messages: readonly CheckedMessage[];
  readonly cursor: Cursor;
  readonly taken: () => void;
};

class SeenDigests {
  readonly #digests = new Set<Hex>();

  has(digest: Hex): boolean {
    return this.#digests.has(digest);
  }

  add(digest: Hex): void {
    this.#digests.add(digest);
    if (this.#digests.size <= MAX_REMEMBERED) return;
    for (const oldest of this.#digests) {
      this.#digests.delete(oldest);
      break;
    }
  }
}

/**
 * Follows a topic on all relays. Each has its own reader that buffers at most one page, so a relay that floods, hangs
 * or lies slows only itself.
 */
export function createSubscription(
  context: SubscriptionContext,
  topic: Hex,
  options: SubscribeOptions = {},
): Subscription {
  const cursors = new Map<string, Cursor>();
  for (const url of context.getUrls()) {
    const cursor = options.after?.[url];
    if (cursor !== undefined) cursors.set(url, cursor);
  }
  let started = false;
  return {
    cursors: (): RelayCursors => Object.fromEntries(cursors),
    [Symbol.asyncIterator]: () => {
      if (started) throw new TypeError("a subscription can only be iterated once. Call subscribe again");
      started = true;
      return follow({ ...context, isQuiet: options.isQuiet }, topic, options.signal, cursors);
    },
  };
}

async function* follow(
  context: SubscriptionContext,
  topic: Hex,
  signal: AbortSignal | undefined,
  cursors: Map<string, Cursor>,
): AsyncGenerator<Envelope, void, undefined> {
  const stop = new AbortController();
  const onAbort = (): void => stop.abort();
  const outer = [signal, context.signal].filter((one) => one !== undefined);
  for (const one of outer) {
    if (one.aborted) return;
    one.addEventListener("abort", onAbort, { once: true });
  }

  const readers = new Map<string, AbortController>();
  const yielded = new Map<string, SeenDigests>();
  const batches: Batch[] = [];
  let wake = (): void => {};
  let defect: unknown;

  const startReader = (url: string): void => {
    const reader = new AbortController();
    readers.set(url, reader);
    if (!yielded.has(url)) yielded.set(url, new SeenDigests());

    const offer = (offered: Pick<Batch, "messages" | "cursor">): Promise<void> =>
      new Promise((taken) => {
        batches.push({ url, ...offered, taken });
        wake();
      });
    // A reader returns only when stopped. Anything else is a bug that must surface.
    readRelay(context, url, topic, cursors.get(url), new SeenDigests(), reader.signal, offer).catch((error) => {
      defect = error;
      wake();
    });
  };
  const updateReaders = (urls = context.getUrls()): void => {
    for (const url of urls) if (!readers.has(url)) startReader(url);
    for (const [url, reader] of readers) {
      if (urls.includes(url)) continue;
      reader.abort();
      readers.delete(url);
    }
  };

  const timer = context.isFixed ? undefined : setInterval(() => wake(), URLS_POLL_MS);
  stop.signal.addEventListener("abort", () => {
    clearInterval(timer);
    updateReaders([]);
    wake();
  });

  try {
    while (!stop.signal.aborted) {
      updateReaders();
      if (defect !== undefined) throw defect;
      const batch = batches.shift();
      if (batch === undefined) {
        await new Promise<void>((resolve) => {
          wake = resolve;
          if (stop.signal.aborted || batches.length > 0 || defect !== undefined) resolve();
        });
        continue;
      }
      for (const { digest, envelope } of batch.messages) {
        if ([...yielded.values()].some((memory) => memory.has(digest))) continue;
        yielded.get(batch.url)?.add(digest);
        yield envelope;
        if (stop.signal.aborted) return;
      }
      cursors.set(batch.url, batch.cursor);
      batch.taken();
    }
  } finally {
    stop.abort();
    for (const one of outer) one.removeEventListener("abort", onAbort);
    for (const batch of batches) batch.taken();
  }
}

async function readRelay(
  context: SubscriptionContext,
  url: string,
  topic: Hex,
  start: Cursor | undefined,
  own: SeenDigests,
  signal: AbortSignal,
  offer: (batch: { messages: readonly CheckedMessage[]; cursor: Cursor }) => Promise<void>,
): Promise<void> {
  const logger = context.logger.child({ relay: url });
  let cursor = start;
  let fruitless = 0;
  let streamFrom = 0;
  while (!signal.aborted) {
    try {
      const startedAt = performance.now();
      const page = await readPage({
        fetch: context.fetch,
        url,
        topic,
        after: cursor,
        waitMs: context.waitMs,
        timeoutMs: context.timeoutMs,
        signal,
      });
      const nowS = unixSeconds(context.clock);
      const { messages, lies } = await checkPage(page, topic, context.domain, nowS, context.verified);
      const fresh = messages.filter(({ digest }) => !own.has(digest));
      for (const { digest } of fresh) own.add(digest);
      if (lies > 0) logger.warn("relay_lied", { topic, messages: lies });
      const moved = page.cursor !== cursor;
      cursor = page.cursor;
      if (fresh.length > 0 || moved) await offer({ messages: fresh, cursor });
      const waited = page.messages.length === 0 && performance.now() - startedAt >= INSTANT_MS;
      if (lies > 0) fruitless++;
      else if (waited || fresh.length > 0) fruitless = 0;
      // The page had only messages for others. Continue, but slowly enough that endless such pages cause no load.
      else fruitless = moved ? 1 : fruitless + 1;

      if (waited && context.isQuiet === true && performance.now() >= streamFrom) {
        const hasWorked = await waitForMessage({ fetch: context.fetch, url, topic, after: cursor, signal });
        if (!hasWorked) streamFrom = performance.now() + STREAM_RETRY_MS;
      }
    } catch (error) {
      if (signal.aborted) return;
      if (!isQuorateError(error)) throw error;
      fruitless++;
      if (fruitless === 1) logger.warn("relay_failed", { topic, code: error.code, message: error.message });
    }
    if (fruitless > 0) {
      try {
        await pause(getJitteredBackoffMs(fruitless, MIN_BACKOFF_MS, MAX_BACKOFF_MS), signal);
      } catch {
        return;
      }
    }
  }
}
