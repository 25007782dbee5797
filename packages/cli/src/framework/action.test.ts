import assert from "node:assert/strict";
import { spawnSync } from "node:child_process";
import { test } from "node:test";

/** Writes to stderr until that fails, then reports on file descriptor 3 whether it was aborted. */
const SCRIPT = `import { writeSync } from "node:fs";
  import { Command } from "commander";
  import { action } from "./action.ts";
  let isClosed = false;
  process.stderr.on("error", () => (isClosed = true));
  const body = action(async ({ signal }) => {
    while (!isClosed) await new Promise((resolve) => process.stderr.write("line\\n", () => setTimeout(resolve, 10)));
    writeSync(3, signal.aborted ? "stopped" : "goes on");
  });
  await new Command(process.argv[1]).action(body).parseAsync([], { from: "user" });`;

test("a command stops when its output pipe closes, but a server keeps running", () => {
  const outcomes = ["run", "start"].map((name) => {
    const command = [process.execPath, "--input-type=module", "--eval", SCRIPT, name];
    const options = { cwd: import.meta.dirname, encoding: "utf8", timeout: 60_000 } as const;
    return spawnSync("sh", ["-c", '{ "$@" 2>&1 | head -1 >/dev/null; } 3>&1', "sh", ...command], options).stdout;
  });
  assert.deepEqual(outcomes, ["stopped", "goes on"]);
});
