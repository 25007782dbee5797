import type { IncomingMessage, ServerResponse } from "node:http";
import { isIP } from "node:net";
import { withTimeout } from "@quorate/chain";
import { type Clock, FatalError, isQuorateError, type Logger, silentLogger, systemClock } from "@quorate/core";
import { listenHttp } from "../http/listen.ts";
import type { Metrics } from "./metrics.ts";
import { redact } from "./redact.ts";

/** The result of a readiness check. */
export type CheckResult = { readonly ok: boolean; readonly detail?: string };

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
/** Monitoring needs only a few connections. */
const limits = { connections: 64, connectionsPerSource: 16 };

/**
 * Serves `/health` (liveness), `/ready` (200 or 503, with each check by name) and `/metrics`.
 *
 * @throws `PORT_BUSY`.
 */
export async function startHealthServer(options: HealthOptions): Promise<HealthServer> {
  const host = options.host ?? "127.0.0.1";
  const logger = options.logger ?? silentLogger;
  const clock = options.clock ?? systemClock;
  const startedAt = clock.now();
  const isLoopback = /^(127\.|::1$|localhost$)/.test(host);
  let found: { readonly at: number; readonly checks: Promise<Record<string, CheckResult>> } | undefined;
  const passed = options.metrics?.gauge?.("ready", "Whether a check of /ready passes", ["check"]);
  const stopped = new AbortController();

  async function check(name: string, run: () => CheckResult | Promise<CheckResult>): Promise<[string, CheckResult]> {
    // Redact this like a log, since RPC URLs contain API keys.
    try {
      return [name, redact(await withTimeout(checkTimeoutMs, stopped.signal, async () => await run())) as CheckResult];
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

  async function answer(request: IncomingMessage, response: ServerResponse): Promise<void> {
    const send = (status: number, body: unknown): void => {
      response.writeHead(status, { "content-type": "application/json", "cache-control": "no-store" });
      response.end(request.method === "HEAD" ? undefined : `${JSON.stringify(body)}\n`);
    };
    if (isLoopback && !isOwnName(request.headers.host)) return send(421, { error: "HOST_UNKNOWN" });
    if (request.method !== "GET" && request.method !== "HEAD") return send(405, { error: "METHOD_NOT_ALLOWED" });
    switch ((request.url ?? "/").split("?")[0]) {
      case "/health":
        return send(200, { ok: true, uptimeMs: clock.now() - startedAt, ...options.info });
      case "/ready": {
        const checks = await findings(cacheMs);
        const ok = Object.values(checks).every((result) => result.ok);
        return send(ok ? 200 : 503, { ok, checks });
      }
      case "/metrics": {
        if (options.metrics === undefined) return send(404, { error: "NOT_FOUND" });
        if (passed !== undefined)
          for (const [check, { ok }] of Object.entries(await findings(metricsCacheMs)))
            passed.set({ check }, Number(ok));
        const text = await options.metrics.text();
        response.writeHead(200, { "content-type": options.metrics.contentType, "cache-control": "no-store" });
        response.end(request.method === "HEAD" ? undefined : text);
        return;
      }
      default:
        return send(404, { error: "NOT_FOUND" });
    }
  }

  const server = await listenHttp(
    (request, response) => {
      answer(request, response).catch((error: unknown) => {
        logger.error("health.failed", { error });
        if (!response.headersSent) response.writeHead(500);
        response.end();
      });
    },
    { host, port: options.port, ...limits },
  ).catch((error: unknown) => {
    if (!isQuorateError(error, "PORT_IN_USE")) throw error;
    throw new FatalError(
      "PORT_BUSY",
      `Port ${options.port} of ${host} is in use. Choose another one for health and metrics.`,
      { cause: error, details: { host, port: options.port } },
    );
  });
  const { url } = server;
  logger.info("health.listening", { address: new URL(url).host });
  return {
    url,
    async close() {
      stopped.abort(new Error("stopped"));
      await server.close();
    },
  };
}

/** Guards against DNS rebinding: a malicious page would send its own host name, which contains a dot. */
function isOwnName(header = ""): boolean {
  const name = header.replace(/:\d+$/, "");
  return !name.includes(".") || isIP(name) !== 0 || name.endsWith(".localhost");
}
