import { pause, RetryableError } from "@quorate/core/internal";

/**
 * How long a report waits for the chain before it shows only local data. That's for several calls in a row, each of
 * which may be slow or rate-limited. An endpoint that refuses connections fails much sooner.
 */
const TIMEOUT_MS = 60_000;

/** Returns the result of some RPC calls, or undefined if they fail or take too long. */
export async function withRpcTimeout<T>(reading: Promise<T>): Promise<T | undefined> {
  const waiting = new AbortController();
  try {
    return await Promise.race([reading, pause(TIMEOUT_MS, waiting.signal).then(() => undefined)]);
  } catch (error) {
    if (error instanceof RetryableError) return undefined;
    throw error;
  } finally {
    waiting.abort();
  }
}
