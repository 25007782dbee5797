import { FatalError } from "@quorate/core";
import { type CustomTransport, custom } from "viem";

/** A JSON-RPC call. */
export type NodeCall = { readonly method: string; readonly params?: readonly unknown[] | undefined };

/** A mock RPC endpoint. */
export type MockNode = {
  /** For viem clients in this process. */
  readonly transport: CustomTransport;
  /** See the mock markets' `listen`. */
  listen(): Promise<readonly string[]>;
};

/**
 * Creates a mock RPC endpoint.
 *
 * @param answer Handles each call, and returns undefined for unsupported ones.
 */
export function mockNode(answer: (call: NodeCall) => unknown): MockNode {
  const request = async (call: NodeCall): Promise<unknown> => {
    const result = await answer(call);
    if (result !== undefined) return result;
    throw Object.assign(new Error(`The mock RPC endpoint doesn't support ${call.method}.`), { code: -32_601 });
  };
  return { transport: custom({ request }), listen: () => listen(request) };
}

type RpcCall = NodeCall & { readonly id: unknown };

/** Listens on loopback, without keeping the process alive. */
async function listen(answer: (call: NodeCall) => Promise<unknown>): Promise<readonly string[]> {
  // Not a static import, so that the rest can be bundled for browsers.
  const http = globalThis.process?.getBuiltinModule?.("node:http");
  if (http === undefined) {
    throw new FatalError("MOCK_NEEDS_NODE", "Only Node can serve the market of a test. Here, use its `client`.");
  }

  const respond = async ({ id, ...call }: RpcCall): Promise<object> => {
    try {
      return { jsonrpc: "2.0", id, result: await answer(call) };
    } catch (error) {
      const { code = -32_603, message } = error as { readonly code?: number; readonly message: string };
      return { jsonrpc: "2.0", id, error: { code, message } };
    }
  };

  const server = http.createServer(async (request, response) => {
    const allowed = { "access-control-allow-origin": "*", "access-control-allow-headers": "content-type" };
    response.writeHead(200, { ...allowed, "content-type": "application/json", connection: "close" });

    let text = "";
    for await (const chunk of request) text += chunk;
    if (text === "") return response.end();
    const calls = JSON.parse(text) as RpcCall | readonly RpcCall[];
    return response.end(JSON.stringify(await ("id" in calls ? respond(calls) : Promise.all(calls.map(respond)))));
  });

  await new Promise<void>((resolve) => server.listen(0, "127.0.0.1", resolve));
  server.unref();
  const { port } = server.address() as { readonly port: number };
  return [`http://127.0.0.1:${port}/one`, `http://127.0.0.1:${port}/two`];
}
