// `released-c8374195.v8.br` has the IndexedDB databases that this release's app left in Chromium after a paid draw.
// `released-b11844bdd.v8.br` has those that this release's storage code wrote when it imported the backup of 9c138307.
// The code of d86bb7be wrote the same bytes.
import "fake-indexeddb/auto";
import assert from "node:assert/strict";
import { readFileSync } from "node:fs";
import { join } from "node:path";
import { type TestContext, test } from "node:test";
import { deserialize } from "node:v8";
import { brotliDecompressSync } from "node:zlib";
import { listRuns } from "@quorate/sdk/internal/jobs";
import { parseTrustPolicy } from "@quorate/sdk/steps";
import { deleteDB, openDB } from "idb";
import type { Hex } from "viem";
import { privateKeyToAddress } from "viem/accounts";
import { damagedRecords, importRecords, planImport, readRecords } from "../../../packages/web/app/data/backup.ts";
import { openBackup } from "../../../packages/web/app/data/backup-file.ts";
import { followerStore, logsAbove } from "../../../packages/web/app/data/follower-store.ts";
import { readPayingKeys } from "../../../packages/web/app/data/paying-keys.ts";
import { queryStore, subjectStore } from "../../../packages/web/app/data/query-stores.ts";
import { decodeRecoveryRecord } from "../../../packages/web/app/data/recovery-keys.ts";
import { readSetting } from "../../../packages/web/app/data/settings.ts";
import { jobStore, runStore } from "../../../packages/web/app/data/stores.ts";
import { unpackForTest } from "../../support/released.ts";

type Dump = { name: string; version: number; stores: Record<string, [key: IDBValidKey, value: unknown][]> };

const NETWORK = "31337-0x5fbdb2315678afecb367f032d93f642f64180aa3-0x7a2088a1bfc9d81c55368ae168c2c02570cb814f";
const JOB_ID = "0x6c9cf910b001114386eed95af03ac5b1d45f82215e52c34d7f80f93491032fa8";

async function clearBrowser(): Promise<void> {
  await deleteDB("quorate");

  // The run store never closes its database, so deleting that would block.
  for (const { name = "" } of await indexedDB.databases()) {
    const database = await openDB(name);
    for (const store of Array.from(database.objectStoreNames)) await database.clear(store);
    database.close();
  }
}

async function restore({ name, version, stores }: Dump): Promise<void> {
  const database = await openDB(name, version, {
    upgrade(created) {
      for (const store of Object.keys(stores)) created.createObjectStore(store);
    },
  });

  for (const [store, entries] of Object.entries(stores))
    for (const [key, value] of entries) await database.put(store, value, key);
  database.close();
}

async function restoreBrowser(release: string): Promise<void> {
  const bytes = brotliDecompressSync(readFileSync(new URL(`released-${release}.v8.br`, import.meta.url)));
  await clearBrowser();
  for (const dump of deserialize(bytes)) await restore(dump);
}

test("a browser keeps the job, run, wallet, trust list and index that c8374195 stored", async () => {
  await restoreBrowser("c8374195");

  const [job] = await jobStore.list();
  const [run] = await listRuns(runStore);
  assert.deepEqual([job?.jobId, run?.attempts[0]?.jobId], [JOB_ID, JOB_ID]);
  assert.deepEqual(Object.values(damagedRecords(await readRecords())).flat(), []);

  assert.equal(privateKeyToAddress((await readSetting<Hex>("burner")) ?? "0x"), job?.request.requester);
  assert.equal(parseTrustPolicy(await readSetting(`trust/${NETWORK}`)).allow.length, 5);

  assert.equal((await logsAbove(NETWORK, -1)).length, 29);
  assert.equal((await followerStore(NETWORK).load())?.tail.length, 136);
});

function readSample(t: TestContext) {
  const folder = join(unpackForTest(t, "9c138307", "browser"), "browser");
  return {
    dumps: deserialize(readFileSync(join(folder, "databases.v8"))),
    expected: deserialize(readFileSync(join(folder, "expected.v8"))),
    backup: new Blob([readFileSync(join(folder, "backup.json"), "utf8")]),
  };
}

/** Compares everything that a backup holds with what the release read. */
async function assertRecords(expected: ReturnType<typeof readSample>["expected"]): Promise<void> {
  assert.partialDeepStrictEqual(await jobStore.list(), expected.jobs);
  assert.partialDeepStrictEqual(await listRuns(runStore), expected.runs);
  assert.partialDeepStrictEqual(await queryStore.list(), expected.queries);
  assert.partialDeepStrictEqual(await subjectStore.get(expected.subject.stateId), expected.subject);
  assert.deepEqual(await readPayingKeys(expected.owner), [expected.payingKey]);

  const records = await readRecords();
  const recoveryKeys = expected.recoveryKeys.map((key: string) => ({ slot: expected.slot, key }));
  assert.partialDeepStrictEqual(Object.values(records.recoveryKeys).map(decodeRecoveryRecord), recoveryKeys);
  assert.deepEqual(Object.values(damagedRecords(records)).flat(), []);
}

test("a browser keeps the jobs, runs, queries, keys and purchase that 9c138307 stored", async (t) => {
  const { dumps, expected } = readSample(t);
  await clearBrowser();
  for (const dump of dumps) await restore(dump);

  await assertRecords(expected);
  assert.partialDeepStrictEqual(await readSetting(`purchases/${expected.network}`), [expected.purchase]);
});

test("an empty browser imports the whole backup that 9c138307 exported", async (t) => {
  const { backup, expected } = readSample(t);
  await clearBrowser();

  const { add, same, damaged } = planImport(await openBackup(backup, expected.passphrase), await readRecords());
  assert.deepEqual([same, damaged], [[], []]);
  await importRecords(add);
  await assertRecords(expected);
});

test("a browser keeps the records that b11844bdd stored", async (t) => {
  await restoreBrowser("b11844bdd");
  await assertRecords(readSample(t).expected);
});
