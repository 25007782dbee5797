import { createServer, type IncomingMessage, type ServerResponse, request as send } from "node:http";
import type { AddressInfo } from "node:net";
import { setTimeout as wait } from "node:timers/promises";
import { bodyOf, postJson } from "./post-json.ts";

/** A JSON-RPC request as the proxy sees it; any other has a method like `GET /path`. */
export type RpcRequest = { readonly id: unknown; readonly method: string; readonly params: readonly unknown[] };

/** A JSON-RPC response. */
export type RpcAnswer = Readonly<Record<string, unknown>>;

/**
 * What happens to a matching request:
 * - `drop`: closes the connection without forwarding it.
 * - `hang`: neither forwards nor responds until the proxy closes.
 * - `lose-reply`: forwards it, but drops the response.
 * - `duplicate`: forwards it twice, and returns the second response.
 * - `delay`: responds late.
 * - `refuse`: returns a JSON-RPC error, an HTTP status or both without forwarding it.
 * - `rewrite`: changes the result.
 * - `answer`: builds the response from other upstream requests.
 */
export type FaultAction =
  | { readonly do: "drop" | "hang" | "lose-reply" | "duplicate" }
  | { readonly do: "delay"; readonly ms: number }
  | { readonly do: "refuse"; readonly code?: number; readonly message?: string; readonly httpStatus?: number }
  | { readonly do: "rewrite"; readonly result: (result: unknown, request: RpcRequest) => unknown }
  | {
      readonly do: "answer";
      readonly answer: (request: RpcRequest, ask: (request: RpcRequest) => Promise<RpcAnswer>) => Promise<RpcAnswer>;
    };

/** A fault and when it applies. */
export type FaultRule = FaultAction & {
  /** The affected methods. Default: all. */
  readonly method?: string | RegExp;
  /** Further condition on the request. */
  readonly when?: (request: RpcRequest) => boolean;
  /** How many times it applies. Default: forever. */
  readonly times?: number;
  /** Its probability per request, from 0 to 1. Default: 1. */
  readonly chance?: number;
};

/** A running proxy. */
export type FaultProxy = {
  readonly url: string;
  /** Every request that arrived, in order. */
  readonly seen: readonly RpcRequest[];
  /** How often each kind of fault was applied. */
  readonly struck: ReadonlyMap<FaultAction["do"], number>;
  /** Adds a fault, and returns a function that removes it. The first matching fault applies, after all delays. */
  add(rule: FaultRule): () => void;
  /** Removes all faults. */
  heal(): void;
  /** Sends requests to another node from now on. */
  retarget(url: string): void;
  close(): Promise<void>;
};

/** A common fault: the endpoint reports no logs although there are some. */
export const emptyLogs: FaultRule = { do: "rewrite", method: "eth_getLogs", result: () => [] };

/**
 * Starts a fault-injecting proxy on loopback. JSON-RPC batches are split, so that faults apply to each call separately.
 */
