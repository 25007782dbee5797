// An agent reads its relays and known providers when it starts, so it restarts when they change.
import { isDeepStrictEqual } from "node:util";
import type { Agent, Policy } from "@quorate/agent/internal";
import { listAdmitted } from "@quorate/sdk/internal/directory";
import { loadPolicyFile } from "@quorate/service/internal";
import { isAddressEqual } from "viem";
import { followDirectory } from "../directory/follow.ts";
import { findProposedFounders } from "../directory/founders.ts";
import { findDirectory, readDirectory } from "../directory/store.ts";
import { type Context, reloadContext } from "../framework/context.ts";
import { loadAgent } from "./agent-config.ts";
import { policyFile, readProvider } from "./settings.ts";

/** Runs an agent until the context's signal aborts. */
type Run = (context: Context, onReady: (agent: Agent) => void) => Promise<void>;

type Settings = {
  readonly relays: readonly string[];
  readonly members: readonly string[];
  readonly panel: Policy["panel"];
};

/** Runs an agent, and restarts it between jobs if the market's servers or members change, or the policy's panel. */
export async function runWithMarket(context: Context, run: Run): Promise<void> {
  if (findDirectory(context) === undefined) return await run(context, () => {});

  // The default network may change while the agent runs.
  const { name: network } = context.network();
  while (await runUntilChanged(reloadContext(context, { network }), run))
    context.output.step("restarting with the market's current servers and your known providers");
}

async function runUntilChanged(started: Context, run: Run): Promise<boolean> {
  const ending = new AbortController();
  const context = { ...started, signal: AbortSignal.any([started.signal, ending.signal]) };
  const used = await readSettings(started);
  let agent: Agent | undefined;
  let announced: unknown;

  const following = followDirectory(context, async () => {
    const current = await readSettings(reloadContext(started));
    const proposed = findProposedFounders(started);
    if (!isDeepStrictEqual(proposed, announced)) warnOfFounders(started, current.panel);
    announced = proposed;

    if (agent !== undefined && isIdle(agent) && !isDeepStrictEqual(current, used)) ending.abort();
  });

  try {
    await run(context, (ready) => {
      agent = ready;
    });
    return ending.signal.aborted && !started.signal.aborted;
  } finally {
    ending.abort();
    await following;
  }
}

async function readSettings(context: Context): Promise<Settings> {
  const { panel } = await loadPolicyFile(policyFile(context.home), (await loadAgent()).policySchema);
  return { relays: context.network().network.relays, members: listAdmitted(readDirectory(context)), panel };
}

/** A restart would run a job's program again, and so could miss its deadline. */
function isIdle(agent: Agent): boolean {
  const { caughtUp, jobs } = agent.status();
  return caughtUp && jobs.committing + jobs.revealing === 0;
}

/** A running agent never prompts: in the background, reading the terminal would suspend it. */
function warnOfFounders(context: Context, panel: Policy["panel"]): void {
  const proposed = findProposedFounders(context);
  if (proposed === undefined) return;

  // A container has only a copy of the network, but its policy shows what was confirmed since.
  const known = [readProvider(context.home).provider, ...panel.known.flatMap(({ providers }) => providers)];
  const isKnown = proposed.every(({ provider }) => known.some((each) => isAddressEqual(each, provider)));
  if (isKnown && proposed.length >= known.length) return;
  context.output.warn("The market has a new list of founding providers. To review it, run: quorate network check");
}
