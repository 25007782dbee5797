import { basename } from "node:path";
import { type Address, FatalError, type Hex, isQuorateError, type Logger, shellWord } from "@quorate/core/internal";
import type { MarketClient } from "@quorate/sdk";
import type { NetworkClients } from "@quorate/sdk/internal";
import type { KeyAccount } from "@quorate/service/internal";
import type { LocalAccount, PublicClient } from "viem";
import { getStorageKeyFile, readExternalAccount, requireKeyFile } from "../account/external-accounts.ts";
import { keyFile, keyFolder, listKeyNames, newKeyFile, readKeyAddress } from "../account/key-files.ts";
import { type PassphraseSources, readPassphrase } from "../account/passphrase.ts";
import type { SigningClient, SigningClients } from "../chain/network-clients.ts";
import type { Output } from "../output/output.ts";
import { createLazyLogger, createWarningLogger } from "../output/warning-logger.ts";
import { type Config, chooseNetwork, homeFolder, type Network, readConfig } from "../state/config.ts";
import { omitUndefined } from "./omit-undefined.ts";

export type { SigningClient };

// Imported lazily, so that commands that only read files start faster.
const loadClients = () => import("../chain/network-clients.ts");
const keys = () => import("../account/keystores.ts");

/** Options that every command has. */
export type GlobalOptions = {
  readonly home?: string;
  readonly network?: string;
  readonly account?: string;
  readonly passphraseFile?: string;
  readonly json: boolean;
  /** Only commands that follow a job have it. */
  readonly verbose?: boolean;
  /** Only commands that ask for confirmation have it. */
  readonly yes?: boolean;
  /** Only commands that a Safe can run have it. */
  readonly safeFile?: string;
};

/** What a command works with. Anything that is slow or prompts the user is created on first use. */
export type Context = {
  readonly home: string;
  /** The path of `--passphrase-file`. */
  readonly passphraseFile?: string | undefined;
  readonly config: Config;
  readonly output: Output;
  readonly logger: Logger;
  /** Aborted by Ctrl-C and SIGTERM. */
  readonly signal: AbortSignal;
  readonly options: GlobalOptions;
  network(): { readonly name: string; readonly network: Network };
  /** The read-only clients of the selected network, after its chain ID has been verified. */
  clients(): Promise<NetworkClients>;
  /** The same clients with the named or selected account. */
  signingClients(name?: string): Promise<SigningClients>;
  /** The selected network's RPC client. */
  publicClient(): Promise<PublicClient>;
  /** Read-only job market client. */
  reader(): Promise<MarketClient>;
  /** Job market client that signs with the selected account. */
  signer(name?: string): Promise<SigningClient>;
  /** Read-only query market client. */
  queryReader(): Promise<MarketClient>;
  /** Query market client that signs with the selected account. */
  querySigner(): Promise<SigningClient>;
  /** Unlocks a key file in the state folder. Rejects an external account. */
  account(name?: string): Promise<KeyAccount>;
  /** The account for signing messages, from a key file or an external signer. */
  messageSigner(name?: string): Promise<LocalAccount>;
  /** Unlocks the key that encrypts an account's files. For a key file, that's the account's own. */
  storageKey(name?: string): Promise<KeyAccount>;
  /** Creates the storage key of an account at an external signer, with a new passphrase. */
  createStorageKey(name: string): Promise<void>;
  /** The selected key's passphrase. Prompts at most once. */
  passphrase(): Promise<string>;
  /**
   * Creates a key file with a new passphrase, for a random key by default. This command can sign with it right away.
   */
  createKey(name: string, privateKey?: Hex): Promise<Address>;
  /** Creates an agent's key file. At a terminal, it shares the passphrase of the selected key, if that has one. */
  createAgentKey(name: string): Promise<Address>;
  /** The selected key's address. Needs no passphrase. */
  address(): Address;
  /** Runs code that sends transactions under the state folder's lock. */
  sending<T>(body: () => Promise<T>): Promise<T>;
  /** A follow-up command line with the same state folder, network and key. */
  next(words: string): string;
  readonly unlocked: UnlockedKeys;
};

type UnlockedKeys = {
  /** By file. */
  readonly accounts: Map<string, Promise<KeyAccount>>;
  /** By the key's name. */
  readonly passphrases: Map<string, Promise<string>>;
};

/** A context with the settings as they're saved now. It asks for no passphrase twice. */
export function reloadContext(
  { options, output, signal, unlocked }: Context,
  changes: Pick<GlobalOptions, "network" | "account"> = {},
  draft?: ReturnType<Context["network"]>,
): Context {
  return createContext({ ...options, ...changes }, output, signal, draft, unlocked);
}