export async function startFaultProxy(options: {
  readonly target: string;
  readonly random?: () => number;
}): Promise<FaultProxy> {
  let target = options.target;
  const random = options.random ?? Math.random;
  const rules: { rule: FaultRule; left: number }[] = [];
  const seen: RpcRequest[] = [];
  const struck = new Map<FaultAction["do"], number>();

  async function strike(request: RpcRequest): Promise<FaultRule | undefined> {
    seen.push(request);
    for (const entry of [...rules]) {
      const { method, when, chance = 1 } = entry.rule;
      const matches =
        method === undefined || (typeof method === "string" ? method === request.method : method.test(request.method));
      if (!matches || entry.left <= 0 || (when !== undefined && !when(request)) || random() >= chance) continue;
      entry.left -= 1;
      struck.set(entry.rule.do, (struck.get(entry.rule.do) ?? 0) + 1);
      if (entry.rule.do !== "delay") return entry.rule;
      await wait(entry.rule.ms);
    }
    return undefined;
  }

  async function ask(request: RpcRequest): Promise<RpcAnswer> {
    const response = await postJson(target, { body: JSON.stringify({ jsonrpc: "2.0", ...request }) });
    return (await response.json()) as RpcAnswer;
  }

  /** Returns the response, `"cut"` to close the connection, or an HTTP error status without a response. */
  async function answer(request: RpcRequest, outgoing: ServerResponse): Promise<RpcAnswer | "cut" | "hang" | number> {
    const fault = await strike(request);
    switch (fault?.do) {
      case undefined:
      case "delay":
        return await ask(request);
      case "drop":
        return "cut";
      case "hang":
        return "hang";
      case "lose-reply":
        await ask(request);
        return "cut";
      case "duplicate":
        await ask(request);
        return await ask(request);
      case "refuse":
        if (fault.httpStatus !== undefined && fault.code === undefined) return fault.httpStatus;
        outgoing.statusCode = fault.httpStatus ?? outgoing.statusCode;
        return {
          jsonrpc: "2.0",
          id: request.id,
          error: { code: fault.code ?? -32000, message: fault.message ?? "refused" },
        };
      case "rewrite": {
        const honest = await ask(request);
        return "result" in honest ? { ...honest, result: fault.result(honest.result, request) } : honest;
      }
      case "answer":
        return await fault.answer(request, ask);
      default:
        return fault satisfies never;
    }
  }

  /** Forwards a request that isn't JSON-RPC. */
  async function pass(incoming: IncomingMessage, outgoing: ServerResponse, body: Buffer): Promise<void> {
    const { method = "", url = "/", headers } = incoming;
    const { host, href } = new URL(url, target);
    const forward = (): Promise<IncomingMessage> =>
      new Promise((resolve, reject) => {
        send(href, { method, headers: { ...headers, host } }, resolve)
          .once("error", reject)
          .end(body);
      });
    const fault = await strike({ id: undefined, method: `${method} ${url}`, params: [] });
    if (fault?.do === "hang") return;
    if (fault?.do === "drop") return void outgoing.destroy();
    if (fault?.do === "refuse") return void outgoing.writeHead(fault.httpStatus ?? 500).end();
    if (fault?.do === "duplicate") (await forward()).resume();
    const answer = await forward();
    if (fault?.do === "lose-reply") {
      answer.resume();
      return void outgoing.destroy();
    }
    outgoing.writeHead(answer.statusCode ?? 502, answer.headers);
    answer.on("error", () => outgoing.destroy()).pipe(outgoing);
    outgoing.once("close", () => answer.destroy());
  }

  async function handle(incoming: IncomingMessage, outgoing: ServerResponse): Promise<void> {
    const bytes = await bodyOf(incoming);
    if (!bytes.includes('"jsonrpc"')) return await pass(incoming, outgoing, bytes);
    const body = JSON.parse(bytes.toString("utf8")) as RpcRequest | RpcRequest[];
    const requests = (Array.isArray(body) ? body : [body]).map(({ id, method, params }) => ({
      id,
      method,
      params: params ?? [],
    }));
    const answers = await Promise.all(requests.map((request) => answer(request, outgoing)));
    if (answers.includes("hang")) return;
    if (answers.includes("cut")) return void outgoing.destroy();
    const status = answers.find((each) => typeof each === "number");
    outgoing.writeHead(status ?? outgoing.statusCode, { "content-type": "application/json" });
    outgoing.end(status === undefined ? JSON.stringify(Array.isArray(body) ? answers : answers[0]) : "{}");
  }

  const server = createServer((incoming, outgoing) => {
    // The upstream server is gone, which the caller sees as a closed connection.
    handle(incoming, outgoing).catch(() => outgoing.destroy());
  });
  await new Promise<void>((resolve) => server.listen(0, "127.0.0.1", resolve));
  const { port } = server.address() as AddressInfo;
  return {
    url: `http://127.0.0.1:${port}`,
    seen,
    struck,
    add(rule) {
      const entry = { rule, left: rule.times ?? Number.POSITIVE_INFINITY };
      rules.push(entry);
      // Open streams wouldn't otherwise notice the outage.
      const isTotal = [rule.method, rule.when, rule.times, rule.chance].every((each) => each === undefined);
      if (isTotal && (rule.do === "drop" || rule.do === "hang")) server.closeAllConnections();
      return () => {
        const index = rules.indexOf(entry);
        if (index >= 0) rules.splice(index, 1);
      };
    },
    heal() {
      rules.length = 0;
    },
    retarget(url) {
      target = url;
    },
    async close() {
      server.closeAllConnections();
      await new Promise<void>((resolve) => server.close(() => resolve()));
    },
  };
}
