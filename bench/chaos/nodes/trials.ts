// At any endpoint, the follower and a first visit to the web app must reach the head without gaps and keep up with it.
import "fake-indexeddb/auto";
import { setTimeout as wait } from "node:timers/promises";
import {
  type ChainProfile,
  createFollower,
  getPollIntervalMs,
  memoryStore,
  rpcTransport,
  viemBlockSource,
} from "@quorate/chain/internal";
import { QuorateError } from "@quorate/core";
import { type LimitedNode, type NodeRules, seededRandom, startLimitedNode } from "@quorate/testkit";
import { createPublicClient } from "viem";
import { holdAttention } from "../../../packages/web/app/lib/attention.ts";
import { MarketHub } from "../../../packages/web/app/market/hub.ts";
import { type Endpoint, getEndpointRules } from "./endpoints.ts";
import { type SimulatedChain, simulateChain } from "./simulated-chain.ts";

export type Trial = {
  readonly chain: string;
  readonly endpoint: string;
  /** Why it failed, if it did. */
  readonly problem?: string;
  /** The follower's maximum lag in blocks after catching up. */
  readonly behind: number;
  readonly seconds: number;
};

export type TrialOptions = {
  /** An untimed trial checks only what was read, and neither the pace nor the lag. */
  readonly isTimed: boolean;
  /** Decides which responses are late, empty or cut off. Random if absent. */
  readonly seed?: number;
};

/** How many blocks behind the head a follower starts. */
const CATCH_UP_BLOCKS = 500;
/** Time to catch up in. */
const TIMEOUT_MS = 90_000;
/** Only ends a trial that hangs. */
const UNTIMED_TIMEOUT_MS = 600_000;
/** New blocks that an untimed follower must read after catching up. */
const UNTIMED_BLOCKS = 3;
/** Time allowed for a follower to discover an undisclosed rate limit from rejections. */
const RATE_DISCOVERY_MS = 5_000;
/** Maximum follower lag, or one block on slower chains. */
const MAX_LAG_MS = 10_000;

/** Tests a chain's endpoints in parallel. */
export async function testEndpoints(
  profile: ChainProfile,
  endpoints: readonly Endpoint[],
  options: TrialOptions,
): Promise<readonly Trial[]> {
  const chain = simulateChain(profile, 2 * CATCH_UP_BLOCKS);
  const second = await startLimitedNode({}, chain.ask);
  try {
    return await Promise.all(endpoints.map((endpoint) => testEndpoint(profile, chain, endpoint, second.url, options)));
  } finally {
    await second.close();
  }
}

async function testEndpoint(
  profile: ChainProfile,
  chain: SimulatedChain,
  endpoint: Endpoint,
  second: string,
  options: TrialOptions,
): Promise<Trial> {
  const { name, needsSecond } = endpoint;
  const rules = getEndpointRules(endpoint, profile.blockMs);
  const random = options.seed === undefined ? Math.random : seededRandom(options.seed).next;
  const node = await startLimitedNode(rules, chain.ask, random);
  const urls = needsSecond === true ? [node.url, second] : [node.url];
  const begun = performance.now();
  let behind = 0;
  let problem: string | undefined;
  try {
    behind = await follow(profile, chain, urls, rules.late ?? 0, options, () =>
      requirePace(rules, node.counts, performance.now() - begun),
    );
    await visit(profile, chain, urls, options);
  } catch (error) {
    problem = (error as Error).message;
  } finally {
    await node.close();
  }
  const seconds = Math.round((performance.now() - begun) / 1_000);
  return { chain: profile.name, endpoint: name, behind, seconds, ...(problem === undefined ? {} : { problem }) };
}

const failed = (message: string): QuorateError => new QuorateError("CHAOS_NODE", message);

/**
 * Once the rate limit is known, catching up may take at most twice as long as that limit requires for the calls served.
 */
function requirePace({ perSecond, creditsPerSecond }: NodeRules, counts: LimitedNode["counts"], tookMs: number): void {
  const rate = creditsPerSecond ?? perSecond;
  if (rate === undefined) return;
  const leastMs = (1_000 * (creditsPerSecond === undefined ? counts.calls : counts.credits)) / rate;
  if (tookMs > RATE_DISCOVERY_MS + 2 * leastMs)
    throw failed(`catching up took ${Math.round(tookMs)} ms, and the endpoint allows it in ${Math.round(leastMs)}`);
}

