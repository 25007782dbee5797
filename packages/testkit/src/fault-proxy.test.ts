import assert from "node:assert/strict";
import { createServer } from "node:http";
import type { AddressInfo } from "node:net";
import { after, afterEach, before, test } from "node:test";
import { type FaultProxy, startFaultProxy } from "./fault-proxy.ts";

/** The requests that reached the echo server. */
const arrived: string[] = [];
const server = createServer(async (request, response) => {
  let body = "";
  for await (const chunk of request) body += chunk;
  arrived.push(`${request.method} ${request.url} ${body}`);
  const { id, method } = body.startsWith("{") ? JSON.parse(body) : { id: 0, method: "none" };
  response.end(body === "" ? "a page" : JSON.stringify({ id, result: method }));
});
let proxy: FaultProxy;

before(async () => {
  await new Promise<void>((resolve) => server.listen(0, "127.0.0.1", resolve));
  proxy = await startFaultProxy({ target: `http://127.0.0.1:${(server.address() as AddressInfo).port}` });
});
afterEach(() => {
  proxy.heal();
  arrived.length = 0;
});
after(async () => {
  await proxy.close();
  server.close();
});

const get = async (path = "/page"): Promise<string> => (await fetch(proxy.url + path)).text();
async function ask(method: string): Promise<unknown> {
  const body = JSON.stringify({ jsonrpc: "2.0", id: 1, method });
  return ((await (await fetch(proxy.url, { method: "POST", body })).json()) as { result: unknown }).result;
}

test("forwards requests unchanged without a fault", async () => {
  assert.deepEqual([await get("/a?b=1"), await ask("eth_call")], ["a page", "eth_call"]);
  assert.equal(arrived[0], "GET /a?b=1 ");
});

for (const [name, request] of [
  ["a call", () => ask("eth_call")],
  ["another request", get],
] as const) {
  test(`${name} can be dropped before or after it's processed, or duplicated`, async () => {
    proxy.add({ do: "drop", times: 1 });
    await assert.rejects(request());
    assert.equal(arrived.length, 0);
    proxy.add({ do: "lose-reply", times: 1 });
    await assert.rejects(request());
    assert.equal(arrived.length, 1);
    const stop = proxy.add({ do: "duplicate" });
    await request();
    assert.equal(arrived.length, 3);
    stop();
    await request();
    assert.equal(arrived.length, 4);
  });
}

test("cuts open connections when it starts dropping requests", async () => {
  proxy.add({ do: "hang", method: "eth_getLogs" });
  const waiting = assert.rejects(ask("eth_getLogs"));
  while (proxy.struck.get("hang") !== 1) await new Promise((resolve) => setImmediate(resolve));
  proxy.add({ do: "drop" });
  await waiting;
});

test("can answer selected calls from other upstream requests", async () => {
  proxy.add({
    do: "answer",
    method: /^eth_call$/,
    answer: async (request, ask) => ({ ...(await ask({ ...request, method: "eth_chainId" })), id: request.id }),
  });
  assert.deepEqual([await ask("eth_call"), await ask("eth_getCode")], ["eth_chainId", "eth_getCode"]);
});
