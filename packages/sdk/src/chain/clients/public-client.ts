import { chainOf, isLocalChain } from "@quorate/chain/internal";
import { type Chain, createPublicClient, defineChain, type PublicClient, type Transport } from "viem";
import type { Network } from "./network.ts";

/** A network's chain. Wallets show its `name`. */
type ChainSettings = Pick<Network, "chainId" | "rpc"> & { readonly name?: string };

/** Describes a network's chain to viem and to wallets. */
export function toViemChain({ chainId, rpc, name }: ChainSettings): Chain {
  const { coin = "ETH", title = `chain ${chainId}` } = chainOf(chainId) ?? {};
  return defineChain({
    id: chainId,
    name: name ?? title,
    nativeCurrency: { name: coin, symbol: coin, decimals: 18 },
    rpcUrls: { default: { http: rpc } },
    testnet: isLocalChain(chainId),
  });
}

/** Creates a network's public client. A contract that a link names can't make it fetch a URL (ERC-3668). */
export function createChainClient(network: ChainSettings, transport: Transport, pollMs = 1_000): PublicClient {
  const chain = toViemChain(network);
  return createPublicClient({ chain, transport, pollingInterval: pollMs, ccipRead: false }) as PublicClient;
}
