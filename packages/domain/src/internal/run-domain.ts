import { join } from "node:path";
import { queryMarketAbi } from "@quorate/abi";
import {
  formatGasMoney,
  type RpcTransportOptions,
  resolvePollingProfile,
  rpcEndpoints,
  viemBlockSource,
} from "@quorate/chain/internal";
import {
  connectWorkers,
  type StartHealth,
  type StateFolder,
  watchWorkers,
  whileLeading,
} from "@quorate/cluster/internal";
import {
  type Clock,
  checkOptions,
  type Logger,
  Mutex,
  type OptionNames,
  silentLogger,
  systemClock,
} from "@quorate/core/internal";
import { createProver } from "@quorate/proofs/node";
import {
  type CheckResult,
  createChainCheck,
  createFundGauges,
  createMetrics,
  createOutbox,
  type FundGauges,
  isLeaving,
  type KeyAccount,
  loadKeystore,
  type Runway,
  readOutbox,
  watchRunway,
} from "@quorate/service/internal";
import { createPublicClient, isAddressEqual, type PublicClient } from "viem";
import { serveAdmin } from "./admin.ts";
import { type AuditPageCommand, readAuditPage } from "./audit.ts";
import { listOpenWork, sumEarnings } from "./chain/accounts.ts";
import { type ChainReader, createChainReader } from "./chain/chain-reader.ts";
import { getRequiredGasBalance } from "./chain/liabilities.ts";
import { type DomainConfig, domainConfigError, parseDomainConfig } from "./config.ts";
import { LogoutWatch } from "./consent/logout-watch.ts";
import { createMailbox } from "./consent/mailbox.ts";
import { createConsentPage } from "./consent/page.ts";
import { createDomain, type Domain, type DomainStep } from "./domain.ts";
import { finishImport } from "./import/journal.ts";
import { createMaintenanceWindow } from "./import/maintenance-window.ts";
import { registerDomainMetrics, registerFreshnessMetrics } from "./metrics.ts";
import { openStateIn } from "./open-state.ts";
import {
  applyErasure,
  applyImport,
  applyRegistration,
  applyRename,
  type CodesCommand,
  createCodePage,
  type EraseCommand,
  type ImportCommand,
  type RegisterCommand,
  type RenameCommand,
  summarizeState,
} from "./operations.ts";
import type { ProverPort } from "./serving/answer-context.ts";
import { createDomainApp, listen } from "./serving/http.ts";
import { LiveOffers } from "./serving/live-offers.ts";
import { assertProfile } from "./serving/profile.ts";
import { createWorkerProver } from "./serving/workers.ts";
import { applySettlement, type SettleCommand } from "./sources/settle.ts";

/** Overrides for the defaults of {@link runDomain}. */
export type RunDomainPorts = {
  /** The agent's key, or the provider's own. Replaces `config.keystore`. */
  readonly account?: KeyAccount | undefined;
  /** By default, proofs are generated in a separate process. */
  readonly prover?: ProverPort | undefined;
  readonly logger?: Logger | undefined;
  readonly clock?: Clock | undefined;
  /** Reads the latest configuration. The agent follows its prices and relays, and nothing else. */
  readonly readConfig?: (() => unknown) | undefined;
  /** Whether the market has replaced the keys of its offers, for the metrics. */
  readonly hasReplacedKeys?: (() => boolean) | undefined;
  /** Called when another agent is the leader and this one is on standby. */
  readonly onStandby?: (() => void) | undefined;
  /** Called when the agent has caught up and is serving requests, and again whenever it becomes the leader. */
  readonly onReady?:
    | ((info: { readonly url: string; readonly healthUrl?: string; readonly domain: Domain }) => void)
    | undefined;
  /** Observes steps; for tests. */
  readonly onStep?: ((step: DomainStep) => void) | undefined;
};

/** Creates a rate-limited client for each RPC endpoint. */
export function createClients(
  { rpcUrls, rpcLimits: limits }: DomainConfig,
  options: RpcTransportOptions = {},
): readonly PublicClient[] {
  return rpcEndpoints(rpcUrls, { ...options, limits }).map((transport) => createPublicClient({ transport }));
}

/** The agent isn't ready after this long without a successful poll. When idle, it may poll every 2 minutes. */
const STALE_MS = 300_000;
const HEALTH_INFO = { name: "quorate-domain" };

const RUN_DOMAIN_PORTS: OptionNames<RunDomainPorts> = {
  account: true,
  prover: true,
  logger: true,
  clock: true,
  readConfig: true,
  hasReplacedKeys: true,
  onStandby: true,
  onReady: true,
  onStep: true,
};

/**
 * Runs a data provider's agent until aborted. Unfinished work resumes at the next start. If its data is in PostgreSQL,
 * it stays on standby while another agent is the leader.
 *
 * @param input The configuration, validated with `domainConfigSchema`.
 * @throws FatalError `DOMAIN_CONFIG`, `DOMAIN_MISMATCH`, `DATASET_UNKNOWN`, `ALREADY_RUNNING`, `STATE_KEY_WRONG`,
 *   `PORT_IN_USE`; what `createProver` throws; what the follower throws, such as `CHAIN_RESET`.
 */
