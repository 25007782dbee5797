import assert from "node:assert/strict";
import { spawnSync } from "node:child_process";
import { mkdtemp, readdir, rm, writeFile } from "node:fs/promises";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { type TestContext, test } from "node:test";
import { fileRunStore } from "./fileRunStore.ts";
import { listRuns, loadRun } from "./runRecord.ts";

async function createStore(t: TestContext) {
  const directory = await mkdtemp(join(tmpdir(), "quorate-runs-"));
  t.after(() => rm(directory, { recursive: true, force: true }));
  return { directory, store: fileRunStore({ directory }) };
}

test("stores values by key, and lists keys by prefix", async (t) => {
  const { directory, store } = await createStore(t);
  for (const key of ["job-b", "job-a", "batch-a"]) await store.put(key, key);
  await store.delete("job-b");
  const reopened = fileRunStore({ directory });
  assert.deepEqual(await reopened.keys("job-"), ["job-a"]);
  assert.deepEqual([await reopened.get("job-a"), await reopened.get("job-b")], ["job-a", undefined]);
});

test("rejects keys that could choose a path", async (t) => {
  const { store } = await createStore(t);
  for (const key of ["../job", "a/b", "", "JOB", "a.b"])
    await assert.rejects(store.put(key, ""), { code: "RUN_KEY_INVALID" });
});

test("gives a lock to one holder at a time", async (t) => {
  const { directory, store } = await createStore(t);
  const unlock = await store.lock("job-a");
  assert.equal(await fileRunStore({ directory }).lock("job-a"), undefined);
  await unlock?.();
  assert.deepEqual(await readdir(directory), []);
  assert.notEqual(await store.lock("job-a"), undefined);
});

test("takes over the lock of a process that has ended, but not of a running one", async (t) => {
  const { directory, store } = await createStore(t);
  const { pid } = spawnSync(process.execPath, ["--version"]);
  await writeFile(join(directory, `job-a.${pid}.1.claim`), "");
  await writeFile(join(directory, `job-b.${process.ppid}.1.claim`), "");
  assert.notEqual(await store.lock("job-a"), undefined);
  assert.equal(await store.lock("job-b"), undefined);
});

test("refuses to continue a damaged run, which doesn't hide the others", async (t) => {
  const { store } = await createStore(t);
  await store.put("job-a", '{"version":2}');
  await assert.rejects(loadRun(store, "job-a"), { code: "RUN_DAMAGED" });
  assert.deepEqual(await listRuns(store), []);
});
