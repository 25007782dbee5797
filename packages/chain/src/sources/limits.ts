import type { NodeLimits } from "@quorate/core";

/** A provider as it is known. */
type Preset = NodeLimits & {
  /** It counts credits of a second, not calls; `perSecond` is then in headers that could be read. */
  readonly isByCost?: true;
};

/**
 * Where to begin with known providers, by the end of the host's name: what their free plans take, as their
 * documentation says. Paid plans take more, which is found out.
 */
const presets: readonly (readonly [host: string, limits: Preset])[] = [
  ["alchemy.com", { batch: 25, perSecond: 20, logRange: 10, isByCost: true }],
  ["infura.io", { batch: 10, perSecond: 5, logRange: 10_000, isByCost: true }],
  ["quiknode.pro", { batch: 10, perSecond: 12, logRange: 5 }],
  ["drpc.org", { batch: 3, perSecond: 40, logRange: 10_000 }],
  ["ankr.com", { batch: 25, perSecond: 25, logRange: 1_000 }],
  ["publicnode.com", { batch: 10, perSecond: 20, logRange: 1_000 }],
  ["mainnet.base.org", { batch: 10, perSecond: 5, logRange: 500 }],
  ["optimism.io", { batch: 10, perSecond: 5, logRange: 500 }],
  ["arbitrum.io", { batch: 10, perSecond: 10, logRange: 1_000 }],
  ["polygon-rpc.com", { batch: 10, perSecond: 10, logRange: 1_000 }],
];

/**
 * Limits to begin with at an endpoint.
 *
 * @param url URL of a node.
 * @returns Nothing for a node that isn't known.
 */
export function getPresetLimits(url: string): Preset {
  const host = URL.canParse(url) ? new URL(url).hostname : "";
  return presets.find(([end]) => host === end || host.endsWith(`.${end}`))?.[1] ?? {};
}

/** Calls that following takes for each of the newest blocks: its header, and its share of polls and logs. */
const CALLS_PER_BLOCK = 2;

/**
 * Whether a node's rate is enough for a chain's newest blocks. They're read one by one: asked for a range, a late node
 * leaves out the blocks that it lacks and doesn't say so.
 *
 * @param blockMs Time between two blocks, milliseconds.
 * @param url URL of the node; a known provider is taken to be on its free plan.
 * @param limits What its owner says.
 * @returns True also where nothing is known of its rate.
 */
export function keepsUp(blockMs: number, url: string, limits: NodeLimits = {}): boolean {
  const rate = limits.perSecond ?? getPresetLimits(url).perSecond ?? Number.POSITIVE_INFINITY;
  return rate >= (CALLS_PER_BLOCK * 1_000) / blockMs;
}

/** What calls cost beside others, where a provider counts by cost. */
const weights: Readonly<Record<string, number>> = { eth_getLogs: 3, eth_getBlockReceipts: 10, eth_chainId: 0.1 };

/**
 * What a call costs at a node, beside one that reads a header.
 *
 * @param url URL of the node.
 * @returns By the name of a call; 1 where calls are counted.
 */
export function getCallWeights(url: string): (method: string) => number {
  return getPresetLimits(url).isByCost === true ? (method) => weights[method] ?? 1 : () => 1;
}
