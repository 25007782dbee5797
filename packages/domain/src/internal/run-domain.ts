import { queryMarketAbi } from "@quorate/abi";
import { formatGasMoney, nodeTransport, rhythmOf, viemBlockSource } from "@quorate/chain";
import { connectWorkers, type StateFolder, watchWorkers, whileLeading } from "@quorate/cluster";
import { type Clock, type Logger, Mutex, silentLogger, systemClock } from "@quorate/core";
import { createProver } from "@quorate/proofs/node";
import {
  type CheckResult,
  createFundGauges,
  createMetrics,
  createOutbox,
  type FundGauges,
  type KeyAccount,
  loadKeystore,
  startHealthServer,
} from "@quorate/service";
import { createPublicClient, isAddressEqual, type PublicClient } from "viem";
import { serveAdmin } from "./admin.ts";
import type { ProverPort } from "./answerer.ts";
import { type ChainReader, createChainReader } from "./chain-reader.ts";
import { type DomainConfig, domainConfigError, parseDomainConfig } from "./config.ts";
import { openStateIn } from "./context.ts";
import { createDomain, type Domain, type DomainStep } from "./domain.ts";
import { createDomainApp, listen } from "./http.ts";
import { createMaintenanceWindow } from "./import/lull.ts";
import { registerDomainMetrics } from "./metrics.ts";
import {
  type AuditCommand,
  applyImport,
  applyRegistration,
  applyRename,
  type ImportCommand,
  type RegisterCommand,
  type RenameCommand,
  readAuditEntries,
  summarizeState,
} from "./operations.ts";
import { getRequiredGasBalance } from "./pledges.ts";
import { assertProfile } from "./profile.ts";
import { createWorkerProver } from "./workers.ts";

/** What may stand in for what {@link runDomain} makes itself. */
export type RunDomainPorts = {
  /** The agent's key, or the provider's own; instead of `config.keystore`. */
  readonly account?: KeyAccount | undefined;
  /** By default proofs are made in a process of their own. */
  readonly prover?: ProverPort | undefined;
  readonly logger?: Logger | undefined;
  readonly clock?: Clock | undefined;
  /** Called when another agent leads, and this one is ready to take over. */
  readonly onStandby?: (() => void) | undefined;
  /**
   * Called when the agent follows the chain's head and answers requests: once, and again whenever it takes the lead.
   */
  readonly onReady?:
    | ((info: { readonly url: string; readonly healthUrl?: string; readonly domain: Domain }) => void)
    | undefined;
  /** Observes steps; for tests. */
  readonly onStep?: ((step: DomainStep) => void) | undefined;
};

/** Clients of the endpoints, each at the pace that it takes. */
export function createClients({ rpcUrls, rpcLimits: limits }: DomainConfig): readonly PublicClient[] {
  return rpcUrls.map((url) => createPublicClient({ transport: nodeTransport(url, { limits }) }));
}

/**
 * Longest time without a successful look at the chain before the agent says that it is not ready, milliseconds. Without
 * work it may look every 2 minutes.
 */
const STALE_MS = 300_000;

/**
 * Runs a domain provider's agent until aborted. Where its data is in PostgreSQL, it stands by while another agent
 * leads.
 *
 * @param input Configuration, checked by `domainConfigSchema`.
 * @param signal Ends it; whatever was under way goes on at the next start.
 * @param ports Stand-ins.
 * @throws FatalError `DOMAIN_CONFIG`, `DOMAIN_MISMATCH`, `DATASET_UNKNOWN`, `ALREADY_RUNNING`, `STATE_KEY_WRONG`,
 *   `ARTIFACTS_MISSING`, `PORT_IN_USE`; what the follower throws, such as `CHAIN_RESET`.
 */
export async function runDomain(input: unknown, signal: AbortSignal, ports: RunDomainPorts = {}): Promise<void> {
  const settings = parseDomainConfig(input);
  await assertProfile(settings);
  const { logger = silentLogger, onStandby } = ports;
  const account = ports.account ?? (await loadAccount(settings));
  const prover = ports.prover ?? (await createProver({ ...settings.prover, logger }));
  // A process that ends does not count as a reason for Node to wait.
  const awake = setInterval(() => {}, 60_000);
  await whileLeading(settings.dataDir, { signal, logger, onStandby }, (folder, term) =>
    lead(settings, { ...ports, account, prover, folder }, term),
  )
    .finally(() => prover.close?.())
    .finally(() => clearInterval(awake));
}

