import assert from "node:assert/strict";
import { describe, it, type TestContext } from "node:test";
import { connectWorkers, listWorkers, runWorker, type Tasks, type Workers } from "@quorate/cluster/internal";
import { silentLogger as logger, untilAborted } from "@quorate/core/internal";
import { startTcpLink } from "@quorate/testkit";
import { dropConnections, newDatabase, sql } from "./servers.ts";

async function startWorker(t: TestContext, url: string, tasks: Tasks, leaseMs = 60_000): Promise<void> {
  const stop = new AbortController();
  const ready = Promise.withResolvers<void>();
  const running = runWorker({ url, tasks, slots: 2, logger, leaseMs, onReady: ready.resolve }, stop.signal);
  t.after(() => {
    stop.abort();
    return running;
  });
  await Promise.race([ready.promise, running]);
}

async function connect(t: TestContext, url: string): Promise<Workers> {
  const workers = await connectWorkers({ url, logger });
  t.after(() => workers.close());
  return workers;
}

/** A task that goes on until it's taken away. */
function endless(): { task: Tasks[string]; started: Promise<void>; ended: Promise<void> } {
  const [started, ended] = [Promise.withResolvers<void>(), Promise.withResolvers<void>()];
  const task: Tasks[string] = (_, signal) => {
    started.resolve();
    return untilAborted(signal).then(ended.resolve);
  };
  return { task, started: started.promise, ended: ended.promise };
}

describe("workers", { concurrency: true, timeout: 180_000 }, () => {
  it("get tasks of their kinds, which the database can't read, and drop those that nobody waits for", async (t) => {
    const url = await newDatabase();
    const { task, started, ended } = endless();
    await startWorker(t, url, { double: async (n: bigint) => 2n * n });
    await startWorker(t, url, { wait: task });
    const workers = await connect(t, url);
    assert.deepEqual(["double", "other"].map(workers.slots), [2, 0]);
    assert.deepEqual(await Promise.all([1n, 2n, 3n].map((n) => workers.run("double", n, t))), [2n, 4n, 6n]);
    await assert.rejects(workers.run("other", 1, { signal: t.signal, queueMs: 10 }), { name: "TimeoutError" });
    const stop = new AbortController();
    const waiting = workers.run("wait", "an income", stop);
    await started;
    assert.deepEqual((await listWorkers(url)).map(({ busy }) => busy).sort(), [0, 1]);
    assert.deepEqual(await sql(url, "SELECT position('income' IN input) AS at FROM quorate_work.task"), [{ at: 0 }]);
    stop.abort();
    await assert.rejects(waiting, { name: "AbortError" });
    await ended;
  });

  it("take over from a disconnected worker, which stops when it reconnects", async (t) => {
    const url = await newDatabase();
    const link = await startTcpLink([url]);
    const { task, started, ended } = endless();
    await startWorker(t, link.url, { work: task }, 3_000);
    t.after(() => link[Symbol.dispose]());
    const result = (await connect(t, url)).run("work", null, t);
    await started;
    link.cut();
    await startWorker(t, url, { work: async () => "the second" });
    assert.equal(await result.finally(link.mend), "the second");
    await ended;
  });

  it("finish a task through a crash of the database", async (t) => {
    const url = await newDatabase();
    const { task, started } = endless();
    let runs = 0;
    await startWorker(t, url, { work: async (...given) => (runs++ === 0 ? task(...given) : "again") }, 5_000);
    const result = (await connect(t, url)).run("work", null, t);
    await started;
    await dropConnections(url);
    await sql(url, "DELETE FROM quorate_work.member");
    assert.equal(await result, "again");
  });

  it("try a failing task exactly five times", async (t) => {
    const url = await newDatabase();
    let runs = 0;
    await startWorker(t, url, { work: () => Promise.reject(new Error(`failure ${++runs}`)) });
    await assert.rejects((await connect(t, url)).run("work", null, t), { code: "TASK_FAILED", message: /failure 5/ });
  });
});
