import assert from "node:assert/strict";
import fs, { chmodSync, cpSync, globSync, mkdirSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { syncBuiltinESMExports } from "node:module";
import { tmpdir } from "node:os";
import { dirname, join } from "node:path";
import { type TestContext, test } from "node:test";
import { fileURLToPath } from "node:url";
import { lockFile } from "@quorate/core/internal/node";
import { listAccountFolders, openFolderStore, toJobStores } from "@quorate/sdk/internal/node";
import { decodeJobRecord, encodeJobRecord } from "@quorate/sdk/internal/steps";
import { backupState, restoreState } from "@quorate/service/internal";
import { assertCode, testAddress, testHash } from "@quorate/testkit";
import { getAddress } from "viem";
import { keyFile } from "../../account/key-files.ts";
import { createContext } from "../../framework/context.ts";
import { createOutput } from "../../output/output.ts";
import { migrateJobs, openUnmigratedJobs } from "./migrate-jobs.ts";
import { readSavedJobs } from "./saved-jobs.ts";

const released = fileURLToPath(new URL("../../fixtures/released", import.meta.url));
const [OWN, OF_OTHER_MARKET, OF_OTHER_ACCOUNT, LOCKED] = [testHash(1), testHash(2), testHash(3), testHash(4)];
const record = decodeJobRecord(readFileSync(join(released, "jobs", `${OWN}.json`), "utf8"));
const LINK = testHash(9);

const runKey = (jobId: string) => `job-${jobId.slice(-32)}-1`;
const OWN_KEYS = [`call-c-${runKey(OWN)}`, runKey(OWN), `link-${LINK.slice(2)}-${"d".repeat(64)}`];
const COPIED_KEYS = [runKey(LOCKED), "link-name-1"];

function write(path: string, text: string): void {
  mkdirSync(dirname(path), { recursive: true });
  writeFileSync(path, text);
}

/** A state folder of 0.6.0, with the first release's plain job too. */
async function setUp(t: TestContext) {
  const home = mkdtempSync(join(tmpdir(), "quorate-migration-"));
  t.after(() => rmSync(home, { recursive: true, force: true }));
  cpSync(released, home, { recursive: true });
  chmodSync(keyFile(home, "user"), 0o600);

  const silent = { write: () => true };
  const output = createOutput({ json: true, stdout: silent, stderr: silent });
  const withKey = (fill: number) => ({
    ...createContext({ home, json: true }, output, t.signal),
    storageKey: async () => ({ deriveSecret: () => new Uint8Array(32).fill(fill) }) as never,
  });
  const context = withKey(1);

  const request = { ...record.request, requester: getAddress(testAddress(0xb0b)) };
  write(
    join(home, "jobs", `${OF_OTHER_ACCOUNT}.json`),
    encodeJobRecord({ ...record, jobId: OF_OTHER_ACCOUNT, request }),
  );
  write(
    join(home, "jobs", `${OF_OTHER_MARKET}.json`),
    encodeJobRecord({ ...record, jobId: OF_OTHER_MARKET, chainId: 5 }),
  );
  await openUnmigratedJobs(withKey(2)).put({ ...record, jobId: LOCKED });

  for (const jobId of [OWN, OF_OTHER_MARKET, OF_OTHER_ACCOUNT, LOCKED])
    write(join(home, "workflows", `${runKey(jobId)}.json`), JSON.stringify({ jobId }));
  for (const key of [`call-c-${runKey(OWN)}`, `call-c-${runKey(OF_OTHER_ACCOUNT)}`, "link-name-1"])
    write(join(home, "workflows", `${key}.json`), "{}");
  write(join(home, "links", LINK, `${"d".repeat(64)}.json`), JSON.stringify({ jobId: OWN }));
  write(join(home, "links", LINK, "mapping.json"), "{}");

  const name = `${record.chainId}-${record.market}/${record.request.requester}`.toLowerCase();
  mkdirSync(join(home, "sdk", name), { recursive: true });
  const [folder = assert.fail()] = listAccountFolders(home);
  const signature = async () => new Uint8Array(32).fill(3);
  const store = openFolderStore(folder, { protection: "signature", signature, isCommandLine: true });

  const migrate = (unlocks = true) => migrateJobs(context, folder, store, { unlocks });
  const listFiles = () => globSync("**/*.json", { cwd: home }).sort();
  return { home, context, store, migrate, listFiles };
}

test("moves an account's jobs on one market with their runs and notes, and leaves no key of its own in the clear", async (t) => {
  const { home, context, store, migrate, listFiles } = await setUp(t);
  const listed = async () => (await readSavedJobs(home)).jobs.map(({ jobId, label }) => `${jobId} ${label}`).sort();
  const before = await listed();
  await migrate();

  assert.deepEqual(await toJobStores(store).keyStore.list(), [record]);
  assert.deepEqual(await store.runs.keys(""), [...OWN_KEYS, ...COPIED_KEYS, "migrated"].sort());
  assert.deepEqual(await listed(), before);

  assert.deepEqual(await openUnmigratedJobs(context).ids(), [OF_OTHER_MARKET, OF_OTHER_ACCOUNT, LOCKED]);
  const plain = listFiles().filter((file) => readFileSync(join(home, file), "utf8").includes(record.packageKey));
  assert.deepEqual(plain, [join("jobs", `${OF_OTHER_ACCOUNT}.json`)]);
});

test("leaves a job that it can't unlock untouched, and keeps its run", async (t) => {
  const { home, context, store, migrate } = await setUp(t);
  const readLocked = () => readFileSync(join(home, "jobs", `${LOCKED}.json`), "utf8");
  const before = readLocked();
  await migrate();

  assert.equal(readLocked(), before);
  assert.equal(await store.runs.get(runKey(LOCKED)), JSON.stringify({ jobId: LOCKED }));
  await assertCode(openUnmigratedJobs(context).get(LOCKED), "KEY_STORE_PASSPHRASE_WRONG");
});

test("without the key, it only copies notes about no job, and moves the rest later", async (t) => {
  const { store, migrate } = await setUp(t);
  await migrate(false);
  assert.deepEqual(await store.runs.keys(""), ["link-name-1"]);

  await migrate();
  assert.deepEqual(await store.jobs.ids(), [OWN]);
});

test("takes what 0.6.0 wrote since, without replacing a run that has gone on", async (t) => {
  const { home, store, migrate } = await setUp(t);
  await migrate();
  await store.runs.put(runKey(OWN), "finished");

  write(join(home, "jobs", `${OWN}.json`), encodeJobRecord({ ...record, transactions: [] }));
  write(join(home, "workflows", `${runKey(OWN)}.json`), JSON.stringify({ jobId: OWN }));
  await migrate();

  assert.deepEqual(
    [await store.runs.get(runKey(OWN)), await toJobStores(store).keyStore.get(OWN)],
    ["finished", record],
  );
  assert.deepEqual(globSync(`{jobs,workflows}/*${OWN.slice(-32)}*`, { cwd: home }), []);
});

test("keeps the files of a run that 0.6.0 is still working on, until it has let go", async (t) => {
  const { home, context, store, migrate } = await setUp(t);
  const lock = lockFile(join(home, "workflows", `${runKey(OWN)}.json`));
  await migrate();
  assert.deepEqual([await openUnmigratedJobs(context).get(OWN), await store.jobs.ids()], [record, [OWN]]);

  lock.close();
  await migrate();
  assert.equal(await openUnmigratedJobs(context).get(OWN), undefined);
});

test("0.6.0 is also locked out of a restored backup", async (t) => {
  const { home, migrate } = await setUp(t);
  await migrate();
  const copies = mkdtempSync(`${home}-`);
  t.after(() => rmSync(copies, { recursive: true }));

  await backupState(home, join(copies, "backup"));
  await restoreState(join(copies, "backup"), join(copies, "home"));
  assert.throws(() => lockFile(join(copies, "home", "sending")), { code: "STATE_NOT_WRITABLE" });
});

test("ends the same after being killed at any write, and locks 0.6.0 out before it moves anything", async (t) => {
  const whole = await setUp(t);
  await whole.migrate();

  for (let step = 0, isKilled = true; isKilled; step++) {
    const { home, store, migrate, listFiles } = await setUp(t);
    const before = listFiles();

    let left = step;
    for (const name of ["rename", "link", "rm"] as const) {
      const real = fs.promises[name] as (...args: unknown[]) => Promise<void>;
      t.mock.method(fs.promises, name, (...args: unknown[]) => {
        const isCleanup = String(args[0]).endsWith(".tmp") && name === "rm";
        return isCleanup || left-- > 0 ? real(...args) : Promise.reject(new Error("killed"));
      });
    }
    syncBuiltinESMExports();
    isKilled = await migrate().then(
      () => false,
      () => true,
    );
    t.mock.restoreAll();
    syncBuiltinESMExports();

    if (String(listFiles()) !== String(before))
      assert.throws(() => lockFile(join(home, "sending")), { code: "STATE_NOT_WRITABLE" });
    await migrate();
    assert.deepEqual(listFiles(), whole.listFiles(), `killed at write ${step}`);
    assert.deepEqual(await toJobStores(store).keyStore.get(OWN), record);
    assert.ok(isKilled || step > 10, "every write was reached");
  }
});
