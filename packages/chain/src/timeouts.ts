import { withBlockTime } from "./chains.ts";
import { isLocalChain } from "./local-chains.ts";
import { getWait, type Wait } from "./waits.ts";

/** How long things usually take on a chain, and how long a client waits for them. */
export type ChainTimeouts = {
  readonly blockMs: number;
  /** The usual time from sending a transaction until it has its confirmations. */
  readonly confirmationMs: number;
  /** How far below the head a settlement is when providers with default settings deliver. */
  readonly finality: Wait;
  /** The usual time that this takes. */
  readonly finalityMs: number;
  /** A transaction that isn't mined by then may need a higher fee. */
  readonly stuckMs: number;
  /** The timeout for a receipt with its confirmations. */
  readonly receiptMs: number;
  /** How long an RPC endpoint, or a provider that uses it, may lag behind the chain. */
  readonly lagMs: number;
  /** The timeout for offers. Providers see a request that was announced on chain once it's confirmed. */
  readonly offersMs: number;
};

/** The local market's defaults. */
const LOCAL = { blockMs: 1_000, depth: 2 } as const;

/**
 * Derives timeouts from a chain's block time and finality. An unknown chain gets Ethereum's. Each timeout has a minimum,
 * because faster blocks don't make endpoints or providers faster.
 *
 * @param confirmations The network's setting.
 */
export function getChainTimeouts(chainId: number, confirmations = 1): ChainTimeouts {
  const { blockMs, depth } = isLocalChain(chainId) ? LOCAL : withBlockTime(chainId, undefined);
  const toMs = ({ blocks, seconds }: Wait): number => Math.max(blocks * blockMs, seconds * 1_000);

  const confirmationMs = toMs(getWait(chainId, "confirmation", confirmations));
  const finality = getWait(chainId, "finality", Math.max(depth, confirmations));

  return {
    blockMs,
    confirmationMs,
    finality,
    finalityMs: toMs(finality),
    stuckMs: Math.max(30_000, 3 * blockMs),
    receiptMs: Math.max(180_000, 20 * blockMs + 2 * confirmationMs),
    lagMs: Math.max(60_000, 8 * blockMs),
    offersMs: Math.max(120_000, 60_000 + 2 * confirmationMs),
  };
}
