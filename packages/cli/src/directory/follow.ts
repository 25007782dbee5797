// Keeps a running server or agent up to date with its market.
import { pause } from "@quorate/core/internal";
import { type Context, reloadContext } from "../framework/context.ts";
import { readDirectory } from "./store.ts";
import { syncEntries, syncListing } from "./sync.ts";

/** How often the member's own files are checked, which other commands change too. */
const TICK_MS = 5_000;

/** An agent may be on a metered connection. */
const AGENT_POLL_MS = 300_000;

/** Changes come in bursts, so the wait between two polls is a tenth of the time since the last change. */
export function isPollDue(sinceChangeMs: number, sincePollMs: number, maxPollMs: number): boolean {
  return sincePollMs + TICK_MS > Math.min(sinceChangeMs / 10, maxPollMs);
}

/** Follows until the context's signal aborts. It never fails, since a server has to outlive a bad file or endpoint. */
export async function followDirectory(
  context: Context,
  onTick: () => Promise<void>,
  maxPollMs: number = AGENT_POLL_MS,
): Promise<void> {
  const { signal } = context;
  const poll = warnOnFailure(context, createPoller(context, maxPollMs));
  const apply = warnOnFailure(context, onTick);

  while (!signal.aborted) {
    await poll();
    await apply();
    await pause(TICK_MS, signal).catch(() => {});
  }
}

function createPoller(context: Context, maxPollMs: number): () => Promise<void> {
  let [changedAt, polledAt] = [performance.now(), performance.now()];
  let seen: string | undefined;

  return async () => {
    const now = performance.now();
    if (!isPollDue(now - changedAt, now - polledAt, maxPollMs)) return;
    polledAt = now;

    await syncListing(context);
    const { listing, roster } = readDirectory(context);
    const state = [listing?.version, roster?.sequence, ...reloadContext(context).network().network.relays].join();
    const hasChanged = state !== seen;
    if (hasChanged) changedAt = now;
    seen = state;

    // Without a listing, the servers are the only source of news.
    if (hasChanged || listing === undefined) await syncEntries(context);
  };
}

function warnOnFailure({ signal, output }: Context, step: () => Promise<void>): () => Promise<void> {
  let problem: string | undefined;
  return () =>
    step().catch(({ message }: Error) => {
      if (!signal.aborted && message !== problem) output.warn(`The market's news can't be applied. ${message}`);
      problem = message;
    });
}
