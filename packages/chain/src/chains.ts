import { formatEther } from "viem";
import type { BlockHeader, BlockSource } from "./types.ts";

/** The chain parameters that a client needs. */
export type ChainProfile = {
  /** The name that `quorate network add` accepts. */
  readonly name: string;
  readonly title: string;
  /** EIP-155 chain ID. */
  readonly chainId: number;
  /** Block time in milliseconds. */
  readonly blockMs: number;
  /** Symbol of the native currency. */
  readonly coin: string;
  /** Confirmations to wait for before acting on an event. */
  readonly confirmations: number;
  /** Depth in blocks beyond which a reorg is practically impossible. */
  readonly depth: number;
  /** Minimum priority fee that the chain's nodes accept, in gwei. */
  readonly leastTipGwei: number;
  /** Maximum priority fee for a first attempt, in gwei. */
  readonly modestTipGwei: number;
  /** Default cap on the fee per gas, in gwei. */
  readonly maxFeeGwei: number;
};

type Row = Pick<ChainProfile, "name" | "title" | "chainId"> & Partial<ChainProfile>;

/** Ethereum's rules, with a priority fee of 2 gwei. */
const defaults = {
  blockMs: 12_000,
  coin: "ETH",
  confirmations: 2,
  depth: 12,
  leastTipGwei: 0,
  modestTipGwei: 2,
  maxFeeGwei: 200,
} as const;
/** A sequencer orders transactions, so reorgs are rare. Load-balanced endpoints may be a few seconds apart. */
const rollup = { blockMs: 2_000, confirmations: 3, depth: 15 } as const;
const nitro = { blockMs: 250, confirmations: 8, depth: 60 } as const;
/** Bor rejects priority fees below 25 gwei, and its native currency has a different value. */
const bor = {
  blockMs: 2_000,
  coin: "POL",
  confirmations: 5,
  depth: 64,
  leastTipGwei: 25,
  modestTipGwei: 100,
  maxFeeGwei: 5_000,
} as const;
const gnosis = { blockMs: 5_000, coin: "xDAI", confirmations: 3, depth: 24 } as const;

const rows: readonly Row[] = [
  { name: "ethereum", title: "Ethereum", chainId: 1 },
  { name: "sepolia", title: "Sepolia", chainId: 11_155_111 },
  { name: "hoodi", title: "Hoodi", chainId: 560_048 },
  { name: "base", title: "Base", chainId: 8_453, ...rollup },
  { name: "base-sepolia", title: "Base Sepolia", chainId: 84_532, ...rollup },
  { name: "optimism", title: "OP Mainnet", chainId: 10, ...rollup },
  { name: "optimism-sepolia", title: "OP Sepolia", chainId: 11_155_420, ...rollup },
  { name: "arbitrum", title: "Arbitrum One", chainId: 42_161, ...nitro },
  { name: "arbitrum-sepolia", title: "Arbitrum Sepolia", chainId: 421_614, ...nitro },
  { name: "polygon", title: "Polygon PoS", chainId: 137, ...bor },
  { name: "polygon-amoy", title: "Polygon Amoy", chainId: 80_002, ...bor },
  { name: "gnosis", title: "Gnosis", chainId: 100, ...gnosis },
  { name: "gnosis-chiado", title: "Gnosis Chiado", chainId: 10_200, ...gnosis },
];

/** The built-in chain profiles. */
export const chains: readonly ChainProfile[] = rows.map((row) => ({ ...defaults, ...row }));

/** Looks up a built-in chain profile by chain ID or name. For an unknown chain, use {@link measureChain}. */
export function chainOf(chain: number | string): ChainProfile | undefined {
  return chains.find(({ name, chainId }) => name === chain || chainId === chain);
}

/** Formats an amount in wei in the chain's native currency, such as `0.25 POL`. */
export function formatGasMoney(chainId: number, wei: bigint): string {
  return `${formatEther(wei)} ${(chainOf(chainId) ?? defaults).coin}`;
}

/** Development chains, which hold no real money. */
const LOCAL_CHAINS: readonly number[] = [1_337, 31_337];

/** Checks whether a chain ID belongs to a local development chain. */
export function isLocalChain(chainId: number): boolean {
  return LOCAL_CHAINS.includes(chainId);
}

/** Number of blocks to average the block time over. */
const SAMPLE_BLOCKS = 100;

/** Builds a profile for an unknown chain from Ethereum's rules and the block time measured at an RPC endpoint. */
export async function measureChain(chainId: number, source: BlockSource, signal?: AbortSignal): Promise<ChainProfile> {
  const known = chainOf(chainId);
  if (known !== undefined) return known;
  const newest = await source.latest(signal);
  const earlier = await source.header(Math.max(1, newest.number - SAMPLE_BLOCKS), signal);
  return { ...defaults, name: `chain-${chainId}`, title: `chain ${chainId}`, chainId, ...getTimings(newest, earlier) };
}

/** Default polling interval in milliseconds. It lets the block time decide: see {@link resolvePollingProfile}. */
export const CHAINS_PACE_MS = 1_000;

/** Timeout for measuring the block time. */
const MEASURE_TIMEOUT_MS = 10_000;

/**
 * Chooses how a long-running process polls a chain: less often for slower blocks, unless an interval is configured.
 *
 * @returns No chain profile for a local chain, or if no endpoint responds in time.
 */
export async function resolvePollingProfile(
  chainId: number,
  sources: readonly BlockSource[],
  pollIntervalMs: number,
  signal: AbortSignal,
): Promise<{ readonly chain: ChainProfile | undefined; readonly pollIntervalMs: number }> {
  if (isLocalChain(chainId)) return { chain: undefined, pollIntervalMs };
  const patience = AbortSignal.any([signal, AbortSignal.timeout(MEASURE_TIMEOUT_MS)]);
  const asked = sources.map((source) => measureChain(chainId, source, patience));
  const chain = await Promise.any(asked).catch(() => undefined);
  const isChains = pollIntervalMs === CHAINS_PACE_MS && chain !== undefined;
  return { chain, pollIntervalMs: isChains ? getPollIntervalMs(chain) : pollIntervalMs };
}

function getTimings(newest: BlockHeader, earlier: BlockHeader | undefined): Partial<ChainProfile> {
  const blocks = newest.number - (earlier?.number ?? newest.number);
  const seconds = newest.timestamp - (earlier?.timestamp ?? newest.timestamp);
  if (blocks <= 0) return {};
  const blockMs = Math.min(60_000, Math.max(100, Math.round((seconds * 1_000) / blocks)));
  // Load-balanced endpoints can be seconds apart, however many blocks that is.
  const within = (ms: number): number => Math.ceil(ms / blockMs);
  return {
    blockMs,
    confirmations: Math.max(defaults.confirmations, within(2_000)),
    depth: Math.max(defaults.depth, within(15_000)),
  };
}

/** Returns a polling interval that sees each block promptly, but polls at most once a second. */
export function getPollIntervalMs({ blockMs }: Pick<ChainProfile, "blockMs">): number {
  return Math.min(4_000, Math.max(1_000, Math.floor(blockMs / 2)));
}

/** @deprecated Use {@link resolvePollingProfile}. */
export const rhythmOf: typeof resolvePollingProfile = resolvePollingProfile;

/** @deprecated Use {@link getPollIntervalMs}. */
export const pollMsOf: typeof getPollIntervalMs = getPollIntervalMs;
