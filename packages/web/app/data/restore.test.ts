import "fake-indexeddb/auto";
import assert from "node:assert/strict";
import { beforeEach, describe, it } from "node:test";
import { encodeSubjectState, type SubjectState, subjectStateId } from "@quorate/sdk/internal/queries";
import { assertCode, testAddress, testHash } from "@quorate/testkit";
import { deleteDB } from "idb";
import { type Records, readRecords } from "./backup.ts";
import { store } from "./db.ts";
import { readPayingKeys, savePayingKey } from "./paying-keys.ts";
import { readPayingSeeds, requireBackup, withBackupNote } from "./paying-seeds.ts";
import { subjectStore } from "./query-stores.ts";
import { activateRecoveryKey } from "./recovery-keys.ts";
import { listDamaged, planRestore, restoreEntries } from "./restore.ts";
import { sendingStore } from "./sending.ts";
import { readSetting, writeSetting } from "./settings.ts";
import { runStore } from "./stores.ts";
import { readRuns } from "./task-runs.ts";
import { burnerKey, listOtherBurners, switchBurner } from "./test-wallets.ts";
import { encodeValue } from "./value-text.ts";
import { readValues, writeValues } from "./values.ts";

const nothing: Records = { jobs: {}, queries: {}, subjects: {}, runs: {}, sending: {}, drafts: {}, settings: {} };

async function clearBrowser(): Promise<void> {
  for (const name of ["quorate", "quorate/store"]) await deleteDB(name);
}

async function backUpAndClear(): Promise<Records> {
  const backup = await readRecords();
  await clearBrowser();
  return backup;
}

async function add(backup: Records): Promise<void> {
  await restoreEntries((await planRestore(backup)).add, "add");
}

async function replace(backup: Records): Promise<void> {
  await restoreEntries((await planRestore(backup)).differs, "replace");
}

function buildBatch(id: string, fields: object = {}): object {
  const terms = { label: id, createdAt: 1, owner: testAddress(1), wishes: { token: testAddress(2) } };
  return { id, ...terms, purse: testHash(7), count: 2, perJob: 1, jobs: {}, opened: [], costs: {}, ...fields };
}

function buildSubject(): SubjectState {
  const of = { chainId: 31_337, market: testAddress(2), provider: testAddress(1), subjectKey: [1n, 2n] as const };
  return { version: 1, stateId: subjectStateId(of), ...of, persons: {}, seen: [], consents: [] };
}

