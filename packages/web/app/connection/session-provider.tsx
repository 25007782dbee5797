import {
  type BlockSource,
  getPollIntervalMs,
  chainOf as profileOf,
  rpcTransport,
  viemBlockSource,
} from "@quorate/chain/internal";
import { markSignaturesPrivate } from "@quorate/core/internal";
import {
  createChainClient,
  createNetworkClients,
  getWalletCapabilities,
  isContractAccount,
  isSmartAccount,
  type MarketClient,
  type NetworkClients,
  toViemChain,
  withSigner,
} from "@quorate/sdk/internal";
import type { RelayClient } from "@quorate/wire";
import { useQuery } from "@tanstack/react-query";
import { createContext, type ReactNode, use, useEffect, useMemo } from "react";
import type { Address, PublicClient, Transport } from "viem";
import {
  type Config,
  type Connector,
  createConfig,
  injected,
  useConnection,
  useWalletClient,
  WagmiProvider,
} from "wagmi";
import { isLocalChain, type NetworkConfig } from "../../src/config.ts";
import { sendingStore } from "../data/sending.ts";
import { getLocalStorage } from "../lib/local-storage.ts";
import { type HubOptions, MarketProvider } from "../market/index.ts";
import { burnerConnector, isBurner } from "./burner.ts";
import type { CreateConnectors } from "./connectors.ts";
import { useCurrentNetwork } from "./current-network.ts";
import { isLocalWallet } from "./local-wallet.ts";
import { type Networks, networkKey } from "./networks.ts";

/** Who is connected. */
export type ConnectedAccount = {
  readonly address: Address;
  /** Name of the wallet. */
  readonly wallet: string;
  readonly isBurner: boolean;
  /** A contract (ERC-1271): relays cannot verify its signatures, so its requests are announced on chain. Undefined until known. */
  readonly isContract: boolean | undefined;
  /** The wallet sends several calls with one prompt (EIP-5792). */
  readonly batchesCalls: boolean;
  /** The wallet lets a paymaster pay for gas (EIP-5792). */
  readonly takesPaymaster: boolean;
  /** Nobody else sees its signatures, so keys may be derived from them. Undefined until known. */
  readonly signsPrivately: boolean | undefined;
  /** The wallet is on another chain than the app; nothing can be signed meanwhile. */
  readonly isOnWrongNetwork: boolean;
};

/** Everything that pages need to reach the market. */
export type Session = {
  readonly networks: Networks;
  readonly network: NetworkConfig;
  /** Rereads the market's directory now. */
  readonly refreshNetwork: () => Promise<NetworkConfig>;
  readonly networkKey: string;
  readonly isLocal: boolean;
  readonly clients: NetworkClients;
  readonly publicClient: PublicClient;
  /** The job market; with a wallet while an account is connected and on this network. */
  readonly jobs: MarketClient;
  /** The query market, where the network has one. */
  readonly questions: MarketClient | undefined;
  readonly relays: RelayClient;
  readonly sources: readonly BlockSource[];
  readonly account: ConnectedAccount | undefined;
};

const SessionContext = createContext<Session | undefined>(undefined);

/** Chain, markets, relays and wallet for everything below. */
export function SessionProvider({
  networks,
  children,
}: {
  readonly networks: Networks;
  readonly children: ReactNode;
}): ReactNode {
  const key = networkKey(networks.selected);
  // Another network is another session: clients, wallet and index begin anew.
  return (
    <NetworkSession key={key} networks={networks}>
      {children}
    </NetworkSession>
  );
}

function NetworkSession({
  networks,
  children,
}: {
  readonly networks: Networks;
  readonly children: ReactNode;
}): ReactNode {
  const network = networks.selected;
  const reader = useMemo(() => connectNetwork(network), [network]);
  const { createConnectors } = networks;
  const config = useMemo(() => buildConfig(network, createConnectors), [network, createConnectors]);
  const hub = useMemo(() => getHubOptions(network, reader), [network, reader]);
  return (
    <WagmiProvider config={config}>
      <MarketProvider options={hub}>
        <Connected networks={networks} reader={reader}>
          {children}
        </Connected>
      </MarketProvider>
    </WagmiProvider>
  );
}