/** @param draft - A network that isn't saved yet. */
export function createContext(
  options: GlobalOptions,
  output: Output,
  signal: AbortSignal,
  draft?: ReturnType<Context["network"]>,
  unlocked: UnlockedKeys = { accounts: new Map(), passphrases: new Map() },
): Context {
  const home = homeFolder(options.home, process.env);
  const config = readConfig(home);
  const logger = output.json ? createLazyLogger() : createWarningLogger(output, signal);
  const { accounts, passphrases } = unlocked;
  const signers = new Map<string, Promise<SigningClients>>();
  let clients: Promise<NetworkClients> | undefined;
  const choose = (name?: string): string => chooseAccount(config, home, name ?? options.account);

  const context: Context = {
    home,
    passphraseFile: options.passphraseFile,
    config,
    output,
    logger,
    signal,
    options,
    unlocked,
    network: () => draft ?? chooseNetwork(config, options.network),
    clients() {
      clients ??= loadClients().then(({ openClients }) => openClients(context));
      return clients;
    },
    async signingClients(name) {
      // A missing network is reported before a missing key.
      context.network();
      const chosen = choose(name);
      const { openSigningClients } = await loadClients();
      const opened = signers.get(chosen) ?? openSigningClients(context, chosen);
      signers.set(chosen, opened);
      return await opened;
    },
    publicClient: async () => (await context.reader()).public,
    reader: async () => (await context.clients()).jobs,
    signer: async (name) => (await context.signingClients(name)).jobs,
    next: (words) => `quorate ${words}${formatGlobalOptions(options)}`,
    async messageSigner(name) {
      const external = readExternalAccount(home, choose(name));
      if (external === undefined) return await context.account(name);
      if (external.type === "safe") throw safeCannotSign(choose(name));
      return (await import("../signer/remote-account.ts")).createRemoteAccount(external, context);
    },
    async storageKey(name) {
      const chosen = choose(name);
      const external = readExternalAccount(home, chosen);
      if (external?.type === "safe") throw safeCannotSign(chosen);
      return await unlock(chosen, external === undefined ? keyFile(home, chosen) : getStorageKeyFile(home, chosen));
    },
    async createStorageKey(name) {
      const passphrase = await getNewPassphrase(context, name);
      const file = basename(getStorageKeyFile(home, name));
      await (await keys()).createKeystore(keyFolder(home), { passphrase, name: file });
    },
    async queryReader() {
      return { ...(await context.reader()), market: requireQueryMarket(context) };
    },
    async querySigner() {
      const market = requireQueryMarket(context);
      return { ...(await context.signer()), market };
    },
    passphrase: () => passphraseFor(chooseAccount(config, home, options.account)),
    async createKey(name, privateKey) {
      newKeyFile(home, name);
      return await writeKey(name, await getNewPassphrase(context, name), privateKey);
    },
    async createAgentKey(name) {
      if (!isPassphraseTyped(context) || readExternalAccount(home, choose()) !== undefined)
        return await context.createKey(name);

      newKeyFile(home, name);
      // This catches a typo.
      await context.account();
      return await writeKey(name, await context.passphrase());
    },
    address: () => readKeyAddress(home, chooseAccount(config, home, options.account)),
    async sending(body) {
      const { getLockTimeoutMs, withStateLock } = await import("../state/locks.ts");
      const timeoutMs = getLockTimeoutMs(Object.values(config.networks));
      const onWait = (): void => output.step("waiting for another command that is sending");
      return withStateLock(home, { signal, onWait, timeoutMs }, body);
    },
    async account(name) {
      const chosen = choose(name);
      requireKeyFile(home, chosen);
      return await unlock(chosen, keyFile(home, chosen));
    },
  };
  return context;

  function unlock(name: string, file: string): Promise<KeyAccount> {
    const opened = accounts.get(file) ?? openAccount(name, file);
    accounts.set(file, opened);
    return opened;
  }

  async function writeKey(name: string, passphrase: string, privateKey?: Hex): Promise<Address> {
    const { createKeystore } = await keys();
    const settings = { passphrase, name: `${name}.json`, ...omitUndefined({ privateKey }) };
    const { address } = await createKeystore(keyFolder(home), settings);
    passphrases.set(name, Promise.resolve(passphrase));
    return address;
  }

  /** Tries what was typed for other keys, before asking again. */
  async function openWithTyped(name: string, file: string): Promise<KeyAccount | undefined> {
    const { loadKeystore } = await keys();
    for (const passphrase of new Set(await Promise.all(passphrases.values()))) {
      const account = await loadKeystore(file, passphrase).catch(() => undefined);
      if (account === undefined) continue;

      passphrases.set(name, Promise.resolve(passphrase));
      return account;
    }
    return undefined;
  }

  async function openAccount(name: string, file: string): Promise<KeyAccount> {
    const mayShare = isPassphraseTyped(context) && passphrases.size > 0 && !passphrases.has(name);
    const shared = mayShare ? await openWithTyped(name, file) : undefined;
    if (shared !== undefined) return shared;

    try {
      const passphrase = await passphraseFor(name);
      const { isServicePassphrase, loadKeystore, loadServiceKey } = await keys();
      const isService = isServicePassphrase(passphrase);
      return await (isService ? loadServiceKey(home, name, passphrase) : loadKeystore(file, passphrase));
    } catch (error) {
      const isText = isQuorateError(error, "PASSPHRASE_WRONG") || isQuorateError(error, "USAGE_PASSPHRASE_FILE");
      if (options.passphraseFile === undefined || !isText) throw error;
      const { unlockWithRawPassphrase } = await import("../account/raw-passphrase.ts");
      const opened = await unlockWithRawPassphrase(file, options.passphraseFile).catch(() => Promise.reject(error));
      passphrases.set(name, Promise.resolve(opened.passphrase));
      return opened.account;
    }
  }

  function passphraseFor(name: string): Promise<string> {
    const known = passphrases.get(name) ?? getPassphrase(context, `Passphrase of ${name}: `);
    passphrases.set(name, known);
    return known;
  }
}

