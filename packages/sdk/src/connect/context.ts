import { resolve } from "node:path";
import { type Address, addressSetting, FatalError, type Logger, silentLogger, urlSetting } from "@quorate/core";
import * as z from "zod";
import type { MarketClient, Paymaster } from "../client.ts";
import { createConnection, type MarketConnection, withSigner } from "../connection/connection.ts";
import { fileRunStore } from "../jobs/storage/file-run-store.ts";
import type { RunStore } from "../jobs/storage/run-store.ts";
import type { Network } from "../network.ts";
import type { TrustPolicy } from "../trust/policy.ts";
import { type AccountFolder, createAccountFolder, getDefaultRoot } from "./account-folders.ts";
import { openSendingStore } from "./account-journal.ts";
import { loadToken, type Token, withTokenFormat } from "./amounts.ts";
import { findNetwork, getDefaultHome } from "./find-network.ts";
import { checkOptions } from "./options.ts";
import { deriveStoreSecrets, toStoreKey } from "./store-secrets.ts";
import { resolveTrust, type Trust } from "./trust.ts";
import { connectWallet, type Wallet } from "./wallet.ts";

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
  readonly connection: MarketConnection;
  /** Undefined if neither the network nor the caller names one. */
  readonly token: Token | undefined;
  readonly trustPolicy: TrustPolicy;
  readonly folder: AccountFolder;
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

  const { publicClient, wallet } = await connectWallet(network, options.wallet);
  const reader = createConnection(network, publicClient, logger);
  const address = options.token ?? network.token;
  const token = address && (await loadToken(reader.jobs, address, warn));

  const stateFolder = resolve(found.folder ?? home);
  const root = options.directory ?? getDefaultRoot(stateFolder);
  const owner = { account: wallet.account.address, fromBlock: network.fromBlock };
  const folder = await createAccountFolder(root, reader.jobs, owner);
  const sending = openSendingStore(stateFolder, folder, options.directory === undefined ? undefined : folder.path);
  const jobs = withTokenFormat(reader.jobs, token);
  const connection = withSigner({ ...reader, jobs }, { wallet, sending, paymaster });

  const secrets = passphrase === undefined ? await deriveStoreSecrets(connection.jobs, folder.path, warn) : [];
  const key = secrets[0] && toStoreKey(secrets[0]);
  if (key === undefined && passphrase === undefined)
    warn(
      `This wallet's signatures vary or may be seen by others, so the keys in ${folder.path} aren't encrypted. ` +
        "To encrypt keys, pass a passphrase and an empty directory.",
    );

  return {
    network,
    client: connection.jobs,
    connection,
    token,
    trustPolicy,
    folder,
    encryption: { ...(passphrase && { passphrase }), ...(key && { key }) },
    secrets,
    runStore: fileRunStore({ directory: folder.runs }),
    logger,
    warn,
  };
}
