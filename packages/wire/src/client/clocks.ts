import type { Clock } from "@quorate/core";
import { MAX_CLOCK_SKEW_S } from "../limits.ts";

/** What the clocks of relays say about this machine's. */
export type ClockWatch = {
  /** `fetch` that looks at the time of each answer. */
  readonly fetch: typeof fetch;
  /**
   * Seconds that this clock is behind the relays, negative when it is ahead; undefined while it is good enough or
   * nothing is known.
   */
  behindS(): number | undefined;
};

/**
 * Compares the time of each relay's answers with this machine's.
 *
 * @param fetch_ Sends the requests.
 * @param clock Of this machine.
 */
export function watchClocks(fetch_: typeof fetch, clock: Clock): ClockWatch {
  const byHost = new Map<string, number>();
  return {
    async fetch(input, init) {
      const response = await fetch_(input, init);
      // A block may come from a cache, with the time at which it was put there.
      const isKept = /max-age=[1-9]/.test(response.headers.get("cache-control") ?? "");
      const told = isKept ? Number.NaN : Date.parse(response.headers.get("date") ?? "");
      const url = input instanceof Request ? input.url : String(input);
      if (!Number.isNaN(told)) byHost.set(new URL(url).host, Math.round((told - clock.now()) / 1_000));
      return response;
    },
    behindS() {
      const found = [...byHost.values()];
      // One relay may lie, or have the wrong time itself: all have to say the same.
      const isOff = found.every((skew) => skew > MAX_CLOCK_SKEW_S) || found.every((skew) => skew < -MAX_CLOCK_SKEW_S);
      if (found.length === 0 || !isOff) return undefined;
      return found.reduce((least, skew) => (Math.abs(skew) < Math.abs(least) ? skew : least));
    },
  };
}
