import type { NodeLimits } from "@quorate/core/internal";

/** The limits of a known RPC provider. */
type Preset = NodeLimits & {
  /** It limits credits per second instead of calls. `perSecond` is then measured in header requests. */
  readonly isByCost?: true;
};

/**
 * The documented free-plan limits of known providers, by host suffix. Higher limits of paid plans are discovered at
 * runtime.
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
];

/** Returns the initial limits for an RPC URL, if its provider is known. */
export function getPresetLimits(url: string): Preset {
  const host = URL.canParse(url) ? new URL(url).hostname : "";
  return presets.find(([end]) => host === end || host.endsWith(`.${end}`))?.[1] ?? {};
}

/** Log requests that a block source sends at once. The rate limiter holds back those that the endpoint would refuse. */
export const MAX_CONCURRENT_REQUESTS = 10;

/** Calls needed for each new block: its header, and its share of polls and log requests. */
const CALLS_PER_BLOCK = 2;

/**
 * Checks whether an RPC endpoint's rate limit can keep up with a chain. New blocks are read one by one, because a
 * lagging endpoint silently omits blocks from a range.
 *
 * @param url A known provider is assumed to be on its free plan.
 * @param limits The configured limits.
 * @returns True also if the rate limit is unknown.
 */
export function keepsUp(blockMs: number, url: string, limits: NodeLimits = {}): boolean {
  const rate = limits.perSecond ?? getPresetLimits(url).perSecond ?? Number.POSITIVE_INFINITY;
  return rate >= (CALLS_PER_BLOCK * 1_000) / blockMs;
}

/** Returns the calls per second to advise for a block time. They leave room to catch up and to send transactions. */
export function getAdvisedRate(blockMs: number): number {
  return 5 * Math.ceil((1.5 * CALLS_PER_BLOCK * 1_000) / blockMs / 5);
}

/** Relative call costs at providers that count credits. */
const weights: Readonly<Record<string, number>> = { eth_getLogs: 3, eth_getBlockReceipts: 10, eth_chainId: 0.1 };

/** Returns each method's cost relative to a header request. It's 1 at providers that count calls. */
export function getCallWeights(url: string): (method: string) => number {
  return getPresetLimits(url).isByCost === true ? (method) => weights[method] ?? 1 : () => 1;
}
