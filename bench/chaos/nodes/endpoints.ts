// Realistic RPC endpoints, each with the limits and error messages of one kind of vendor.
import type { NodeRules } from "@quorate/testkit";

export type Endpoint = {
  readonly name: string;
  readonly rules: NodeRules;
  /** Delay added to half of its responses, in milliseconds. */
  readonly lateMs?: number;
  /** Not meant to be trusted alone, so it's paired with an unlimited endpoint. */
  readonly needsSecond?: true;
};

/** How QuickNode's free plan refuses a request. */
export const QUICKNODE_ERRORS: NonNullable<NodeRules["says"]> = {
  rate: { status: 429, code: -32_007, message: "15/second request limit reached - reduce calls per second" },
  range: { status: 413, code: -32_614, message: "eth_getLogs is limited to a 5 range" },
};

/** How Alchemy's free plan refuses a request. */
export const ALCHEMY_ERRORS: NonNullable<NodeRules["says"]> = {
  rate: { status: 429, code: 429, message: "Your app has exceeded its compute units per second capacity." },
  range: {
    status: 400,
    code: -32_600,
    message: "Under the Free tier plan, you can make eth_getLogs requests with up to a 10 block range.",
  },
};

export const endpoints: readonly Endpoint[] = [
  { name: "no limits", rules: {} },
  {
    name: "three calls a request",
    rules: {
      batch: 3,
      logRange: 10_000,
      says: {
        batch: { status: 500, code: 31, message: "Batch of more than 3 requests are not allowed on free tier" },
        range: { status: 400, code: 35, message: "ranges over 10000 blocks are not supported on freetier" },
      },
    },
  },
  { name: "no lists of calls", rules: { batch: 1 } },
  {
    name: "15 calls a second, 5 blocks",
    rules: {
      perSecond: 15,
      logRange: 5,
      says: QUICKNODE_ERRORS,
    },
  },
  {
    name: "500 credits a second",
    rules: {
      creditsPerSecond: 500,
      credits: { eth_getLogs: 255, eth_getBlockReceipts: 1_000, eth_chainId: 5, other: 80 },
      says: { rate: { status: 429, code: -32_005, message: "Too Many Requests" } },
    },
  },
  {
    name: "500 units a second, 10 blocks",
    rules: {
      creditsPerSecond: 500,
      credits: { eth_getLogs: 60, eth_getBlockReceipts: 20, eth_chainId: 0, other: 20 },
      logRange: 10,
      says: ALCHEMY_ERRORS,
    },
  },
  {
    name: "come back in two seconds",
    rules: { perSecond: 20, says: { rate: { status: 429, code: 429, message: "slow down", retryAfter: 2 } } },
  },
  { name: "ten logs an answer", rules: { mostLogs: 10 } },
  { name: "pruned", rules: { keeps: 600 } },
  { name: "a pool with late nodes", rules: {}, lateMs: 6_000 },
  { name: "empty answers", rules: { empty: 0.2 }, needsSecond: true },
  { name: "no receipts of blocks", rules: { missing: ["eth_getBlockReceipts"] } },
  { name: "another chain", rules: { chainId: 5 }, needsSecond: true },
  { name: "answers that break off", rules: { cut: 0.05 } },
  {
    name: "5,000 units in any 10 seconds, 10 blocks",
    rules: {
      creditsPerSecond: 500,
      windowSeconds: 10,
      credits: { eth_getLogs: 60, eth_getBlockReceipts: 20, eth_chainId: 0, other: 20 },
      logRange: 10,
    },
  },
  {
    name: "a chain's public endpoint, 500 blocks",
    rules: {
      batch: 10,
      logRange: 500,
      says: {
        batch: { code: -32_014, message: "maximum 10 calls in 1 batch" },
        range: { status: 413, code: -32_614, message: "eth_getLogs is limited to a 500 range" },
      },
    },
  },
];

/** The rules that an endpoint applies on a chain with the given block time. */
export function getEndpointRules({ rules, lateMs }: Endpoint, blockMs: number): NodeRules {
  return lateMs === undefined ? rules : { ...rules, late: Math.max(1, Math.round(lateMs / blockMs)) };
}
