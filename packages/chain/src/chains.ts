import { formatEther } from "viem";
import { isLocalChain, LOCAL_CHAINS } from "./local-chains.ts";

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
  /** Confirmations to wait for before acting on an event, at this block time. */
  readonly confirmations: number;
  /** Depth in blocks beyond which a reorg is practically impossible, at this block time. */
  readonly depth: number;
  /** Minimum priority fee that the chain's nodes accept, in gwei. */
  readonly leastTipGwei: number;
  /** Maximum priority fee for a first attempt, in gwei. */
  readonly modestTipGwei: number;
  /** Default cap on the fee per gas, in gwei. */
  readonly maxFeeGwei: number;
};

/** How fast a chain is, and how long to wait on it. Block counts are derived from this. */
export type Timing = {
  readonly blockMs: number;
  /** The block time that saved settings may assume, if it has changed since. */
  readonly formerBlockMs?: number;
  /** The chain only makes blocks for transactions, so they can be much further apart. */
  readonly isOnDemand?: boolean;
  /** The time until an event is acted on, and until a reorg is practically impossible. */
  readonly seconds: { readonly confirmation: number; readonly finality: number };
};

/** What else is known about a built-in chain. */
export type ChainFacts = {
  /** An RPC endpoint that needs no API key. */
  readonly publicRpc?: string;
  /** Who can choose a block's hash, if it isn't a validator. */
  readonly blockMaker?: "builder" | "sequencer";
  readonly isTestnet?: boolean;
};

type Row = Pick<ChainProfile, "name" | "title" | "chainId"> & Timing & ChainFacts & Partial<typeof defaults>;

/** Ethereum's rules, with a priority fee of 2 gwei. */
const defaults: Pick<ChainProfile, "coin" | "leastTipGwei" | "modestTipGwei" | "maxFeeGwei"> = {
  coin: "ETH",
  leastTipGwei: 0,
  modestTipGwei: 2,
  maxFeeGwei: 200,
};
const ethereum = { blockMaker: "builder", blockMs: 12_000, seconds: { confirmation: 24, finality: 144 } } as const;
/** A sequencer orders transactions, so reorgs are rare. Load-balanced endpoints may be a few seconds apart. */
const rollup = { blockMaker: "sequencer", blockMs: 2_000, seconds: { confirmation: 6, finality: 30 } } as const;
/** Since the Denim upgrade. */
const base = {
  blockMaker: "sequencer",
  blockMs: 200,
  formerBlockMs: 2_000,
  seconds: { confirmation: 2, finality: 30 },
} as const;
const nitro = {
  blockMaker: "sequencer",
  blockMs: 250,
  isOnDemand: true,
  seconds: { confirmation: 2, finality: 15 },
} as const;
/** The block time is PIP-86's. Bor rejects priority fees below 25 gwei, and its native currency has another value. */
const bor = {
  blockMs: 1_500,
  formerBlockMs: 2_000,
  seconds: { confirmation: 10, finality: 128 },
  coin: "POL",
  leastTipGwei: 25,
  modestTipGwei: 100,
  maxFeeGwei: 5_000,
} as const;
const gnosis = { blockMs: 5_000, seconds: { confirmation: 15, finality: 120 }, coin: "xDAI" } as const;
/** Load-balanced endpoints can be seconds apart, however many blocks that is. */
const unknown: Timing = { blockMs: ethereum.blockMs, seconds: { confirmation: 2, finality: 15 } };
/** No chain's counts are below Ethereum's, whatever an endpoint says about its block time. */
const MIN_BLOCKS = { confirmation: 2, finality: 12 } as const;

