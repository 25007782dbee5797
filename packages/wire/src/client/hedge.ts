import type { QuorateError } from "@quorate/core";
import { relayError } from "../errors.ts";
import { noneAnswered } from "./topic.ts";
import { asQuorateError } from "./transport.ts";

/** How long to wait for a relay before also asking the next one. */
const HEDGE_MS = 1_000;

/** Tries relays in order, starting the next one as soon as the last fails or is slow. */
export async function hedgeRequests<T>(
  cid: string,
  urls: readonly string[],
  signal: AbortSignal,
  fetchFrom: (url: string, signal: AbortSignal) => Promise<T>,
): Promise<T> {
  const losers = new AbortController();
  const onAbort = (): void => losers.abort(signal.reason);
  signal.addEventListener("abort", onAbort, { once: true });
  const errors: QuorateError[] = [];
  try {
    return await new Promise<T>((resolve, reject) => {
      let next = 0;
      let running = 0;
      const startNext = (): void => {
        const url = urls[next];
        if (url === undefined || losers.signal.aborted) return;
        next++;
        running++;
        const hedge = setTimeout(startNext, HEDGE_MS);
        losers.signal.addEventListener("abort", () => clearTimeout(hedge), { once: true });
        fetchFrom(url, losers.signal).then(resolve, (error: unknown) => {
          clearTimeout(hedge);
          running--;
          errors.push(asQuorateError(error));
          if (signal.aborted) return reject(signal.reason);
          if (next < urls.length) startNext();
          else if (running === 0) reject(blockUnavailable(cid, errors));
        });
      };
      startNext();
    });
  } finally {
    signal.removeEventListener("abort", onAbort);
    losers.abort();
  }
}

function blockUnavailable(cid: string, errors: readonly QuorateError[]): QuorateError {
  if (!errors.every((error) => error.details?.status === 404)) return noneAnswered(`The block ${cid}`, errors);
  return relayError(
    "BLOCK_NOT_FOUND",
    `No relay has the block ${cid}. It isn't uploaded yet, has expired, or was damaged.`,
    new AggregateError(errors),
  );
}
