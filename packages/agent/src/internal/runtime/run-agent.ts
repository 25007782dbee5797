import { mkdirSync } from "node:fs";
import { join } from "node:path";
import { jobMarketAbi } from "@quorate/abi";
import { resolvePollingProfile, rpcEndpoints, rpcTransport, viemBlockSource } from "@quorate/chain/internal";
import {
  connectWorkers,
  type StartHealth,
  type StateFolder,
  type StorageLayout,
  type Workers,
  whileLeading,
} from "@quorate/cluster/internal";
import {
  type Address,
  type Clock,
  checkOptions,
  type Logger,
  type OptionNames,
  silentLogger,
  systemClock,
} from "@quorate/core/internal";
import { engines } from "@quorate/sandbox/internal";
import { confirmAgents, isContractAccount } from "@quorate/sdk/internal";
import { fileRunStore } from "@quorate/sdk/node";
import { createOutbox, isLeaving, type KeyAccount, loadKeystore } from "@quorate/service/internal";
import { createRelayClient } from "@quorate/wire";
import { createPublicClient, isAddressEqual, type PublicClient } from "viem";
import { type Agent, createAgent } from "../agent.ts";
import type { AgentConfig } from "../config/config.ts";
import { LivePrices } from "../config/live-prices.ts";
import { getPolicyWaits } from "../config/policy-waits.ts";
import { configError, parseConfig, type ReadConfig } from "../config/read-config.ts";
import { HEALTH_INFO, serveHealth } from "../monitoring/serve-health.ts";
import { TokenFormats } from "../monitoring/token-formats.ts";
import { followNewcomers } from "../newcomers/follow-newcomers.ts";
import { findOwnRecord } from "../newcomers/own-record.ts";
import type { SandboxPort } from "../performing/answer.ts";
import { createBlockCache } from "../performing/shared-blocks.ts";
import { createFigureReader } from "../status-page/figures.ts";
import { createChainReader } from "./chain-reader.ts";
import { watchGas } from "./gas-watch.ts";
import { startLocalSandbox } from "./local-sandbox.ts";
import { publishPresence } from "./presence.ts";
import { PublicStatus } from "./public-status.ts";
import { addRelayRoom, readReadiness } from "./readiness.ts";
import { createWorkersPort } from "./workers.ts";

/** How long a health check waits for the other relays, once one has answered. */
const HEALTH_GRACE_MS = 1_000;

/** Overrides for the defaults of {@link runAgent}. */
export type RunAgentPorts = {
  /** The agent's key, or the provider's own. Replaces `config.keystore`. */
  readonly account?: KeyAccount;
  /**
   * By default, each program runs in its own process with `config.isolation`. The agent tests this at startup, and
   * makes no offers if it fails.
   */
  readonly sandbox?: SandboxPort;
  /** Set this if `checkHost` has just passed, to skip that test at startup. False by default. */
  readonly isHostTried?: boolean;
  readonly logger?: Logger;
  readonly clock?: Clock;
  /** Reads the latest signed profile, which replaces `config.profile` on relays. A profile states prices too. */
  readonly readProfile?: () => unknown;
  /** Called when another agent is the leader and this one is on standby. */
  readonly onStandby?: () => void;
  /** Called when the agent has caught up with the chain, and again whenever it becomes the leader. */
  readonly onReady?: (agent: Agent, info: { readonly healthUrl?: string }) => void;
};

const FILES = { votes: "votes.db", journal: "agent.db" } as const;

/** Describes an agent's stored data, for migrating it to PostgreSQL and back. */
export function getAgentStorage(dataDir: string): StorageLayout {
  return { folder: dataDir, files: Object.values(FILES) };
}

const RUN_AGENT_PORTS: OptionNames<RunAgentPorts> = {
  account: true,
  sandbox: true,
  isHostTried: "boolean",
  logger: true,
  clock: true,
  readProfile: true,
  onStandby: true,
  onReady: true,
};

