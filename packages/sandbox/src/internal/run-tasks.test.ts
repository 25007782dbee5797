import assert from "node:assert/strict";
import { execFileSync } from "node:child_process";
import { describe, it } from "node:test";
import { FailureCause, readTaskResults, type TaskResult } from "@quorate/core/internal";
import type { RunResult } from "../result.ts";
import { runPackage } from "../run-package.ts";
import { command, type PackageOptions, quickjsPackage, wasiPackage } from "../testing/build.ts";

const task = (...args: string[]) => ({ args });

async function results(running: Promise<RunResult>): Promise<readonly (string | TaskResult)[]> {
  const result = await running;
  assert.ok(result.kind === "ok", JSON.stringify(result));
  return readTaskResults(result.output).map((one) => (one.kind === "ok" ? new TextDecoder().decode(one.output) : one));
}

describe("a package with several tasks", () => {
  const source = `export default ({ args, files }) => {
    if (args[1] === "fail") quorate.exit(3);
    if (args[1] === "loop") for (;;);
    globalThis.seen = (globalThis.seen ?? 0) + 1;
    return args.join(" ") + " " + seen;
  }`;

  it("runs each with its own arguments, memory and outcome", async () => {
    const tasks = [task("one"), task("fail"), task("loop"), task("one")];
    const options: PackageOptions = { args: ["all"], tasks, limits: { fuel: 400_000_000 } };
    assert.deepEqual(await results(runPackage(quickjsPackage(source, options))), [
      "all one 1",
      { kind: "failed", cause: "NonZeroExit", exitCode: 3 },
      { kind: "failed", cause: "FuelExhausted", exitCode: 0 },
      "all one 1",
    ]);
  });

  it("produces an archive that tar can read", async () => {
    const result = await runPackage(
      quickjsPackage("export default ({ args }) => args[0]", { tasks: [task("a"), task("b")] }),
    );
    assert.ok(result.kind === "ok");
    const tar = (...args: string[]): string =>
      execFileSync("tar", ["-f", "-", ...args], { input: result.output, encoding: "utf8" });
    assert.equal(tar("-t"), "1\n2\n");
    assert.equal(tar("-xO", "2"), "b");
  });

  it("is distinguishable from any other result, and from a truncated one", async () => {
    const result = await runPackage(quickjsPackage("export default 'x'.repeat(600)", { tasks: [task(), task()] }));
    assert.ok(result.kind === "ok");
    const { output } = result;
    const second = output.slice(1_536);
    for (const damaged of [
      new Uint8Array(),
      output.slice(0, 1_000),
      second,
      new TextEncoder().encode("a".repeat(600)),
    ]) {
      assert.throws(() => readTaskResults(damaged), { code: "RESULT_MALFORMED" });
    }
  });

  it("reads another standard input for each, and starts with fresh memory in WebAssembly too", async () => {
    const text = command(
      `(i32.store (i32.const 0) (i32.const 64)) (i32.store (i32.const 4) (i32.const 1))
       (drop (call $fd_read (i32.const 0) (i32.const 0) (i32.const 1) (i32.const 8)))
       (i32.store8 (i32.const 65) (i32.add (i32.load8_u (i32.const 65)) (i32.const 49)))
       (call $write (i32.const 64) (i32.const 2))`,
    ).replace(
      "(import",
      '(import "wasi_snapshot_preview1" "fd_read" (func $fd_read (param i32 i32 i32 i32) (result i32))) (import',
    );
    const tasks = [
      { args: [], stdin: "a" },
      { args: [], stdin: "b" },
    ];
    assert.deepEqual(await results(runPackage(wasiPackage(text, { tasks, files: { a: "x", b: "y" } }))), ["x1", "y1"]);
  });

  it("stays within its limits however many tasks there are", async () => {
    const tasks = Array.from({ length: 50 }, () => task());
    const limits = { outputBytes: 100_000, fuel: 1_000_000_000 };
    const result = await runPackage(quickjsPackage("export default 'x'.repeat(900)", { tasks, limits }));
    assert.ok(result.kind === "ok");
    assert.ok(result.output.length <= limits.outputBytes && result.usage.fuel <= limits.fuel);
    const more = await results(runPackage(quickjsPackage("export default 'x'.repeat(2000)", { tasks, limits })));
    assert.deepEqual(more[0], { kind: "failed", cause: "OutputExceeded", exitCode: 0 });
  });

  it("fails as a whole if its program is invalid", async () => {
    const result = await runPackage(wasiPackage(new Uint8Array([1, 2]), { tasks: [task(), task()] }));
    assert.equal(result.kind === "failed" ? result.cause : result.kind, FailureCause.ProgramInvalid);
  });
});
