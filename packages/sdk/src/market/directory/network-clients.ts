// The one place where a network's settings become clients. `connect`, the command line and the web app build on it.
import { type BlockSource, viemBlockSource } from "@quorate/chain/internal";
import { type Logger, silentLogger } from "@quorate/core/internal";
import { createRelayClient, type RelayClient } from "@quorate/wire";
import type { PublicClient, WalletClient } from "viem";
import type { MarketClient, Paymaster } from "../../chain/clients/market-client.ts";
import type { Network } from "../../chain/clients/network.ts";
import type { SendingStore } from "../../chain/clients/sending-store.ts";
import { confirmAgents } from "./confirm-agents.ts";

/** The settings of a network that its clients use. */
export type NetworkSettings = Omit<Network, "tokens">;

/** The clients of one network. They only read, until {@link withSigner} adds a wallet. */
export type NetworkClients = {
  readonly network: NetworkSettings;
  /** The job market's client. */
  readonly jobs: MarketClient;
  /** The query market's client, if the network has one. */
  readonly queries: MarketClient | undefined;
  readonly sources: readonly BlockSource[];
  readonly logger: Logger;
  /** Always the same client. It's created on first use, because only jobs need a relay. */
  getRelays(): RelayClient;
};

/** Who pays, and where their pending transactions are. */
export type NetworkSigner = {
  /** Undefined while a page has no wallet. */
  readonly wallet: WalletClient | undefined;
  readonly sending: SendingStore;
  readonly paymaster?: Paymaster | undefined;
  /** In wei. Default: the network's limit. */
  readonly maxFeePerGas?: bigint | undefined;
  /** See {@link MarketClient}. */
  readonly hasExplicitNonces?: boolean | undefined;
};

/** Creates a network's clients, without a request to it. */
export function createNetworkClients(
  network: NetworkSettings,
  publicClient: PublicClient,
  logger: Logger = silentLogger,
): NetworkClients {
  const { chainId, market, queryMarket, agreement, maxFeeGwei, rpc, rpcLimits: limits } = network;
  const jobs: MarketClient = {
    public: publicClient,
    chainId,
    market,
    ...(agreement !== undefined && { agreement }),
    ...(maxFeeGwei !== undefined && { maxFeePerGas: BigInt(Math.floor(maxFeeGwei * 1e9)) }),
  };

  const sources =
    rpc.length > 0
      ? rpc.map((url) => viemBlockSource(url, { limits }))
      : [viemBlockSource(publicClient as Parameters<typeof viemBlockSource>[0])];

  let relays: RelayClient | undefined;
  const getRelays = (): RelayClient => {
    relays ??= connectRelays(network, logger, async () => jobs);
    return relays;
  };

  return { network, jobs, queries: queryMarket && { ...jobs, market: queryMarket }, sources, logger, getRelays };
}

/** The same clients with a wallet. Both markets share the account's lock and journal. */
export function withSigner(clients: NetworkClients, signer: NetworkSigner): NetworkClients {
  const { wallet, sending, paymaster, maxFeePerGas, hasExplicitNonces } = signer;
  const signing = {
    sending,
    ...(wallet && { wallet }),
    ...(paymaster && { paymaster }),
    ...(maxFeePerGas !== undefined && { maxFeePerGas }),
    ...(hasExplicitNonces && { hasExplicitNonces }),
  };

  const { jobs, queries } = clients;
  return { ...clients, jobs: { ...jobs, ...signing }, queries: queries && { ...queries, ...signing } };
}

/**
 * Creates the client of a network's relays. It follows changes of `network.relays`.
 *
 * @param getReader Only called for a contract account's profile. Without it, such profiles are left out.
 */
export function connectRelays(
  network: NetworkSettings,
  logger: Logger,
  getReader?: () => Promise<MarketClient>,
): RelayClient {
  const { relays, chainId, market } = network;
  return createRelayClient({
    urls: relays,
    getUrls: () => network.relays,
    domain: { chainId, market },
    confirmAgents: async (profiles) =>
      getReader ? await confirmAgents(await getReader(), profiles, network.foundingProviders) : [],
    logger,
  });
}