function safeCannotSign(name: string): FatalError {
  return new FatalError(
    "USAGE_KEY_FILE_NEEDED",
    `The account "${name}" is a Safe, but this command needs a key file or an external signer. Nothing was sent. ` +
      "Name another account with --account. The Safe can pay for its jobs: quorate account deposit AMOUNT --for ADDRESS",
  );
}

/**
 * The selected network's query market.
 *
 * @throws FatalError `CONFIG_NO_QUERY_MARKET`
 */
export function requireQueryMarket(context: Pick<Context, "network">): Address {
  const { name, network } = context.network();
  if (network.queryMarket !== undefined) return network.queryMarket;
  throw new FatalError(
    "CONFIG_NO_QUERY_MARKET",
    `Network "${name}" has no query market. Name it: quorate network add ${name} --query-market ADDRESS.`,
  );
}

function passphraseSources({ options }: Pick<Context, "options">): PassphraseSources {
  return {
    file: options.passphraseFile,
    variable: process.env.QUORATE_PASSPHRASE,
    terminal: process.stdin.isTTY ? { input: process.stdin, output: process.stderr as NodeJS.WriteStream } : undefined,
  };
}

/** Whether passphrases come from a prompt. */
export function isPassphraseTyped(context: Pick<Context, "options">): boolean {
  const { file, variable, terminal } = passphraseSources(context);
  return file === undefined && !variable && terminal !== undefined;
}

/** Gets the passphrase for an existing key file. */
export function getPassphrase(context: Pick<Context, "options" | "signal">, prompt: string): Promise<string> {
  return readPassphrase(passphraseSources(context), prompt, context.signal);
}

/**
 * Gets the passphrase for a new key file. A terminal asks twice.
 *
 * @throws FatalError `USAGE_PASSPHRASES_DIFFER`
 */
async function getNewPassphrase(context: Pick<Context, "options" | "signal">, name: string): Promise<string> {
  const sources = passphraseSources(context);
  const first = await readPassphrase(sources, `New passphrase of ${name}: `, context.signal);
  if (!isPassphraseTyped(context)) return first;
  if (first !== (await readPassphrase(sources, "Again: ", context.signal))) {
    throw new FatalError("USAGE_PASSPHRASES_DIFFER", "The two passphrases don't match. Try again.");
  }
  return first;
}

function chooseAccount(config: Config, home: string, option: string | undefined): string {
  const names = listKeyNames(home);
  const name = option ?? config.account ?? (names.length === 1 ? names[0] : undefined);
  if (name === undefined) {
    throw new FatalError(
      "CONFIG_NO_ACCOUNT",
      names.length === 0
        ? "You don't have a key yet. Make one with quorate account new NAME, or import one with " +
            "quorate account import NAME."
        : `There are several keys (${names.join(", ")}). Name one with --account, or: quorate account use NAME.`,
    );
  }
  if (!names.includes(name)) {
    throw new FatalError(
      "CONFIG_UNKNOWN_ACCOUNT",
      `There is no key "${name}" in ${keyFolder(home)}. Known: ${names.join(", ") || "none"}.`,
    );
  }
  return name;
}

/** The global options to repeat in a follow-up command. */
function formatGlobalOptions({ home, network, account, passphraseFile }: GlobalOptions): string {
  return Object.entries({ home, network, account, "passphrase-file": passphraseFile })
    .filter((option): option is [string, string] => option[1] !== undefined)
    .map(([name, value]) => ` --${name} ${shellWord(value)}`)
    .join("");
}
