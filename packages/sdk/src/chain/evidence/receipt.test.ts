import assert from "node:assert/strict";
import { test } from "node:test";
import { testAddress, testHash } from "@quorate/testkit";
import { decodeReceiptLogs, encodeReceipt, type RpcReceipt } from "./receipt.ts";

const BLOOM = "00".repeat(256);
const receipt: RpcReceipt = {
  blockHash: testHash(1),
  status: "0x1",
  cumulativeGasUsed: "0x5208",
  logsBloom: `0x${BLOOM}`,
  logs: [],
};
const FIELDS = `01825208b90100${BLOOM}c0`;

for (const [what, change, expected] of [
  ["a receipt without a type", {}, `0xf90108${FIELDS}`],
  ["a legacy receipt", { type: "0x0" }, `0xf90108${FIELDS}`],
  ["a typed receipt", { type: "0x2" }, `0x02f90108${FIELDS}`],
  ["a failure", { type: "0x2", status: "0x0" }, `0x02f9010880${FIELDS.slice(2)}`],
  ["Arbitrum's internal transaction", { type: "0x6a", cumulativeGasUsed: "0x0" }, `0x6af901060180b90100${BLOOM}c0`],
  [
    "an OP Stack deposit",
    { type: "0x7e", depositNonce: "0x100", depositReceiptVersion: "0x1" },
    `0x7ef9010c${FIELDS}82010001`,
  ],
  [
    "a deposit with nonce 0",
    { type: "0x7e", depositNonce: "0x0", depositReceiptVersion: "0x1" },
    `0x7ef9010a${FIELDS}8001`,
  ],
  ["a deposit before Canyon", { type: "0x7e", depositNonce: "0x100" }, `0x7ef90108${FIELDS}`],
  ["another type with a deposit's fields", { type: "0x2", depositReceiptVersion: "0x1" }, `0x02f90108${FIELDS}`],
] as const) {
  test(`encodes ${what}`, () => assert.equal(encodeReceipt({ ...receipt, ...change }), expected));
}

test("decodes the logs of legacy, typed and deposit receipts", () => {
  const logs = [{ address: testAddress(1), topics: [testHash(2)], data: "0x00" }] as const;
  for (const type of ["0x0", "0x2", "0x7e", "0x7f"] as const)
    assert.deepEqual(decodeReceiptLogs(encodeReceipt({ ...receipt, type, logs, depositReceiptVersion: "0x1" })), logs);
});
