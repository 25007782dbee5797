// The local market's agents, each behind a sandbox and a relay proxy that inject the fault that a job names.
import { once } from "node:events";
import { readFileSync } from "node:fs";
import { createServer } from "node:http";
import type { AddressInfo } from "node:net";
import { join } from "node:path";
import { buffer } from "node:stream/consumers";
import { pipeline } from "node:stream/promises";
import { runAgent, type SandboxPort } from "@quorate/agent/internal";
import { ReportCode, utf8 } from "@quorate/core/internal";
import { runPackage, supports } from "@quorate/sandbox/internal";
import type { LocalAgentConfig, LocalMarket } from "../../packages/devnet/src/market.ts";

/** What the two cheapest providers do to a job. With `withheld`, no provider's delivery reaches a relay. */
export type Fault = "split" | "collusion" | "reports" | "withheld";

const FAULTY_PROVIDERS = 2;

function createSandbox(index: number): SandboxPort {
  return {
    supports,
    async run(pkg, options) {
      const result = await runPackage(pkg, options);
      const fault = pkg.manifest.args[0] as Fault;
      if (index >= FAULTY_PROVIDERS || result.kind !== "ok" || fault === "withheld") return result;
      if (fault === "reports")
        return { kind: "report", code: ReportCode.HostFailure, detail: "injected", usage: result.usage };
      return { ...result, output: utf8(fault === "split" ? `wrong ${index}\n` : "wrong\n") };
    },
  };
}

/** Forwards everything to a relay, except the deliveries of withheld jobs. */
async function startProxy(relay: string, withheld: ReadonlySet<string>, signal: AbortSignal): Promise<string> {
  const server = createServer(async (request, response) => {
    try {
      const body = await buffer(request);
      const text = request.method === "POST" ? body.toString() : "";
      if (text.includes('"delivery"') && [...withheld].some((jobId) => text.includes(jobId))) {
        response.writeHead(503).end();
        return;
      }
      const { host: _host, connection: _connection, ...headers } = request.headers as Record<string, string>;
      const init = { method: request.method ?? "GET", headers, signal, ...(body.length > 0 && { body }) };
      const answer = await fetch(relay + request.url, init);
      const passed = [...answer.headers].filter(([name]) => name !== "content-encoding" && name !== "content-length");
      response.writeHead(answer.status, Object.fromEntries(passed)).flushHeaders();
      await pipeline(answer.body ?? [], response);
    } catch {
      response.destroy();
    }
  });
  await once(server.listen({ port: 0, host: "127.0.0.1", signal }), "listening");
  return `http://127.0.0.1:${(server.address() as AddressInfo).port}`;
}

/**
 * Replaces the market's agent processes with the same agents in this process.
 *
 * @param withheld - IDs of the jobs whose deliveries are dropped. The caller adds to it.
 * @returns Stops them.
 */
export async function startFaultyAgents(
  market: LocalMarket,
  withheld: ReadonlySet<string>,
): Promise<() => Promise<void>> {
  const stop = new AbortController();
  await Promise.all(market.providers.map((provider) => provider.kill()));
  const relays = await Promise.all(market.relays.map(({ url }) => startProxy(url, withheld, stop.signal)));
  const running: Promise<void>[] = [];
  for (const [index, { dataDir }] of market.providers.entries()) {
    const config = JSON.parse(readFileSync(join(dataDir, "agent.json"), "utf8")) as LocalAgentConfig;
    const ready = Promise.withResolvers<void>();
    const agent = runAgent({ ...config, relays }, stop.signal, {
      sandbox: createSandbox(index),
      onReady: () => ready.resolve(),
    });
    running.push(agent);
    await Promise.race([ready.promise, agent]);
  }
  return async () => {
    stop.abort();
    await Promise.all(running);
  };
}
