import assert from "node:assert/strict";
import { type TestContext, test } from "node:test";
import { isQuorateError } from "@quorate/core";
import { type RpcHandlers, startRpcNode, testAddress, testHash } from "@quorate/testkit";
import { BaseError, createPublicClient, custom, fallback, http, type PublicClient, type Transport } from "viem";
import { findQuorateError, quorumRead } from "./quorum-read.ts";
import { quorumTransport } from "./quorum-transport.ts";

async function endpoint(t: TestContext, handlers: RpcHandlers): Promise<string> {
  const started = await startRpcNode(handlers);
  t.after(() => started.close());
  return started.url;
}

const reader = (urls: readonly string[], agreement = 2): PublicClient =>
  createPublicClient({
    transport: quorumTransport(
      urls.map((url) => http(url, { timeout: 2_000 })),
      { agreement },
    ),
  }) as PublicClient;

/** A fake endpoint that derives every balance from the block number. */
const ledger = (t: TestContext, head: number, balance: (block: number) => number): Promise<string> =>
  endpoint(t, {
    eth_blockNumber: () => `0x${head.toString(16)}`,
    eth_getBalance: ([, tag]) => {
      const block = tag === "latest" ? head : Number(tag);
      if (block > head) throw new Error("unknown block");
      return `0x${balance(block).toString(16)}`;
    },
  });

const down = "http://127.0.0.1:1";
const address = testAddress(1);

async function getErrorCode(promise: Promise<unknown>): Promise<string> {
  const error = await promise.then(
    () => assert.fail("it did not throw"),
    (thrown: unknown) => thrown,
  );
  const own = error instanceof BaseError ? error.walk((cause) => isQuorateError(cause)) : error;
  return isQuorateError(own) ? own.code : String(error);
}

test("outvotes one lying endpoint out of three, in any position", async (t) => {
  const honest = await Promise.all([ledger(t, 100, () => 7), ledger(t, 100, () => 7)]);
  const liar = await ledger(t, 100, () => 999);
  for (const urls of [
    [liar, ...honest],
    [...honest, liar],
  ]) {
    assert.equal(await reader(urls).getBalance({ address }), 7n);
  }
  assert.equal(await getErrorCode(reader([liar, honest[0]]).getBalance({ address })), "NODES_DISAGREE");
});

test("retries at the newest common block when endpoints are a block apart", async (t) => {
  const balance = (block: number): number => block * 10;
  const urls = await Promise.all([ledger(t, 101, balance), ledger(t, 100, balance)]);
  assert.equal(await reader(urls).getBalance({ address }), 1_000n);
});

test("doesn't read stale state because one endpoint reports an old head", async (t) => {
  const honest = await ledger(t, 1_000, (block) => (block < 900 ? 5 : 0));
  const liar = await ledger(t, 800, () => 5);
  assert.equal(await getErrorCode(reader([honest, liar]).getBalance({ address })), "NODES_DISAGREE");
});

test("ignores an endpoint that is down while enough others respond", async (t) => {
  const [one, two] = await Promise.all([ledger(t, 9, () => 3), ledger(t, 9, () => 3)]);
  assert.equal(await reader([down, one, two]).getBalance({ address }), 3n);
  assert.equal(await getErrorCode(reader([down, one]).getBalance({ address })), "NODES_SILENT");
  assert.equal(await reader([down, one], 1).getBalance({ address }), 3n);
});

test("counts a contract revert as a response, but not an RPC error", async (t) => {
  const reverting = (data: string): Promise<string> =>
    endpoint(t, {
      eth_blockNumber: () => "0x1",
      eth_call: () => {
        throw { code: 3, message: "execution reverted", data };
      },
    });
  const limited = await endpoint(t, {
    eth_call: () => {
      throw { code: -32_005, message: "limit exceeded" };
    },
  });
  const urls = await Promise.all([reverting("0xdeadbeef"), reverting("0xDEADBEEF"), reverting("0x")]);
  const [one, same, other] = urls as [string, string, string];
  const call = (endpoints: readonly string[]): Promise<unknown> =>
    reader(endpoints).call({ to: address, data: "0x01" });
  await assert.rejects(call([one, same]), /reverted/);
  assert.equal(await getErrorCode(call([one, other])), "NODES_DISAGREE");
  assert.equal(await getErrorCode(call([one, limited])), "NODES_SILENT");
});

test("returns only the block fields that were compared", async (t) => {
  const block = { number: "0x5", hash: testHash(5), parentHash: testHash(4), timestamp: "0x64", baseFeePerGas: "0x7" };
  const urls = await Promise.all(
    ["0x1", "0x2"].map((size) =>
      endpoint(t, { eth_getBlockByNumber: () => ({ ...block, size, miner: testAddress(9) }) }),
    ),
  );
  const found = await reader(urls).getBlock();
  assert.deepEqual([found.number, found.timestamp, found.baseFeePerGas], [5n, 100n, 7n]);
  assert.equal(found.miner, undefined);
});

