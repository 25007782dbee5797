import assert from "node:assert/strict";
import { test } from "node:test";
import { testHash } from "@quorate/testkit";
import { type Answers, buildReceiptChain, type ReceiptChange } from "../../testing/receipt-chain.ts";
import { evidenceSchema } from "./evidence.ts";
import { compareWithHeaders, openEvidence } from "./verify-evidence.ts";

const addOtherEvent: ReceiptChange = ({ logs }) => ({
  logs: logs.flatMap((log) => [{ ...log, topics: [testHash(9), ...log.topics.slice(1)] }, log]),
});
const { client, certificate, evidence, jobId } = await buildReceiptChain({ settled: addOtherEvent });
const open = () => openEvidence({ blocks: certificate.blocks, evidence }, { market: certificate.market, jobId });

test("finds a job's event behind another event of that job", () => {
  assert.equal(open()?.settled.blockNumber, certificate.blocks.settled);
});

test("a header without its receipts root neither confirms nor contradicts, also in the latest block", async () => {
  const answers: Answers = {
    eth_getBlockByNumber: (block: object, [tag]) =>
      tag === "0x1" ? block : { ...block, number: "0x2", receiptsRoot: undefined },
  };
  assert.deepEqual(await compareWithHeaders(client(answers).public, open() ?? assert.fail()), { state: "pruned" });
});

test("a proof may have exactly the most that a certificate holds", () => {
  const opened = ["0x".padEnd(2 ** 22, "0")];
  assert.equal(evidenceSchema.safeParse({ ...evidence, opened }).success, true);
});
