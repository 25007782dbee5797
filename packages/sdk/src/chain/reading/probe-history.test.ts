import assert from "node:assert/strict";
import { test } from "node:test";
import { testAddress } from "@quorate/testkit";
import { isPruned, keepsHistory, type Send } from "./probe-history.ts";

type Endpoint = {
  /** The blocks that have a log on chain. */
  logs: number[];
  /** The first block whose logs it serves. Older ones give an empty list. */
  logsFrom?: number;
  isArchive?: boolean;
  /** Replaces the answer to a method. */
  answers?: Record<string, (...params: never[]) => unknown>;
};

const FROM = 1_000;
const PRUNED = new Error("pruned history unavailable");
const fail = (error: Error) => () => Promise.reject(error);

function probe({ logs, logsFrom = 0, isArchive = false, answers = {} }: Endpoint, to = 100_000): Promise<boolean> {
  const methods: Required<Endpoint>["answers"] = {
    eth_getBlockByNumber: (number: string) => ({ number, logsBloom: logs.includes(Number(number)) ? "0x01" : "0x00" }),
    eth_getLogs: ({ fromBlock, toBlock }: Record<string, string>) =>
      logs
        .filter((block) => block >= Math.max(logsFrom, Number(fromBlock)) && block <= Number(toBlock))
        .map((blockNumber) => ({ blockNumber })),
    eth_getCode: () => (isArchive ? "0x" : Promise.reject(new Error("no state available"))),
    ...answers,
  };
  const send: Send = async (method, ...params) => await methods[method]?.(...(params as never[]));
  return keepsHistory(send, { address: testAddress(1), from: FROM, to });
}

test("an endpoint vouches for a range by serving its first block with logs, however far in that is", async () => {
  for (const offset of [0, 15, 16, 64]) {
    const logs = [FROM + offset];
    assert.equal(await probe({ logs, isArchive: offset > 16 }), true, `${offset}`);
    assert.equal(await probe({ logs, logsFrom: FROM + 5_000, isArchive: true }), false, `${offset}`);
  }
});

test("a range is inspected up to its last block, and no further", async () => {
  const pruned = { logs: [FROM + 3], logsFrom: FROM + 4 };
  assert.deepEqual([await probe(pruned, FROM + 3), await probe(pruned, FROM + 2)], [false, true]);
});

test("once blocks were skipped, only an archive is believed", async () => {
  assert.deepEqual([await probe({ logs: [] }), await probe({ logs: [], isArchive: true })], [false, true]);
  assert.equal(await probe({ logs: [] }, FROM + 15), true, "no block was skipped");
});

test("a log just before the range vouches for it, as does one in it that only empty blocks precede", async () => {
  for (const block of [FROM - 256, FROM + 17, FROM + 256])
    assert.equal(await probe({ logs: [block] }), true, `${block}`);
  for (const block of [FROM - 257, FROM + 257]) assert.equal(await probe({ logs: [block] }), false, `${block}`);

  for (const lost of [FROM + 17, FROM + 99])
    assert.equal(await probe({ logs: [lost, FROM + 100], logsFrom: FROM + 100 }), false);
});

test("a nearby log never stands in for a block of the range that is known to be lost", async () => {
  const answers = {
    eth_getLogs: ({ fromBlock }: Record<string, string>) =>
      Number(fromBlock) < FROM ? [{ blockNumber: FROM - 1 }] : [],
  };
  assert.equal(await probe({ logs: [FROM + 5], answers }), false);
});

test("a log outside the range that was asked for, or something that is no list, proves nothing", async () => {
  for (const answer of [[{ blockNumber: FROM + 257 }], { 0: { blockNumber: FROM }, length: 1 }])
    assert.equal(await probe({ logs: [], answers: { eth_getLogs: () => answer } }), false);
  assert.equal(await probe({ logs: [FROM], answers: { eth_getLogs: () => "logs" } }), false);
});

test("receipts stand in for logs that an endpoint won't search, but not for pruned ones", async () => {
  const withReceipts = (error: Error, receipts: unknown) =>
    probe({ logs: [FROM], answers: { eth_getLogs: fail(error), eth_getBlockReceipts: () => receipts } });
  const refusal = new Error("Please specify an address");
  const filled = [{ logs: [] }, { logs: [{}] }];

  assert.equal(await withReceipts(refusal, filled), true);
  assert.deepEqual([await withReceipts(refusal, [{ logs: [] }]), await withReceipts(refusal, null)], [false, false]);
  assert.equal(await withReceipts(PRUNED, filled), false);
});

test("a missing header means pruned history, and an invalid one is an error", async () => {
  const withHeader = (header: unknown) => probe({ logs: [], answers: { eth_getBlockByNumber: () => header } }, FROM);

  assert.equal(await withHeader(null), false);
  for (const header of [{ number: FROM + 1, logsBloom: "0x00" }, { number: FROM }])
    await assert.rejects(withHeader(header), /invalid header/);
  assert.deepEqual([PRUNED, new Error("header not found"), new Error("timeout")].map(isPruned), [true, true, false]);
});
