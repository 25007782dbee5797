import assert from "node:assert/strict";
import { once } from "node:events";
import { createServer } from "node:http";
import type { AddressInfo } from "node:net";
import { type TestContext, test } from "node:test";
import { startRpcNode } from "@quorate/testkit";
import { checkEndpoints } from "../diagnosis/chain.ts";
import { findRpcProblems } from "../server/setup-checks.ts";
import { openPublicClient } from "./rpc-clients.ts";
import { abortRpcCalls } from "./rpc-signal.ts";

/** An RPC endpoint that rate-limits every call for the given seconds, or never responds. */
async function startBadEndpoint(t: TestContext, retryAfter?: number) {
  let calls = 0;
  const server = createServer((_request, response) => {
    calls += 1;
    if (retryAfter !== undefined)
      response.writeHead(429, { "retry-after": String(retryAfter) }).end("Too Many Requests");
  }).listen(0, "127.0.0.1");
  t.after(() => server.close().closeAllConnections());
  await once(server, "listening");
  return { url: `http://127.0.0.1:${(server.address() as AddressInfo).port}`, server, calls: () => calls };
}

const quiet = { progress: () => {} };

test("an endpoint with a one-hour Retry-After is called once, then the next one is used", async (t) => {
  const [bad, good] = [await startBadEndpoint(t, 3_600), await startRpcNode({ eth_chainId: () => "0x1" })];
  t.after(() => good.close());
  const client = await openPublicClient({ chainId: 1, rpc: [bad.url, good.url] }, { output: quiet, signal: t.signal });
  assert.equal(await client.getChainId(), 1);
  assert.equal(bad.calls(), 1);
});

test("if it's the only endpoint, the command fails and says why", async (t) => {
  const bad = await startBadEndpoint(t, 3_600);
  await assert.rejects(openPublicClient({ chainId: 1, rpc: [bad.url] }, { output: quiet, signal: t.signal }), {
    code: "NODE_UNREACHABLE",
    message: /too many calls\. Try again later, or use another one/,
  });
  assert.equal(bad.calls(), 1);
});

test("a short backoff is announced, and ends with the command", { timeout: 20_000 }, async (t) => {
  const bad = await startBadEndpoint(t, 50);
  const messages: string[] = [];
  const progress = (text: string): void => {
    messages.push(text);
    if (text.includes("too many")) setTimeout(abortRpcCalls, 50, t.signal);
  };
  await assert.rejects(openPublicClient({ chainId: 1, rpc: [bad.url] }, { output: { progress }, signal: t.signal }));
  assert.match(messages.join(), /waiting 50 s: 127\.0\.0\.1:\d+ says it gets too many calls/);
  assert.equal(bad.calls(), 1);
});

test("Ctrl-C ends the wait for an unresponsive endpoint", { timeout: 14_000 }, async (t) => {
  const bad = await startBadEndpoint(t);
  const stop = new AbortController();
  bad.server.once("request", () => stop.abort());
  await assert.rejects(openPublicClient({ chainId: 1, rpc: [bad.url] }, { output: quiet, signal: stop.signal }));
  assert.equal(bad.calls(), 1);
});

test("network check reports an endpoint's rate limit and spent quota without waiting for them", async (t) => {
  const refusal = { status: 429, error: { code: -32_003, message: "daily request limit reached" } };
  const [limited, spent] = [await startBadEndpoint(t, 60), await startRpcNode({}, undefined, () => refusal)];
  t.after(() => spent.close());

  const network = () => ({ name: "test", network: { chainId: 1, rpc: [limited.url, spent.url] } });
  const [first, second] = await checkEndpoints({ network, signal: t.signal } as never);
  assert.match(`${first?.text} ${second?.text}`, /too many calls.*quota is used up/);
});

test("network check and guided setups tell an endpoint's error from its silence", async (t) => {
  const refuse = (status: number, error: object) => startRpcNode({}, undefined, () => ({ status, error }));
  const nodes = [
    await refuse(429, { code: -32_003, message: "daily request limit reached" }),
    await refuse(404, {}),
    await startRpcNode({}),
  ];
  t.after(() => Promise.all(nodes.map((node) => node.close())));
  const closed = await startRpcNode({});
  await closed.close();

  const warnings: string[] = [];
  const network = () => ({ name: "test", network: { chainId: 1, rpc: [...nodes, closed].map(({ url }) => url) } });
  const context = { network, signal: t.signal, output: { warn: (text: string) => warnings.push(text) } } as never;
  const [findings] = await Promise.all([checkEndpoints(context), findRpcProblems(context)]);

  const expected = /quota is used up.*\n.*HTTP status 404.*\n.*JSON-RPC error -32601.*\n.*doesn't answer/;
  assert.match(findings.map(({ text }) => text).join("\n"), expected);
  assert.match(warnings.join("\n"), expected);
});