test("reports whether more than one endpoint confirmed a read", async (t) => {
  const [one, two, liar] = await Promise.all([ledger(t, 9, () => 3), ledger(t, 9, () => 3), ledger(t, 9, () => 999)]);
  const ask = async (urls: readonly string[], agreement?: number): Promise<readonly [bigint, boolean]> => {
    const endpoints = urls.map((url) => http(url, { timeout: 2_000, retryCount: 0 }));
    const client = createPublicClient({ transport: fallback(endpoints, { retryCount: 0 }) }) as PublicClient;
    const options = agreement === undefined ? {} : { agreement };
    const { value, sure } = await quorumRead(client, (reader) => reader.getBalance({ address }), options);
    return [value, sure];
  };
  assert.deepEqual(await ask([one, two]), [3n, true]);
  assert.deepEqual(await ask([liar]), [999n, false]);
  assert.deepEqual(await ask([liar, liar]), [999n, false], "the same node twice is one voice");
  assert.deepEqual(await ask([down, one]), [3n, false]);
  assert.equal(await getErrorCode(ask([liar, one])), "NODES_DISAGREE");
  assert.equal(await getErrorCode(ask([one, two, liar], 3)), "NODES_DISAGREE");
  assert.deepEqual(await ask([liar, one], 1), [999n, true], "a node of one's own");
});

type Answer = (method: string, params: readonly unknown[]) => unknown;

/** Sends one request to endpoints that need no server. */
function askAll(answers: readonly Answer[], method: string, params?: readonly unknown[]): Promise<unknown> {
  const transports = answers.map((answer) => () => ({
    request: async (call: { method: string; params?: unknown[] }) => answer(call.method, call.params ?? []),
  }));
  return quorumTransport(transports as unknown as Transport[])({}).request({ method, params });
}

/** Disagrees with other heads about the latest state, and answers with the parameters for a numbered block. */
const atHead =
  (head: number): Answer =>
  (method, params) => {
    if (method === "eth_blockNumber") return head;
    return params.some((param) => String(param).startsWith("0x")) ? params : head;
  };

test("repeats a disputed read only of the latest state, and at most 32 blocks back", async () => {
  const failing: Answer = () => assert.fail("down");
  const read = (method: string, params?: readonly unknown[], lag = 32) =>
    askAll([atHead(100 + lag), failing, atHead(100)], method, params);

  for (const params of [["owner", "latest"], ["owner", "pending"], ["owner"]])
    assert.deepEqual(await read("eth_getCode", params), ["owner", "0x64"]);
  for (const disputed of [
    read("eth_getCode", ["owner", "latest"], 33),
    read("eth_getCode", ["owner", "finalized"]),
    read("eth_gasPrice"),
  ])
    assert.equal(await getErrorCode(disputed), "NODES_DISAGREE");
});

test("two endpoints agree on a missing block or any other result, but not on their own errors", async () => {
  const askBoth = (answer: Answer, method: string) => askAll([answer, answer], method);

  assert.equal(await askBoth(() => null, "eth_getBlockByNumber"), null);
  assert.equal(await askBoth(() => undefined, "eth_getBlockByNumber"), undefined);
  assert.deepEqual(await askBoth(() => ({ status: "0x1" }), "eth_getTransactionReceipt"), { status: "0x1" });
  assert.equal(await getErrorCode(askBoth(() => assert.fail("down"), "eth_call")), "NODES_SILENT");
  assert.equal(await getErrorCode(askAll([], "eth_call")), "NODES_SILENT");
});

test("asks for no heads if a disputed read has no block, and names the error of a silent endpoint", async () => {
  const methods: string[] = [];
  const differ: Answer = (method) => methods.push(method);
  assert.equal(await getErrorCode(askAll([differ, differ], "eth_gasPrice")), "NODES_DISAGREE");
  assert.deepEqual(methods, ["eth_gasPrice", "eth_gasPrice"]);

  const outage = new Error("down");
  await assert.rejects(
    askAll([() => Promise.reject(outage)], "eth_call"),
    (error) => findQuorateError(error)?.cause === outage,
  );
});

test("passes its timeout on to each endpoint", () => {
  const given: object[] = [];
  const transport = quorumTransport([((parameters: object) => void given.push(parameters)) as unknown as Transport]);

  for (const parameters of [{ timeout: 5 }, {}]) transport(parameters);
  assert.deepEqual(given, [
    { chain: undefined, retryCount: 1, timeout: 5 },
    { chain: undefined, retryCount: 1 },
  ]);
});

test("builds one quorum client, and none if there are too few endpoints or one is trusted", async () => {
  const connect = (count: number) =>
    createPublicClient({
      transport: fallback(Array.from({ length: count }, () => custom({ request: assert.fail }))),
    }) as PublicClient;
  const getReader = async (client: PublicClient, agreement = 2) =>
    (await quorumRead(client, async (used) => used, { agreement })).value;
  const [single, pair] = [connect(1), connect(2)];

  assert.notEqual(await getReader(pair), pair);
  assert.equal(await getReader(pair), await getReader(pair));
  assert.equal(await getReader(pair, 1), pair);
  assert.equal(await getReader(single), single);
});
