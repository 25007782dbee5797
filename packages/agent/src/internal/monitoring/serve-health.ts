import { findQuorateError, formatGasMoney } from "@quorate/chain/internal";
import { type StartHealth, type Workers, watchWorkers } from "@quorate/cluster/internal";
import type { Address, Clock, Logger } from "@quorate/core/internal";
import {
  createChainCheck,
  createFundGauges,
  createMetrics,
  type FundGauges,
  startHealthServer,
} from "@quorate/service/internal";
import { judgeRelayRoom, type RelayClient } from "@quorate/wire/internal";
import type { Agent } from "../agent.ts";
import type { ReadConfig } from "../config/read-config.ts";
import { getRequiredGasBalance, LEAVING } from "../offers/judge-request.ts";
import { listKnownProviders } from "../planning/judge-panel.ts";
import { type ChainReader, readFullGasPrice } from "../runtime/chain-reader.ts";
import type { LocalSandbox } from "../runtime/local-sandbox.ts";
import type { Figures } from "../status-page/figures.ts";
import { renderStatusPage } from "../status-page/render.ts";
import { registerAgentMetrics } from "./metrics.ts";

/** What `/health` says about the service. */
export const HEALTH_INFO: Readonly<Record<string, string>> = { name: "quorate-agent" };

/** The agent isn't ready after this long without a new block. When idle, it polls about every 10 minutes. */
const STALE_MS = 900_000;

/** The most quotas of one relay that become metrics. */
const MAX_QUOTAS = 16;

/**
 * Serves an agent's status page, health, readiness and metrics until aborted, which also works during startup.
 *
 * @param ports `relays` should have short timeouts, and `account` is the one that pays for gas.
 */
