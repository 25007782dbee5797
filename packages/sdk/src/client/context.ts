import { resolve } from "node:path";
import {
  type Address,
  addressSetting,
  type Logger,
  type Store,
  silentLogger,
  urlSetting,
} from "@quorate/core/internal";
import * as z from "zod";
import type { Paymaster } from "../chain/clients/market-client.ts";
import { checkSchema, type Shape } from "../common/check-schema.ts";
import type { JobSettings } from "../jobs/open-job-client.ts";
import { createNetworkClients, type NetworkClients, withSigner } from "../market/directory/network-clients.ts";
import type { CheckHooks, LifecycleClient } from "../queries/checks/types.ts";
import { type Amount, loadToken, requireToken, type Token, toBaseUnits, withTokenFormat } from "./amounts.ts";
import { getDefaultHome } from "./find-network.ts";
import { findMarket, type Market } from "./market.ts";
import { referenceRun, run } from "./runners.ts";
import { toJobStores, toQueryStores } from "./store/account-store.ts";
import { openStore } from "./store/open-store.ts";
import { isStore } from "./store/shared-section.ts";
import { openTrackRecordFile } from "./track-record-file.ts";
import type { Trust } from "./trust.ts";
import { connectWallet, type Wallet } from "./wallet.ts";

/** Options of `connect`. */
export type ConnectOptions = {
  /**
   * A market's link, the path of a network file, its content, or its name on the command line. `local` is the local
   * market. With a link or a joined market's name, the connection follows its servers, founders and verifiers.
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
  /**
   * The most that jobs, batches and series may put in escrow in any 24 hours. It holds across restarts, and across
   * connections that set it with the same `directory` or `store`. Gas and queries don't count. Default: no limit.
   */
  readonly dailyJobBudget?: Amount | undefined;
  /** The most that a local account signs per unit of gas, in wei. Default: the network's `--max-fee`, or the chain's. */
  readonly maxFeePerGas?: bigint | undefined;
  /** Pays the gas, if the wallet takes a paymaster (EIP-5792). A local account doesn't. */
  readonly paymaster?: Paymaster | undefined;
  /** Holds keys and runs, in a folder per market and account. Default: `sdk` in the state folder. */
  readonly directory?: string | undefined;
  /**
   * Holds keys, runs, checks and locks instead, for replicas on any number of machines: `postgresStore(url)` from
   * `quorate/postgres`, or your own. If the account has a folder in `directory`, it's moved in.
   */
  readonly store?: Store | undefined;
  /** The command line's state folder. Default: `QUORATE_HOME`, else `~/.quorate`. */
  readonly home?: string | undefined;
  /** Encrypts the stored keys. Default: a signature of the wallet does. Required if its signatures vary or aren't private. */
  readonly passphrase?: string | undefined;
  /** Receives what you should know before paying, such as a file that isn't UTF-8. Default: `console.warn`. */
  readonly onWarning?: ((message: string) => void) | undefined;
  readonly logger?: Logger | undefined;
};

/** What the calls of a connection share. */
export type ConnectionContext = {
  readonly market: Market;
  readonly clients: NetworkClients;
  /** Undefined if neither the network nor the caller names one. */
  readonly token: Token | undefined;
  readonly stores: {
    readonly directory: string;
    readonly jobs: Pick<JobSettings, "keyStore" | "runStore" | "earlierSecrets" | "sending">;
    readonly queries: Pick<LifecycleClient, "queryStore" | "checkStore" | "sending">;
  };
  /** How programs run on this machine, and where the search for track records is saved. */
  readonly jobs: Pick<JobSettings, "run" | "referenceRun" | "trackRecords" | "via" | "dailyJobBudget">;
  readonly checks?: CheckHooks | undefined;
  warn(message: string): void;
};

const text = z.string().min(1);
const schema = z.strictObject({
  network: z.union([text, z.looseObject({})], "expected a path, a name, or the content of a network file"),
  wallet: z.unknown().optional(),
  trust: z.unknown().optional(),
  rpc: z.union([urlSetting, z.array(urlSetting).min(1)], "expected one or more URLs").optional(),
  token: addressSetting.optional(),
  dailyJobBudget: z.unknown().optional(),
  maxFeePerGas: z.bigint('expected wei as a bigint, such as parseGwei("400")').positive().optional(),
  paymaster: z.strictObject({ url: urlSetting, context: z.record(z.string(), z.unknown()).optional() }).optional(),
  directory: text.optional(),
  store: z.custom(isStore, "expected a store, such as postgresStore(url) from quorate/postgres").optional(),
  home: text.optional(),
  passphrase: text.optional(),
  onWarning: z.function().optional(),
  logger: z.unknown().optional(),
} satisfies Shape<ConnectOptions>);

function warnByTenths(warn: (message: string) => void): (share: number) => void {
  let shown = -1;
  return (share) => {
    const percent = 10 * Math.floor(10 * share);
    if (percent !== shown) warn(`Searching the chain for track records: ${percent}%. An interrupted search resumes.`);
    shown = percent;
  };
}

/** Finds the network, checks the wallet, and opens the stores. */
export async function createConnectionContext(options: ConnectOptions): Promise<ConnectionContext> {
  checkSchema("connect", schema, options);
  const { maxFeePerGas, paymaster, passphrase, directory, store, logger = silentLogger } = options;
  const warn = options.onWarning ?? ((message: string): void => console.warn(`quorate: ${message}`));

  const { market, home } = await findMarket({ ...options, home: options.home ?? getDefaultHome(), warn });
  const { network } = market;

  const { publicClient, wallet } = await connectWallet(network, options.wallet, logger);
  const reader = createNetworkClients(network, publicClient, logger);
  const address = options.token ?? network.token;
  const token = address && (await loadToken(reader.jobs, address, warn));
  const budget = options.dailyJobBudget;
  const dailyJobBudget = budget === undefined ? undefined : toBaseUnits(budget, "dailyJobBudget", requireToken(token));

  const storeOptions = { home: resolve(home), directory, store, passphrase, fromBlock: network.fromBlock, warn };
  const { sending, secrets, ...opened } = await openStore({ ...reader.jobs, wallet }, storeOptions);
  const stores = {
    directory: opened.directory,
    jobs: { ...toJobStores(opened.store), earlierSecrets: secrets },
    queries: toQueryStores(opened.store),
  };
  const jobs = withTokenFormat(reader.jobs, token);
  const clients = withSigner({ ...reader, jobs }, { wallet, sending, paymaster, maxFeePerGas });

  const trackRecords = openTrackRecordFile(storeOptions.home, jobs, warnByTenths(warn));
  return { market, clients, token, stores, jobs: { run, referenceRun, trackRecords, dailyJobBudget }, warn };
}
