import type { Clock } from "@quorate/core/internal";
import { MAX_CLOCK_SKEW_S } from "../limits.ts";

/** Estimates the local clock's skew from relays' responses. */
export type ClockWatch = {
  /** A `fetch` that records each response's time. */
  readonly fetch: typeof fetch;
  /**
   * Seconds that the local clock is behind the relays, or negative if ahead. Undefined if the skew is small or unknown.
   */
  behindS(): number | undefined;
};

/** Compares the time of each relay's responses with the local clock. */
export function watchClocks(fetch_: typeof fetch, clock: Clock): ClockWatch {
  const byHost = new Map<string, number>();
  return {
    async fetch(input, init) {
      const response = await fetch_(input, init);
      // A block may come from a cache, with a stale time.
      const isKept = /max-age=[1-9]/.test(response.headers.get("cache-control") ?? "");
      const told = isKept ? Number.NaN : Date.parse(response.headers.get("date") ?? "");
      const url = input instanceof Request ? input.url : String(input);
      if (!Number.isNaN(told)) byHost.set(new URL(url).host, Math.round((told - clock.now()) / 1_000));
      return response;
    },
    behindS() {
      const found = [...byHost.values()];
      // One relay may lie or have a wrong clock, so all must agree.
      const isOff = found.every((skew) => skew > MAX_CLOCK_SKEW_S) || found.every((skew) => skew < -MAX_CLOCK_SKEW_S);
      if (found.length === 0 || !isOff) return undefined;
      return found.reduce((least, skew) => (Math.abs(skew) < Math.abs(least) ? skew : least));
    },
  };
}
