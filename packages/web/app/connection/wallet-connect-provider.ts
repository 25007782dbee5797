// wagmi's connector imports this as `@walletconnect/ethereum-provider` (see vite.config.ts). That package is a thin layer
// over the same provider, but it installs AppKit: 138 MB for a dialog that this app draws itself.
import { FatalError } from "@quorate/core";
import { UniversalProvider } from "@walletconnect/universal-provider";
import type { WalletConnectConfig } from "../../src/config.ts";

type Universal = InstanceType<typeof UniversalProvider>;
type Listener = (...values: unknown[]) => void;

/** What wagmi passes. */
type Options = WalletConnectConfig & {
  readonly optionalChains: readonly [number];
  readonly rpcMap: Record<string, string>;
};

/** All that the app may ask of a wallet. */
const METHODS = [
  "eth_sendTransaction",
  "eth_signTypedData_v4",
  "personal_sign",
  "wallet_addEthereumChain",
  "wallet_switchEthereumChain",
  "wallet_getCapabilities",
  "wallet_sendCalls",
  "wallet_getCallsStatus",
];

/** All networks share one instance, because two would both answer each message. */
let shared: Promise<Universal> | undefined;

async function start({ projectId, relayUrl }: WalletConnectConfig): Promise<Universal> {
  const icon = new URL("favicon.svg", document.baseURI).href;
  const provider = await UniversalProvider.init({
    projectId,
    ...(relayUrl !== undefined && { relayUrl }),
    // Never the page's own address, whose fragment may be a secret.
    metadata: { name: "Quorate", description: location.host, url: location.origin, icons: [icon] },
    telemetryEnabled: false,
    disableProviderPing: true,
    // Errors reach the page as exceptions.
    logger: "silent",
  });
  // The domain check is a service of WalletConnect's own relay.
  if (relayUrl !== undefined) provider.client.core.verify.register = async () => undefined;
  return provider;
}

/** The part of WalletConnect's EIP-1193 provider that wagmi uses. */
export class EthereumProvider {
  readonly events: Universal["events"];
  chainId: number;
  readonly #provider: Universal;
  readonly #options: Options;

  static async init(options: Options): Promise<EthereumProvider> {
    shared ??= start(options);
    return new EthereumProvider(await shared, options);
  }

  constructor(provider: Universal, options: Options) {
    this.#provider = provider;
    this.#options = options;
    this.events = provider.events;
    this.chainId = this.#chooseChain();
    provider.on("chainChanged", (chainId: string) => {
      this.chainId = Number(chainId);
    });
  }

  get session(): Universal["session"] {
    return this.#provider.session;
  }

  get accounts(): readonly string[] {
    const all = this.#listAccounts();
    const here = all.filter(({ chainId }) => chainId === this.chainId);
    // A wallet that has just added a chain may not list its account there yet.
    return [...new Set((here.length > 0 ? here : all).map(({ address }) => address))];
  }

  async connect(): Promise<void> {
    const { optionalChains, rpcMap } = this.#options;
    const chains = optionalChains.map((id) => `eip155:${id}`);
    const eip155 = { chains, methods: METHODS, events: ["chainChanged", "accountsChanged"], rpcMap };
    await this.#provider.connect({ optionalNamespaces: { eip155 } });
    this.chainId = this.#chooseChain();
    if (this.accounts.length > 0) return;
    await this.disconnect();
    throw new FatalError(
      "WRONG_CHAIN",
      `The wallet has no account on chain ${this.chainId}. Add that network to it, then connect again.`,
    );
  }

  async enable(): Promise<readonly string[]> {
    return this.accounts;
  }

  async disconnect(): Promise<void> {
    if (this.session !== undefined) await this.#provider.disconnect();
  }

  request(call: Parameters<Universal["request"]>[0]): Promise<unknown> {
    return this.#provider.request(call, `eip155:${this.chainId}`);
  }

  on(event: string, listener: Listener): void {
    // That event names no chain here, and `connect` reports the same.
    if (event !== "connect") this.#provider.on(event, listener);
  }

  removeListener(event: string, listener: Listener): void {
    this.#provider.removeListener(event, listener);
  }

  /** Selects the app's chain, or else one that the wallet approved. */
  #chooseChain(): number {
    const [wanted] = this.#options.optionalChains;
    const approved = this.#listAccounts().map(({ chainId }) => chainId);
    const [chosen] = approved.includes(wanted) ? [wanted] : approved;
    if (chosen !== undefined) this.#provider.setDefaultChain(`eip155:${chosen}`);
    return chosen ?? wanted;
  }

  #listAccounts(): readonly { readonly chainId: number; readonly address: string }[] {
    return Object.values(this.session?.namespaces ?? {})
      .flatMap(({ accounts }) => accounts.map((account) => account.split(":")))
      .flatMap(([kind, chain, address = ""]) => (kind === "eip155" ? [{ chainId: Number(chain), address }] : []));
  }
}
