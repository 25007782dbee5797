import { existsSync, mkdirSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { policySchema } from "@quorate/agent/internal";
import { type Address, FatalError } from "@quorate/core/internal";
import { engines } from "@quorate/sandbox/internal";
import { availableIsolations, checkHost, type Isolation } from "@quorate/sandbox/internal/node";
import { authorizeAgent, depositWithPermit } from "@quorate/sdk/internal/actions";
import { depositOrderFunds } from "@quorate/sdk/orders";
import type { KeyAccount } from "@quorate/service/internal";
import { encodeProfile, signProfile } from "@quorate/wire/internal";
import { createPublicClient, http, type PublicClient } from "viem";
import { awaitBoth } from "./await-both.ts";
import { type Deployment, deployMarket } from "./deploy.ts";
import { createFaucet } from "./faucet.ts";
import { createKey, createSigningClient } from "./keys.ts";
import { BUDGET, DEPOSIT, dollars, KEEPER_STAKE, type Organization, organizations } from "./organizations.ts";
import {
  type Actor,
  type CrashedActor,
  findCrashedActors,
  type Restartable,
  siblingModule,
  startActor,
  startRestartable,
  waitForLine,
  waitForServer,
} from "./processes.ts";
import type { RequesterConfig } from "./requester-events.ts";

/** Replacements for parts of a local market, for fault injection. */
export type MarketRig = {
  /** The module that serves the chain, with the same arguments and ready line as `chain-process`. */
  readonly chain?: string;
  /** A module to preload into each agent's process. */
  readonly agentPreload?: string;
  /** Changes a provider's agent settings before it starts. */
  settingsOf(slug: string, settings: LocalAgentConfig): Promise<LocalAgentConfig>;
};

/** Where a local market keeps its files and listens, and which faults it injects. */
export type LocalMarketOptions = {
  /** The folder for keys, journals and logs. An earlier market's files there are deleted. */
  readonly folder: string;
  /** The chain's port. The relays take the next ones. */
  readonly port: number;
  /** Milliseconds between blocks. */
  readonly blockTimeMs: number;
  /** Corrupts no provider's results. Defaults to false. */
  readonly isEverybodyHonest?: boolean;
  /** Overrides how many results to corrupt, by provider slug. Corrupted results match each other. */
  readonly corruptRuns?: Readonly<Record<string, number>>;
  /** Replacement parts, for fault injection. */
  readonly rig?: MarketRig;
  /** Aborts the startup between steps, and stops whatever has started. */
  readonly signal?: AbortSignal;
  /** Receives progress messages. */
  readonly onStep: (text: string) => void;
};

/** A named process that can be killed and restarted. */
export type NamedRestartable = Restartable & { readonly name: string };

/** A running provider. */
export type Provider = Organization &
  NamedRestartable & {
    readonly provider: Address;
    readonly agent: Address;
    readonly dataDir: string;
  };

/** A running relay. */
export type LocalRelay = NamedRestartable & { readonly url: string };

/** A market running on this machine. */
export type LocalMarket = {
  readonly folder: string;
  readonly rpc: string;
  readonly client: PublicClient;
  readonly deployment: Deployment;
  readonly relays: readonly LocalRelay[];
  readonly chain: Actor;
  readonly providers: readonly Provider[];
  /** The honest providers, as listed in the network file. */
  readonly foundingProviders?: readonly { readonly provider: Address; readonly name: string }[];
  readonly requester: { readonly address: Address; readonly home: string; readonly process: Actor };
  /** An account's name, or its shortened address. */
  nameOf(account: Address): string;
  /** The processes that exited unexpectedly, each with the end of its log. */
  casualties(): readonly CrashedActor[];
  /** Stops every process. */
  stop(): Promise<void>;
};

const START_TIMEOUT_MS = 60_000;

/** Ether for each key's gas. */
const GAS_ETHER = "10";

const AUTHORIZATION_LIFETIME_S = 365 * 86_400;

const PROFILE_LIFETIME_S = 30 * 86_400;

/**
 * Starts a local market: the chain, contracts, two relays, five providers and a requester. Each actor is a separate
 * process with its own key and folder.
 *
 * @throws FatalError `DEVNET_RUNNING` if another market uses the folder, `PORT_IN_USE`, `ACTOR_NOT_READY`
 */
export function startLocalMarket(options: LocalMarketOptions): Promise<LocalMarket> {
  return startMarketWith(options, async () => {});
}

/**
 * Like {@link startLocalMarket}, with more setup that runs while the agents start.
 *
 * @param setUpMore Has the faucet's account to itself. It has ended by the time this returns or throws.
 */
export async function startMarketWith(
  options: LocalMarketOptions,
  setUpMore: (site: Site) => Promise<void>,
): Promise<LocalMarket> {
  const { folder, port, rig, signal } = options;
  const onStep = (text: string): void => {
    signal?.throwIfAborted();
    options.onStep(text);
  };
  claimFolder(folder, onStep);

  const { start, restartable, casualties, stop } = createLauncher(folder);
  try {
    onStep(`starting a Hardhat chain on port ${port}, one block every ${options.blockTimeMs} ms`);
    const chain = start("chain", rig?.chain ?? siblingModule("chain-process"), [
      String(port),
      String(options.blockTimeMs),
    ]);
    const rpc = await waitForServer(chain, "listening ", port, START_TIMEOUT_MS);
    const client = createPublicClient({ transport: http(rpc), pollingInterval: 250 }) as PublicClient;

    // Setup doesn't wait for blocks, except on a rig's chain, which keeps its own pace.
    const setAutomine = async (isOn: boolean): Promise<void> => {
      if (rig?.chain === undefined) await client.request({ method: "evm_setAutomine", params: [isOn] } as never);
    };
    await setAutomine(true);

    onStep("deploying the job market and a test token");
    const deployment = await deployMarket(rpc, join(folder, "ignition"));
    writeJson(join(folder, "deployment.json"), deployment);

    onStep("starting two relays");
    onStep("five providers create keys, deposit test dollars for bonds and start their agents");
    const requesterHome = join(folder, "requester");
    const requesterKeys = await createKey(requesterHome, "requester");
    const keys = await createProviderKeys(folder);
    const [relays] = await awaitBoth(
      startRelays(options, restartable, rpc, deployment),
      fundAccounts({ rpc, client, deployment }, requesterKeys, keys),
    );

    const site = { folder, rpc, client, deployment, relays };
    const [providers] = await awaitBoth(startProviders(options, restartable, site, keys), setUpMore(site));
    await setAutomine(false);

    onStep("starting the requester");
    const foundingProviders = providers
      .filter(({ corruptRuns }) => options.isEverybodyHonest === true || corruptRuns === 0)
      .map(({ provider, name }) => ({ provider, name }));
    writeRequesterFiles({ ...site, providers, foundingProviders }, requesterHome);
    const requester = start("requester", siblingModule("requester-process"), [join(folder, "requester.json")]);

    const names = new Map<string, string>([
      [requesterKeys.address.toLowerCase(), "the requester"],
      [deployment.market.toLowerCase(), "the market"],
      ...providers.flatMap(({ name, provider, agent }): [string, string][] => [
        [provider.toLowerCase(), name],
        [agent.toLowerCase(), `${name}'s agent`],
      ]),
    ]);
    return {
      folder,
      rpc,
      client,
      deployment,
      relays,
      chain,
      providers,
      foundingProviders,
      requester: { address: requesterKeys.address, home: requesterHome, process: requester },
      nameOf: (account) => names.get(account.toLowerCase()) ?? `${account.slice(0, 8)}…${account.slice(-4)}`,
      casualties,
      stop,
    };
  } catch (error) {
    await stop();
    throw error;
  }
}

/** The chain and the relays, which all participants share. */
export type Site = Pick<LocalMarket, "folder" | "rpc" | "client" | "deployment" | "relays">;

type ProviderKeys = {
  readonly organization: Organization;
  readonly home: string;
  readonly provider: KeyAccount;
  readonly agent: KeyAccount;
};

type Launcher = Pick<LocalMarket, "casualties" | "stop"> & {
  start(name: string, main: string, args: readonly string[], preload?: string): Actor;
  restartable(
    name: string,
    title: string,
    module: string,
    args: readonly string[],
    readyLine: string,
    preload?: string,
  ): NamedRestartable;
};

/** Starts a market's processes with their logs in its folder, and keeps track of them. */
function createLauncher(folder: string): Launcher {
  const actors: Actor[] = [];
  const start: Launcher["start"] = (name, main, args, preload) => {
    const actor = startActor({ name, main, args, preload, logFile: join(folder, "logs", `${name}.log`) });
    actors.push(actor);
    return actor;
  };

  return {
    start,
    restartable: (name, title, module, args, readyLine, preload) => ({
      name: title,
      ...startRestartable(actors, () => start(name, siblingModule(module), args, preload), readyLine, START_TIMEOUT_MS),
    }),
    casualties: () => findCrashedActors(actors),
    async stop() {
      await Promise.all(actors.map((actor) => actor.stop()));
      rmSync(join(folder, "pid"), { force: true });
    },
  };
}

function startRelays(
  { folder, port }: LocalMarketOptions,
  restartable: Launcher["restartable"],
  rpc: string,
  deployment: Deployment,
): Promise<readonly LocalRelay[]> {
  return Promise.all(
    [1, 2].map(async (number) => {
      const config = {
        port: port + number,
        dataDir: join(folder, `relay-${number}`),
        name: `relay-${number}`,
        markets: [{ chainId: deployment.chainId, market: deployment.market }],
      };
      const file = join(folder, `relay-${number}.json`);
      writeJson(file, config);
      const relay = restartable(`relay-${number}`, `relay ${number}`, "relay-process", [file, rpc], "listening ");
      return { ...relay, url: await waitForServer(relay.process(), "listening ", port + number, START_TIMEOUT_MS) };
    }),
  );
}

function createProviderKeys(folder: string): Promise<readonly ProviderKeys[]> {
  return Promise.all(
    organizations.map(async (organization) => {
      const home = join(folder, organization.slug);
      return {
        organization,
        home,
        provider: await createKey(home, "provider"),
        agent: await createKey(home, "agent"),
      };
    }),
  );
}

/** Hands out ether and test tokens, makes the deposits, and authorizes the agents. */
async function fundAccounts(
  { rpc, client, deployment }: Omit<Site, "folder" | "relays">,
  requesterKeys: KeyAccount,
  keys: readonly ProviderKeys[],
): Promise<void> {
  const tokens = Object.values(deployment.tokens);
  await createFaucet(client, ...tokens).fund([
    { account: requesterKeys.address, ether: GAS_ETHER, tokens: dollars(BUDGET) },
    ...keys.flatMap(({ provider, agent }) => [
      { account: provider.address, ether: GAS_ETHER, tokens: dollars(DEPOSIT) },
      { account: agent.address, ether: GAS_ETHER, tokens: dollars(KEEPER_STAKE) },
    ]),
  ]);

  const { timestamp } = await client.getBlock();
  await Promise.all(
    keys.map(async ({ provider, agent }) => {
      const market = createSigningClient({ rpc, client, ...deployment, account: provider });
      const keeper = createSigningClient({ rpc, client, ...deployment, account: agent });
      for (const token of tokens) {
        await Promise.all([
          depositWithPermit(market, { token, amount: dollars(DEPOSIT) }),
          depositOrderFunds(keeper, {
            jobOrders: deployment.jobOrders as Address,
            token,
            amount: dollars(KEEPER_STAKE),
          }),
        ]);
        await authorizeAgent(market, {
          agent: agent.address,
          token,
          maxBondPerSeat: dollars(200),
          minCommitWindow: 10,
          validUntil: Number(timestamp) + AUTHORIZATION_LIFETIME_S,
        });
      }
    }),
  );

  await depositWithPermit(createSigningClient({ rpc, client, ...deployment, account: requesterKeys }), {
    token: deployment.token,
    amount: dollars(BUDGET),
  });
}

/** Writes each agent's settings, starts it, and waits until all are ready. */
async function startProviders(
  options: LocalMarketOptions,
  restartable: Launcher["restartable"],
  { rpc, deployment, relays }: Site,
  keys: readonly ProviderKeys[],
): Promise<readonly Provider[]> {
  const { rig } = options;
  const known = keys.map(({ organization, provider }) => ({
    organization: organization.name,
    providers: [provider.address],
  }));
  const [isolation = "process"] = await availableIsolations();
  const configs = await Promise.all(
    keys.map(async ({ organization, home, provider, agent }) => {
      const settings = await agentConfig({
        organization,
        home,
        provider,
        agent: agent.address,
        deployment,
        rpc,
        relays: relays.map(({ url }) => url),
        known,
        isolation,
      });
      return rig === undefined ? settings : rig.settingsOf(organization.slug, settings);
    }),
  );

  // The agents share this machine, so one sandbox check is enough. If it fails, each runs its own and reports why it
  // makes no offers.
  const { limits } = policySchema.parse(configs[0]?.policy);
  const { memoryBytes, outputBytes, wallTimeMs } = limits;
  const trial = await checkHost({ isolation, limits: { memoryBytes, outputBytes, wallTimeMs } }).then(
    () => "tried",
    () => "",
  );

  const providers = keys.map(({ organization, home, provider, agent }, index): Provider => {
    const config = join(home, "agent.json");
    writeJson(config, configs[index]);
    const corruptRuns = options.corruptRuns?.[organization.slug] ?? organization.corruptRuns;
    const args = [config, String(options.isEverybodyHonest === true ? 0 : corruptRuns), trial];
    return {
      ...organization,
      ...restartable(organization.slug, organization.name, "agent-process", args, "ready", rig?.agentPreload),
      provider: provider.address,
      agent: agent.address,
      dataDir: home,
    };
  });
  await Promise.all(providers.map((provider) => waitForLine(provider.process(), "ready", START_TIMEOUT_MS)));
  return providers;
}

/** Writes the network file, and the settings of the requester's process and state folder. */
function writeRequesterFiles(
  localMarket: Site & Pick<LocalMarket, "providers" | "foundingProviders">,
  requesterHome: string,
): void {
  const { folder, rpc, deployment, relays, providers, foundingProviders } = localMarket;
  const config: RequesterConfig = {
    rpc,
    chainId: deployment.chainId,
    market: deployment.market,
    token: deployment.token,
    fromBlock: deployment.fromBlock,
    relays: relays.map(({ url }) => url),
    home: requesterHome,
    passphraseFile: join(requesterHome, "passphrase"),
    organizations: Object.fromEntries(providers.map(({ slug, provider }) => [slug, provider])),
  };
  writeJson(join(folder, "requester.json"), config);
  writeJson(join(requesterHome, "trust.json"), {
    version: 1,
    allow: providers.map(({ name, provider }) => ({ provider, organization: name })),
  });

  const { chainId, market, jobOrders, token, fromBlock } = deployment;
  const contracts = { market, jobOrders, token, fromBlock };
  const network = { chainId, rpc: [rpc], ...contracts, relays: config.relays, foundingProviders };
  writeJson(join(folder, "network.json"), { version: 1, ...network });
  // Uses the CLI's layout, so that `quorate --home <this folder>` continues where the scenarios end.
  writeJson(join(requesterHome, "config.json"), {
    version: 1,
    network: "local",
    account: "requester",
    networks: { local: { ...network, confirmations: 1 } },
  });
}

/** Claims the folder for this process. It deletes a stopped market's files, and fails if one is still running. */
function claimFolder(folder: string, onStep: (text: string) => void): void {
  const pidFile = join(folder, "pid");
  if (existsSync(pidFile)) {
    const pid = Number(readFileSync(pidFile, "utf8"));
    if (isAlive(pid)) {
      throw new FatalError(
        "DEVNET_RUNNING",
        `A local market is already running in ${folder} (process ${pid}). ` +
          "Stop it with Ctrl-C there, or choose another folder and port.",
      );
    }
  }
  if (existsSync(folder)) {
    if (!existsSync(join(folder, "logs")) && !existsSync(pidFile)) {
      throw new FatalError(
        "DEVNET_FOLDER",
        `${folder} exists and doesn't belong to a local market, so it was left alone. Choose another folder.`,
      );
    }
    onStep("starting clean: removing the files of the last local market");
    rmSync(folder, { recursive: true, force: true });
  }
  mkdirSync(join(folder, "logs"), { recursive: true, mode: 0o700 });
  writeFileSync(pidFile, String(process.pid));
}

function isAlive(pid: number): boolean {
  try {
    process.kill(pid, 0);
    return pid !== process.pid;
  } catch (error) {
    return (error as NodeJS.ErrnoException).code === "EPERM";
  }
}

/** A provider's agent settings, as its operator would write them. */
export type LocalAgentConfig = Record<string, unknown> & { readonly dataDir: string; readonly isolation: Isolation };

async function agentConfig(input: {
  readonly organization: Organization;
  readonly home: string;
  readonly provider: KeyAccount;
  readonly agent: Address;
  readonly deployment: Deployment;
  readonly rpc: string;
  readonly relays: readonly string[];
  readonly known: readonly { readonly organization: string; readonly providers: readonly Address[] }[];
  readonly isolation: Isolation;
}): Promise<LocalAgentConfig> {
  const { organization, home, provider, deployment, relays } = input;
  const { chainId, market, fromBlock } = deployment;
  const tokens = Object.values(deployment.tokens);
  const createdAt = Math.floor(Date.now() / 1_000);
  const price = dollars(organization.price).toString();

  const profile = await signProfile(
    {
      body: {
        name: organization.name,
        agents: [input.agent],
        engines,
        endpoints: relays,
        prices: tokens.map((token) => ({ token, from: dollars(organization.price) })),
      },
      createdAt,
      expiry: createdAt + PROFILE_LIFETIME_S,
    },
    provider,
    { chainId, market },
  );

  return {
    chainId,
    market,
    jobOrders: deployment.jobOrders,
    fromBlock,
    provider: provider.address,
    rpcUrls: [input.rpc],
    relays,
    dataDir: join(home, "data"),
    keystore: {
      file: join(home, "keys", "agent.json"),
      passphrase: readFileSync(join(home, "passphrase"), "utf8").trim(),
    },
    health: { host: "127.0.0.1", port: 0 },
    isolation: input.isolation,
    profile: encodeProfile(profile),
    policy: {
      version: 1,
      tokens: Object.fromEntries(
        tokens.map((token) => [
          token,
          { prices: { base: price }, bond: { least: "0", most: dollars(200).toString() } },
        ]),
      ),
      requesters: { mode: "any" },
      windows: { leastCommitSeconds: 10, leastRevealSeconds: 10 },
      panel: { known: input.known, unknown: "no-veto" },
      carrying: { mode: "rotate", patienceSeconds: 8 },
      keeper: {
        enabled: true,
        maxCallbackGas: 5_000_000,
        tokens: Object.fromEntries(
          tokens.map((token) => [token, { minFee: "0", maxDailyLoss: dollars(KEEPER_STAKE).toString() }]),
        ),
      },
      confirmations: 1,
      // A local chain has only one RPC endpoint.
      finality: { mode: "depth", depth: 2, endpoints: 1 },
    },
  };
}

function writeJson(file: string, value: unknown): void {
  writeFileSync(file, `${JSON.stringify(value, null, 2)}\n`, { mode: 0o600 });
}
