import { Pulse, type QuorateError } from "@quorate/core/internal";
import { relayError } from "../errors.ts";
import { startProgressTimer } from "./progress.ts";
import { noneAnswered } from "./topic.ts";
import { asQuorateError } from "./transport.ts";

/** Asks one relay, and reports each chunk of its response. */
export type Download<T> = (url: string, signal: AbortSignal, onBytes: (count: number) => void) => Promise<T>;

type HedgeOptions = {
  readonly signal: AbortSignal;
  /** How long a transfer may stay below the rate before the next relay is asked as well. */
  readonly delayMs: number;
  /** In bytes per millisecond. */
  readonly getMinRate: () => number;
};

type Transfer = { readonly url: string; readonly stop: AbortController; received: number; sinceHedge: number };

/** After this much, a transfer is under way, and those behind it only take its bandwidth. */
const LEAD_BYTES = 16_384;

/** Tries relays in order, starting the next one as soon as the last fails or makes no progress. */
export async function hedgeRequests<T>(
  cid: string,
  urls: readonly string[],
  { signal, delayMs, getMinRate }: HedgeOptions,
  download: Download<T>,
): Promise<T> {
  const waiting = [...urls];
  const running = new Set<Transfer>();
  const errors: QuorateError[] = [];
  const changed = new Pulse();
  let found: { readonly value: T } | undefined;

  function startNext(): void {
    progress.restart();
    const url = waiting.shift();
    if (url === undefined) return;

    for (const other of running) other.sinceHedge = 0;
    const transfer = { url, stop: new AbortController(), received: 0, sinceHedge: 0 };
    running.add(transfer);
    void run(transfer);
  }

  async function run(transfer: Transfer): Promise<void> {
    try {
      found = { value: await download(transfer.url, transfer.stop.signal, (count) => advance(transfer, count)) };
    } catch (error) {
      if (!running.delete(transfer)) return;
      errors.push(asQuorateError(error));
      startNext();
    }
    changed.fire();
  }

  function advance(transfer: Transfer, count: number): void {
    progress.count(count);
    transfer.received += count;
    transfer.sinceHedge += count;
    if (transfer.sinceHedge < LEAD_BYTES || !running.has(transfer)) return;

    // The leader may yet stall or lie, so the others can be asked again.
    for (const behind of [...running].filter(({ received }) => received < transfer.received)) {
      cancel(behind);
      waiting.push(behind.url);
    }
  }

  function cancel(transfer: Transfer): void {
    running.delete(transfer);
    transfer.stop.abort();
  }

  const progress = startProgressTimer(delayMs, getMinRate, startNext);
  try {
    startNext();
    while (found === undefined && running.size > 0 && !signal.aborted) await changed.wait(signal);
  } finally {
    progress.stop();
    for (const transfer of running) cancel(transfer);
  }

  signal.throwIfAborted();
  if (found === undefined) throw blockUnavailable(cid, errors);
  return found.value;
}

function blockUnavailable(cid: string, errors: readonly QuorateError[]): QuorateError {
  if (!errors.every((error) => error.details?.status === 404)) return noneAnswered(`The block ${cid}`, errors);
  return relayError(
    "BLOCK_NOT_FOUND",
    `No relay has the block ${cid}. It isn't uploaded yet, has expired, or was damaged.`,
    new AggregateError(errors),
  );
}
