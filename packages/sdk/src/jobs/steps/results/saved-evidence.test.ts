import assert from "node:assert/strict";
import { test } from "node:test";
import { silentLogger } from "@quorate/core/internal";
import { testHash } from "@quorate/testkit";
import { memoryRunStore } from "../../../store/run-store.ts";
import { type Answers, buildReceiptChain, refusePruned } from "../../../testing/receipt-chain.ts";
import type { RequesterContext } from "../context.ts";
import type { JobRecord } from "../storage/record.ts";
import { getEvidenceKey, readSavedEvidence, saveEvidenceInBackground, waitForEvidence } from "./saved-evidence.ts";

const chain = await buildReceiptChain();
const { jobId, certificate } = chain;
const record = { jobId } as JobRecord;

/** Saves the job's evidence to the end, and returns the codes of its warnings. */
async function save(changes: Partial<RequesterContext> = {}) {
  const warnings: unknown[] = [];
  const context = {
    client: chain.client(),
    runStore: memoryRunStore(),
    keyStore: { get: async () => record },
    logger: { ...silentLogger, warn: (_event: string, fields: { code: string }) => warnings.push(fields.code) },
    ...changes,
  } as RequesterContext;

  saveEvidenceInBackground(context, record, certificate.blocks);
  await waitForEvidence(undefined);
  const read = (answers?: Answers) => readSavedEvidence({ ...context, client: chain.client(answers) }, jobId);
  return { warnings, read, keys: await context.runStore?.keys("") };
}

test("saved evidence counts until a header contradicts it, even if its blocks are gone", async () => {
  const { read } = await save();
  const refuseOld = (block: unknown, [tag]: readonly unknown[]) => (tag === "latest" ? block : refusePruned());

  for (const answers of [{}, { eth_getBlockByNumber: refuseOld, eth_getHeaderByNumber: refusePruned }])
    assert.deepEqual((await read(answers))?.evidence, chain.evidence);
  const onFork = (block: object) => ({ ...block, receiptsRoot: testHash(9) });
  assert.equal(await read({ eth_getBlockByNumber: onFork }), undefined);
});

test("damaged evidence is replaced", async () => {
  const broken = { version: 1, blocks: certificate.blocks, evidence: { opened: ["0xc0"], settled: ["0xc0"] } };
  for (const text of ["{", JSON.stringify(broken)]) {
    const runStore = memoryRunStore();
    await runStore.put(getEvidenceKey(jobId), text);
    assert.deepEqual((await (await save({ runStore })).read())?.evidence, chain.evidence);
  }
});

test("a failure is only logged, and nothing useless is saved", async () => {
  const alter = (all: object[]) => all.map((receipt) => ({ ...receipt, type: "0x71" }));
  const unsupported = await save({ client: chain.client({ eth_getBlockReceipts: alter }) });
  assert.deepEqual([unsupported.warnings, unsupported.keys], [["EVIDENCE_UNSUPPORTED"], []]);

  const full = await save({ runStore: { ...memoryRunStore(), put: () => Promise.reject(new Error("disk full")) } });
  assert.deepEqual(full.warnings, ["UNEXPECTED"]);
});

test("nothing stays of a job that was erased while its evidence was fetched", async () => {
  assert.deepEqual((await save({ keyStore: { get: async () => undefined } as never })).keys, []);
});
