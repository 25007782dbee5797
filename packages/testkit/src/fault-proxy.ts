import { createServer, type IncomingMessage, type ServerResponse, request as send } from "node:http";
import type { AddressInfo } from "node:net";
import { setTimeout as wait } from "node:timers/promises";
import { bodyOf, postJson } from "./post-json.ts";

/** A JSON-RPC request as the proxy sees it; any other has a method like `GET /path`. */
export type RpcRequest = { readonly id: unknown; readonly method: string; readonly params: readonly unknown[] };

/** What a node says. */
export type RpcAnswer = Readonly<Record<string, unknown>>;

/**
 * What happens to a matching request:
 * - `drop`: the connection is closed, nothing reaches the node;
 * - `hang`: no answer, nothing reaches the node, until the proxy closes;
 * - `lose-reply`: the node gets it, the caller does not get the answer;
 * - `duplicate`: the node gets it twice, the caller the second answer;
 * - `delay`: answered later;
 * - `refuse`: answered with a JSON-RPC error or an HTTP status, nothing reaches the node;
 * - `rewrite`: the node's result is changed on its way back;
 * - `answer`: answered by other questions to the node.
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

/** A fault and when it strikes. */
export type FaultRule = FaultAction & {
  /** Methods that it strikes; all when absent. */
  readonly method?: string | RegExp;
  /** Further condition on the request. */
  readonly when?: (request: RpcRequest) => boolean;
  /** How often it strikes; for ever when absent. */
  readonly times?: number;
  /** Chance of each strike in [0, 1]; 1 when absent. */
  readonly chance?: number;
};

/** A running proxy. */
export type FaultProxy = {
  readonly url: string;
  /** Every request that arrived, in order. */
  readonly seen: readonly RpcRequest[];
  /** How often each kind of fault struck. */
  readonly struck: ReadonlyMap<FaultAction["do"], number>;
  /** Adds a fault; the first matching one strikes, after all delays. Returns what removes it. */
  add(rule: FaultRule): () => void;
  /** Removes all faults. */
  heal(): void;
  /** Sends requests to another node from now on. */
  retarget(url: string): void;
  close(): Promise<void>;
};

/** The usual lie: logs are there, the node says there are none. */
export const emptyLogs: FaultRule = { do: "rewrite", method: "eth_getLogs", result: () => [] };

/**
 * Starts a proxy between an actor and a server, on loopback. Batches of JSON-RPC are taken apart; each request meets
 * its own fate.
 *
 * @param options Server to forward to; generator for `chance`, uniform in [0, 1).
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

  /** The answer, `"cut"` to close the connection, or a number: the HTTP status of a refusal. */
  async function answer(request: RpcRequest): Promise<RpcAnswer | "cut" | "hang" | number> {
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
        if (fault.httpStatus !== undefined) return fault.httpStatus;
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

  /** Passes a request on that is none of JSON-RPC. */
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
    const answers = await Promise.all(requests.map(answer));
    if (answers.includes("hang")) return;
    if (answers.includes("cut")) return void outgoing.destroy();
    const status = answers.find((each) => typeof each === "number");
    outgoing.writeHead(status ?? 200, { "content-type": "application/json" });
    outgoing.end(status === undefined ? JSON.stringify(Array.isArray(body) ? answers : answers[0]) : "{}");
  }

  const server = createServer((incoming, outgoing) => {
    // The node is gone or was killed: to the caller this is a cut connection.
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
      // Streams that are open would not notice that nothing gets through any more.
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
