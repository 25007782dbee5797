import { hkdfSync } from "node:crypto";
import { mkdir } from "node:fs/promises";
import { join, resolve } from "node:path";
import { isLocalChain } from "@quorate/chain";
import { type Address, addressSetting, FatalError, type Logger, silentLogger, urlSetting } from "@quorate/core";
import { createRelayClient, type RelayClient } from "@quorate/wire";
import * as z from "zod";
import { getMarketDomain, type MarketClient, type Paymaster } from "../client.ts";
import { read } from "../internal/read.ts";
import { requireAccount } from "../internal/send-call.ts";
import { fileRunStore } from "../jobs/file-run-store.ts";
import type { RunStore } from "../jobs/run-store.ts";
import type { Network } from "../network.ts";
import type { TrustPolicy } from "../trust/policy.ts";
import { loadToken, type Token } from "./amounts.ts";
import { findNetwork, getDefaultHome } from "./find-network.ts";
import { createMarketClient, type Wallet } from "./market-client.ts";
import { checkOptions } from "./options.ts";
import { toSendingStore } from "./sending-store.ts";
import { deriveStoreSecrets } from "./store-secrets.ts";
import { resolveTrust, type Trust } from "./trust.ts";

/** Options of `connect`. */
export type ConnectOptions = {
  /**
   * The path of a network file, its content, or the name that `quorate network add` saved it under. `local` is the
   * local market.
   */
  readonly network: string | object;
  /** Pays for jobs. */
  readonly wallet: Wallet;
  /** Default: the command line's trust list if `network` is a name, else the network's founding providers. */
  readonly trust?: Trust | undefined;
  /** RPC endpoints. Default: the network's, else the wallet's. */
  readonly rpc?: string | readonly string[] | undefined;
  /** The ERC-20 token that you pay in. Default: the network's. */
  readonly token?: Address | undefined;
  /** Pays the gas, if the wallet takes a paymaster (EIP-5792). A local account doesn't. */
  readonly paymaster?: Paymaster | undefined;
  /** Holds keys and runs, in a folder per market and account. Default: `sdk` in the state folder. */
  readonly directory?: string | undefined;
  /** The command line's state folder. Default: `QUORATE_HOME`, else `~/.quorate`. */
  readonly home?: string | undefined;
  /** Encrypts the stored keys. Default: they're encrypted under a signature of the wallet, if that's private. */
  readonly passphrase?: string | undefined;
  /** Receives what you should know before paying, such as a file that isn't UTF-8. Default: `console.warn`. */
  readonly onWarning?: ((message: string) => void) | undefined;
  readonly logger?: Logger | undefined;
};

/** What the calls of a connection share. */
export type ConnectionContext = {
  readonly network: Network;
  /** The job market's client. */
  readonly client: MarketClient;
  readonly relays: RelayClient;
  /** Undefined if neither the network nor the caller names one. */
  readonly token: Token | undefined;
  readonly trustPolicy: TrustPolicy;
  /** The folder of this market and account. */
  readonly directory: string;
  /** How files with keys are encrypted. Empty if the wallet can't provide a key. */
  readonly encryption: { readonly passphrase?: string; readonly key?: Uint8Array };
  /** From `deriveRequesterSecrets`. Empty with a passphrase. */
  readonly secrets: readonly Uint8Array[];
  readonly runStore: RunStore;
  readonly logger: Logger;
  warn(message: string): void;
};

const text = z.string().min(1);
const schema = z.strictObject({
  network: z.union([text, z.looseObject({})], "expected a path, a name, or the content of a network file"),
  wallet: z.unknown().optional(),
  trust: z.unknown().optional(),
  rpc: z.union([urlSetting, z.array(urlSetting).min(1)], "expected one or more URLs").optional(),
  token: addressSetting.optional(),
  paymaster: z.strictObject({ url: urlSetting, context: z.record(z.string(), z.unknown()).optional() }).optional(),
  directory: text.optional(),
  home: text.optional(),
  passphrase: text.optional(),
  onWarning: z.function().optional(),
  logger: z.unknown().optional(),
});

/** Finds the network, checks the wallet, and opens the stores. */
export async function createContext(options: ConnectOptions): Promise<ConnectionContext> {
  checkOptions("connect", schema, options);
  const { rpc, paymaster, passphrase, home = getDefaultHome(), logger = silentLogger } = options;
  const warn = options.onWarning ?? ((message: string): void => console.warn(`quorate: ${message}`));
  const found = findNetwork(options.network, home);
  const network = rpc === undefined ? found.network : { ...found.network, rpc: [rpc].flat() };
  if (network.relays.length === 0)
    throw new FatalError(
      "CONFIG_NO_RELAY",
      "The network has no relay, and jobs need one. Add its URL to the network's relays.",
    );
  const trustPolicy = resolveTrust(options.trust, found);
  const client = { ...(await createMarketClient(network, options.wallet)), ...(paymaster && { paymaster }) };
  const address = options.token ?? network.token;
  const token = address && (await loadToken(client, address, warn));
  const directory = await makeDirectory(options.directory ?? join(found.folder ?? home, "sdk"), client, network);
  const secrets = passphrase === undefined ? await deriveStoreSecrets(client, directory, warn) : [];
  const key = secrets[0] && new Uint8Array(hkdfSync("sha256", secrets[0], "", "quorate/sdk/key-store/v1", 32));
  if (key === undefined && passphrase === undefined)
    warn(
      `This wallet's signatures vary or may be seen by others, so the keys in ${directory} aren't encrypted. ` +
        "To encrypt keys, pass a passphrase and an empty directory.",
    );
  const runStore = fileRunStore({ directory: join(directory, "runs") });
  return {
    network,
    client: { ...client, sending: toSendingStore(fileRunStore({ directory: join(directory, "sending") })) },
    relays: createRelayClient({ urls: network.relays, domain: getMarketDomain(client), logger }),
    token,
    trustPolicy,
    directory,
    encryption: { ...(passphrase && { passphrase }), ...(key && { key }) },
    secrets,
    runStore,
    logger,
    warn,
  };
}

async function makeDirectory(
  root: string,
  client: MarketClient,
  { chainId, market, fromBlock }: Network,
): Promise<string> {
  const parts = [chainId, market.toLowerCase()];
  // A restarted local chain has the same ID and addresses, but none of the earlier jobs.
  if (isLocalChain(chainId))
    parts.push((await read(client.public.getBlock({ blockNumber: BigInt(fromBlock) }))).hash.slice(2, 10));
  const directory = resolve(root, parts.join("-"), requireAccount(client).address.toLowerCase());
  try {
    await mkdir(directory, { recursive: true, mode: 0o700 });
  } catch (cause) {
    throw new FatalError(
      "FILE_UNUSABLE",
      `Can't create ${directory}. Pass a directory that you can write to, and that survives a restart.`,
      { cause },
    );
  }
  return directory;
}
