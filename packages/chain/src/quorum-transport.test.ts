import assert from "node:assert/strict";
import { after, test } from "node:test";
import { isQuorateError } from "@quorate/core";
import { type RpcHandlers, type RpcNode, startRpcNode, testAddress, testHash } from "@quorate/testkit";
import { BaseError, createPublicClient, fallback, http, type PublicClient } from "viem";
import { quorumRead } from "./quorum-read.ts";
import { quorumTransport } from "./quorum-transport.ts";

const endpoints: RpcNode[] = [];
after(() => {
  for (const endpoint of endpoints) endpoint.close();
});

async function endpoint(handlers: RpcHandlers): Promise<string> {
  const started = await startRpcNode(handlers);
  endpoints.push(started);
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
const ledger = (head: number, balance: (block: number) => number): Promise<string> =>
  endpoint({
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

test("outvotes one lying endpoint out of three, in any position", async () => {
  const honest = await Promise.all([ledger(100, () => 7), ledger(100, () => 7)]);
  const liar = await ledger(100, () => 999);
  for (const urls of [
    [liar, ...honest],
    [...honest, liar],
  ]) {
    assert.equal(await reader(urls).getBalance({ address }), 7n);
  }
  assert.equal(await getErrorCode(reader([liar, honest[0]]).getBalance({ address })), "NODES_DISAGREE");
});

test("retries at the newest common block when endpoints are a block apart", async () => {
  const balance = (block: number): number => block * 10;
  const urls = await Promise.all([ledger(101, balance), ledger(100, balance)]);
  assert.equal(await reader(urls).getBalance({ address }), 1_000n);
});

test("doesn't read stale state because one endpoint reports an old head", async () => {
  const honest = await ledger(1_000, (block) => (block < 900 ? 5 : 0));
  const liar = await ledger(800, () => 5);
  assert.equal(await getErrorCode(reader([honest, liar]).getBalance({ address })), "NODES_DISAGREE");
});

test("ignores an endpoint that is down while enough others respond", async () => {
  const [one, two] = await Promise.all([ledger(9, () => 3), ledger(9, () => 3)]);
  assert.equal(await reader([down, one, two]).getBalance({ address }), 3n);
  assert.equal(await getErrorCode(reader([down, one]).getBalance({ address })), "NODES_SILENT");
  assert.equal(await reader([down, one], 1).getBalance({ address }), 3n);
});

test("counts a contract revert as a response, but not an RPC error", async () => {
  const reverting = (data: string): Promise<string> =>
    endpoint({
      eth_blockNumber: () => "0x1",
      eth_call: () => {
        throw { code: 3, message: "execution reverted", data };
      },
    });
  const limited = await endpoint({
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

test("returns only the block fields that were compared", async () => {
  const block = { number: "0x5", hash: testHash(5), parentHash: testHash(4), timestamp: "0x64", baseFeePerGas: "0x7" };
  const urls = await Promise.all(
    ["0x1", "0x2"].map((size) => endpoint({ eth_getBlockByNumber: () => ({ ...block, size, miner: testAddress(9) }) })),
  );
  const found = await reader(urls).getBlock();
  assert.deepEqual([found.number, found.timestamp, found.baseFeePerGas], [5n, 100n, 7n]);
  assert.equal(found.miner, undefined);
});

test("reports whether more than one endpoint confirmed a read", async () => {
  const [one, two, liar] = await Promise.all([ledger(9, () => 3), ledger(9, () => 3), ledger(9, () => 999)]);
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
  assert.deepEqual(await ask([liar, one], 1), [999n, true], "a node of one's own");
});
