import assert from "node:assert/strict";
import { type TestContext, test } from "node:test";
import { inspect } from "node:util";
import { pause } from "@quorate/core/internal";
import { recordingLogger } from "@quorate/testkit";
import { createPublicClient, type PublicClient, zeroAddress } from "viem";
import { createFollower } from "../follower/follower.ts";
import { memoryStore } from "../memory-store.ts";
import { quorumRead } from "../quorum-read.ts";
import { classifyBroadcastError, findEndpointAnswers } from "../rpc-errors.ts";
import { viemBlockSource } from "../sources/viem-source.ts";
import { filter } from "../testing/fake-chain.ts";
import { RpcChain } from "../testing/rpc-chain.ts";
import { type RpcTransportOptions, rpcTransport } from "./transport.ts";

const ERRORS = {
  reverts: { code: -32_603, message: "VM Exception", data: "0xdeadbeef" },
  rejects: { code: -32_000, message: "no" },
  hasIt: { code: -32_000, message: "already known" },
  poor: { code: -32_000, message: "insufficient funds" },
  spent: { code: -32_003, message: "daily request limit reached" },
  narrow: { code: -32_005, message: "query returned more than 10000 results" },
  broken: { code: -32_603, message: "internal execution error" },
  limits: { code: -32_016, message: "over rate limit" },
};
const HEADS = { behind: "0x1", ahead: "0xffff" };
const DELAYS_MS = { slow: 5_000, hangs: 1e9 };
const STATUSES: Partial<Record<Kind, number>> = { spent: 429, broken: 503 };
type Kind = "good" | "down" | "closed" | "lost" | keyof typeof ERRORS | keyof typeof HEADS | keyof typeof DELAYS_MS;

const chain = new RpcChain(31_337);
chain.mine(3, 1);