describe("a restore", () => {
  beforeEach(clearBrowser);

  it("brings back everything but the caches, even a setting that it doesn't know", async () => {
    await Promise.all([burnerKey(), savePayingKey(testAddress(1), testHash(7)), subjectStore.put(buildSubject())]);
    await writeValues("settings", { "new/setting": new Map([[1n, 2]]), "tasks/1": [buildBatch("a")] });
    await writeValues("drafts", { request: { label: "May" }, "request/files": { data: [Uint8Array.of(1)] } });
    await Promise.all([sendingStore.write("1-0xab", "[]"), runStore.put("known-a", "{}"), writeSetting("gaps/1", {})]);
    const backup = await backUpAndClear();
    assert.deepEqual(
      Object.values(backup).map((section) => Object.keys(section).length),
      [4, 2, 1, 1, 1, 0, 0],
    );

    await add(backup);
    assert.partialDeepStrictEqual(await readRecords(), backup);
    assert.deepEqual(await readPayingKeys(testAddress(1)), [testHash(7)]);
    assert.equal(await readSetting("gaps/1"), undefined);
    const again = await planRestore(backup);
    assert.deepEqual([again.add, again.differs], [[], []]);
  });

  it("keeps the test wallet in use, beside the file's", async () => {
    const restored = await burnerKey();
    const backup = await backUpAndClear();
    const [current] = new Set(await Promise.all([burnerKey(), burnerKey()]));

    await add(backup);
    await replace(backup);
    assert.deepEqual([await burnerKey(), await listOtherBurners()], [current, [restored]]);
    await switchBurner(restored);
    assert.deepEqual([await burnerKey(), await listOtherBurners()], [restored, [current]]);
  });

  it("adds the file's blocks, lifts none, and trusts nobody new unless the user replaces the list", async () => {
    const [a, b, c] = [1, 2, 3].map((at) => ({ provider: testAddress(at) }));
    await writeSetting("trust/1", { version: 1, allow: [b, c], deny: [a] });
    const backup = await backUpAndClear();
    await writeSetting("trust/1", { version: 1, allow: [a], deny: [b] });

    await add(backup);
    assert.deepEqual(await readSetting("trust/1"), { version: 1, allow: [], deny: [b, a] });
    await replace(backup);
    assert.deepEqual(await readSetting("trust/1"), { version: 1, allow: [c], deny: [a, b] });
  });

  it("joins batches, and replaces only one that is further along with the same account", async () => {
    const paid = { opened: [0] };
    const file = [buildBatch("a", paid), buildBatch("b", { ...paid, purse: testHash(8) }), buildBatch("c")];
    await writeSetting("tasks/1", [...file, buildBatch("d")]);
    const backup = await backUpAndClear();
    const here = [buildBatch("a"), buildBatch("b"), buildBatch("c", paid)];
    await writeSetting("tasks/1", here);

    await add(backup);
    assert.deepEqual(await readRuns("1"), [...here, buildBatch("d")]);
    await replace(backup);
    assert.deepEqual(await readRuns("1"), [file[0], here[1], here[2], buildBatch("d")]);
  });

  it("adds every recovery key, and never displaces the one in use", async () => {
    const slot = "recovery-key/test";
    for (const key of ["A", "B", "B"]) await activateRecoveryKey(slot, key);
    const backup = await backUpAndClear();
    await activateRecoveryKey(slot, "C");

    await add(backup);
    assert.deepEqual(await readSetting(slot), { version: 1, key: "C", others: ["B", "A"] });
  });

  it("never takes a run back to before its second panel", async () => {
    const end = { outcome: "inconclusive", cost: "5", panel: [], dishonest: [], unable: [] };
    const withRun = (...attempts: readonly object[]): Records => {
      const terms = { secondPanel: true, maxTotal: "100", via: "relays", public: false, preferred: [], candidates: [] };
      const run = { version: 1, key: "job-a", fingerprint: "", createdAt: 1, ...terms, attempts };
      return { ...nothing, runs: { "job-a": JSON.stringify(run) } };
    };
    const older = withRun({ jobId: testHash(1), end });
    const newer = withRun({ jobId: testHash(1), end }, { jobId: testHash(2) });

    await add(older);
    await replace(newer);
    await replace(older);
    assert.deepEqual((await readRecords()).runs, newer.runs);
    assert.equal((await planRestore({ ...nothing, runs: { "job-b": older.runs["job-a"] ?? "" } })).damaged.length, 1);
  });

  it("keeps a form's files out of another form", async () => {
    await writeValues("drafts", { request: { label: "May" }, "request/files": { data: ["may.csv"] } });
    const backup = await backUpAndClear();
    await writeValues("drafts", { request: { label: "June" } });

    await add(backup);
    assert.deepEqual(await readValues("drafts", ["request", "request/files"]), [{ label: "June" }, undefined]);
  });

  it("leaves a record that can't be decrypted until the user replaces it", async () => {
    const subject = buildSubject();
    const backup = { ...nothing, subjects: { [subject.stateId]: encodeSubjectState(subject) } };
    await store.put(`subjects/${subject.stateId}`, "damaged");

    await add(backup);
    assert.deepEqual(await listDamaged(), [{ section: "subjects", name: subject.stateId }]);
    await replace(backup);
    assert.deepEqual(await subjectStore.get(subject.stateId), subject);
  });

  it("refuses records that aren't what their names say", async () => {
    const settings = {
      burner: "0x00",
      [`burner/${testAddress(1)}`]: testHash(7),
      [`purse/${testAddress(1)}`]: JSON.stringify({ version: 1, owner: testAddress(2), key: testHash(7) }),
      [`paying-seed/${testHash(1)}`]: testHash(1),
      "local/backup": { seed: "burner", savedAt: 1 },
      "listing/1": {},
      "trust/1": { version: 1, allow: "all" },
      "tasks/1": [buildBatch("a", { perJob: 0 })],
      "purchases/1": [{ kind: "other", id: "a" }],
      networks: {},
    };
    const backup = {
      ...nothing,
      jobs: { [testHash(9)]: "{}" },
      runs: { [`evidence-${testHash(2)}`]: "{}", "../a": "{}" },
      sending: { "../jobs/a": "[]" },
      drafts: { "A B": "{}", request: '["function"]' },
      settings: Object.fromEntries(Object.entries(settings).map(([name, value]) => [name, encodeValue(value)])),
    };

    const { damaged, ...usable } = await planRestore(backup);
    assert.deepEqual([damaged.length, usable], [16, { add: [], differs: [], kept: [] }]);
  });

  it("brings a seed to search, but new accounts need a backup of this browser's own", async () => {
    await assertCode(requireBackup(), "BACKUP_NEEDED");
    await assert.rejects(withBackupNote(() => Promise.reject(new Error("not saved"))));
    await assertCode(requireBackup(), "BACKUP_NEEDED");

    const backup = await withBackupNote(readRecords);
    const seed = await requireBackup();
    await assertCode(requireBackup(Date.now() + 1), "BACKUP_NEEDED");

    await clearBrowser();
    await add(backup);
    assert.deepEqual(await readPayingSeeds(), [seed]);
    await assertCode(requireBackup(), "BACKUP_NEEDED");
  });
});
