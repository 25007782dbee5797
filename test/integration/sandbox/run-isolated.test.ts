import assert from "node:assert/strict";
import { execFile } from "node:child_process";
import { randomInt } from "node:crypto";
import { existsSync, mkdtempSync, readdirSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { createServer } from "node:net";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { describe, it } from "node:test";
import { promisify } from "node:util";
import { encodePackage, FailureCause, type Package, ReportCode } from "@quorate/core/internal";
import fc from "fast-check";
import { checkHost } from "../../../packages/sandbox/src/node/check-host.ts";
import { availableIsolations } from "../../../packages/sandbox/src/node/isolation.ts";
import { runInChild, runIsolated } from "../../../packages/sandbox/src/node/run-isolated.ts";
import type { RunResult } from "../../../packages/sandbox/src/result.ts";
import { runPackage } from "../../../packages/sandbox/src/run-package.ts";
import {
  command,
  type PackageOptions,
  quickjsPackage,
  wasiPackage,
} from "../../../packages/sandbox/src/testing/build.ts";
import { hostileChild } from "../../../packages/sandbox/src/testing/hostile-child-path.ts";

fc.configureGlobal({ seed: Number(process.env.SEED ?? 1) });

const isolations = await availableIsolations();

function assertReport(result: RunResult, code: ReportCode, detail: RegExp): void {
  assert.ok(result.kind === "report", JSON.stringify(result));
  assert.equal(result.code, code, result.detail);
  assert.match(result.detail, detail);
}

function assertFailed(result: RunResult, cause: FailureCause): void {
  assert.ok(result.kind === "failed", JSON.stringify(result));
  assert.equal(result.cause, cause);
}

/** The fields that are the same on every host. Only a preview has `trace` and `observed`. */
function counted(result: RunResult): unknown {
  const { usage, ...rest } = result;
  const { fuel, memoryBytes, outputBytes } = usage;
  return { ...rest, trace: undefined, observed: undefined, usage: { fuel, memoryBytes, outputBytes } };
}

/** Processes of this process's children that run the engine's child, by their command lines. */
function childrenAlive(): string[] {
  return readdirSync("/proc")
    .filter((name) => /^\d+$/.test(name))
    .filter((pid) => {
      try {
        const status = readFileSync(`/proc/${pid}/stat`, "utf8").split(") ")[1]?.split(" ") ?? [];
        return status[0] !== "Z" && status[1] === String(process.pid);
      } catch {
        return false;
      }
    });
}

const endlessLoop = (options: PackageOptions = {}): Package =>
  wasiPackage(command("(loop $again (br $again))"), {
    ...options,
    limits: { fuel: Number.MAX_SAFE_INTEGER, wallTimeMs: 300, ...options.limits },
  });

it("a shared program is metered once and cached, unless the cache entry is damaged or belongs to another program", async () => {
  const folder = mkdtempSync(join(tmpdir(), "quorate programs "));
  const say = (text: string): Package => {
    const { manifest, files } = wasiPackage(
      command(`(call $write (i32.const 16) (i32.const ${text.length}))`, `(data (i32.const 16) "${text}")`),
    );
    return { manifest: { ...manifest, shared: { [manifest.program]: { cid: "same", bytes: 1 } } }, files };
  };
  const run = async (pkg: Package): Promise<unknown> =>
    counted(await runIsolated(pkg, { isolation: "process", keep: folder }));
  const kept = (): Buffer => readFileSync(join(folder, readdirSync(folder)[0] as string));
  try {
    const [hello, other] = [say("hello"), say("other")];
    const expected = counted(await runPackage(hello));
    assert.deepEqual(await run(hello), expected);
    const left = kept();
    assert.deepEqual(await run(hello), expected);
    assert.deepEqual(kept(), left);
    assert.deepEqual(await run(other), counted(await runPackage(other)));
    assert.notDeepEqual(kept(), left);
    writeFileSync(join(folder, readdirSync(folder)[0] as string), left.subarray(0, -1));
    assert.deepEqual(await run(hello), expected);
    assert.deepEqual(kept(), left);
  } finally {
    rmSync(folder, { recursive: true });
  }
});

it("a shared program that reads itself sees the original, never the cached version", async () => {
  const folder = mkdtempSync(join(tmpdir(), "quorate programs "));
  const { manifest, files } = wasiPackage(command(""));
  const shared = { [manifest.program]: { cid: "", bytes: 1 } };
  try {
    const pkg = { manifest: { ...manifest, stdin: manifest.program, shared }, files };
    await runIsolated(pkg, { isolation: "process", keep: folder });
    assert.deepEqual(readdirSync(folder), []);
  } finally {
    rmSync(folder, { recursive: true });
  }
});

it("this machine offers at least one isolation", () => {
  assert.ok(isolations.includes("process"));
});

for (const isolation of isolations) {
  describe(`isolation ${isolation}`, () => {
    const run = (pkg: Package | Uint8Array): Promise<RunResult> => runIsolated(pkg, { isolation });

    it("gives the same answer and counts as the engine in this process", async () => {
      const packages: Package[] = [
        wasiPackage(command("(call $write (i32.const 16) (i32.const 5))", '(data (i32.const 16) "hello")')),
        wasiPackage(command("(call $proc_exit (i32.const 9))")),
        wasiPackage(command("(loop $again (br $again))"), { limits: { fuel: 1_000_000 } }),
        quickjsPackage("print(Math.random(), Date.now(), quorate.files.text('a'))", { files: { a: "ü\0" } }),
        quickjsPackage("console.error('why'); throw new TypeError('boom')"),
        quickjsPackage("let d = 0; const f = () => { d += 1; f() }; try { f() } catch { print(d) }", {
          version: "0.32.0+3",
        }),
      ];
      for (const pkg of packages) {
        assert.deepEqual(counted(await run(encodePackage(pkg))), counted(await runPackage(pkg)));
      }
    });

    it("the host check passes, or names the missing limit", async () => {
      await checkHost({ isolation, limits: { memoryBytes: 2 ** 30 } });
      const script = `import { checkHost } from ${JSON.stringify(import.meta.resolve("../../../packages/sandbox/src/node/check-host.ts"))};
        await checkHost({ isolation: "${isolation}" }).catch((error) => console.log(error.code, error.message));`;
      const args = ["-c", 'ulimit -s 8192; exec "$@"', "sh", process.execPath, "--input-type=module", "-e", script];
      const { stdout } = await promisify(execFile)("sh", args);
      assert.match(stdout, /^ISOLATION_UNAVAILABLE Programs .*": this system allows no stack of 65520 KiB/);
    });

    it("an infinite loop hits the wall-time limit and gives a report", async () => {
      const startedAt = performance.now();
      assertReport(await run(endlessLoop()), ReportCode.WallTime, /longer than its 300 ms/);
      assert.ok(performance.now() - startedAt < 15_000);
      assert.deepEqual(childrenAlive(), []);
    });

    it("a program that asks for two gigabytes is held to its limit", async () => {
      const limits = { memoryBytes: 64 * 2 ** 20, fuel: 50_000_000_000 };
      const grow = command(
        "(loop $more (br_if $more (i32.ne (memory.grow (i32.const 16)) (i32.const -1)))) (memory.fill (i32.const 0) (i32.const 1) (i32.mul (memory.size) (i32.const 65536))) (call $proc_exit (i32.const 1))",
      );
      const wasi = await run(wasiPackage(grow, { limits }));
      assertFailed(wasi, FailureCause.MemoryExceeded);
      // One page, and as many steps of 16 as fit.
      assert.equal(wasi.usage.memoryBytes, 1_009 * 65_536);
      assert.ok((wasi.usage.peakProcessBytes ?? 0) < 300 * 2 ** 20, String(wasi.usage.peakProcessBytes));
      const script = "const kept = []; for (;;) kept.push(new Uint8Array(2 ** 20).fill(1))";
      const quickjs = await run(quickjsPackage(script, { limits }));
      assertFailed(quickjs, FailureCause.MemoryExceeded);
      assert.ok((quickjs.usage.peakProcessBytes ?? 0) < 350 * 2 ** 20, String(quickjs.usage.peakProcessBytes));
    });

    it("4 GiB of initial memory and huge tables are rejected up front", async () => {
      assertFailed(
        await run(wasiPackage(command("", "", '(memory (export "memory") 65536)'))),
        FailureCause.MemoryExceeded,
      );
      assertFailed(await run(wasiPackage(command("", "(table 10000000 funcref)"))), FailureCause.ProgramInvalid);
    });

    it("an output flood ends at the limit", async () => {
      const flood = "(loop $again (call $write (i32.const 0) (i32.const 65536)) (br $again))";
      const result = await run(wasiPackage(command(flood), { limits: { outputBytes: 10_000_000, fuel: 10 ** 12 } }));
      assertFailed(result, FailureCause.OutputExceeded);
    });

    it("64 MiB of output arrives intact", async () => {
      const size = 2 ** 26;
      const write =
        "(local $i i32) (loop $again (call $write (i32.const 0) (i32.const 65536)) (br_if $again (i32.lt_u (local.tee $i (i32.add (local.get $i) (i32.const 1))) (i32.const 1024))))";
      const result = await run(wasiPackage(command(write), { limits: { outputBytes: size } }));
      assert.ok(result.kind === "ok");
      assert.equal(result.output.length, size);
    });

    it("deep recursion ends as a report", async () => {
      const deep = command("(call $deep)", "(func $deep (call $deep) (drop (i32.load (i32.const 0))))");
      const result = await run(wasiPackage(deep, { limits: { fuel: Number.MAX_SAFE_INTEGER } }));
      assertReport(result, ReportCode.HostFailure, /call stack/);
      assert.ok(result.kind === "report" && result.isStackOverflow);
    });

    it("JavaScript recurses as deep as in Node, and its parser stops before the process stack overflows", async () => {
      // Node 24 gets to 12,519.
      const source = `let depth = 0; const f = () => { depth += 1; f() };
        try { f() } catch (e) { print(e.message, depth > 12519) }
        try { (0, eval)("(".repeat(1e6)) } catch (e) { print(e.message) }`;
      const result = await run(quickjsPackage(source, { limits: { memoryBytes: 2 ** 28, fuel: 10 ** 11 } }));
      assert.ok(result.kind === "ok", JSON.stringify(result));
      assert.equal(new TextDecoder().decode(result.output), "stack overflow true\nstack overflow\n");
    });

    it("growing memory in small steps doesn't trigger a garbage collection each time", async () => {
      const limits = { memoryBytes: 2 ** 30, outputBytes: 2 ** 26 };
      const result = await runInChild(quickjsPackage("1", { limits }), { isolation }, () => [hostileChild, "heap"]);
      assert.ok(result.kind === "ok", JSON.stringify(result));
      // Half of the heap's limit is where V8 begins with that.
      const heapLimit = Number(new TextDecoder().decode(result.output));
      assert.ok(heapLimit / 2 > limits.memoryBytes + limits.outputBytes, String(heapLimit));
    });

    it("a giant function affects only the child, within its memory limit", async () => {
      const sum = Array.from(
        { length: 15_000 },
        (_, index) => `(local.set $x (f64.add (local.get $x) (f64.sqrt (f64.const ${index}))))`,
      );
      const giant = `(func $giant (local $x f64) ${sum.join(" ")})`;
      const result = await run(wasiPackage(command("(call $giant)", giant), { limits: { wallTimeMs: 20_000 } }));
      assert.equal(result.kind, "ok", JSON.stringify(result));
      assert.ok((result.usage.peakProcessBytes ?? 0) < 2 ** 30);
    });

    it("an abort ends the process and rejects with its reason", async () => {
      const reason = new Error("enough");
      const controller = new AbortController();
      const running = runIsolated(endlessLoop({ limits: { wallTimeMs: 60_000 } }), {
        isolation,
        signal: controller.signal,
      });
      const rejected = assert.rejects(running, reason);
      const deadline = performance.now() + 10_000;
      while (childrenAlive().length === 0 && performance.now() < deadline) await new Promise(setImmediate);
      assert.equal(childrenAlive().length > 0, true);
      controller.abort(reason);
      await rejected;
      assert.deepEqual(childrenAlive(), []);
    });

    describe("a child that its program has taken over", () => {
      const hostile = (mode: string, argument = "", limits: PackageOptions["limits"] = {}): Promise<RunResult> =>
        runInChild(
          quickjsPackage("1", { limits: { wallTimeMs: 3_000, outputBytes: 4_096, ...limits } }),
          { isolation },
          () => [hostileChild, mode, argument],
        );

      it("reads no file, writes none, starts nothing, sees no environment, reaches no network", async () => {
        const server = createServer().listen(0, "127.0.0.1");
        await new Promise((resolve) => server.once("listening", resolve));
        const { port } = server.address() as { port: number };
        try {
          const result = await hostile("probe", `${process.pid}/${port}`);
          assert.ok(result.kind === "ok", JSON.stringify(result));
          const outcomes = JSON.parse(new TextDecoder().decode(result.output)) as Record<string, string>;
          // Without a PID namespace, it can signal other processes of the same user.
          if (isolation === "bubblewrap") assert.equal(outcomes.kill, "ESRCH");
          for (const attempt of [
            "readPasswd",
            "readSelf",
            "database",
            "listRoot",
            "write",
            "spawn",
            "worker",
            "network",
          ]) {
            assert.notEqual(outcomes[attempt], "done", `${attempt}: ${JSON.stringify(outcomes)}`);
          }
          // The shell sets most of these, and the sandbox itself the last.
          const own = ["", "PWD", "OLDPWD", "SHLVL", "_", "MALLOC_ARENA_MAX"];
          assert.deepEqual(
            outcomes.environment?.split(",").filter((name) => !own.includes(name)),
            [],
          );
        } finally {
          server.close();
        }
        assert.equal(existsSync("/tmp/escaped"), false);
      });

      it("cannot answer before it is asked", async () => {
        await assert.rejects(hostile("early"), { code: "ISOLATION_UNAVAILABLE", message: /before it was asked/ });
      });

      it("cannot confuse the parent with garbage or a forged shape", async () => {
        assertReport(await hostile("garbage"), ReportCode.HostFailure, /invalid result/);
        const usage = '"usage":{"fuel":0,"memoryBytes":0,"outputBytes":0}';
        const convicting = `{"kind":"report","code":"PackageMismatch","detail":"",${usage}}`;
        assertReport(await hostile("forged", convicting), ReportCode.HostFailure, /invalid result/);
        assertReport(await hostile("short"), ReportCode.HostFailure, /without an answer/);
      });

      it("cannot flood the parent", async () => {
        assertReport(await hostile("flood"), ReportCode.HostFailure, /response was too large/);
        assert.deepEqual(childrenAlive(), []);
      });

      it("is killed when unresponsive, and reported when it dies", async () => {
        assertReport(await hostile("deaf", "", { wallTimeMs: 200 }), ReportCode.WallTime, /200 ms/);
        const words = `no memory left\n----- Native stack trace -----\n${" 1: 0x9dde61 [node]\n".repeat(100)}`;
        assertReport(
          await hostile("dies", words),
          ReportCode.HostFailure,
          /(SIGKILL|exit code 137); it said: no memory left\.$/,
        );
      });

      it("cannot take more memory than it was given", async () => {
        assertReport(
          await hostile("hoards", "", { wallTimeMs: 20_000 }),
          ReportCode.HostFailure,
          /ended without an answer/,
        );
      });

      it("leaves no process behind", async () => {
        // A unique duration distinguishes these sleep processes from any others on the machine.
        const seconds = `60.${randomInt(2 ** 40)}`;
        await hostile("spawns", seconds, { wallTimeMs: 500 });
        assert.deepEqual(childrenAlive(), []);
        const sleepers = readdirSync("/proc").filter((pid) => {
          try {
            return readFileSync(`/proc/${pid}/cmdline`, "latin1") === `/bin/sleep\0${seconds}\0`;
          } catch {
            return false;
          }
        });
        assert.deepEqual(sleepers, []);
      });
    });
  });
}

describe("before a process is started", () => {
  it("an invalid package is rejected with a named error", async () => {
    const options = { isolation: "process" } as const;
    await assert.rejects(runIsolated(new Uint8Array(10), options), { code: "PACKAGE_MALFORMED" });
    const valid = encodePackage(quickjsPackage("1"));
    await fc.assert(
      fc.asyncProperty(fc.nat(valid.length - 1), fc.integer({ min: 1, max: 255 }), async (at, change) => {
        const damaged = valid.slice();
        damaged[at] = (damaged[at] as number) ^ change;
        // Either it is refused, or it is another package, which is not run here.
        const refusal = runIsolated(damaged, { ...options, signal: AbortSignal.abort(new Error("not run")) });
        await assert.rejects(refusal);
      }),
      { numRuns: 300 },
    );
  });

  it("a package beyond the operator's ceilings is reported and not run", async () => {
    const pkg = quickjsPackage("1");
    for (const limits of [{ memoryBytes: 1 }, { outputBytes: 1 }, { wallTimeMs: 1 }]) {
      const result = await runIsolated(pkg, { isolation: "process", limits });
      assertReport(result, ReportCode.RequirementsExceeded, new RegExp(Object.keys(limits)[0] as string));
    }
  });

  it("a missing engine gives a report", async () => {
    const pkg = quickjsPackage("1");
    const manifest = { ...pkg.manifest, engine: { name: "quickjs", version: "0.32.0" } as const };
    assertReport(
      await runIsolated({ ...pkg, manifest }, { isolation: "process" }),
      ReportCode.EngineUnavailable,
      /0\.32\.0/,
    );
  });

  it("a host that can't prepare a process runs nothing and says why, and no program can cause that", async () => {
    const noEntry = runInChild(quickjsPackage("1"), { isolation: "process" }, () => ["/no/such/file.js"]);
    await assert.rejects(noEntry, {
      code: "ISOLATION_UNAVAILABLE",
      message: /no process starts \(exit code 1/,
    });
  });

  it("a signal that is already aborted starts nothing", async () => {
    const reason = new Error("enough");
    const running = runIsolated(quickjsPackage("1"), { isolation: "process", signal: AbortSignal.abort(reason) });
    await assert.rejects(running, reason);
  });
});