export async function serveHealth(
  { chainId, health, policy, provider }: Pick<ReadConfig, "chainId" | "health" | "policy" | "provider">,
  agent: Pick<Agent, "status">,
  ports: {
    readonly reader: ChainReader;
    readonly relays: Pick<RelayClient, "status" | "clockBehindS">;
    readonly account: Address;
    readonly problem: LocalSandbox["problem"];
    readonly workers?: Workers | undefined;
    readonly startHealth?: StartHealth;
    readonly readFigures: (now: number) => Promise<Figures>;
    readonly isLeaving?: () => boolean;
    readonly logger: Logger;
    readonly clock: Clock;
  },
  signal: AbortSignal,
): Promise<{ readonly healthUrl?: string }> {
  if (health === undefined) return {};

  const money = (wei: bigint): string => formatGasMoney(chainId, wei);
  const { reader, relays, account, problem, logger, clock, startHealth = startHealthServer } = ports;

  // Their responses also reveal clock skew.
  let asked: ReturnType<RelayClient["status"]> | undefined;
  const askRelays = (): ReturnType<RelayClient["status"]> => {
    asked ??= relays.status({ signal, sender: account }).finally(() => {
      asked = undefined;
    });
    return asked;
  };

  const metrics = createMetrics({ defaults: true });
  registerAgentMetrics(
    metrics,
    () => agent.status(),
    () => clock.now(),
  );
  const funds = createFundGauges(metrics, account);
  const quotas = metrics.gauge("relay_quota_used_ratio", "How full its quotas at relays are", ["relay", "quota"]);

  const server = await startHealth({
    ...health,
    metrics,
    logger,
    info: HEALTH_INFO,
    documents: new Map([["/refusals", () => agent.status().refusals]]),
    async page(checks) {
      const now = clock.now();
      const { head, running = [], refusals } = agent.status();
      const figures = await ports.readFigures(head?.timestamp ?? now / 1_000);
      return renderStatusPage({
        provider,
        chainId,
        now,
        checks,
        ...figures,
        jobs: running,
        refusals: refusals?.recent ?? [],
      });
    },
    ready: {
      sandbox: () => ({ ok: problem() === undefined, detail: problem() ?? "programs can run" }),
      ...(ports.workers && { workers: watchWorkers(ports.workers, metrics) }),
      chain: () => {
        const { caughtUp, lastBlockAt, head } = agent.status();
        // Check both directions, since the clock may have been set back.
        const age = lastBlockAt === undefined ? undefined : Math.abs(clock.now() - lastBlockAt);
        // An idle agent reads only final blocks, so the block itself may be much older.
        const block = head === undefined ? "last block" : `block ${head.number}`;
        const detail = age === undefined ? "no block yet" : `${block}, read ${Math.round(age / 1000)} s ago`;
        const advice =
          age !== undefined && age >= STALE_MS ? ". Check your RPC endpoints: the log says which one fails" : "";
        return {
          ok: caughtUp && age !== undefined && age < STALE_MS,
          detail: `${caughtUp ? "" : "catching up: "}${detail}${advice}`,
        };
      },
      profile: createChainCheck(metrics, () => agent.status()),
      relays: async () => {
        const states = await askRelays();

        // A relay chooses these names.
        quotas.reset();
        for (const { url, info } of states)
          for (const [quota, ratio] of Object.entries(info?.usage ?? {}).slice(0, MAX_QUOTAS))
            quotas.set({ relay: new URL(url).host, quota }, ratio);

        const { warnings, ...room } = judgeRelayRoom(states);
        return warnings.length === 0 ? room : { ...room, warnings };
      },
      clock: async () => {
        await askRelays();
        const behindS = relays.clockBehindS?.();
        if (behindS === undefined) return { ok: true };
        const minutes = Math.round(Math.abs(behindS) / 60);
        return { ok: false, detail: `set the clock: it is ${minutes} minutes ${behindS > 0 ? "behind" : "ahead"}` };
      },
      finality: () => {
        const { standstill, final } = agent.status();
        return { ok: standstill === undefined, detail: standstill ?? `block ${final?.number ?? 0} is final` };
      },
      folder: () => {
        const { foreignJobs } = agent.status();
        const detail =
          `${foreignJobs} of the last hour's jobs had an offer or a vote that was not made here. ` +
          "This folder is an older copy, or another computer runs this provider. If so, stop one.";
        return foreignJobs === 0 ? { ok: true } : { ok: false, detail };
      },
      history: () => {
        const warnings = (agent.status().unknownJobs ?? []).map(
          ({ jobId }) =>
            `Job ${jobId} was opened while the agent was away, and its events are pruned. ` +
            "It may lock a bond until its requester or another provider settles it.",
        );
        return warnings.length === 0 ? { ok: true } : { ok: true, warnings };
      },
      gas: async () => {
        const [balance, price] = await withCause(Promise.all([reader.gasBalance(account), readFullGasPrice(reader)]));
        const needed = getRequiredGasBalance(policy, 1, 0, price);
        funds.gas(balance, needed);
        const detail = `${account} has ${money(balance)}, and each job reserves ${money(needed)}`;
        return { ok: balance >= needed, detail };
      },
      bond: async () => {
        const { committing, revealing, settleable } = agent.status().jobs;
        const now = agent.status().head?.timestamp ?? 0;
        const tokens = Object.keys(policy.tokens) as Address[];
        const problems = await withCause(
          Promise.all(tokens.map((token) => findBondProblem(reader, funds, { token, provider, account, now }))),
        );
        // One usable token is enough, and locked bonds will be returned.
        const isFine = problems.includes(undefined) || committing + revealing + settleable > 0;
        return { ok: isFine, detail: isFine ? "bonds can be locked" : problems.join("; ") };
      },
      panel: () => {
        if (ports.isLeaving?.()) return { ok: false, detail: LEAVING.message };
        const isFine = policy.panel.unknown === "accept" || listKnownProviders(policy, provider).size > 0;
        const detail = isFine
          ? "the policy accepts panels"
          : "the policy declines every panel: list providers you know under panel.known";
        return { ok: isFine, detail };
      },
    },
  });

  if (server === undefined) return {};
  // An abort during startup has already fired its event.
  if (signal.aborted) await server.close();
  else signal.addEventListener("abort", () => void server.close(), { once: true });
  return { healthUrl: server.url };
}

/** Extracts the cause of a failed read from viem's error, such as too few responding endpoints. */
function withCause<T>(reading: Promise<T>): Promise<T> {
  return reading.catch((error: unknown) => {
    throw findQuorateError(error) ?? error;
  });
}

/** Returns a reason if the agent's signature can't lock a bond in this token. */
async function findBondProblem(
  reader: ChainReader,
  funds: FundGauges,
  {
    token,
    provider,
    account,
    now,
  }: { readonly token: Address; readonly provider: Address; readonly account: Address; readonly now: number },
): Promise<string | undefined> {
  const isOwnKey = account.toLowerCase() === provider.toLowerCase();
  const [free, reserve, authorization] = await Promise.all([
    reader.free(token, provider),
    isOwnKey ? 0n : (reader.reserve?.(provider, account, token) ?? 0n),
    isOwnKey ? undefined : reader.authorization(provider, account, token),
  ]);
  funds.bonds(token, free - reserve);
  if (authorization !== undefined) funds.authorization(token, authorization.validUntil);
  if (authorization !== undefined && authorization.validUntil <= now)
    return `${provider} has not authorized ${account} for ${token}`;
  return free > reserve ? undefined : `${provider} has no available balance of ${token} for bonds`;
}
