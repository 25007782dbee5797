import assert from "node:assert/strict";
import { execFile } from "node:child_process";
import { test } from "node:test";
import { fileURLToPath } from "node:url";
import { promisify } from "node:util";
import { hasPassedAll } from "../../../bench/chaos/test-report.ts";

const script = fileURLToPath(new URL("../../../bench/chaos/main.ts", import.meta.url));

test("a test report passes only if tests ran and none was skipped", async () => {
  const passes = async (pattern: string): Promise<boolean> => {
    const source = 'const { test } = require("node:test"); test("runs", () => {}); test.skip("skips", () => {});';
    const argv = ["--test-reporter=spec", `--test-name-pattern=${pattern}`, "--eval", source];
    const { stdout } = await promisify(execFile)(process.execPath, argv, { env: {} });
    return hasPassedAll(stdout);
  };

  assert.equal(await passes("runs"), true);
  assert.equal(await passes("runs|skips"), false);
  assert.equal(await passes("renamed"), false);
  assert.equal(hasPassedAll(""), false);
});

test("a mistyped scenario or number is refused instead of running something else", async () => {
  for (const [args, stderr] of [
    [["clustr"], /^There is no scenario "clustr"/],
    [["--jobs", "0"], /^--jobs takes/],
    [["--jobs", "all"], /^--jobs takes/],
    [["--seed", "x"], /^--seed takes/],
    [["--smoke", "--list"], /^--smoke .* leave out --list/],
  ] as const) {
    await assert.rejects(promisify(execFile)(process.execPath, [script, ...args]), { code: 64, stderr });
  }
});