async function lead(
  settings: DomainConfig,
  ports: RunDomainPorts & { readonly account: KeyAccount; readonly prover: ProverPort; readonly folder: StateFolder },
  signal: AbortSignal,
): Promise<void> {
  const { account, logger = silentLogger, clock = systemClock } = ports;
  const { chainId, market, provider, rpcLimits: limits } = settings;
  const metrics = createMetrics({ defaults: true });
  const closers: (() => unknown)[] = [];
  const stop = new AbortController();
  const inner = AbortSignal.any([signal, stop.signal]);
  try {
    const state = openStateIn(ports.folder, account);
    let { prover } = ports;
    if (settings.workers !== undefined) {
      const workers = await connectWorkers({ url: settings.workers, logger });
      closers.push(() => workers.close());
      watchWorkers(workers, metrics);
      prover = createWorkerProver(workers, prover, logger);
    }
    const clients = createClients(settings);
    const sources = settings.rpcUrls.map((url) => viemBlockSource(url, { limits }));
    const { chain, pollIntervalMs } = await rhythmOf(chainId, sources, settings.pollIntervalMs, inner);
    const config = { ...settings, chain, pollIntervalMs };
    const reader = createChainReader(clients, { chainId, market });
    let onCaughtUp = (): void => {};
    const caughtUp = new Promise<void>((resolve) => {
      onCaughtUp = resolve;
    });
    const domain = createDomain({
      config,
      identity: { chainId, market, provider },
      state,
      signer: account,
      reader,
      outbox: createDomainOutbox(config, state.db, clients, account, { clock, logger }),
      prover,
      sources,
      clock,
      logger,
      onStep: ports.onStep,
      onProved: (durationMs) => meters.proved(durationMs),
      onCaughtUp,
    });
    const meters = registerDomainMetrics(metrics, () => domain.status());
    const imports = new Mutex();
    const maintenance = createMaintenanceWindow(domain, state, logger);
    const admin = await serveAdmin({
      dataDir: config.dataDir,
      account,
      handlers: {
        import: (order: ImportCommand, ended) => imports.run(() => applyImport(state, order, ended, maintenance)),
        register: (order: RegisterCommand) => applyRegistration(state, order),
        rename: (order: RenameCommand) => applyRename(state, order),
        audit: (order: AuditCommand) => readAuditEntries(state, order),
        status: () => summarizeState(state),
      },
      now: () => clock.now(),
      logger,
    });
    if (admin !== undefined) closers.push(() => admin.close());
    const running = domain.run(inner);
    running.catch(() => {});
    // Nobody is served by what the chain said yesterday.
    await Promise.race([caughtUp, running]);
    if (inner.aborted) return await running;
    // A node that does not answer now will later: the agent asks it again and again.
    await domain.refresh().catch((error: unknown) => logger.warn("refresh_failed", { error }));
    const server = await listen(
      createDomainApp({
        config,
        info: () => domain.info(),
        key: (request, source) => domain.key(request, source),
        question: maintenance.question,
        subject: (action, message) => domain.subject(action, message),
        logger,
        onRequest: (route, status, seconds) => meters.request(route, status, seconds),
      }),
      config,
    );
    closers.push(() => server.close());
    const health =
      config.health === undefined
        ? undefined
        : await startHealthServer({
            ...config.health,
            metrics,
            logger,
            info: { name: "quorate-domain" },
            ready: readyChecks(config, domain, reader, account, clock, createFundGauges(metrics, account.address)),
          });
    if (health !== undefined) closers.push(() => health.close());
    logger.info("domain_ready", { url: server.url });
    ports.onReady?.({ url: server.url, ...(health === undefined ? {} : { healthUrl: health.url }), domain });
    await running;
  } finally {
    stop.abort(new Error("the agent is stopping"));
    await closeAll(closers);
  }
}

/** Closes everything, the last one first, whatever fails on the way. */
async function closeAll(closers: readonly (() => unknown)[]): Promise<void> {
  const failures: unknown[] = [];
  for (const close of closers.toReversed()) {
    try {
      await close();
    } catch (error) {
      failures.push(error);
    }
  }
  if (failures.length > 0) throw failures[0];
}

/**
 * Outbox of the agent's key.
 *
 * @param config Configuration.
 * @param db Database of the state.
 * @param clients One per endpoint.
 * @param account The agent's key.
 * @param ports Clock and logger.
 */
