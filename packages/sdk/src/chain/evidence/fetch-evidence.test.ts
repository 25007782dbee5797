import assert from "node:assert/strict";
import { test } from "node:test";
import { assertCode, testAddress, testHash } from "@quorate/testkit";
import { type Answers, buildReceiptChain, refusePruned } from "../../testing/receipt-chain.ts";
import { skipWaits } from "../../testing/skip-waits.ts";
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

test("proves the first receipt of a block, and passes the signal to each request", async (t) => {
  const own = await buildReceiptChain({}, 0);
  const client = own.client();
  const request = t.mock.method(client.public, "request");

  assert.deepEqual(await fetchEvidence(client, own.jobId, certificate.blocks, t.signal), own.evidence);
  assert.deepEqual(
    request.mock.calls.map((call) => call.arguments[1]),
    Array(4).fill({ signal: t.signal }),
  );
});

test("waits for an endpoint that doesn't have a new block or its receipts yet", async (t) => {
  skipWaits(t);
  const lacking = new Set(["block", "receipt"]);
  const eth_getBlockByNumber = (block: object, [tag]: readonly unknown[]) => {
    if (tag === "latest") return { ...block, number: "0x2" };
    return lacking.delete("block") ? null : block;
  };
  const eth_getTransactionReceipt = (receipt: unknown) => (lacking.delete("receipt") ? null : receipt);

  const answers = { eth_getBlockByNumber, eth_getTransactionReceipt, eth_getBlockReceipts: refusePruned };
  assert.deepEqual(await fetchFrom(answers), chain.evidence);
});

test("keeps the receipts of four blocks at most", async () => {
  let fork = 0;
  let reads = 0;
  const toHash = (hash: string) => testHash(Number(hash) + 10 * fork);
  const client = chain.client({
    eth_getBlockByNumber: (block: { hash: string }) => ({ ...block, hash: toHash(block.hash) }),
    eth_getBlockReceipts(all: RpcReceipt[]) {
      reads += 1;
      return all.map((receipt) => ({ ...receipt, blockHash: toHash(receipt.blockHash) }));
    },
  });

  const counts = [];
  for (fork of [1, 2, 1, 3, 3, 1])
    counts.push(await fetchEvidence(client, jobId, certificate.blocks).then(() => reads));
  assert.deepEqual(counts, [2, 4, 4, 6, 6, 8]);
});

test("says so if a receipt is too large for a certificate", async () => {
  const large = { address: testAddress(7), topics: [], data: `0x${"00".repeat(2 ** 21)}` } as const;
  const own = await buildReceiptChain({ settled: ({ logs }) => ({ logs: [...logs, large] }) });
  await assertCode(fetchEvidence(own.client(), own.jobId, certificate.blocks), "EVIDENCE_UNSUPPORTED");
});