export async function runDomain(input: unknown, signal: AbortSignal, ports: RunDomainPorts = {}): Promise<void> {
  checkOptions("runDomain", ports, RUN_DOMAIN_PORTS);
  const settings = parseDomainConfig(input);
  await assertProfile(settings);
  const { logger = silentLogger, onStandby } = ports;
  const account = ports.account ?? (await loadAccount(settings));
  const cacheDir = join(settings.dataDir, "verified-keys");
  const prover = ports.prover ?? (await createProver({ ...settings.prover, cacheDir, signal, logger }));
  // An exiting child process doesn't keep Node's event loop alive.
  const awake = setInterval(() => {}, 60_000);
  const health = settings.health && { ...settings.health, info: HEALTH_INFO };
  await whileLeading(settings.dataDir, { signal, logger, onStandby, health }, (folder, term, startHealth) =>
    lead(settings, { ...ports, account, prover, folder, startHealth }, term),
  )
    .finally(() => prover.close?.())
    .finally(() => clearInterval(awake));
}

async function lead(
  settings: DomainConfig,
  ports: RunDomainPorts & {
    readonly account: KeyAccount;
    readonly prover: ProverPort;
    readonly folder: StateFolder;
    readonly startHealth: StartHealth;
  },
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
      const workers = await connectWorkers({ url: settings.workers, logger }, inner);
      closers.push(() => workers.close());
      watchWorkers(workers, metrics);
      prover = createWorkerProver(workers, prover, logger);
    }
    const clients = createClients(settings, { logger, getSignal: () => stop.signal });
    const sources = settings.rpcUrls.map((url) => viemBlockSource(url, { limits }));
    const { chain, pollIntervalMs } = await resolvePollingProfile(chainId, sources, settings.pollIntervalMs, inner);

    const { readConfig } = ports;
    const readLatest = (): DomainConfig => (readConfig === undefined ? settings : parseDomainConfig(readConfig()));
    const offers = new LiveOffers(settings.offers, logger);
    if (readConfig !== undefined) void offers.follow(() => readLatest().offers, inner);
    const config = {
      ...settings,
      chain,
      pollIntervalMs,
      get offers() {
        return offers.current;
      },
    };

    const reader = createChainReader(clients, { chainId, market }, config.finality.agreement);
    let onCaughtUp = (): void => {};
    const caughtUp = new Promise<void>((resolve) => {
      onCaughtUp = resolve;
    });
    const mailbox = createMailbox(settings, readLatest, inner);
    const domain = createDomain({
      config,
      identity: { chainId, market, provider },
      state,
      signer: account,
      reader,
      outbox: createDomainOutbox(config, state.db, clients, account, { clock, logger }),
      prover,
      mailbox,
      sources,
      clock,
      logger,
      isLeaving: () => isLeaving(config.dataDir),
      onStep: ports.onStep,
      onProved: (durationMs) => meters.proved(durationMs),
      onCaughtUp,
    });
    const logout = domain.consent && config.login && new LogoutWatch(config.login, logger);
    void logout?.follow(inner);
    const meters = registerDomainMetrics(metrics, () => domain.status());
    registerFreshnessMetrics(metrics, state, config.maxRecordAgeS, clock);
    metrics.gauge("domain_keys_replaced", "1 if the market has replaced its proving keys", [], () =>
      Number(ports.hasReplacedKeys?.() === true),
    );
    const changes = new Mutex();
    /** An import relies on people staying as they are, and may have been left unfinished by a full disk. */
    const change = <T>(work: () => T | Promise<T>): Promise<T> =>
      changes.run(async () => {
        await finishImport(state, domain.datasets);
        return await work();
      });
    const maintenance = createMaintenanceWindow(domain, state, logger);
    const admin = await serveAdmin({
      dataDir: config.dataDir,
      account,
      handlers: {
        "import-source": (order: ImportCommand, ended, onProgress) =>
          change(() => applyImport(state, { ...order, onProgress }, ended)),
        settle: (order: SettleCommand) => change(() => applySettlement(state, order, config.maxRecordAgeS)),
        register: (order: RegisterCommand) => change(() => applyRegistration(state, order)),
        codes: (order: CodesCommand) => createCodePage(state, order),
        rename: (order: RenameCommand) => change(() => applyRename(state, order)),
        erase: (order: EraseCommand, ended) => change(() => applyErasure(state, order, ended, maintenance)),
        auditPage: (order: AuditPageCommand) => readAuditPage(state, order),
        status: () => summarizeState(state, config.maxRecordAgeS),
        earnings: () => sumEarnings(state),
        work: () => listOpenWork(state),
      },
      now: () => clock.now(),
      logger,
    });
    if (admin !== undefined) closers.push(() => admin.close());
    const running = domain.run(inner);
    running.catch(() => {});
    // Don't serve requests from stale chain state.
    await Promise.race([caughtUp, running]);
    if (inner.aborted) return await running;
    // An endpoint may be down now, and the agent keeps retrying it.
    await domain.refresh().catch((error: unknown) => logger.warn("refresh_failed", { error }));
    const server = await listen(
      createDomainApp({
        config,
        info: () => domain.info(),
        key: (request, source) => domain.key(request, source),
        expireKey: (request) => domain.expireKey(request),
        question: maintenance.question,
        subject: (action, message) => domain.subject(action, message),
        consentPage: domain.consent && createConsentPage(domain.consent, logout),
        logger,
        onRequest: (route, status, seconds) => meters.request(route, status, seconds),
      }),
      config,
    );
    closers.push(() => server.close());
    const health =
      config.health === undefined
        ? undefined
        : await ports.startHealth({
            ...config.health,
            metrics,
            logger,
            info: HEALTH_INFO,
            ready: {
              ...readyChecks(config, domain, reader, account, clock, createFundGauges(metrics, account.address)),
              ...(mailbox && { relays: mailbox.check }),
              profile: createChainCheck(metrics, () => domain.status()),
            },
          });
    if (health !== undefined) closers.push(() => health.close());

    const readRunway = () => readDomainRunway(config, reader, account.address, state.db, clock);
    void watchRunway({ account: account.address, role: "data-provider", read: readRunway, logger }, inner);

    logger.info("domain_ready", { url: server.url });
    ports.onReady?.({ url: server.url, ...(health === undefined ? {} : { healthUrl: health.url }), domain });
    await running;
  } finally {
    stop.abort(new Error("the agent is stopping"));
    await closeAll(closers);
  }
}