/**
 * Runs a provider's agent until aborted. Unfinished work resumes at the next start. If its data is in PostgreSQL, it
 * stays on standby while another agent is the leader.
 *
 * @param input The configuration, validated with {@link agentConfigSchema}.
 * @throws FatalError `AGENT_CONFIG` for an invalid configuration, `ALREADY_RUNNING` if another process uses the data
 *   folder, or a follower error such as `CHAIN_RESET`.
 */
export async function runAgent(input: unknown, signal: AbortSignal, ports: RunAgentPorts = {}): Promise<void> {
  checkOptions("runAgent", ports, RUN_AGENT_PORTS);
  const config = await parseConfig(input);
  const { logger = silentLogger, onStandby } = ports;
  const account = ports.account ?? (await loadAccount(config));
  checkKey(config, account);

  mkdirSync(config.dataDir, { recursive: true, mode: 0o700 });
  const workers =
    config.workers === undefined ? undefined : await connectWorkers({ url: config.workers, logger }, signal);
  const health = config.health && { ...config.health, info: HEALTH_INFO };

  await whileLeading(config.dataDir, { signal, logger, onStandby, health }, (folder, term, startHealth) =>
    lead(config, { ...ports, account, folder, workers, startHealth }, term),
  ).finally(() => workers?.close());
}

async function lead(
  config: ReadConfig,
  ports: RunAgentPorts & {
    readonly account: KeyAccount;
    readonly folder: StateFolder;
    readonly workers: Workers | undefined;
    readonly startHealth: StartHealth;
  },
  signal: AbortSignal,
): Promise<void> {
  const { account, folder, workers, logger = silentLogger, clock = systemClock } = ports;
  // Derived from the key, so that salts can be recovered from the keystore alone.
  const secret = account.deriveSecret("agent");
  const prices = new LivePrices(config.policy, config.policyFile, logger);
  const { policy } = prices;
  const { chainId, market } = config;
  const domain = { chainId, market };

  // Take the lock first: two agents in one folder could vote twice.
  const votesDb = folder.open(FILES.votes);
  const db = folder.open(FILES.journal);
  const stop = new AbortController();
  const inner = AbortSignal.any([signal, stop.signal]);
  try {
    const { wallTimeMs, memoryBytes, outputBytes } = policy.limits;
    const local = await (ports.sandbox === undefined
      ? startLocalSandbox({
          isolation: config.isolation,
          limits: { wallTimeMs, memoryBytes, outputBytes },
          keep: join(config.dataDir, "programs"),
          isTried: ports.isHostTried === true || workers !== undefined,
          logger,
          signal: inner,
        })
      : { sandbox: ports.sandbox, problem: () => undefined, works: Promise.resolve() });

    const { rpcLimits: limits } = config;
    const rpcOptions = { limits, logger, getSignal: () => stop.signal };
    const transports = rpcEndpoints(config.rpcUrls, rpcOptions);
    const clients = transports.map((transport) => createPublicClient({ transport }));
    const sources = config.rpcUrls.map((url) => viemBlockSource(url, { limits }));
    const { chain, pollIntervalMs } = await resolvePollingProfile(chainId, sources, config.pollIntervalMs, inner);
    const reader = createChainReader(clients, domain, policy.finality.endpoints);

    const client = { ...domain, public: createPublicClient({ transport: rpcTransport(config.rpcUrls, rpcOptions) }) };
    await checkProfile(config, account, client.public);
    const relays = createRelayClient({
      urls: config.relays,
      domain,
      confirmAgents: (profiles) => confirmAgents(client, profiles),
      clock,
      logger,
      signal: inner,
    });

    const formats = new TokenFormats(client.public);
    // The status page tries again.
    for (const token of Object.keys(policy.tokens)) formats.load(token as Address).catch(() => {});
    const following = prices.followGas(reader, inner);

    const agent = createAgent({
      members: config.members,
      provider: config.provider,
      domain,
      policy,
      prices,
      getFormat: (token) => formats.get(token),
      signer: account,
      secret,
      db,
      votesDb,
      sources,
      chain,
      fromBlock: config.fromBlock,
      reader,
      relays,
      outbox: createOutbox({
        db,
        clients,
        account,
        chainId,
        abi: jobMarketAbi,
        policy: {
          confirmations: policy.confirmations,
          confirmationSeconds: getPolicyWaits(policy, chainId).confirmation.seconds,
          maxFeeCap: policy.gas.maxFeePerGasWei,
          pollIntervalMs,
        },
        clock,
        logger,
      }),
      sandbox: local.sandbox,
      workers: workers && createWorkersPort(workers, { urls: config.relays, domain }),
      orders: config.jobOrders && {
        jobOrders: config.jobOrders,
        previousJobOrders: config.previousJobOrders,
        client,
        programStore: fileRunStore({ directory: join(config.dataDir, "order-programs") }),
      },
      newcomers: followNewcomers(config, { client, relays, clock, logger }),
      sharedBlocks: createBlockCache(join(config.dataDir, "shared")),
      clock,
      logger,
      pollIntervalMs,
      isLeaving: () => isLeaving(config.dataDir),
      onCaughtUp: () => {
        logger.info("agent_ready", { ...info });
        ports.onReady?.(agent, info);
      },
    });

    const info = await serveHealth(
      config,
      agent,
      {
        reader,
        relays: createRelayClient({
          urls: config.relays,
          domain,
          clock,
          signal: inner,
          graceMs: HEALTH_GRACE_MS,
        }),
        account: account.address,
        problem: local.problem,
        readFigures: createFigureReader(
          { ...config, policy },
          { client, agent: account.address, clock, formats },
          inner,
        ),
        isLeaving: () => isLeaving(config.dataDir),
        startHealth: ports.startHealth,
        workers,
        logger,
        clock,
      },
      inner,
    );

    const status = new PublicStatus({
      policy,
      provider: config.provider,
      getAgentStatus: () => agent.status(),
      readReadiness: async (now) => {
        const readiness = await readReadiness(reader, { ...config, account: account.address }, now);
        return await addRelayRoom(readiness, relays, account.address);
      },
      listReferences: () => findOwnRecord(db, config).references,
      isLeaving: () => isLeaving(config.dataDir),
      hasSandbox: () => local.problem() === undefined,
      clock,
      logger,
    });

    const { profile } = config;
    // A stop doesn't wait for it, because an RPC call may hang.
    if (profile !== undefined) void status.run(() => prices.changed.fire(), inner);
    const presence =
      profile === undefined
        ? undefined
        : local.works.then(() =>
            publishPresence(
              {
                profile,
                readProfile: ports.readProfile,
                config,
                policy,
                prices,
                status,
                engines,
                signer: account,
                domain,
                relays,
                clock,
                logger,
              },
              inner,
            ),
          );

    const gas = watchGas(
      { reader, db, provider: config.provider, account: account.address, policy, clock, logger },
      inner,
    );
    const reloading = prices.run(inner);

    await agent.run(inner);
    stop.abort();
    await Promise.all([presence, gas, reloading, following]);
  } finally {
    stop.abort();
  }
}

