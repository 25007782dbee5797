import { mkdirSync } from "node:fs";
import { join } from "node:path";
import { jobMarketAbi } from "@quorate/abi";
import { nodeTransport, rhythmOf, viemBlockSource } from "@quorate/chain";
import { connectWorkers, type StateFolder, type StorageLayout, type Workers, whileLeading } from "@quorate/cluster";
import { type Clock, type Logger, silentLogger, systemClock } from "@quorate/core";
import { engines } from "@quorate/sandbox";
import { createOutbox, type KeyAccount, loadKeystore } from "@quorate/service";
import { createRelayClient } from "@quorate/wire";
import { createPublicClient } from "viem";
import { type Agent, createAgent } from "./agent.ts";
import type { SandboxPort } from "./answer.ts";
import { createChainReader } from "./chain-reader.ts";
import type { AgentConfig } from "./config.ts";
import { watchGas } from "./gas-outlook.ts";
import { startLocalSandbox } from "./own-sandbox.ts";
import { publishPresence } from "./presence.ts";
import { configError, parseConfig, type ReadConfig } from "./read-config.ts";
import { serveHealth } from "./serve-health.ts";
import { createBlockCache } from "./shared-blocks.ts";
import { createWorkersPort } from "./workers.ts";

/** Longest wait for a relay when health is asked for, milliseconds: one that hangs must not hide that others answer. */
const HEALTH_RELAY_TIMEOUT_MS = 3_000;

/** What may stand in for what {@link runAgent} makes itself. */
export type RunAgentPorts = {
  /** The agent's key, or the provider's own; instead of `config.keystore`. */
  readonly account?: KeyAccount;
  /**
   * By default every program runs in a process of its own, isolated as `config.isolation` says. The agent tries that at
   * its start, and offers nothing where it does not work.
   */
  readonly sandbox?: SandboxPort;
  /**
   * Whether `checkHost` has just shown that programs run on this machine, so that the agent needn't try that at its
   * start. Default false.
   */
  readonly isHostTried?: boolean;
  readonly logger?: Logger;
  readonly clock?: Clock;
  /** Called when another agent leads, and this one is ready to take over. */
  readonly onStandby?: () => void;
  /** Called when the agent follows the chain's head: once, and again whenever it takes the lead. */
  readonly onReady?: (agent: Agent, info: { readonly healthUrl?: string }) => void;
};

const FILES = { votes: "votes.db", journal: "agent.db" } as const;

/**
 * What an agent stores, for moves to PostgreSQL and back.
 *
 * @param dataDir Folder of the agent.
 */
export function getAgentStorage(dataDir: string): StorageLayout {
  return { folder: dataDir, files: Object.values(FILES) };
}

/**
 * Runs a provider's agent until aborted. Where its data is in PostgreSQL, it stands by while another agent leads.
 *
 * @param input Configuration, checked by {@link agentConfigSchema}.
 * @param signal Ends it; whatever was under way goes on at the next start.
 * @param ports Stand-ins.
 * @throws FatalError `AGENT_CONFIG` for a configuration that cannot work, `ALREADY_RUNNING` when another process uses
 *   the data folder; what the follower throws, such as `CHAIN_RESET`.
 */
export async function runAgent(input: unknown, signal: AbortSignal, ports: RunAgentPorts = {}): Promise<void> {
  const config = await parseConfig(input);
  const { logger = silentLogger, onStandby } = ports;
  const account = ports.account ?? (await loadAccount(config));
  checkKey(config, account);
  mkdirSync(config.dataDir, { recursive: true, mode: 0o700 });
  const workers = config.workers === undefined ? undefined : await connectWorkers({ url: config.workers, logger });
  await whileLeading(config.dataDir, { signal, logger, onStandby }, (folder, term) =>
    lead(config, { ...ports, account, folder, workers }, term),
  ).finally(() => workers?.close());
}

async function lead(
  config: ReadConfig,
  ports: RunAgentPorts & {
    readonly account: KeyAccount;
    readonly folder: StateFolder;
    readonly workers: Workers | undefined;
  },
  signal: AbortSignal,
): Promise<void> {
  const { account, folder, workers, logger = silentLogger, clock = systemClock } = ports;
  // Follows from the key: salts can be made again from a copy of the keystore alone.
  const secret = account.deriveSecret("agent");
  const { chainId, market, policy } = config;
  const domain = { chainId, market };

  // The first lock decides: two agents on one folder could vote twice.
  const votesDb = folder.open(FILES.votes);
  const db = folder.open(FILES.journal);
  const stop = new AbortController();
  const inner = AbortSignal.any([signal, stop.signal]);
  try {
    const { wallTimeMs, memoryBytes, outputBytes } = policy.limits;
    const own = await (ports.sandbox === undefined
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
    const clients = config.rpcUrls.map((url) => createPublicClient({ transport: nodeTransport(url, { limits }) }));
    const sources = config.rpcUrls.map((url) => viemBlockSource(url, { limits }));
    const { chain, pollIntervalMs } = await rhythmOf(chainId, sources, config.pollIntervalMs, inner);
    const reader = createChainReader(clients, domain, policy.finality.endpoints);
    const relays = createRelayClient({ urls: config.relays, domain, clock, logger, signal: inner });
    const agent = createAgent({
      provider: config.provider,
      domain,
      policy,
      signer: account,
      secret,
      db,
      votesDb,
      sources,
      ...(chain === undefined ? {} : { chain }),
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
          maxFeeCap: policy.gas.maxFeePerGasWei,
          pollIntervalMs,
        },
        clock,
        logger,
      }),
      sandbox: own.sandbox,
      workers: workers && createWorkersPort(workers, { urls: config.relays, domain }),
      sharedBlocks: createBlockCache(join(config.dataDir, "shared")),
      clock,
      logger,
      pollIntervalMs,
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
          timeoutMs: HEALTH_RELAY_TIMEOUT_MS,
        }),
        account: account.address,
        problem: own.problem,
        workers,
        logger,
        clock,
      },
      inner,
    ).catch((error: unknown) => {
      if (!folder.isShared) throw error;
      // Whoever takes over has jobs under way, and nobody else to do them.
      logger.error("health_not_served", { error });
      return {};
    });
    const { profile } = config;
    const presence =
      profile === undefined
        ? undefined
        : own.works.then(() =>
            publishPresence(
              { profile, config, policy, engines, signer: account, domain, relays, clock, logger },
              inner,
            ),
          );
    const gas = watchGas({ reader, db, account: account.address, policy, clock, logger }, inner);
    await agent.run(inner);
    stop.abort();
    await Promise.all([presence, gas]);
  } finally {
    stop.abort();
  }
}

async function loadAccount({ keystore }: AgentConfig): Promise<KeyAccount> {
  if (keystore !== undefined) return loadKeystore(keystore.file, keystore.passphrase);
  throw configError("It has no key. Name its keystore file and passphrase.");
}

/**
 * An agent can never withdraw, and never speaks for its provider: a policy that wants it needs the provider's own key.
 */
function checkKey({ policy, provider, profile }: ReadConfig, account: KeyAccount): void {
  if (account.address.toLowerCase() === provider.toLowerCase()) return;
  if (policy.treasury.sweep.length > 0)
    throw configError(
      "policy.treasury.sweep needs the provider's own key: an agent can never withdraw. Remove it, or start with that key.",
    );
  if (profile !== undefined && !("signature" in profile))
    throw configError(
      "An agent can't sign the provider's profile. Sign it with the provider's key, and pass the signed one.",
    );
}
