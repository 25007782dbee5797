// `npm run chaos -- nodes` and `npm run chaos -- idle`: selects the trials and runs them in parallel.
import { mkdtempSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { type ChainProfile, chainOf, chains, keepsUp } from "@quorate/chain/internal";
import { QuorateError } from "@quorate/core";
import type { ScenarioOptions } from "../scenario.ts";
import { type Endpoint, endpoints } from "./endpoints.ts";
import { runJobTrials, sampleEndpoints } from "./jobs.ts";
import { type Trial, testEndpoints } from "./trials.ts";
import { measureUsage, type Usage } from "./usage.ts";

/** Chains tested in parallel. Most of the time is spent waiting, but a job market has many processes. */
const CONCURRENCY = { followers: 5, markets: 2 } as const;
/** Ports reserved per market. */
const PORTS = 10;
/** The smoke run's job has one seat behind each: a limit on batches, on calls and on credits. */
const SMOKE_ENDPOINTS = ["three calls a request", "15 calls a second, 5 blocks", "500 units a second, 10 blocks"];

type Log = (line: string) => void;

/**
 * Tests followers, first visits to the web app, and agents against realistic RPC endpoints.
 * `only` names chains, and `isFull` runs jobs with every endpoint on each of them.
 */
export async function runEndpointTrials({
  only,
  isFull,
  isSmoke,
  seed,
  port,
  say,
}: ScenarioOptions): Promise<
  Readonly<Record<"endpoints" | "chains" | "held" | "failed" | "tooSlow" | "blocksBehindMax", number>>
> {
  const unknown = only?.find((name) => chainOf(name) === undefined);
  if (unknown !== undefined) throw new QuorateError("CHAOS_NODE", `There is no chain "${unknown}".`);
  const chosen = chains.filter(({ name }) => only?.includes(name) ?? true);
  const nodes = {
    endpoints: endpoints.length,
    chains: chosen.length,
    held: 0,
    failed: 0,
    tooSlow: 0,
    blocksBehindMax: 0,
  };
  const count = (trials: readonly Trial[]): void => {
    for (const { chain, endpoint, problem, behind, seconds } of trials) {
      nodes[problem === undefined ? "held" : "failed"] += 1;
      nodes.blocksBehindMax = Math.max(nodes.blocksBehindMax, behind);
      say(`${chain}, ${endpoint}: ${problem ?? `held, ${behind} blocks behind at most`} (${seconds} s)`);
    }
  };
  await runInLanes(CONCURRENCY.followers, chosen, async (chain) => {
    const slow = endpoints.filter((endpoint) => isTooSlow(endpoint, chain));
    nodes.tooSlow += slow.length;
    for (const { name } of slow) say(`${chain.name}, ${name}: not tried, too slow for this chain as network add warns`);
    count(
      await testEndpoints(
        chain,
        endpoints.filter((endpoint) => !slow.includes(endpoint)),
        isSmoke ? { isTimed: false, seed } : { isTimed: true },
      ),
    );
  });
  const chooseJobEndpoints = (chain: ChainProfile): readonly Endpoint[] => {
    if (isSmoke) return endpoints.filter(({ name }) => SMOKE_ENDPOINTS.includes(name));
    return isFull ? endpoints : sampleEndpoints(chain, endpoints, (each) => !isTooSlow(each, chain));
  };
  const markets = chosen
    .map((chain) => ({ chain, tried: chooseJobEndpoints(chain) }))
    .filter(({ tried }) => tried.length > 0)
    // The longest first, so that the lanes end together.
    .sort((a, b) => b.tried.length - a.tried.length);
  await runInLanes(CONCURRENCY.markets, markets, async ({ chain, tried }, lane) =>
    count(await runJobTrials(chain, tried, getTrialOptions(chain, port + lane * PORTS, say))),
  );
  return nodes;
}

/** Counts the RPC calls of an agent on each free plan, on the chain with this name. */
export async function reportUsage(name: string, { isSmoke, port, say }: ScenarioOptions): Promise<readonly Usage[]> {
  const chain = chainOf(name);
  if (chain === undefined) throw new QuorateError("CHAOS_NODE", `There is no chain "${name}".`);

  const usage = await measureUsage(chain, { ...getTrialOptions(chain, port, say), isTimed: !isSmoke });
  const percent = (share: number): string => `${Math.round(share * 100)}% of the plan`;
  for (const { plan, calls, share } of usage) {
    const ratio = (calls.tenJobDay / calls.idleDay).toFixed(2);
    say(`${plan}: an idle day takes ${calls.idleDay} calls, ${percent(share.idleDay)}`);
    say(`  a day with ten jobs: ${calls.tenJobDay} calls (${ratio} times as many), ${percent(share.tenJobDay)}`);
    say(`  with an unopened and a refused request: ${calls.waitingMinute} calls a minute`);
  }
  return usage;
}

/** Whether the CLI warns about this rate limit. Such plans aren't expected to keep up with the head. */
function isTooSlow({ rules: { perSecond, creditsPerSecond, credits } }: Endpoint, { blockMs }: ChainProfile): boolean {
  const rate = creditsPerSecond === undefined ? perSecond : creditsPerSecond / (credits?.other ?? 1);
  return rate !== undefined && !keepsUp(blockMs, "", { perSecond: rate });
}

function getTrialOptions({ name }: ChainProfile, port: number, say: Log): Parameters<typeof runJobTrials>[2] {
  const folder = join(mkdtempSync(join(tmpdir(), "quorate-nodes-")), "market");
  return { folder, port, onStep: (step) => say(`  ${name}: ${step}`) };
}

/** Each lane takes the next item as soon as it's free. */
async function runInLanes<T>(
  lanes: number,
  items: readonly T[],
  work: (item: T, lane: number) => Promise<void>,
): Promise<void> {
  const left = [...items];
  const run = async (_: unknown, lane: number): Promise<void> => {
    for (let item = left.shift(); item !== undefined; item = left.shift()) await work(item, lane);
  };
  await Promise.all(Array.from({ length: lanes }, run));
}
