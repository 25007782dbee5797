import { createServer } from "node:http";
import type { AddressInfo } from "node:net";

/**
 * RPC handlers by method. A handler may throw an object with `code` and `message`. Any other error simulates a broken
 * node.
 */
export type RpcHandlers = Readonly<Record<string, (params: readonly unknown[]) => unknown>>;

/** A JSON-RPC server on loopback. */
export type RpcNode = {
  readonly url: string;
  /** Methods in the order in which they were called. */
  readonly asked: readonly string[];
  close(): void;
};

/**
 * Starts a scripted JSON-RPC server.
 *
 * @param otherwise Handles all other methods, which are rejected without it.
 * @param refuse Receives the batch size, or undefined for a single call. Its return value replaces all responses.
 */
export async function startRpcNode(
  handlers: RpcHandlers,
  otherwise?: (method: string, params: readonly unknown[]) => unknown,
  refuse?: (calls: number | undefined) => { readonly status: number; readonly error: object } | undefined,
): Promise<RpcNode> {
  const asked: string[] = [];
  type Call = { readonly id: unknown; readonly method: string; readonly params?: readonly unknown[] };
  const answer = async ({ id, method, params = [] }: Call): Promise<object> => {
    asked.push(method);
    const frame = { jsonrpc: "2.0", id };
    const handler = handlers[method] ?? (otherwise && ((given) => otherwise(method, given)));
    if (handler === undefined) return { ...frame, error: { code: -32_601, message: `no ${method} here` } };
    try {
      return { ...frame, result: await handler(params) };
    } catch (error) {
      return { ...frame, error: error instanceof Error ? { code: -32_603, message: error.message } : error };
    }
  };
  const server = createServer(async (request, response) => {
    let text = "";
    for await (const chunk of request) text += chunk;
    const calls = JSON.parse(text) as Call | readonly Call[];
    const refused = refuse?.(Array.isArray(calls) ? calls.length : undefined);
    if (refused !== undefined) {
      response.statusCode = refused.status;
      response.end(JSON.stringify({ jsonrpc: "2.0", id: null, error: refused.error }));
      return;
    }
    const answers = Array.isArray(calls) ? await Promise.all(calls.map(answer)) : await answer(calls as Call);
    response.end(JSON.stringify(answers));
  });
  await new Promise<void>((resolve) => server.listen(0, "127.0.0.1", resolve));
  return {
    url: `http://127.0.0.1:${(server.address() as AddressInfo).port}`,
    asked,
    close() {
      server.closeAllConnections();
      server.close();
    },
  };
}