/** Closes everything in reverse order, even if some steps fail. */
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

/** Creates the outbox for the agent's key. */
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
      ...(config.finality.seconds === undefined ? {} : { confirmationSeconds: config.finality.seconds }),
      maxFeeCap: config.gas.maxFeePerGasWei,
      pollIntervalMs: config.pollIntervalMs,
    },
    clock,
    logger,
  });
}

/**
 * Loads the account from the configured keystore.
 *
 * @throws FatalError `DOMAIN_CONFIG` if there is none, or an error from `loadKeystore`.
 */
export async function loadAccount({ keystore }: DomainConfig): Promise<KeyAccount> {
  if (keystore !== undefined) return loadKeystore(keystore.file, keystore.passphrase);
  throw domainConfigError("It has no key. Name its keystore file and passphrase.");
}

async function readDomainRunway(
  { provider, offers, gas }: DomainConfig,
  reader: ChainReader,
  account: KeyAccount["address"],
  db: Parameters<typeof readOutbox>[0],
  clock: Clock,
): Promise<Runway> {
  const { gasOfDay } = readOutbox(db, clock.now());
  const tokens = isAddressEqual(provider, account) ? [] : [...new Set(offers.map(({ token }) => token))];
  const [balance, price, dataFee = 0n, authorizations] = await Promise.all([
    reader.gasBalance(account),
    reader.gasPrice(),
    reader.dataFeePerGas?.(),
    Promise.all(tokens.map((token) => reader.authorization(provider, account, token))),
  ]);

  const used: bigint = gasOfDay * (price + dataFee);
  const perAnswer: bigint = getRequiredGasBalance(1, price, gas.maxFeePerGasWei, dataFee);
  return {
    balance,
    reserve: 0n,
    dailyCost: used > perAnswer ? used : perAnswer,
    authorizations,
    now: clock.now() / 1_000,
  };
}

function readyChecks(
  { chainId, provider, offers, gas, dataDir }: DomainConfig,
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
      // Check both directions, since the clock may have been set back.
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
        const findProblem = (): string | undefined => {
          if (validUntil <= clock.now() / 1000) return "has ended, or was never given";
          if (bond > maxBond) return `covers bonds up to ${maxBond}`;
          return window < minWindow ? `covers windows from ${minWindow} s` : undefined;
        };
        const problem = findProblem();
        if (problem !== undefined)
          return { ok: false, detail: `${dataset}, ${circuit}: the provider's authorization ${problem}` };
      }
      return { ok: true, detail: "covers every offer" };
    },
    bond: async () => {
      if (isLeaving(dataDir))
        return { ok: false, detail: "the provider is leaving the market. To stay, run quorate data-provider setup" };

      const { asked, proven } = domain.status().questions;
      // One usable offer is enough, and locked bonds will be returned.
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
      const [balance, price, dataFee] = await Promise.all([
        reader.gasBalance(address),
        reader.gasPrice(),
        reader.dataFeePerGas?.(),
      ]);
      const { quoted, asked, proven, expiring } = domain.status().questions;
      const needed = getRequiredGasBalance(quoted + asked + proven + expiring + 1, price, gas.maxFeePerGasWei, dataFee);
      funds.gas(balance, needed);
      const money = (wei: bigint): string => formatGasMoney(chainId, wei);
      const detail = `${money(balance)}, and the open queries and one more need ${money(needed)}`;
      return { ok: balance >= needed, detail };
    },
  };
}
