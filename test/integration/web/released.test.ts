// `released-c8374195.v8.br` has the IndexedDB databases that this release's app left in Chromium after a paid draw.
// `released-b11844bdd.v8.br` has those that this release's storage code wrote when it imported the backup of 9c138307.
// The code of d86bb7be wrote the same bytes.
import "fake-indexeddb/auto";
import assert from "node:assert/strict";
import { readFileSync } from "node:fs";
import { join } from "node:path";
import { type TestContext, test } from "node:test";
import { inspect } from "node:util";
import { deserialize } from "node:v8";
import { brotliDecompressSync } from "node:zlib";
import { listRuns } from "@quorate/sdk/internal/jobs";
import type { JobRecord } from "@quorate/sdk/internal/steps";
import { parseTrustPolicy } from "@quorate/sdk/steps";
import { deleteDB, openDB } from "idb";
import type { Hex } from "viem";
import { privateKeyToAddress } from "viem/accounts";
import { readRecords } from "../../../packages/web/app/data/backup.ts";
import { openBackup } from "../../../packages/web/app/data/backup-file.ts";
import { hasStorage } from "../../../packages/web/app/data/db.ts";
import { followerStore, logsAbove } from "../../../packages/web/app/data/follower-store.ts";
import { readPayingKeys } from "../../../packages/web/app/data/paying-keys.ts";
import { queryStore, subjectStore } from "../../../packages/web/app/data/query-stores.ts";
import { listDamaged, planRestore, restoreEntries } from "../../../packages/web/app/data/restore.ts";
import { readSetting } from "../../../packages/web/app/data/settings.ts";
import { jobStore, runStore } from "../../../packages/web/app/data/stores.ts";
import { unpackForTest } from "../../support/released.ts";

type Dump = { name: string; version: number; stores: Record<string, [key: IDBValidKey, value: unknown][]> };

const NETWORK = "31337-0x5fbdb2315678afecb367f032d93f642f64180aa3-0x7a2088a1bfc9d81c55368ae168c2c02570cb814f";
const JOB_ID = "0x6c9cf910b001114386eed95af03ac5b1d45f82215e52c34d7f80f93491032fa8";

async function clearBrowser(): Promise<void> {
  for (const { name = "" } of await indexedDB.databases()) await deleteDB(name);
}

/** Every key and value in every database, as text. */
async function readDisk(): Promise<string> {
  const stored: unknown[] = [];
  for (const { name = "" } of await indexedDB.databases()) {
    const database = await openDB(name);
    for (const store of Array.from(database.objectStoreNames))
      stored.push(await database.getAllKeys(store), await database.getAll(store));
    database.close();
  }
  return inspect(stored, { depth: null, maxArrayLength: null, maxStringLength: null });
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
  assert.deepEqual((await planRestore(await readRecords())).damaged, [], "a backup can restore all of it");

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

  const [key, ...others] = expected.recoveryKeys;
  assert.deepEqual(await readSetting(expected.slot), { version: 1, key, others });
  assert.deepEqual(await listDamaged(), []);
  assert.deepEqual((await planRestore(await readRecords())).damaged, []);

  const disk = await readDisk();
  const [{ packageKey, encryptionPrivateKey }] = await jobStore.list().then((jobs) => jobs as [JobRecord]);
  const [query] = await queryStore.list();
  for (const secret of [packageKey, encryptionPrivateKey, `${query?.k}`, expected.payingKey, key])
    assert.ok(!disk.includes(secret), "no secret is left in the clear");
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

  const { add, kept, damaged } = await planRestore(await openBackup(backup, expected.passphrase));
  assert.deepEqual([kept, damaged], [[], []]);
  await restoreEntries(add, "add");
  await assertRecords(expected);
});

test("a browser keeps the records that b11844bdd stored", async (t) => {
  await restoreBrowser("b11844bdd");
  await assertRecords(readSample(t).expected);
});

test("an upgrade that is killed at any step shuts b11844bdd out, and is finished by the next page", async (t) => {
  const { expected } = readSample(t);
  const { transaction } = IDBDatabase.prototype;

  for (let steps = 0, isFinished = false; !isFinished; steps++) {
    await restoreBrowser("b11844bdd");

    let left = steps;
    const killing = t.mock.method(
      IDBDatabase.prototype,
      "transaction",
      function (this: IDBDatabase, ...args: [string]) {
        if (left-- <= 0) throw new Error("killed");
        return transaction.apply(this, args);
      },
    );
    isFinished = await hasStorage();
    killing.mock.restore();

    await assert.rejects(openDB("quorate", 1), { name: "VersionError" });
    await assertRecords(expected);
  }
});

test("no backup replaces the keys of a stored job or query", async () => {
  await restoreBrowser("b11844bdd");
  const records = await readRecords();
  const change = (section: "jobs" | "queries", fields: object) => {
    const texts = Object.entries(records[section]).slice(0, 1);
    const changed = texts.map(([id, text]) => [id, JSON.stringify({ ...JSON.parse(text), ...fields })]);
    return planRestore({ ...records, [section]: Object.fromEntries(changed) });
  };

  for (const [section, keys] of [
    ["jobs", { packageKey: JOB_ID }],
    ["queries", { k: "1" }],
  ] as const) {
    assert.equal((await change(section, { label: "newer" })).differs.length, 1);
    const { add, differs, damaged } = await change(section, keys);
    assert.deepEqual([add, differs, damaged], [[], [], []]);
  }
});