/** To add a chain, add its row. Token symbols are optional, and in `tokens.ts`, which most web pages don't load. */
const rows: readonly Row[] = [
  { name: "ethereum", title: "Ethereum", chainId: 1, publicRpc: "https://ethereum.reth.rs/rpc", ...ethereum },
  {
    name: "sepolia",
    title: "Sepolia",
    chainId: 11_155_111,
    publicRpc: "https://11155111.rpc.thirdweb.com",
    isTestnet: true,
    ...ethereum,
  },
  {
    name: "hoodi",
    title: "Hoodi",
    chainId: 560_048,
    publicRpc: "https://rpc.hoodi.ethpandaops.io",
    isTestnet: true,
    ...ethereum,
  },
  { name: "base", title: "Base", chainId: 8_453, publicRpc: "https://mainnet.base.org", ...base },
  {
    name: "base-sepolia",
    title: "Base Sepolia",
    chainId: 84_532,
    publicRpc: "https://sepolia.base.org",
    isTestnet: true,
    ...base,
  },
  { name: "optimism", title: "OP Mainnet", chainId: 10, publicRpc: "https://mainnet.optimism.io", ...rollup },
  {
    name: "optimism-sepolia",
    title: "OP Sepolia",
    chainId: 11_155_420,
    publicRpc: "https://sepolia.optimism.io",
    isTestnet: true,
    ...rollup,
  },
  { name: "arbitrum", title: "Arbitrum One", chainId: 42_161, publicRpc: "https://arb1.arbitrum.io/rpc", ...nitro },
  {
    name: "arbitrum-sepolia",
    title: "Arbitrum Sepolia",
    chainId: 421_614,
    publicRpc: "https://sepolia-rollup.arbitrum.io/rpc",
    isTestnet: true,
    ...nitro,
  },
  { name: "polygon", title: "Polygon PoS", chainId: 137, publicRpc: "https://polygon.drpc.org", ...bor },
  {
    name: "polygon-amoy",
    title: "Polygon Amoy",
    chainId: 80_002,
    publicRpc: "https://polygon-amoy.drpc.org",
    isTestnet: true,
    ...bor,
  },
  { name: "gnosis", title: "Gnosis", chainId: 100, publicRpc: "https://rpc.gnosischain.com", ...gnosis },
  {
    name: "gnosis-chiado",
    title: "Gnosis Chiado",
    chainId: 10_200,
    publicRpc: "https://rpc.chiadochain.net",
    isTestnet: true,
    ...gnosis,
  },
];

/** The built-in chain profiles. */
export const chains: readonly ChainProfile[] = rows.map(({ chainId }) => withBlockTime(chainId, undefined));

function getRow(chainId: number): Row {
  const row = rows.find((each) => each.chainId === chainId);
  return row ?? { name: `chain-${chainId}`, title: `chain ${chainId}`, chainId, ...unknown };
}

/** Returns a chain's built-in timing, or the one for unknown chains. */
export function getTiming(chainId: number): Timing {
  return getRow(chainId);
}

/** Returns a chain's built-in facts. An unknown chain has none. */
export function getChainFacts(chainId: number): ChainFacts {
  return getRow(chainId);
}

/** Builds a chain's profile for a block time in milliseconds, or for the built-in one. */
export function withBlockTime(chainId: number, measuredMs: number | undefined): ChainProfile {
  const row = { ...defaults, ...getRow(chainId) };
  const { name, title, seconds, coin, leastTipGwei, modestTipGwei, maxFeeGwei } = row;
  const fees = { coin, leastTipGwei, modestTipGwei, maxFeeGwei };

  const blockMs = measuredMs ?? row.blockMs;
  const count = (kind: keyof typeof seconds): number =>
    Math.max(MIN_BLOCKS[kind], Math.ceil((seconds[kind] * 1_000) / blockMs));
  return { ...fees, name, title, chainId, blockMs, confirmations: count("confirmation"), depth: count("finality") };
}

/** Looks up a built-in chain profile by chain ID or name. For an unknown chain, use `measureChain`. */
export function chainOf(chain: number | string): ChainProfile | undefined {
  return chains.find(({ name, chainId }) => name === chain || chainId === chain);
}

/** Formats an amount in wei in the chain's native currency, such as `0.25 POL`. */
export function formatGasMoney(chainId: number, wei: bigint): string {
  return `${formatEther(wei)} ${(chainOf(chainId) ?? defaults).coin}`;
}

/** The IDs of the chains where money isn't real: local chains and the built-in testnets. */
export const TEST_CHAINS: readonly number[] = [
  ...LOCAL_CHAINS,
  ...rows.filter((row) => row.isTestnet).map((row) => row.chainId),
];

/** Checks whether a chain ID belongs to a known public testnet. */
export function isTestnet(chainId: number): boolean {
  return TEST_CHAINS.includes(chainId) && !isLocalChain(chainId);
}
