import assert from "node:assert/strict";
import { type TestContext, test } from "node:test";
import { pause } from "@quorate/core";
import { recordingLogger } from "@quorate/testkit";
import { createPublicClient, type PublicClient } from "viem";
import { createFollower } from "../follower/follower.ts";
import { memoryStore } from "../memory-store.ts";
import { quorumRead } from "../quorum-read.ts";
import { viemBlockSource } from "../sources/viem-source.ts";
import { filter } from "../testing/fake-chain.ts";
import { RpcChain } from "../testing/rpc-chain.ts";
import { type RpcTransportOptions, rpcTransport } from "./transport.ts";

const ERRORS = {
  reverts: { code: -32_603, message: "VM Exception", data: "0xdeadbeef" },
  rejects: { code: -32_000, message: "no" },
};
const DELAYS_MS = { slow: 5_000, hangs: 1e9 };
type Kind = "good" | "down" | keyof typeof ERRORS | keyof typeof DELAYS_MS;

const chain = new RpcChain(31_337);
chain.mine(3, 1);

/** Endpoints behind a stubbed `fetch`, in simulated time. Changing `kinds` changes how they behave. */
function setUp(t: TestContext, kinds: Kind[], options?: RpcTransportOptions) {
  const urls = kinds.map((_, index) => `http://127.0.0.1:${index + 1}/${crypto.randomUUID()}`);
  const asked: Kind[] = [];

  t.mock.timers.enable({ apis: ["setTimeout", "Date"], now: 0 });
  t.mock.method(performance, "now", () => Date.now());
  t.mock.method(globalThis, "fetch", async (url: string, { body, signal }: { body: string; signal: AbortSignal }) => {
    const kind = kinds[urls.indexOf(url)] as Kind;
    asked.push(kind);
    if (kind === "down") throw new TypeError("fetch failed");
    if (kind === "reverts" || kind === "rejects") return Response.json({ error: ERRORS[kind] });
    if (kind !== "good") await pause(DELAYS_MS[kind], signal);
    return Response.json({ result: await chain.request({ params: [], ...JSON.parse(body) }) });
  });

  /** Returns a call's result or error, and its whole simulated seconds. */
  const run = async (call: Promise<unknown>): Promise<[unknown, number]> => {
    const start = Date.now();
    const outcome = call.catch((error: Error) => error.name);
    while ((await Promise.race([outcome, new Promise((next) => setImmediate(next, run))])) === run)
      t.mock.timers.tick(50);
    return [await outcome, Math.floor((Date.now() - start) / 1_000)];
  };

  const connect = (): PublicClient => createPublicClient({ transport: rpcTransport(urls, options) });
  return {
    urls,
    asked,
    run,
    connect,
    read: () => run(connect().getChainId()),
    confirm: () => run(quorumRead(connect(), (client) => client.getChainId()).then(({ sure }) => sure)),
  };
}

test("moves on from a hung endpoint, which other clients then ask last for a minute", async (t) => {
  const kinds: Kind[] = ["hangs", "good"];
  const { read, run, asked } = setUp(t, kinds);
  assert.deepEqual(await read(), [31_337, 2]);
  assert.deepEqual(await read(), [31_337, 0]);

  kinds.splice(0, 2, "good", "down");
  await run(pause(70_000));
  await read();
  assert.deepEqual(asked, ["hangs", "good", "good", "good"]);
});

test("quorum reads wait once for a hung endpoint, and stay unconfirmed until it answers again", async (t) => {
  const kinds: Kind[] = ["good", "hangs"];
  const { confirm, run } = setUp(t, kinds);
  assert.deepEqual(await confirm(), [false, 9]);
  assert.deepEqual(await confirm(), [false, 2]);
  for (let read = 0; read < 5; read++) {
    assert.deepEqual(await confirm(), [false, 0]);
    await run(pause(20_000));
  }

  kinds[1] = "good";
  await confirm();
  assert.deepEqual(await confirm(), [true, 0]);
});

test("one lost response doesn't leave the next read unconfirmed", async (t) => {
  const kinds: Kind[] = ["good", "hangs"];
  const { confirm } = setUp(t, kinds);
  await confirm();

  kinds[1] = "good";
  assert.deepEqual(await confirm(), [true, 0]);
});

test("a slow endpoint still confirms a read", async (t) => {
  const { confirm } = setUp(t, ["hangs", "slow", "good"]);
  for (let read = 0; read < 4; read++) assert.deepEqual(await confirm(), [true, 5]);
});

test("waits for a slow endpoint's result after a fast one's error", async (t) => {
  assert.deepEqual(await setUp(t, ["slow", "rejects"]).read(), [31_337, 5]);
});

test("takes a revert as the answer", async (t) => {
  const { read, asked } = setUp(t, ["reverts", "hangs"]);
  assert.deepEqual([await read(), asked], [["InternalRpcError", 0], ["reverts"]]);
});

test("reports an endpoint's error, and waits only once for a hung one's second opinion", async (t) => {
  const { read } = setUp(t, ["rejects", "hangs"]);
  assert.deepEqual(await read(), ["InvalidInputRpcError", 9]);
  assert.deepEqual(await read(), ["InvalidInputRpcError", 0]);
});

test("doesn't call a transaction rejected if the next endpoint may have taken it", async (t) => {
  const { connect, run, asked } = setUp(t, ["rejects", "down"]);
  const [error] = await run(connect().sendRawTransaction({ serializedTransaction: "0x02" }));
  assert.deepEqual([error, asked], ["HttpRequestError", ["rejects", "down"]]);
});

test("keeps asking the only endpoint, for two timeouts a call", async (t) => {
  const kinds: Kind[] = ["hangs"];
  const { read } = setUp(t, kinds);
  assert.deepEqual(await read(), ["TimeoutError", 30]);

  kinds[0] = "slow";
  assert.deepEqual(await read(), [31_337, 5]);
});

test("retries in one layer, and logs each retry without the URL's path", async (t) => {
  const logger = recordingLogger();
  const { read, asked } = setUp(t, ["down", "down"], { logger });
  await read();

  assert.equal(asked.length, 2 * 6);
  assert.deepEqual(
    logger.entries.filter(({ event }) => event === "rpc.retry").map(({ fields }) => fields),
    [1, 2, 3, 4, 5].map((attempt) => ({ endpoint: "127.0.0.1:1", method: "eth_chainId", attempt })),
  );
});

test("an abort ends a read at once, and sends nothing more", async (t) => {
  const stop = new AbortController();
  const { confirm, asked } = setUp(t, ["hangs", "hangs"], { getSignal: () => stop.signal });
  setTimeout(() => stop.abort(), 1_000);
  assert.deepEqual([await confirm(), asked.length], [["AbortError", 1], 2]);
});

for (const [kinds, firstS] of [
  [["hangs", "good", "good"], 2],
  [["hangs", "good"], 9],
] as const) {
  test(`a follower waits once for one hung endpoint of ${kinds.length}, and other reads learn from it`, async (t) => {
    const { urls, run, read } = setUp(t, [...kinds]);
    const sources = urls.map((url) => viemBlockSource(url, { verifyHeaders: "off", batchSize: 1 }));
    const follower = createFollower({
      sources,
      store: memoryStore(),
      filter,
      chainId: 31_337,
      fromBlock: 1,
      onBatch() {},
    });
    const sync = () => run(follower.sync(new AbortController().signal).then(({ cursor }) => cursor?.number));

    assert.deepEqual(await sync(), [3, firstS]);
    await run(pause(20_000));
    assert.deepEqual(await sync(), [3, 0]);
    assert.deepEqual(await read(), [31_337, 0]);
  });
}
