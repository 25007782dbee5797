import assert from "node:assert/strict";
import { spawnSync } from "node:child_process";
import { mkdtempSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { test } from "node:test";

const PROGRAM = `import { action } from "./action.ts";
import { createProgram } from "../program.ts";
const [home, signal] = process.argv.slice(1);
const program = await createProgram(() => {});
program.command("wait").action(action(async () => void process.emit(signal)));
await program.parseAsync(["--home", home, "wait"], { from: "user" });
process.kill(process.pid, signal);`;

for (const signal of ["SIGINT", "SIGTERM"]) {
  test(`a command that stopped on ${signal} survives the launcher's copy of it`, (t) => {
    const home = mkdtempSync(join(tmpdir(), "quorate-signals-"));
    t.after(() => rmSync(home, { recursive: true }));

    const args = ["--input-type=module", "--eval", PROGRAM, home, signal];
    const ended = spawnSync(process.execPath, args, { cwd: import.meta.dirname, encoding: "utf8" });

    assert.deepEqual([ended.status, ended.signal], [0, null], ended.stderr);
  });
}