/** Follows the chain and returns the maximum lag. */
async function follow(
  profile: ChainProfile,
  chain: SimulatedChain,
  urls: readonly string[],
  late: number,
  options: TrialOptions,
  checkPace: () => void,
): Promise<number> {
  const fromBlock = chain.head() - CATCH_UP_BLOCKS;
  const found: number[] = [];
  const end = new AbortController();
  const follower = createFollower<undefined>({
    sources: urls.map((url) => viemBlockSource(url)),
    store: memoryStore(),
    filter: { address: chain.market },
    chainId: profile.chainId,
    fromBlock,
    confirmations: profile.confirmations,
    sparse: true,
    pollIntervalMs: getPollIntervalMs(profile),
    onBatch: ({ blocks }) => {
      found.push(...blocks.flatMap(({ logs }) => logs.map(({ blockNumber }) => blockNumber)));
    },
  });
  const running = follower.run(end.signal);
  running.catch(() => {});
  const getCursor = (): number => follower.status().cursor?.number ?? 0;
  const describe = (): string =>
    `the follower is at ${follower.status().cursor?.number} of ${chain.head()}: ${follower.status().lastError?.message}`;
  try {
    await until(() => follower.status().caughtUp, running, describe, options);

    let behind = 0;
    if (options.isTimed) {
      checkPace();
      // The endpoint's own lag doesn't count against the follower.
      const most = late + Math.max(1, Math.ceil(MAX_LAG_MS / profile.blockMs));
      // The chain grows by more than the allowed lag, so a follower fails if it stalls or runs at half speed.
      const last = chain.head() + 2 * most + 1;
      for (let head = 0; head < last && behind <= most; await wait(250)) {
        head = chain.head();
        behind = Math.max(behind, head - getCursor());
      }
      if (behind > most) throw failed(`the follower was ${behind} blocks behind, ${most} are allowed`);
    } else {
      const last = chain.head() + UNTIMED_BLOCKS;
      const hasReadLast = (): boolean => {
        behind = Math.max(behind, chain.head() - getCursor());
        return getCursor() >= last;
      };
      await until(hasReadLast, running, describe, options);
    }

    const expected = chain.deposits(fromBlock, getCursor());
    if (found.join() !== expected.join())
      throw failed(`the follower found ${found.length} of ${expected.length} deposits`);
    return behind;
  } finally {
    end.abort();
    await running.catch(() => {});
  }
}

let visits = 0;

/** Loads the web app's view of the market as a first-time visitor. */
async function visit(
  { chainId, confirmations }: ChainProfile,
  chain: SimulatedChain,
  urls: readonly string[],
  options: TrialOptions,
): Promise<void> {
  visits += 1;
  const hub = new MarketHub({
    key: `visit-${visits}`,
    chainId,
    confirmations,
    market: chain.market,
    fromBlock: 1,
    firstVisitBlocks: CATCH_UP_BLOCKS,
    sources: urls.map((url) => viemBlockSource(url)),
    clients: {
      jobs: { chainId, market: chain.market, public: createPublicClient({ transport: rpcTransport(urls) }) },
      queries: undefined,
    },
  });
  const release = holdAttention();
  hub.start();
  try {
    await until(
      () => hub.state().isCurrent && hub.state().cursor >= (hub.state().head?.number ?? Number.POSITIVE_INFINITY),
      new Promise(() => {}),
      () => `the first visit is at ${hub.state().cursor} of ${chain.head()}: ${hub.state().problem?.message}`,
      options,
    );
    const { since = 0, cursor, model } = hub.state();
    const expected = chain.deposits(since, cursor).length;
    if (model.movements.length !== expected)
      throw failed(`the first visit shows ${model.movements.length} of ${expected} deposits`);
  } finally {
    hub.stop();
    release();
  }
}

async function until(
  holds: () => boolean,
  running: Promise<unknown>,
  say: () => string,
  { isTimed }: TrialOptions,
): Promise<void> {
  for (const end = performance.now() + (isTimed ? TIMEOUT_MS : UNTIMED_TIMEOUT_MS); !holds(); ) {
    if (performance.now() > end) throw failed(say());
    await Promise.race([wait(50), running]);
  }
}