function Connected({
  networks,
  reader,
  children,
}: {
  readonly networks: Networks;
  readonly reader: NetworkClients;
  readonly children: ReactNode;
}): ReactNode {
  const { network, refreshNetwork } = useCurrentNetwork(networks.selected, reader);
  const publicClient = reader.jobs.public;
  const connection = useConnection();
  const address = connection.status === "connected" ? connection.address : undefined;
  const isOnWrongNetwork = address !== undefined && connection.chainId !== network.chainId;
  const canSign = address !== undefined && !isOnWrongNetwork;
  const { data: walletClient, refetch } = useWalletClient({ query: { enabled: canSign } });
  const code = useQuery({
    queryKey: ["code", networkKey(network), address],
    queryFn: async () => address !== undefined && (await isContractAccount(publicClient, address)),
    enabled: address !== undefined,
  });
  const { connector } = connection;
  const { data: isInBrowser } = useQuery({
    queryKey: ["local wallet", connector?.uid],
    queryFn: () => isLocalWallet(connector as Connector),
    enabled: address !== undefined,
  });
  const { data: walletName = connector?.name ?? "Wallet" } = useQuery({
    queryKey: ["wallet name", connector?.uid, address],
    queryFn: () => getWalletName(connector as Connector),
    enabled: address !== undefined,
  });
  const { data: capabilities } = useQuery({
    queryKey: ["capabilities", networkKey(network), address, connector?.id],
    queryFn: async () => {
      const client = { ...reader.jobs, wallet: walletClient as never };
      const found = await getWalletCapabilities(client);
      return { ...found, isSmart: await isSmartAccount(client, found) };
    },
    enabled: canSign && walletClient !== undefined,
  });
  const { isAtomic = false, takesPaymaster = false, isSmart = false } = capabilities ?? {};
  const isContract = isSmart || code.data;
  // A contract's owners collect their signatures at a service, however they're connected.
  const signsPrivately = isContract === undefined ? undefined : !isContract && isInBrowser;
  const wallet = useMemo(
    () => (signsPrivately && walletClient ? markSignaturesPrivate({ ...walletClient }) : walletClient),
    [signsPrivately, walletClient],
  );
  useEffect(() => {
    // A wallet's client belongs to its account and its chain: while it was on another one there was none.
    if (canSign && address !== undefined) void refetch();
  }, [canSign, address, refetch]);
  const burner = isBurner(connector);
  const session = useMemo((): Session => {
    const signer = {
      wallet: canSign ? (wallet as never) : undefined,
      sending: sendingStore,
      paymaster: network.paymaster,
    };
    const signing = withSigner(reader, signer);
    return {
      networks,
      network,
      refreshNetwork,
      networkKey: networkKey(network),
      isLocal: isLocalChain(network.chainId),
      publicClient,
      clients: signing,
      jobs: signing.jobs,
      questions: signing.queries,
      relays: signing.getRelays(),
      sources: signing.sources,
      account:
        address === undefined
          ? undefined
          : {
              address,
              wallet: walletName,
              isBurner: burner,
              isContract,
              batchesCalls: isAtomic,
              takesPaymaster,
              signsPrivately,
              isOnWrongNetwork,
            },
    };
  }, [
    networks,
    network,
    refreshNetwork,
    publicClient,
    reader,
    canSign,
    address,
    wallet,
    walletName,
    burner,
    isContract,
    isAtomic,
    takesPaymaster,
    signsPrivately,
    isOnWrongNetwork,
  ]);
  return <SessionContext value={session}>{children}</SessionContext>;
}

/** The session of this page. */
export function useSession(): Session {
  const session = use(SessionContext);
  if (session === undefined) throw new TypeError("useSession needs a SessionProvider above");
  return session;
}

/** A paired wallet app says who it is. One that only sets `window.ethereum` doesn't. */
async function getWalletName(connector: Connector): Promise<string> {
  if (connector.id === "injected") return "Browser wallet";
  type Paired = { readonly session?: { readonly peer: { readonly metadata: { readonly name: unknown } } } };
  const { session } = connector.type === "walletConnect" ? ((await connector.getProvider()) as Paired) : {};
  return String(session?.peer.metadata.name || connector.name).slice(0, 40);
}

const pollMsOfNetwork = ({ chainId }: NetworkConfig): number => {
  const profile = profileOf(chainId);
  return profile === undefined ? 1_000 : getPollIntervalMs(profile);
};

function buildTransport(network: NetworkConfig): Transport {
  return rpcTransport(network.rpc, { limits: network.rpcLimits });
}

function buildConfig(network: NetworkConfig, createConnectors: CreateConnectors): Config {
  const chain = toViemChain(network);
  return createConfig({
    chains: [chain],
    ...(getLocalStorage() === undefined && { storage: null }),
    // wagmi adds the wallets that announce themselves (EIP-6963).
    connectors: [
      ...createConnectors(),
      injected(),
      ...(isLocalChain(network.chainId) ? [burnerConnector(network)] : []),
    ],
    transports: { [chain.id]: buildTransport(network) },
    pollingInterval: pollMsOfNetwork(network),
  }) as unknown as Config;
}

function connectNetwork(network: NetworkConfig): NetworkClients {
  return createNetworkClients(
    { ...network },
    createChainClient(network, buildTransport(network), pollMsOfNetwork(network)),
  );
}

function getHubOptions(network: NetworkConfig, clients: NetworkClients): HubOptions {
  const { chainId, market, queryMarket, fromBlock, confirmations, firstVisitBlocks, index } = network;
  return {
    key: networkKey(network),
    chainId,
    market,
    ...(queryMarket === undefined ? {} : { queryMarket }),
    fromBlock,
    confirmations,
    firstVisitBlocks,
    sources: clients.sources,
    clients,
    ...(index === undefined ? {} : { index: viemBlockSource(index, { verifyHeaders: "off" }) }),
  };
}
