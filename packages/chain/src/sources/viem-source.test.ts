import assert from "node:assert/strict";
import { test } from "node:test";
import { damagedJson, testAddress, testHash } from "@quorate/testkit";
import { viemBlockSource } from "./viem-source.ts";

const log = {
  address: testAddress(1),
  topics: [testHash(1)],
  data: "0x1234",
  blockNumber: "0x1",
  blockHash: testHash(2),
  transactionHash: testHash(3),
  transactionIndex: "0x0",
  logIndex: "0x0",
};
const header = {
  parentHash: testHash(1),
  sha3Uncles: testHash(2),
  miner: testAddress(3),
  stateRoot: testHash(4),
  transactionsRoot: testHash(5),
  receiptsRoot: testHash(6),
  logsBloom: `0x${"00".repeat(256)}`,
  difficulty: "0x0",
  number: "0x1",
  gasLimit: "0x1c9c380",
  gasUsed: "0x0",
  timestamp: "0x66",
  extraData: "0x",
  mixHash: testHash(7),
  nonce: "0x0000000000000000",
  baseFeePerGas: "0x7",
  hash: testHash(8),
};
const filter = { address: testAddress(1) };

async function assertReadOrLied(answer: unknown): Promise<void> {
  const source = viemBlockSource({ request: async () => answer });
  const readings = [source.chainId(), source.latest(), source.logs(testHash(2), filter), source.allLogs?.(testHash(2))];
  for (const reading of await Promise.allSettled(readings)) {
    if (reading.status === "rejected") assert.equal(reading.reason.code, "SOURCE_LIED", reading.reason.stack);
  }
}

test("parses any response or rejects it as invalid", async () => {
  for (const answer of damagedJson([header, [log, log], [{ logs: [log] }], "0x1"], 1)) await assertReadOrLied(answer);
  await assertReadOrLied({ ...header, extraData: "0x4 " });
});

test("accepts a log as large as a whole response", async () => {
  const data = `0x${"ab".repeat(10_000_000)}`;
  const [found] = await viemBlockSource({ request: async () => [{ ...log, data }] }).logs(testHash(2), filter);
  assert.equal(found?.data.length, data.length);
});
