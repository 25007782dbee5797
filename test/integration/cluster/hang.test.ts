import assert from "node:assert/strict";
import { spawn } from "node:child_process";
import { once } from "node:events";
import { writeFileSync } from "node:fs";
import { join } from "node:path";
import { createInterface } from "node:readline";
import { describe, it, type TestContext } from "node:test";
import { moveToPostgres, readLink, runWorker } from "@quorate/cluster/internal";
import { silentLogger as logger } from "@quorate/core/internal";
import { freePorts, startTcpLink, until } from "@quorate/testkit";
import { newDatabase, newFolder } from "./servers.ts";

const timeoutMs = 90_000;

async function createFolder(): Promise<string> {
  const folder = newFolder();
  await moveToPostgres({ folder, files: ["state.db"] }, { url: await newDatabase(), name: "test" });
  return folder;
}

/** Starts a copy of a folder, with a link to PostgreSQL that can turn into a black hole. */
async function startMachine(t: TestContext, original: string, failoverSeconds: number) {
  const [folder, port, saved] = [newFolder(original), await freePorts(1), readLink(original) ?? assert.fail()];
  const link = await startTcpLink([saved.url]);
  writeFileSync(join(folder, "database.json"), JSON.stringify({ ...saved, url: link.url, failoverSeconds }));
  const child = spawn(process.execPath, [join(import.meta.dirname, "leader-process.ts"), folder, String(port)], {
    stdio: ["pipe", "pipe", "inherit"],
  });
  const ended = once(child, "close");
  t.after(() => {
    child.kill("SIGKILL");
    link[Symbol.dispose]();
  });
  const lines: string[] = [];
  createInterface(child.stdout).on("line", (line) => lines.push(line));
  const get = (path: string): Promise<Response> => fetch(`http://127.0.0.1:${port}${path}`);
  const says = (line: string) => until(() => lines.includes(line), { what: `"${line}"`, timeoutMs });
  /** The statuses of `/health` and `/ready`, and the metrics of its role. */
  const describe = async (): Promise<string> => {
    const metrics = (await (await get("/metrics")).text()).match(/^quorate_(leader|standby|ready)\{.*/gm) ?? [];
    const statuses = [(await get("/health")).status, (await get("/ready")).status];
    return [...statuses, ...metrics.map((line) => line.replace(`{cluster="${saved.id}"}`, ""))].join(", ");
  };
  return {
    link,
    lines,
    get,
    says,
    is: (role: string) => until(async () => (await describe()) === role, { what: role, timeoutMs }),
    async commit(text: string) {
      child.stdin.write(`${text}\n`);
      await says(`committing ${text}`);
    },
    async stop() {
      child.kill("SIGTERM");
      assert.deepEqual(await ended, [0, null]);
    },
  };
}

const LEADER = '200, 200, quorate_leader 1, quorate_standby 0, quorate_ready{check="work"} 1';
const STANDBY = "200, 503, quorate_leader 0, quorate_standby 1";
const DISCONNECTED = "200, 503, quorate_leader 0, quorate_standby 0";

describe("a PostgreSQL that hangs", { timeout: 300_000, concurrency: true }, () => {
  it("leaves /health answering while a commit waits, and the commit goes through if it recovers", async (t) => {
    const machine = await startMachine(t, await createFolder(), 600);
    await machine.says("has []");
    machine.link.cut();
    await machine.commit("slow");
    for (const _ of [1, 2, 3])
      assert.partialDeepStrictEqual(await (await machine.get("/health")).json(), { ok: true, name: "test" });
    assert.equal(machine.lines.at(-1), "committing slow");
    machine.link.mend();
    await machine.says("committed slow");
    await machine.is(LEADER);
    await machine.stop();
  });

  it("costs the lead, whether a commit waits or not, and each machine's port says what it is", async (t) => {
    const folder = await createFolder();
    const first = await startMachine(t, folder, 8);
    await first.says("has []");
    await first.commit("before");
    await first.says("committed before");
    const second = await startMachine(t, folder, 8);
    await Promise.all([first.is(LEADER), second.is(STANDBY)]);

    first.link.cut();
    await first.commit("during");
    await first.says("DATABASE_UNREACHABLE during");
    await first.is(DISCONNECTED);
    await second.says("has [before]");
    await second.is(LEADER);
    // The commit that was held back arrives now, too late.
    first.link.mend();
    await first.is(STANDBY);

    second.link.cut();
    await second.is(DISCONNECTED);
    await first.says("has [before]");
    await Promise.all([first.stop(), second.stop()]);
  });

  it("doesn't keep a leader from stopping cleanly in the middle of a commit, nor a standby", async (t) => {
    const folder = await createFolder();
    const leader = await startMachine(t, folder, 10);
    await leader.says("has []");
    const standby = await startMachine(t, folder, 10);
    await standby.is(STANDBY);
    for (const { link } of [leader, standby]) link.cut();
    await leader.commit("last");
    await Promise.all([leader.stop(), standby.stop()]);
    assert.ok(leader.lines.includes("DATABASE_UNREACHABLE last"));
  });

  it("doesn't keep a worker from stopping", async () => {
    using link = await startTcpLink([await newDatabase()]);
    const stop = new AbortController();
    const { promise: ready, resolve: onReady } = Promise.withResolvers<void>();
    const tasks = { nothing: async () => {} };
    const running = runWorker({ url: link.url, logger, slots: 1, tasks, onReady }, stop.signal);
    await Promise.race([ready, running]);
    link.cut();
    stop.abort();
    await assert.doesNotReject(running);
  });
});
