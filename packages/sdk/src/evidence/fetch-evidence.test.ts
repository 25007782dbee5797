import assert from "node:assert/strict";
import { test } from "node:test";
import { assertCode, testHash } from "@quorate/testkit";
import { type Answers, buildReceiptChain, refusePruned } from "../testing/receipt-chain.ts";
import { fetchEvidence } from "./fetch-evidence.ts";
import type { RpcReceipt } from "./receipt.ts";

const chain = await buildReceiptChain();
const { jobId, certificate } = chain;
const fetchFrom = (answers?: Answers) => fetchEvidence(chain.client(answers), jobId, certificate.blocks);
const changeEach = (change: Partial<RpcReceipt>): Answers => ({
  eth_getBlockReceipts: (all: RpcReceipt[]) => all.map((receipt) => ({ ...receipt, ...change })),
});

test("reads each receipt if the endpoint doesn't serve all of a block's at once", async () => {
  for (const eth_getBlockReceipts of [refusePruned, () => null, (all: unknown[]) => all.slice(1)])
    assert.deepEqual(await fetchFrom({ eth_getBlockReceipts }), chain.evidence);
});

test("reads a block's receipts once for all of its jobs", async () => {
  const { client, calls, evidence, ...own } = await buildReceiptChain();
  const shared = client();
  for (const _ of [1, 2]) assert.deepEqual(await fetchEvidence(shared, own.jobId, certificate.blocks), evidence);
  assert.equal(calls.filter((method) => method.includes("Receipt")).length, 2);
});

for (const [what, answers] of Object.entries({
  "refuses the receipts": { eth_getBlockReceipts: refusePruned, eth_getTransactionReceipt: refusePruned },
  "has dropped them silently": { eth_getBlockReceipts: () => [], eth_getTransactionReceipt: () => null },
  "has dropped the block": { eth_getBlockByNumber: (block: unknown, [tag]) => (tag === "latest" ? block : null) },
  "serves those of another fork": changeEach({ blockHash: testHash(99) }),
  "serves malformed ones": changeEach({ logs: null as never }),
} satisfies Record<string, Answers>)) {
  test(`evidence is unavailable if the endpoint ${what}`, async () => {
    await assertCode(fetchFrom(answers), "EVIDENCE_UNAVAILABLE");
  });
}

test("evidence is unavailable from blocks that lack the job", async () => {
  await assertCode(fetchEvidence(chain.client(), testHash(5), certificate.blocks), "EVIDENCE_UNAVAILABLE");
});

test("says so if a chain's receipts don't give its root", async () => {
  const { message } = await assertCode(fetchFrom(changeEach({ type: "0x71" })), "EVIDENCE_UNSUPPORTED");
  assert.match(message, /receipts of block 1 don't hash to the root/);
});
