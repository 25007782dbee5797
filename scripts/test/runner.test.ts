// The runner decides whether everything passed, so these tests prove that it can fail: on skipped tests, empty files,
// early exits, crashes, hangs and failed prerequisites.
import assert from "node:assert/strict";
import { mkdirSync, mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { delimiter, dirname, join } from "node:path";
import { after, before, describe, it } from "node:test";
import { runUnlessCached } from "./cache.ts";
import { ensureCondaPackage, findCondaProgram } from "./conda.ts";
import { ensureDebianPackages, type Machine } from "./debian.ts";
import { evaluateReport, parseReport } from "./report.ts";
import { runProgram } from "./run-program.ts";
import { runStep, type StepResult } from "./run-step.ts";
import { type Concurrency, schedule } from "./schedule.ts";
import { addPrerequisites, findFileSteps, findSteps } from "./select.ts";
import type { Command, Step, Work } from "./step.ts";

let folder = "";
before(() => {
  folder = mkdtempSync(join(tmpdir(), "quorate-runner-"));
});
after(() => rmSync(folder, { recursive: true, force: true }));

const HEAD = 'import { test, describe, it, before } from "node:test"; import assert from "node:assert/strict";\n';

/** Runs one node:test file through the runner. Returns the names of failures and the number of passes. */
async function run(
  name: string,
  text: string,
  isolation: "process" | "none" = "process",
): Promise<{ passed: number; failed: readonly string[]; details: string }> {
  const scratch = mkdtempSync(join(folder, "run-"));
  const file = join(scratch, `${name}.test.mjs`);
  writeFileSync(file, HEAD + text);
  const step: Step = { name, tier: "quick", work: { kind: "node-test", files: [file], isolation } };
  const { passed, failures } = await runStep(step, { scratch });
  return {
    passed: passed.length,
    failed: failures.map((failure) => failure.name),
    details: failures.map((failure) => failure.detail).join("\n"),
  };
}

for (const isolation of ["process", "none"] as const) {
  describe(`counting, isolation ${isolation}`, () => {
    it("counts tests, not suites, with the names of their suites", async () => {
      const result = await run(
        "counts",
        'describe("s", () => { it("a", () => {}); it("b", () => assert.equal(1, 2)); }); test("c", () => {});',
        isolation,
      );
      assert.equal(result.passed, 2);
      assert.deepEqual(result.failed, ["s > b"]);
      assert.match(result.details, /1 !== 2/);
      assert.match(result.details, /counts\.test\.mjs:2/);
    });

    it("counts skipped and unfinished tests as failed", async () => {
      const result = await run(
        "skips",
        'it.skip("s", () => {}); it("t", { todo: true }, () => {}); it("u", (t) => t.skip()); it("v", () => {});',
        isolation,
      );
      assert.equal(result.passed, 1);
      assert.deepEqual(result.failed, ["s", "t", "u"]);
    });

    it("counts a skipped suite, an expected failure and a focused test as failed", async () => {
      const excused =
        'describe.skip("s", () => it("a", assert.fail)); it("e", { expectFailure: true }, () => assert.fail());';
      assert.deepEqual((await run("excused", `${excused} it("v", () => {});`, isolation)).failed, ["s", "e"]);
      const focused = `it.${"only"}("one", () => {}); it("two", () => assert.fail());`;
      assert.deepEqual((await run("focused", focused, isolation)).failed, ["no test is focused"]);
    });

    it("counts empty files, early exits and crashes as failed", async () => {
      assert.deepEqual((await run("empty", "", isolation)).failed, ["the file runs its tests to the end"]);
      const left = await run("leaves", 'test("x", () => process.exit(0)); test("y", () => {});', isolation);
      assert.equal(left.failed[0], "the file runs its tests to the end");
      const crashed = await run("crash", 'console.error("last words"); throw new Error("boom");', isolation);
      assert.equal(crashed.passed, 0);
      assert.ok(crashed.failed.length > 0);
      assert.match(crashed.details, /last words/);
    });

    it("counts a broken hook once with its tests", async () => {
      const result = await run(
        "hook",
        'describe("s", () => { before(() => { throw new Error("no database"); }); it("a", () => {}); });',
        isolation,
      );
      assert.equal(result.passed, 0);
      assert.match(result.details, /no database/);
    });

    it("fails on an uncaught error, and keeps the tests of an async suite", async () => {
      const stray = 'test("x", async () => { await null; void Promise.reject(new Error("stray")); });';
      assert.match((await run("stray", stray, isolation)).details, /stray/);
      const awaits = 'describe("s", async () => { await null; it("a", () => assert.fail()); });';
      assert.deepEqual((await run("awaits", awaits, isolation)).failed, ["s > a"]);
    });

    it("counts what a file does after its tests", async () => {
      const result = await run(
        "late",
        'test("x", () => { setTimeout(() => { throw new Error("too late"); }, 20); });',
        isolation,
      );
      assert.match(result.details, /too late/);
      assert.ok(result.failed.length > 0);
    });
  });
}

describe("counting", () => {
  it("fails a step that runs no test", async () => {
    const none: Step = { name: "none", tier: "quick", work: { kind: "node-test", files: [], isolation: "process" } };
    assert.deepEqual(
      (await runStep(none, { scratch: folder })).failures.map(({ detail }) => detail),
      ["not one test was run"],
    );
  });

  it("fails an unfinished run, a bad exit code or a killed run, even if all tests passed", () => {
    const pass = { type: "pass", name: "a", file: "f", ms: 1 } as const;
    const end = { files: undefined, code: 0, reason: undefined, output: "words", step: "s" };
    assert.equal(evaluateReport([pass, { type: "end" }], end).failures.length, 0);
    assert.match(evaluateReport([pass], end).failures[0]?.detail ?? "", /ended without a report .*\nwords/);
    assert.match(evaluateReport([pass, { type: "end" }], { ...end, code: 1 }).failures[0]?.detail ?? "", /exit code 1/);
    assert.match(
      evaluateReport([pass, { type: "end" }], { ...end, code: undefined, reason: "killed by SIGKILL" }).failures[0]
        ?.detail ?? "",
      /SIGKILL/,
    );
  });

  it("drops a line truncated by a crash", () => {
    assert.deepEqual(parseReport('{"type":"end"}\n{"type":"pa'), [{ type: "end" }]);
  });

  it("counts each command of a step by its exit code and shows its output", async () => {
    const work: Work = {
      kind: "commands",
      commands: [
        { name: "good", argv: ["node", "-e", ""] },
        { name: "bad", argv: ["node", "-e", "console.log('why'); process.exit(3)"] },
        { name: "missing", argv: ["/nonexistent/program"] },
      ],
    };
    const { passed, failures } = await runStep({ name: "c", tier: "quick", work }, { scratch: folder });
    assert.deepEqual(
      passed.map(({ name }) => name),
      ["good"],
    );
    assert.deepEqual(
      failures.map(({ name }) => name),
      ["bad", "missing"],
    );
    assert.match(failures[0]?.detail ?? "", /exit code 3\nwhy/);
    assert.match(failures[1]?.detail ?? "", /exit code 127\n.*nonexistent\/program/);
  });

  it("adds up the CPU time of a step's commands and their child processes", async () => {
    const burn = "while (process.cpuUsage().user + process.cpuUsage().system < 300_000);";
    const parent = `require("child_process").execFileSync(process.execPath, ["-e", "${burn}"])`;
    const command = { name: "burns", argv: ["node", "-e", parent] };
    const work: Work = { kind: "commands", commands: [command, command] };
    const { cpuMs } = await runStep({ name: "cpu", tier: "quick", work }, { scratch: folder });
    // The shell rounds down to clock ticks.
    assert.ok(cpuMs >= 560, `${cpuMs} ms`);
  });

  it("kills a program and its children on timeout", async () => {
    const child =
      "require('child_process').spawn(process.execPath, ['-e', 'setInterval(() => {}, 1000)'], { stdio: 'inherit' }); setInterval(() => {}, 1000)";
    const { reason, code } = await runProgram(["node", "-e", child], 500);
    assert.equal(code, undefined);
    assert.match(reason ?? "", /limit of 0\.5 s/);
  });
});

describe("scheduling", () => {
  const work: Work = { kind: "commands", commands: [] };
  const step = (name: string, after?: readonly string[]): Step => ({
    name,
    tier: "quick",
    work,
    ...(after === undefined ? {} : { after }),
  });
  const two: Concurrency = { min: 2, max: 2, waitForRoom: async () => {} };
  const passed = (name: string): StepResult => ({
    cpuMs: 0,
    step: name,
    ms: 0,
    passed: [{ name: "t", file: "f", ms: 0 }],
    failures: [],
  });

  it("starts steps in order, within the concurrency limit", async () => {
    const running = new Set<string>();
    const together: string[] = [];
    const results = await schedule([step("a"), step("b"), step("c"), step("d")], two, async ({ name }) => {
      running.add(name);
      await new Promise((resolve) => setImmediate(resolve));
      together.push([...running].join(""));
      running.delete(name);
      return passed(name);
    });
    assert.deepEqual(together, ["ab", "bc", "cd", "d"]);
    assert.deepEqual(
      results.map((result) => result.step),
      ["a", "b", "c", "d"],
    );
  });

  it("starts an extra step each time there is room, up to the maximum, and doesn't replace it without room", async () => {
    const running = new Map<string, () => void>();
    let makeRoom = (): void => {};
    const waitForRoom = (signal: AbortSignal) =>
      new Promise<void>((resolve, reject) => {
        makeRoom = resolve;
        signal.onabort = reject;
      });
    const steps = ["a", "b", "c", "d"].map((name) => step(name));
    const results = schedule(steps, { min: 1, max: 3, waitForRoom }, async ({ name }) => {
      await new Promise<void>((resolve) => running.set(name, resolve));
      running.delete(name);
      return passed(name);
    });

    const together: string[] = [];
    for (const event of ["room", "room", "room", "a", "b", "c", "d"]) {
      (running.get(event) ?? makeRoom)();
      await new Promise((resolve) => setImmediate(resolve));
      together.push([...running.keys()].join(""));
    }
    assert.deepEqual(together, ["ab", "abc", "abc", "bc", "c", "d", ""]);
    assert.equal((await results).length, 4);
  });

  it("selects the parts of a step with it", () => {
    const all = [step("e2e cli/holders"), step("e2e cli"), step("e2e client")];
    assert.deepEqual(findSteps(all, ["e2e cli"]), all.slice(0, 2));
    assert.deepEqual(findSteps(all, ["e2e cli/holders"]), all.slice(0, 1));
  });

  it("runs a step after its prerequisites, and fails it without running if one failed", async () => {
    const order: string[] = [];
    const steps = [
      step("late", ["early"]),
      step("early"),
      step("broken"),
      step("lost", ["broken"]),
      step("loster", ["lost"]),
    ];
    const results = await schedule(steps, two, async ({ name }) => {
      order.push(name);
      if (name === "broken") throw new Error("crashed");
      return passed(name);
    });
    assert.ok(order.indexOf("late") > order.indexOf("early"));
    assert.ok(!order.includes("lost") && !order.includes("loster"));
    assert.deepEqual(
      results.map(({ failures }) => failures.length),
      [0, 0, 1, 1, 1],
    );
    assert.match(results[2]?.failures[0]?.detail ?? "", /crashed/);
    assert.match(results[3]?.failures[0]?.detail ?? "", /"broken", which it needs, failed/);
  });

  it("reports a dependency cycle", async () => {
    const circle = [step("a", ["b"]), step("b", ["a"])];
    await assert.rejects(
      schedule(circle, two, async ({ name }) => passed(name)),
      /wait for each other: a,b/,
    );
  });

  it("selects steps by name or prefix, with their prerequisites", () => {
    const all = [step("compile"), step("unit core"), step("unit abi"), step("contracts", ["compile"])];
    const names = (only: readonly string[]): readonly string[] =>
      addPrerequisites(all, findSteps(all, only)).map(({ name }) => name);
    assert.deepEqual(names(["contracts"]), ["compile", "contracts"]);
    assert.deepEqual(names(["unit"]), ["unit core", "unit abi"]);
    assert.equal(findSteps(all, ["unit", "unit abi"]).length, 2);
    assert.throws(() => names(["contrats"]), /no step "contrats"\. Choose from: compile/);
  });

  it("cuts steps down to the files or folders that were named, and keeps their prerequisites", () => {
    const withWork = (name: string, work: Step["work"]): Step => ({ ...step(name, ["compile"]), work });
    const all = [
      step("compile"),
      withWork("unit", { kind: "node-test", files: ["a/x.test.ts", "a/y.test.ts", "ab/z.test.ts"], isolation: "none" }),
      withWork("solidity", { kind: "solidity" }),
      withWork("browser/1", { kind: "playwright", files: ["p.spec.ts", "q.spec.ts"], shard: "1/2" }),
      withWork("browser/2", { kind: "playwright", files: ["p.spec.ts", "q.spec.ts"], shard: "2/2" }),
    ];
    const select = (...paths: string[]) =>
      addPrerequisites(all, findFileSteps(all, paths, ["test/contracts/A.t.sol", "test/contracts/B.t.sol"]));

    assert.deepEqual(select("a/y.test.ts"), [
      all[0],
      withWork("unit", { kind: "node-test", files: ["a/y.test.ts"], isolation: "none" }),
    ]);
    assert.deepEqual(
      select("a", "test/contracts/B.t.sol", "q.spec.ts")
        .slice(1)
        .map(({ work }) => work),
      [
        { kind: "node-test", files: ["a/x.test.ts", "a/y.test.ts"], isolation: "none" },
        { kind: "solidity", files: ["test/contracts/B.t.sol"] },
        { kind: "playwright", files: ["q.spec.ts"], shard: "1/1" },
      ],
    );
    assert.throws(() => select("a/x.test.ts", "a/x.ts"), /no test file at "a\/x.ts"/);
  });

  it("never runs conflicting steps together, whichever comes first", async () => {
    const steps = [
      step("browser/1"),
      { ...step("heavy"), conflicts: ["browser"] },
      step("a"),
      step("browser/2"),
      step("b"),
    ];
    const running = new Set<string>();
    const together: string[] = [];
    await schedule(steps, two, async ({ name }) => {
      running.add(name);
      together.push([...running].join());
      await new Promise((resolve) => setImmediate(resolve));
      running.delete(name);
      return passed(name);
    });
    assert.deepEqual(together, ["browser/1", "browser/1,a", "a,heavy", "heavy,b", "b,browser/2"]);
  });
});

describe("cached checks", () => {
  function createRepository() {
    const root = mkdtempSync(join(folder, "repository-"));
    const files = new Set<string>();
    const write = (file: string, text: string): void => {
      mkdirSync(dirname(join(root, file)), { recursive: true });
      writeFileSync(join(root, file), text);
      files.add(file);
    };
    write("src/a.ts", "a");
    const command = { name: "check", argv: ["check"], inputs: ["src/"] };
    const runs = (check = async () => true, which: Command = command) =>
      runUnlessCached(which, check, { root, listFiles: () => [...files] });
    return { write, runs };
  }

  it("run again when an input, a script or a setting changes, and not for other files", async () => {
    const { write, runs } = createRepository();
    assert.deepEqual([await runs(), await runs()], [true, false]);
    for (const file of ["src/a.ts", "src/new.ts", "scripts/check.ts", "package-lock.json"]) {
      write(file, "changed");
      assert.deepEqual([await runs(), await runs()], [true, false], file);
    }
    write("docs/page.md", "changed");
    assert.equal(await runs(), false);
  });

  it("always run after a failure, without declared inputs, or after an input changed during the run", async () => {
    const { write, runs } = createRepository();
    await runs(async () => false);
    const edit = async (): Promise<boolean> => {
      write("src/a.ts", "edited meanwhile");
      return true;
    };
    assert.equal(await runs(edit), true);
    write("src/a.ts", "a");
    assert.equal(await runs(), true);
    const undeclared = { name: "check", argv: ["check"] };
    assert.deepEqual([await runs(undefined, undeclared), await runs(undefined, undeclared)], [true, true]);
  });
});

describe("Debian packages", () => {
  const needed = [{ name: "bubblewrap", program: "surely-not-there", why: "isolation" }];
  /** A fake machine that has these programs and records the commands it runs. */
  function machine(
    programs: readonly string[],
    isRoot: boolean,
    results: (argv: string) => boolean,
  ): Machine & { readonly ran: string[] } {
    const at = mkdtempSync(join(folder, "bin-"));
    for (const program of programs) writeFileSync(join(at, program), "", { mode: 0o755 });
    const ran: string[] = [];
    return {
      path: [at, "/nonexistent"].join(delimiter),
      isRoot,
      ran,
      run: (argv) => {
        ran.push(argv.join(" "));
        return results(argv.join(" "));
      },
    };
  }

  const install = "apt-get install -y -qq -o DPkg::Lock::Timeout=300 --no-install-recommends bubblewrap";

  it("are left alone when already installed", () => {
    const here = machine(["surely-not-there"], false, () => assert.fail("nothing is run"));
    assert.equal(ensureDebianPackages(needed, true, here), undefined);
  });

  it("are installed by root, with fresh lists if the first try fails", () => {
    let tries = 0;
    const here = machine(["apt-get"], true, (argv) => !argv.includes("install") || ++tries > 1);
    assert.equal(ensureDebianPackages(needed, true, here), undefined);
    assert.deepEqual(here.ran, [install, "apt-get update -qq", install]);
  });

  it("are installed through passwordless sudo only", () => {
    const open = machine(["apt-get", "sudo"], false, () => true);
    assert.equal(ensureDebianPackages(needed, true, open), undefined);
    assert.deepEqual(open.ran, ["sudo -n true", `sudo -n ${install}`]);
    const closed = machine(["apt-get", "sudo"], false, () => false);
    assert.match(
      ensureDebianPackages(needed, true, closed) ?? "",
      / sudo apt-get update && sudo apt-get install -y bubblewrap$/,
    );
    assert.deepEqual(closed.ran, ["sudo -n true"]);
  });

  it("are only listed, with the install command, unless installation was requested", () => {
    const here = machine(["apt-get", "sudo"], true, () => assert.fail("nothing is run"));
    const message = ensureDebianPackages(needed, false, here) ?? "";
    assert.match(message, /bubblewrap, for isolation\n.*\n {2}apt-get update && apt-get install -y bubblewrap$/);
  });

  it("come with SeaweedFS, from the PATH or else from conda-forge", () => {
    const prefix = join(folder, "seaweedfs");
    const fail = (): boolean => assert.fail("nothing is run");
    const command = `micromamba create -y -p ${prefix} -c conda-forge seaweedfs`;
    assert.equal(
      ensureCondaPackage("seaweedfs", true, machine(["weed", "micromamba"], false, fail), prefix),
      undefined,
    );
    assert.ok(ensureCondaPackage("seaweedfs", true, machine([], true, fail), prefix)?.endsWith(command));
    assert.ok(ensureCondaPackage("seaweedfs", false, machine(["micromamba"], true, fail), prefix)?.endsWith(command));
    const here = machine(["micromamba"], false, () => {
      mkdirSync(join(prefix, "bin"), { recursive: true });
      writeFileSync(join(prefix, "bin", "weed"), "");
      return true;
    });
    assert.equal(ensureCondaPackage("seaweedfs", true, here, prefix), undefined);
    assert.deepEqual([here.ran, findCondaProgram("seaweedfs", here, prefix)], [[command], join(prefix, "bin", "weed")]);
  });
});
