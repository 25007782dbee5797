import { formatEther } from "viem";
import type { BlockHeader, BlockSource } from "./types.ts";

/** What a client has to know of a chain. */
export type ChainProfile = {
  /** As `quorate network add` takes it. */
  readonly name: string;
  readonly title: string;
  /** EIP-155 chain id. */
  readonly chainId: number;
  /** Time between two blocks, milliseconds. */
  readonly blockMs: number;
  /** Symbol of the coin that pays for gas. */
  readonly coin: string;
  /** Blocks after which an event is acted on. */
  readonly confirmations: number;
  /** Blocks after which a reorganization is as good as impossible. */
  readonly depth: number;
  /** Lowest tip that its nodes take, gwei. */
  readonly leastTipGwei: number;
  /** Highest tip that is offered at first, gwei. */
  readonly modestTipGwei: number;
  /** Highest fee per unit of gas that is signed unless somebody says otherwise, gwei. */
  readonly maxFeeGwei: number;
};

type Row = Pick<ChainProfile, "name" | "title" | "chainId"> & Partial<ChainProfile>;

/** What holds unless a chain says otherwise: Ethereum's rules, and 2 gwei of tip. */
const defaults = {
  blockMs: 12_000,
  coin: "ETH",
  confirmations: 2,
  depth: 12,
  leastTipGwei: 0,
  modestTipGwei: 2,
  maxFeeGwei: 200,
} as const;
/** A sequencer gives the order, and takes back little; behind one address nodes may be some seconds apart. */
const rollup = { blockMs: 2_000, confirmations: 3, depth: 15 } as const;
const nitro = { blockMs: 250, confirmations: 8, depth: 60 } as const;
/** Bor refuses tips below 25 gwei, and its fees are in a coin of another value. */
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

/** Chains that clients know. */
export const chains: readonly ChainProfile[] = rows.map((row) => ({ ...defaults, ...row }));

/**
 * The profile of a chain.
 *
 * @param chain Chain id, or the name that it has here.
 * @returns `undefined` for one that isn't known; {@link measureChain} finds out what it can.
 */
export function chainOf(chain: number | string): ChainProfile | undefined {
  return chains.find(({ name, chainId }) => name === chain || chainId === chain);
}

/**
 * An amount of the coin that pays for gas, with its name: `0.25 POL`.
 *
 * @param chainId EIP-155 chain id.
 * @param wei The amount.
 */
export function formatGasMoney(chainId: number, wei: bigint): string {
  return `${formatEther(wei)} ${(chainOf(chainId) ?? defaults).coin}`;
}

/** Chains that live on one machine, where nobody's money is. */
const LOCAL_CHAINS: readonly number[] = [1_337, 31_337];

/**
 * Tells whether a chain is a local one, where nobody's money is.
 *
 * @param chainId EIP-155 chain id.
 */
export function isLocalChain(chainId: number): boolean {
  return LOCAL_CHAINS.includes(chainId);
}

/** Blocks between the two whose times are compared. */
const SAMPLE_BLOCKS = 100;

/**
 * Profile of a chain that isn't known: Ethereum's rules, with the time between blocks that a node shows.
 *
 * @param chainId EIP-155 chain id.
 * @param source A node.
 * @param signal Ends it.
 */
export async function measureChain(chainId: number, source: BlockSource, signal?: AbortSignal): Promise<ChainProfile> {
  const known = chainOf(chainId);
  if (known !== undefined) return known;
  const newest = await source.latest(signal);
  const earlier = await source.header(Math.max(1, newest.number - SAMPLE_BLOCKS), signal);
  return { ...defaults, name: `chain-${chainId}`, title: `chain ${chainId}`, chainId, ...getTimings(newest, earlier) };
}

/** Default time between two looks at a chain: the chain decides, see {@link resolvePollingProfile}. Milliseconds. */
export const CHAINS_PACE_MS = 1_000;

/** Longest wait for nodes that should show a chain's times, milliseconds. */
const MEASURE_TIMEOUT_MS = 10_000;

/**
 * How a process that stays follows a chain: more rarely where blocks take longer, unless its settings say how often.
 *
 * @param chainId EIP-155 chain id.
 * @param sources Nodes of it.
 * @param pollIntervalMs Of the settings.
 * @param signal Ends it.
 * @returns No profile for a local chain, and where no node answers in time.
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
  // Nodes behind one address are seconds apart, however many blocks that is.
  const within = (ms: number): number => Math.ceil(ms / blockMs);
  return {
    blockMs,
    confirmations: Math.max(defaults.confirmations, within(2_000)),
    depth: Math.max(defaults.depth, within(15_000)),
  };
}

/**
 * Time between two looks at a chain: often enough to see each block soon, and no more than once a second.
 *
 * @param profile The chain.
 */
export function getPollIntervalMs({ blockMs }: Pick<ChainProfile, "blockMs">): number {
  return Math.min(4_000, Math.max(1_000, Math.floor(blockMs / 2)));
}

/** @deprecated Use {@link resolvePollingProfile}. */
export const rhythmOf: typeof resolvePollingProfile = resolvePollingProfile;

/** @deprecated Use {@link getPollIntervalMs}. */
export const pollMsOf: typeof getPollIntervalMs = getPollIntervalMs;