export function createDomainOutbox(
  config: DomainConfig,
  db: Parameters<typeof createOutbox>[0]["db"],
  clients: readonly PublicClient[],
  account: KeyAccount,
  { clock, logger }: { readonly clock: Clock; readonly logger: Logger },
): ReturnType<typeof createOutbox> {
  return createOutbox({
    db,
    clients,
    account,
    chainId: config.chainId,
    abi: queryMarketAbi,
    policy: {
      confirmations: config.finality.confirmations,
      maxFeeCap: config.gas.maxFeePerGasWei,
      pollIntervalMs: config.pollIntervalMs,
    },
    clock,
    logger,
  });
}

/**
 * Account of a configuration.
 *
 * @param config Configuration with a keystore.
 * @throws FatalError `DOMAIN_CONFIG` without one, and what `loadKeystore` throws.
 */
export async function loadAccount({ keystore }: DomainConfig): Promise<KeyAccount> {
  if (keystore !== undefined) return loadKeystore(keystore.file, keystore.passphrase);
  throw domainConfigError("It has no key. Name its keystore file and passphrase.");
}

function readyChecks(
  { chainId, provider, offers, gas }: DomainConfig,
  domain: Domain,
  reader: ChainReader,
  { address }: KeyAccount,
  clock: Clock,
  funds: FundGauges,
): Record<string, () => CheckResult | Promise<CheckResult>> {
  const isProvider = isAddressEqual(address, provider);
  return {
    chain: () => {
      const { caughtUp, lastPollAt } = domain.status();
      // Either way: the clock may have been set back since.
      return { ok: caughtUp && lastPollAt !== undefined && Math.abs(clock.now() - lastPollAt) < STALE_MS };
    },
    windows: () => {
      const { leastWindowS } = domain.status();
      const short = offers.filter(({ window }) => window <= leastWindowS);
      const names = short.map(({ dataset, circuit, window }) => `${dataset}, ${circuit} (${window} s)`).join("; ");
      return {
        ok: short.length === 0,
        detail: `an answer takes up to ${leastWindowS} s${names === "" ? "" : `, longer than the window of ${names}`}`,
      };
    },
    datasets: () => {
      const wrong = domain
        .status()
        .datasets.filter(
          ({ chain }) => chain === undefined || (!isProvider && !isAddressEqual(chain.publisher, address)),
        );
      return {
        ok: wrong.length === 0,
        detail:
          wrong.length === 0
            ? "all registered"
            : `${wrong.map(({ name }) => name).join(", ")}: not registered, or this key may not publish`,
      };
    },
    authorization: async () => {
      if (isProvider) return { ok: true, detail: "the provider's own key" };
      for (const { token, bond, window, dataset, circuit } of offers) {
        const { maxBond, minWindow, validUntil } = await reader.authorization(provider, address, token);
        funds.authorization(token, validUntil);
        const problem =
          validUntil <= clock.now() / 1000
            ? "has ended, or was never given"
            : bond > maxBond
              ? `covers bonds up to ${maxBond}`
              : window < minWindow
                ? `covers windows from ${minWindow} s`
                : undefined;
        if (problem !== undefined)
          return { ok: false, detail: `${dataset}, ${circuit}: the provider's authorization ${problem}` };
      }
      return { ok: true, detail: "covers every offer" };
    },
    bond: async () => {
      const { asked, proven } = domain.status().questions;
      // One offer is enough, and what is locked in questions comes back.
      let ok = offers.length === 0 || asked + proven > 0;
      for (const token of new Set(offers.map((offer) => offer.token))) {
        const [free, reserve] = await Promise.all([
          reader.free(token, provider),
          isProvider ? 0n : reader.reserve(provider, address, token),
        ]);
        funds.bonds(token, free - reserve);
        ok ||= offers.some((offer) => offer.token === token && offer.bond <= free - reserve);
      }
      return { ok, detail: ok ? "bonds can be locked" : `${provider} has too little available balance for a bond` };
    },
    gas: async () => {
      const [balance, price] = await Promise.all([reader.gasBalance(address), reader.gasPrice()]);
      const { quoted, asked, proven, expiring } = domain.status().questions;
      const needed = getRequiredGasBalance(quoted + asked + proven + expiring + 1, price, gas.maxFeePerGasWei);
      funds.gas(balance, needed);
      const money = (wei: bigint): string => formatGasMoney(chainId, wei);
      const detail = `${money(balance)}, and the open questions and one more need ${money(needed)}`;
      return { ok: balance >= needed, detail };
    },
  };
}
