import { withTimeout } from "@quorate/chain/internal";
import { type Clock, type Logger, silentLogger, systemClock } from "@quorate/core/internal";
import { type HealthReply, openHealthPort, type Respond, toJsonReply } from "./health-port.ts";
import type { Metrics } from "./metrics.ts";
import { redact } from "./redact.ts";

/** The result of a readiness check. */
export type CheckResult = {
  readonly ok: boolean;
  readonly detail?: string;
  /** What someone should look at, although the check passes. */
  readonly warnings?: readonly string[];
};

/** Settings of {@link startHealthServer}. */
export type HealthOptions = {
  /** `127.0.0.1` by default. Any other address exposes the service's state to the network. */
  readonly host?: string;
  /** 0 for any free port. */
  readonly port: number;
  /** Named checks for `/ready`, such as chain, relay and gas. A check fails if it throws or takes 5 seconds. */
  readonly ready: Readonly<Record<string, () => CheckResult | Promise<CheckResult>>>;
  /** If it has `gauge`, the check results are exported as metrics too. */
  readonly metrics?: Pick<Metrics, "text" | "contentType"> & Partial<Pick<Metrics, "gauge">>;
  /** Renders the HTML page at `/`, which only this machine can read. */
  readonly page?: (checks: Readonly<Record<string, CheckResult>>) => Promise<string>;
  /** JSON documents by path, which only this machine can read. */
  readonly documents?: ReadonlyMap<string, () => unknown>;
  /** Shown by `/health`: name and version. */
  readonly info?: Readonly<Record<string, string>>;
  readonly logger?: Logger;
  readonly clock?: Clock;
};

/** A running health server. */
export type HealthServer = { readonly url: string; close(): Promise<void> };

const checkTimeoutMs = 5000;
/** How long check results are cached, since each run makes RPC calls. */
const cacheMs = 2000;
/** Longer for metrics, since continuous scraping must not exhaust an endpoint's free plan. */
const metricsCacheMs = 120_000;

/**
 * Serves `/health` (liveness), `/ready` (200 or 503, with each check by name) and `/metrics`.
 *
 * @throws `PORT_BUSY`.
 */
export async function startHealthServer(options: HealthOptions): Promise<HealthServer> {
  const stopped = new AbortController();
  const server = await openHealthPort(options, createResponder(options, stopped.signal));
  const { url } = server;
  options.logger?.info("health.listening", { address: new URL(url).host });
  return {
    url,
    async close() {
      stopped.abort(new Error("stopped"));
      await server.close();
    },
  };
}

/** @param stopped Ends the checks that are under way. */
export function createResponder(options: Omit<HealthOptions, "host" | "port">, stopped: AbortSignal): Respond {
  const logger = options.logger ?? silentLogger;
  const clock = options.clock ?? systemClock;
  const startedAt = clock.now();
  let found: { readonly at: number; readonly checks: Promise<Record<string, CheckResult>> } | undefined;
  const passed = options.metrics?.gauge?.("ready", "Whether a check of /ready passes", ["check"]);

  async function check(name: string, run: () => CheckResult | Promise<CheckResult>): Promise<[string, CheckResult]> {
    // Redact this like a log, since RPC URLs contain API keys.
    try {
      return [name, redact(await withTimeout(checkTimeoutMs, stopped, async () => await run())) as CheckResult];
    } catch (error) {
      return [name, { ok: false, detail: (redact(error) as Error).message }];
    }
  }

  function findings(oldestMs: number): Promise<Record<string, CheckResult>> {
    const now = clock.now();
    if (found === undefined || Math.abs(now - found.at) >= oldestMs) {
      const checks = Promise.all(Object.entries(options.ready).map(([name, run]) => check(name, run)));
      found = { at: now, checks: checks.then((results) => Object.fromEntries(results)) };
    }
    return found.checks;
  }

  async function answer(path: string): Promise<HealthReply> {
    const { metrics, info, page, documents } = options;
    const document = documents?.get(path);
    if (document !== undefined) return toJsonReply(200, document());
    if (path === "/" && page !== undefined)
      return { status: 200, contentType: "text/html; charset=utf-8", text: await page(await findings(cacheMs)) };

    if (path === "/health") return toJsonReply(200, { ok: true, uptimeMs: clock.now() - startedAt, ...info });
    if (path === "/ready") {
      const checks = await findings(cacheMs);
      const ok = Object.values(checks).every((result) => result.ok);
      return toJsonReply(ok ? 200 : 503, { ok, checks });
    }
    if (path !== "/metrics" || metrics === undefined) return toJsonReply(404, { error: "NOT_FOUND" });
    if (passed !== undefined)
      for (const [check, { ok }] of Object.entries(await findings(metricsCacheMs))) passed.set({ check }, Number(ok));
    return { status: 200, contentType: metrics.contentType, text: await metrics.text() };
  }

  return (path) =>
    answer(path).catch((error: unknown) => {
      logger.error("health.failed", { error });
      return toJsonReply(500, { error: "INTERNAL" });
    });
}
