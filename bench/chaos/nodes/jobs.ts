// Agents run whole jobs through realistic RPC endpoints, on a local chain that imitates a real one.
import { rmSync } from "node:fs";
import type { ChainProfile } from "@quorate/chain/internal";
import { type LimitedNode, seededRandom, startLimitedNode } from "@quorate/testkit";
import { withChainRules } from "../../../test/integration/chain/chain-rules.ts";
import { type Site, startSite } from "../site.ts";
import { type JobTerms, startJob } from "../work.ts";
import { type Endpoint, getEndpointRules } from "./endpoints.ts";
import { createLoss } from "./loss.ts";
import type { Trial } from "./trials.ts";

export const jobOptions = {
  maxPrice: "150",
  bond: "100",
  settlementFee: "5",
  seats: 3,
  spares: 0,
  setVotes: false,
  localRun: false,
  limits: { wallTimeMs: 20_000 },
  commitWindow: 300,
  revealWindow: 300,
} as const satisfies JobTerms;

export type Options = { readonly folder: string; readonly port: number; readonly onStep: (text: string) => void };

type Market = {
  readonly site: Site;
  /** Each party's endpoints. */
  readonly nodes: ReadonlyMap<string, readonly LimitedNode[]>;
  readonly loss: ReturnType<typeof createLoss>;
  stop(): Promise<void>;
};

/** Starts a market whose parties reach the chain through rate-limited endpoints. */
export async function startMarket(
  profile: ChainProfile,
  { folder, port, onStep }: Options,
  policy: object = {},
): Promise<Market> {
  const nodes = new Map<string, LimitedNode[]>();
  const loss = createLoss();
  const site = await startSite({
    folder,
    port,
    onStep,
    random: seededRandom(1).next,
    profile,
    // The local market's agents are keepers, which never go idle.
    policy: { keeper: undefined, ...policy },
    front: async (who, rpc) => {
      const ask = withChainRules(rpc, profile);
      const node = await startLimitedNode({}, who === "requester" ? ask : loss.before(ask));
      nodes.set(who, [...(nodes.get(who) ?? []), node]);
      return node.url;
    },
  });
  const stop = async (): Promise<void> => {
    await site.stop();
    await Promise.all([...nodes.values()].flat().map((node) => node.close()));
    rmSync(folder, { recursive: true, force: true });
  };
  return { site, nodes, loss, stop };
}

/**
 * Runs jobs until every endpoint has served an agent on a panel. In the last job, the chain drops a transaction, which
 * must be canceled.
 */
export async function runJobTrials(
  profile: ChainProfile,
  endpoints: readonly Endpoint[],
  options: Options,
): Promise<readonly Trial[]> {
  const { onStep } = options;
  const market = await startMarket(profile, options).catch(String);
  if (typeof market === "string")
    return [{ chain: profile.name, endpoint: "the start of a market", behind: 0, seconds: 0, problem: market }];
  const { site, nodes, loss, stop } = market;
  const trials: Trial[] = [];
  try {
    const left = [...endpoints];
    while (left.length > 0) {
      const round = left.splice(0, jobOptions.seats);
      const agents = site.organizations.slice(0, jobOptions.seats);
      for (const [index, { slug }] of agents.entries()) {
        const endpoint = round[index] ?? { name: "", rules: {} };
        const { needsSecond } = endpoint;
        const rules = getEndpointRules(endpoint, profile.blockMs);
        for (const [place, node] of (nodes.get(slug) ?? []).entries())
          node.change(needsSecond === true && place > 0 ? {} : rules);
      }
      if (left.length === 0) loss.begin();
      const begun = performance.now();
      // Nobody else may take a seat.
      const others = site.organizations.slice(jobOptions.seats);
      await Promise.all(others.map(({ process }) => process().stop()));
      const outcome = await startJob(site, jobOptions, 1_000, (text) => onStep(`  ${text}`)).ending.catch(String);
      const isFine = typeof outcome !== "string" && outcome.isAccepted && !outcome.isWrong && outcome.bondsLost === 0;
      const seconds = Math.round((performance.now() - begun) / 1_000);
      const problem = isFine
        ? {}
        : { problem: typeof outcome === "string" ? outcome : `the job ended with ${outcome.summary}` };
      trials.push(
        ...round.map(({ name }) => ({
          chain: profile.name,
          endpoint: `${name}, a job`,
          behind: 0,
          seconds,
          ...problem,
        })),
      );
    }
    const begun = performance.now();
    await site.rpc("evm_increaseTime", 2 * jobOptions.commitWindow);
    const problem = await loss.problem(site.market.client);
    const seconds = Math.round((performance.now() - begun) / 1_000);
    const expired = { chain: profile.name, endpoint: "a call that expires", behind: 0, seconds };
    return [...trials, { ...expired, ...(problem === undefined ? {} : { problem }) }];
  } finally {
    await stop();
  }
}

/**
 * Picks the endpoints to run jobs with, since a job takes minutes: all of them on chains with a minimum tip or a data
 * fee, and one job's worth of those that keep up on every other chain with its own rules.
 */
export function sampleEndpoints(
  { name }: ChainProfile,
  endpoints: readonly Endpoint[],
  keepsUp: (endpoint: Endpoint) => boolean,
): readonly Endpoint[] {
  if (name === "polygon" || name === "arbitrum") return endpoints;
  const index = ["base", "ethereum", "gnosis"].indexOf(name);
  return index < 0
    ? []
    : endpoints.filter(keepsUp).slice((index + 1) * jobOptions.seats, (index + 2) * jobOptions.seats);
}
