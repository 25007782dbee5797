import type { Hex } from "@quorate/core/internal";
import { createConcurrencyLimiter } from "@quorate/service/internal";
import { relayError } from "@quorate/wire/internal";
import type { RelayLimits } from "./config.ts";

/** One reader's interest in a topic. */
export type Watch = {
  /** Waits until the topic may have changed since the last wait. Returns false on a timeout or when the relay closes. */
  wait(timeoutMs: number, signal: AbortSignal): Promise<boolean>;
  close(): void;
};

/** Readers that wait for messages: long polls and event streams. */
export type Streams = {
  /**
   * Takes a slot for a waiting reader, and returns a function that releases it.
   *
   * @throws RetryableError `TOO_MANY_STREAMS`
   */
  enter(source: string): () => void;
  /** Starts watching a topic. Call it before reading, so that no message slips in between the read and the wait. */
  watch(topic: Hex): Watch;
  /** The topics being watched. */
  listTopics(): readonly Hex[];
  /** Wakes the topics' readers in batches. Messages that arrive in the meantime are delivered together. */
  notify(topics: Iterable<Hex>): void;
  /** Wakes all readers, and lets no more wait. */
  close(): void;
  /** True once closed. */
  readonly closed: boolean;
  /** The current number of readers. */
  readonly size: number;
};

/** Readers woken before yielding. */
const WAKE_BATCH_SIZE = 64;

/** Delay per woken reader before the next wakeup. The actual work takes about a tenth of this. */
const PAUSE_MS = 0.25;

/** Creates the registry of waiting readers, with a total and a per-source limit. */
export function createStreams(limits: Pick<RelayLimits, "streams" | "streamsPerSource">): Streams {
  const places = createConcurrencyLimiter({ most: limits.streams, mostOfSource: limits.streamsPerSource });
  const waiting = new Map<Hex, Set<(rung: boolean) => void>>();
  /** Topics whose readers are being woken, and whether more messages have arrived since. */
  const waking = new Map<Hex, boolean>();
  let closed = false;

  async function wakeAll(topic: Hex): Promise<void> {
    do {
      waking.set(topic, false);
      const readers = [...(waiting.get(topic) ?? [])];
      for (let first = 0; first < readers.length; first += WAKE_BATCH_SIZE) {
        for (const wake of readers.slice(first, first + WAKE_BATCH_SIZE)) wake(true);
        await new Promise((resolve) => setImmediate(resolve));
      }
      if (readers.length >= WAKE_BATCH_SIZE)
        await new Promise((resolve) => setTimeout(resolve, readers.length * PAUSE_MS));
    } while (waking.get(topic) === true);
    waking.delete(topic);
  }

  return {
    enter: (source) => {
      const leave = places.take(source);
      if (leave !== undefined) return leave;
      throw relayError(
        "TOO_MANY_STREAMS",
        `Too many readers are waiting (${places.of(source)} from your address, ${places.size} in all). ` +
          "Ask without waiting, or use another relay.",
      );
    },
    watch(topic) {
      let hasChanged = false;
      let finish: ((rung: boolean) => void) | undefined;
      const wake = (rung: boolean): void => {
        if (finish === undefined) hasChanged ||= rung;
        else finish(rung);
      };
      const readers = waiting.get(topic) ?? new Set();
      waiting.set(topic, readers.add(wake));
      return {
        wait: (timeoutMs, signal) =>
          new Promise((resolve) => {
            if (closed || signal.aborted || timeoutMs <= 0) return resolve(false);
            const onAbort = (): void => wake(false);
            const timer = setTimeout(wake, timeoutMs, false);
            signal.addEventListener("abort", onAbort, { once: true });
            finish = (rung) => {
              clearTimeout(timer);
              signal.removeEventListener("abort", onAbort);
              [finish, hasChanged] = [undefined, false];
              resolve(rung);
            };
            if (hasChanged) finish(true);
          }),
        close() {
          if (readers.delete(wake) && readers.size === 0) waiting.delete(topic);
        },
      };
    },
    listTopics: () => [...waiting.keys()],
    notify: (topics) => {
      for (const topic of topics) {
        if (waking.has(topic)) waking.set(topic, true);
        else void wakeAll(topic);
      }
    },
    close: () => {
      closed = true;
      for (const set of [...waiting.values()]) for (const wake of [...set]) wake(false);
    },
    get closed() {
      return closed;
    },
    get size() {
      return places.size;
    },
  };
}
