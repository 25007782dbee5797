import assert from "node:assert/strict";
import { spawn } from "node:child_process";
import { once } from "node:events";
import { existsSync, mkdtempSync, readFileSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { describe, it } from "node:test";
import type { Package } from "@quorate/core";
import { availableIsolations } from "../../../packages/sandbox/src/node/isolation.ts";
import { listDescendants } from "../../../packages/sandbox/src/node/process-usage.ts";
import { ProcessesAhead, type StartedProcess } from "../../../packages/sandbox/src/node/processes-ahead.ts";
import { runInChild, runIsolated } from "../../../packages/sandbox/src/node/run-isolated.ts";
import { processLimits } from "../../../packages/sandbox/src/node/start-process.ts";
import type { RunResult } from "../../../packages/sandbox/src/result.ts";
import { runPackage } from "../../../packages/sandbox/src/run-package.ts";
import { command, quickjsPackage, wasiPackage } from "../../../packages/sandbox/src/testing/build.ts";
import { hostileChild } from "../../../packages/sandbox/src/testing/hostile-child-path.ts";

const saying = (text: string): Package =>
  wasiPackage(command(`(call $write (i32.const 16) (i32.const ${text.length}))`, `(data (i32.const 16) "${text}")`));

/** The fields that are the same on every host. */
function counted({ usage: { fuel, memoryBytes, outputBytes }, ...rest }: RunResult): unknown {
  return { ...rest, trace: undefined, usage: { fuel, memoryBytes, outputBytes } };
}

/** Settles when a process is gone. */
async function ended(pid: number): Promise<void> {
  const isThere = (): boolean => {
    try {
      return !/^State:\s+[ZX]/m.test(readFileSync(`/proc/${pid}/status`, "latin1"));
    } catch {
      return false;
    }
  };
  const deadline = performance.now() + 20_000;
  while (isThere() && performance.now() < deadline) await new Promise((resolve) => setTimeout(resolve, 5));
  assert.equal(isThere(), false);
}

for (const isolation of await availableIsolations()) {
  describe(`a prestarted process, with isolation ${isolation}`, () => {
    it("gives the same answer, also with the last-used interpreter, and is replaced if it doesn't fit", async () => {
      const keep = mkdtempSync(join(tmpdir(), "quorate programs "));
      const ahead = new ProcessesAhead({ isolation, keep });
      const own = saying("own");
      const { manifest, files } = saying("shared");
      const shared = { manifest: { ...manifest, shared: { [manifest.program]: { cid: "same", bytes: 1 } } }, files };
      try {
        // Its first run keeps it, the third has it ready, and the last gets it in place of its own program.
        const seen: [boolean, boolean][] = [];
        for (const pkg of [shared, shared, shared, own]) {
          const expected = ahead.expect(pkg.manifest);
          await expected.ready;
          const started = (await expected.take(pkg.manifest)) as StartedProcess;
          const result = await runIsolated(pkg, { isolation, keep, started });
          assert.deepEqual(counted(result), counted(await runPackage(pkg)));
          seen.push([started.kept !== undefined, started.child.stdin.writableEnded]);
        }
        assert.deepEqual(seen, [
          [false, false],
          [true, true],
          [true, true],
          [true, false],
        ]);
      } finally {
        rmSync(keep, { recursive: true });
      }
    });

    it("has no more privileges or memory than any other once it has its package", async () => {
      const pkg = quickjsPackage("1", { limits: { wallTimeMs: 20_000, outputBytes: 4_096 } });
      const entryFor = (): readonly string[] => [hostileChild, "probe", `${process.pid}/9`];
      const expected = new ProcessesAhead({ isolation }, entryFor).expect(pkg.manifest);
      const started = (await expected.take(pkg.manifest)) as StartedProcess;
      let limits = "";
      const onStart = (): void => {
        const { pid = 0 } = started.child;
        limits = readFileSync(`/proc/${listDescendants(pid).at(-1) ?? pid}/limits`, "latin1");
      };
      const probe = await runInChild(pkg, { isolation, started, onStart }, entryFor);
      const { dataBytes } = processLimits(pkg.manifest, 1, 1);
      assert.match(limits, new RegExp(`^Max data size +${dataBytes} +${dataBytes} `, "m"));
      assert.ok(probe.kind === "ok", JSON.stringify(probe));
      const outcomes = Object.values(JSON.parse(new TextDecoder().decode(probe.output)) as Record<string, string>);
      // Without a PID namespace, it can signal other processes of the same user.
      assert.equal(outcomes.filter((outcome) => outcome === "done").length, isolation === "process" ? 1 : 0);
      assert.equal(existsSync("/tmp/escaped"), false);
    });
  });
}

it("one process waits for many packages, and none when none is expected", async () => {
  const ahead = new ProcessesAhead({ isolation: "process" });
  const { manifest } = quickjsPackage("1");
  const [first, second, third] = [ahead.expect(manifest), ahead.expect(manifest), ahead.expect(manifest)];
  await Promise.all([first.ready, second.ready]);
  assert.equal(listDescendants(process.pid).length, 2, "it, and what will set its limits");
  const started = (await first.take(manifest)) as StartedProcess;
  const next = (await second.take(manifest)) as StartedProcess;
  assert.notEqual(started.child.pid, next.child.pid);
  third.end();
  for (const { child } of [started, next]) {
    child.stdin.end();
    await once(child, "exit");
  }
  assert.equal(await third.take(manifest), undefined);
  for (const pid of listDescendants(process.pid)) await ended(pid);
});

it("a process whose limits can no longer be set is replaced", async () => {
  const pkg = saying("done");
  const expected = new ProcessesAhead({ isolation: "process" }).expect(pkg.manifest);
  const started = (await expected.take(pkg.manifest)) as StartedProcess;
  started.limiter?.end();
  assert.equal((await runIsolated(pkg, { isolation: "process", started })).kind, "ok");
  assert.equal(started.child.stdin.writableEnded, false);
});

it("a waiting process exits with its parent", async () => {
  const { manifest } = quickjsPackage("1");
  const script = `import { ProcessesAhead } from ${JSON.stringify(import.meta.resolve("../../../packages/sandbox/src/node/processes-ahead.ts"))};
    const expected = new ProcessesAhead({ isolation: "process" }).expect(${JSON.stringify(manifest)});
    await expected.ready;
    console.log((await expected.take(${JSON.stringify(manifest)})).child.pid);`;
  const parent = spawn(process.execPath, ["--input-type=module", "-e", script], {
    stdio: ["ignore", "pipe", "inherit"],
  });
  const [pid] = (await once(parent.stdout, "data")) as [Buffer];
  parent.kill("SIGKILL");
  await ended(Number(pid));
});
