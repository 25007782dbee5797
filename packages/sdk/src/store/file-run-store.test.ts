import assert from "node:assert/strict";
import { spawn } from "node:child_process";
import { once } from "node:events";
import { mkdtemp, readdir, rm } from "node:fs/promises";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { type TestContext, test } from "node:test";
import { Worker } from "node:worker_threads";
import { loadState } from "../jobs/engine/saved-state.ts";
import { listRuns } from "../jobs/storage/run-record.ts";
import { fileRunStore } from "./file-run-store.ts";

async function createStore(t: TestContext) {
  const directory = await mkdtemp(join(tmpdir(), "quorate-runs-"));
  t.after(() => rm(directory, { recursive: true, force: true }));
  return { directory, store: fileRunStore({ directory }) };
}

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

/** A script that locks `job-a`, prints whether it got the lock, and keeps running. */
function holdLock(directory: string): string {
  return `import(${JSON.stringify(import.meta.resolve("./file-run-store.ts"))}).then(async ({ fileRunStore }) => {
    globalThis.unlock = await fileRunStore(${JSON.stringify({ directory })}).lock("job-a");
    console.log(globalThis.unlock === undefined ? "busy" : "held");
    setInterval(() => {}, 60_000);
  });`;
}

test("gives a lock to one of two threads with the same process ID, until that thread ends", async (t) => {
  const { directory, store } = await createStore(t);
  const start = async (expected: string): Promise<Worker> => {
    const thread = new Worker(holdLock(directory), { eval: true, stdout: true });
    t.after(() => thread.terminate());
    assert.equal(String(await once(thread.stdout, "data")).trim(), expected);
    return thread;
  };
  const holder = await start("held");
  await start("busy");
  assert.equal(await store.lock("job-a"), undefined);
  await holder.terminate();
  assert.notEqual(await store.lock("job-a"), undefined);
});

test("takes over the lock of a killed process, even if a running one has its process ID now", async (t) => {
  const { directory, store } = await createStore(t);
  // The holder goes by the ID of a process that outlives it, as if a reboot had given that ID away.
  const script = `Object.defineProperty(process, "pid", { value: ${process.ppid} }); ${holdLock(directory)}`;
  const holder = spawn(process.execPath, ["--eval", script], { stdio: ["ignore", "pipe", "inherit"] });
  t.after(() => holder.kill("SIGKILL"));
  assert.equal(String(await once(holder.stdout, "data")).trim(), "held");
  assert.equal(await store.lock("job-a"), undefined);
  holder.kill("SIGKILL");
  await once(holder, "exit");
  assert.notEqual(await store.lock("job-a"), undefined);
});

test("refuses to continue a damaged run, which doesn't hide the others", async (t) => {
  const { store } = await createStore(t);
  await store.put("job-a", '{"version":2}');
  await assert.rejects(loadState(store, "job-a"), { code: "RUN_DAMAGED" });
  assert.deepEqual(await listRuns(store), []);
});