async function loadAccount({ keystore }: AgentConfig): Promise<KeyAccount> {
  if (keystore !== undefined) return loadKeystore(keystore.file, keystore.passphrase);
  throw configError("It has no key. Name its keystore file and passphrase.");
}

/**
 * An agent's key can't withdraw or sign for the provider, so a policy that needs this requires the provider's own key.
 */
function checkKey({ policy, provider }: ReadConfig, account: KeyAccount): void {
  if (account.address.toLowerCase() === provider.toLowerCase()) return;
  if (policy.treasury.sweep.length > 0)
    throw configError(
      "policy.treasury.sweep needs the provider's own key: an agent can never withdraw. " +
        "Remove it, or start with that key.",
    );
}

/** Relays and readers take an agent's signature only for a contract account. They ask the chain themselves. */
async function checkProfile({ provider, profile }: ReadConfig, account: KeyAccount, node: PublicClient): Promise<void> {
  if (profile === undefined || "signature" in profile || isAddressEqual(account.address, provider)) return;

  // An endpoint that is down mustn't keep the agent from starting.
  if (!(await isContractAccount(node, provider).catch(() => true)))
    throw configError(
      `An agent only signs the profile of a contract account, and there's none at ${provider}. ` +
        "Sign it with the provider's key, and pass the signed one.",
    );
}