/** Endpoints behind a stubbed `fetch`, in simulated time. Changing `kinds` changes how they behave. */
function setUp(t: TestContext, kinds: Kind[], options?: RpcTransportOptions) {
  const urls = kinds.map((_, index) => `http://127.0.0.1:${index + 1}/${crypto.randomUUID()}/noreverts`);
  const asked: Kind[] = [];
  const broadcasts: Kind[] = [];

  t.mock.timers.enable({ apis: ["setTimeout", "Date"], now: 0 });
  t.mock.method(performance, "now", () => Date.now());
  t.mock.method(globalThis, "fetch", async (url: string, { body, signal }: { body: string; signal: AbortSignal }) => {
    const kind = kinds[urls.indexOf(url)] as Kind;
    const { method, params = [] } = JSON.parse(body);
    if (method !== "eth_blockNumber") asked.push(kind);
    if (method === "eth_sendRawTransaction") broadcasts.push(kind);

    if (kind === "down") throw new TypeError("fetch failed");
    if (kind === "closed") throw new TypeError("fetch failed", { cause: { code: "ECONNREFUSED" } });
    if (kind === "lost") return new Response(`Cannot POST ${new URL(url).pathname}`, { status: 404 });
    if (kind === "limits")
      return Response.json({ error: ERRORS[kind] }, { status: 429, headers: { "retry-after": "60" } });
    if (kind in ERRORS && (kind !== "narrow" || method === "eth_getLogs"))
      return Response.json({ error: ERRORS[kind as "rejects"] }, { status: STATUSES[kind] ?? 200 });
    if (kind in DELAYS_MS) await pause(DELAYS_MS[kind as "slow"], signal);

    // A balance shows the head that it was read at.
    const isHead = ["eth_blockNumber", "eth_getBalance", "eth_sendRawTransaction"].includes(method);
    return Response.json({
      result: isHead ? (HEADS[kind as "behind"] ?? "0x3") : await chain.request({ method, params }),
    });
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
    broadcasts,
    run,
    connect,
    readState: () => run(connect().getBalance({ address: zeroAddress })),
    send: () => connect().sendRawTransaction({ serializedTransaction: "0x02" }),
    read: () => run(connect().getChainId()),
    confirm: () => run(quorumRead(connect(), (client) => client.getChainId()).then(({ sure }) => sure)),
  };
}

for (const [kind, firstS] of [
  ["hangs", 2],
  ["slow", 2],
  ["spent", 0],
  ["limits", 0],
  ["rejects", 0],
  ["reverts", 0],
] as const) {
  test(`an endpoint that is "${kind}" costs all clients one try, and goes first again once it's useful`, async (t) => {
    const kinds: Kind[] = [kind, "good"];
    const { read, run, asked } = setUp(t, kinds);
    assert.deepEqual(await read(), [31_337, firstS]);
    await run(pause(10_000));
    assert.deepEqual(await read(), [31_337, 0]);
    assert.deepEqual(asked.splice(0), [kind, "good", "good"]);

    kinds[0] = "ahead";
    await run(pause(70_000));
    await read();
    await run(pause(1_000));
    await read();
    assert.equal(asked.at(-1), "ahead");
  });
}

test("an endpoint that is behind two others goes last, from the first read until it has caught up", async (t) => {
  const kinds: Kind[] = ["behind", "good", "good"];
  const { readState, run } = setUp(t, kinds);
  assert.deepEqual(
    [await readState(), await readState()],
    [
      [3n, 0],
      [3n, 0],
    ],
  );

  kinds[0] = "ahead";
  await run(pause(5_000));
  await readState();
  await run(pause(1_000));
  assert.deepEqual(await readState(), [0xffffn, 0]);
});

test("an endpoint that is behind is still the last resort", async (t) => {
  const kinds: Kind[] = ["behind", "good", "good"];
  const { readState } = setUp(t, kinds);
  await readState();

  kinds.splice(1, 2, "down", "spent");
  assert.deepEqual(await readState(), [1n, 0]);
});

for (const kinds of [
  ["good", "ahead"],
  ["good", "ahead", "good"],
  ["good", "ahead", "down"],
] as const) {
  test(`one endpoint's higher head demotes nobody: ${kinds}`, async (t) => {
    const { readState, run } = setUp(t, [...kinds]);
    for (let read = 0; read < 3; read++) {
      assert.deepEqual(await readState(), [3n, 0]);
      await run(pause(6_000));
    }
  });
}

test("waits out a rate limit only when no other endpoint is left, and takes one that comes back", async (t) => {
  const kinds: Kind[] = ["limits", "down"];
  const { read } = setUp(t, kinds);
  setTimeout(() => kinds.splice(1, 1, "good"), 10_000);
  assert.deepEqual(await read(), [31_337, 10]);

  kinds.splice(0, 2, "good", "spent");
  assert.deepEqual(await read(), [31_337, 49]);
});

test("doesn't wait a minute for a rate limit when the others refuse a range", async (t) => {
  const { connect, run } = setUp(t, ["narrow", "narrow", "limits"]);
  assert.deepEqual(await run(connect().getLogs()), ["LimitExceededRpcError", 0]);
});

for (const first of ["rejects", "broken"] as const) {
  test(`doesn't take a URL or a gateway's error for a revert: ${first}`, async (t) => {
    const { connect, run, asked } = setUp(t, [first, "reverts"]);
    await run(connect().request({ method: "eth_call", params: [{}] }));
    assert.deepEqual(asked, [first, "reverts"]);
  });
}

test("doesn't quote an API key that an endpoint repeats", async (t) => {
  const { connect, run } = setUp(t, ["lost", "rejects"]);
  const [answers] = await run(connect().getChainId().catch(findEndpointAnswers));
  assert.equal(answers, 'RPC endpoints: 127.0.0.1:1 (HTTP 404: "Cannot POST …"), 127.0.0.1:2 (no).');
});

for (const kind of ["lost", "rejects", "down", "limits", "hangs"] as const) {
  test(`printing an error with its causes shows no API key (${kind})`, async (t) => {
    const { connect, run, urls } = setUp(t, [kind], { mayWait: () => false });
    const [, key = ""] = new URL(urls[0] as string).pathname.split("/");
    const print = (error: unknown): string => inspect(error, { depth: null });

    const [printed] = await run(connect().getBalance({ address: zeroAddress }).catch(print));
    assert.match(String(printed), /Error/);
    assert.doesNotMatch(String(printed), new RegExp(key));
  });
}

test("an endpoint that turns out to be behind still answers a call that the others refuse", async (t) => {
  const { connect, run } = setUp(t, ["behind", "narrow", "narrow"]);
  assert.deepEqual(await run(connect().getLogs()), [[], 0]);
});

test("a quorum read doesn't wait a minute for a rate limit", async (t) => {
  assert.deepEqual(await setUp(t, ["limits", "good"]).confirm(), [false, 0]);
});

test("throws the error about the call, and says what each endpoint answered", async (t) => {
  const { connect, run } = setUp(t, ["spent", "rejects", "down"]);
  const [error] = await run(
    connect()
      .getChainId()
      .catch((error: unknown) => error),
  );

  assert.equal(Object(error).details, "no");
  const answers = "127.0.0.1:1 (HTTP 429: daily request limit reached), 127.0.0.1:2 (no), 127.0.0.1:3 (fetch failed).";
  assert.ok(String(error).includes(`RPC endpoints: ${answers}`), String(error));
});

test("remembers a hung endpoint after a short timeout too", async (t) => {
  const { confirm } = setUp(t, ["good", "hangs"], { timeoutMs: 5_000 });
  assert.deepEqual(
    [await confirm(), await confirm(), await confirm()],
    [
      [false, 5],
      [false, 2],
      [false, 0],
    ],
  );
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
  const { connect, run, asked } = setUp(t, ["reverts", "hangs"]);
  const outcome = await run(connect().request({ method: "eth_call", params: [{}] }));
  assert.deepEqual([outcome, asked], [["InternalRpcError", 0], ["reverts"]]);
});

test("reports an endpoint's error, and waits only once for a hung one's second opinion", async (t) => {
  const { read } = setUp(t, ["rejects", "hangs"]);
  assert.deepEqual(await read(), ["InvalidInputRpcError", 9]);
  assert.deepEqual(await read(), ["InvalidInputRpcError", 0]);
});

for (const first of ["hangs", "limits", "spent", "poor", "behind"] as const) {
  test(`a broadcast reaches every endpoint without waiting for one that is "${first}"`, async (t) => {
    const { send, run, broadcasts } = setUp(t, [first, "good", "good"]);
    const [hash, seconds] = await run(send());
    assert.deepEqual([`${hash}`.slice(0, 2), seconds, broadcasts], ["0x", 0, [first, "good", "good"]]);
  });
}

for (const [kinds, expected] of [
  [
    ["down", "poor", "poor"],
    ["HttpRequestError", "unknown"],
  ],
  [
    ["poor", "closed", "lost"],
    ["InvalidInputRpcError", "insufficient-funds"],
  ],
  [
    ["poor", "hasIt", "poor"],
    ["InvalidInputRpcError", "known"],
  ],
  [
    ["poor", "spent", "limits"],
    ["InvalidInputRpcError", "insufficient-funds"],
  ],
] as const) {
  test(`a transaction is rejected only if no endpoint may have taken it: ${kinds}`, async (t) => {
    const { send, run } = setUp(t, [...kinds]);
    const [outcome, seconds] = await run(send().catch((error: Error) => [error.name, classifyBroadcastError(error)]));
    assert.deepEqual([outcome, seconds < 5], [expected, true]);
  });
}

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
