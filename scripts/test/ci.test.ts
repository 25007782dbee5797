// `.ci/run`, with a shell script in place of npm.
import assert from "node:assert/strict";
import { spawnSync } from "node:child_process";
import { mkdtempDisposableSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { delimiter, join } from "node:path";
import { test } from "node:test";
import { root } from "../lib/workspace.ts";

/** `check` is what `npm run check` does. The other commands pass ten tests each. */
function runCi(check: string, ...args: string[]) {
  using folder = mkdtempDisposableSync(join(tmpdir(), "quorate-ci-"));
  const npm = `#!/bin/sh\nshift 2; echo "$*" >&2\nif [ "$1" = check ]; then ${check}; else echo "10 passed, 0 failed"; fi\n`;
  writeFileSync(join(folder.path, "npm"), npm, { mode: 0o755 });

  const env = { PATH: `${folder.path}${delimiter}${process.env.PATH}` };
  const { status, stdout, stderr } = spawnSync(join(root, ".ci/run"), args, { env, encoding: "utf8" });
  return { status, total: stdout.trimEnd().split("\n").at(-1), stdout, stderr };
}

test("runs the three commands, and adds up their totals", () => {
  assert.partialDeepStrictEqual(runCi('echo "3 passed, 0 failed"'), {
    status: 0,
    total: "23 passed, 0 failed",
    stderr: "test\ncheck\ntest:full -- --ci\n",
  });
});

test("fails on a failed test, a bad exit code or a missing total, and still runs the rest", () => {
  for (const [check, total] of [
    ['echo "3 passed, 2 failed"; exit 1', "23 passed, 2 failed"],
    ['echo "3 passed, 0 failed"; exit 1', "23 passed, 1 failed"],
    ["echo crashed", "20 passed, 1 failed"],
  ] as const) {
    assert.partialDeepStrictEqual(runCi(check), { status: 1, total });
  }
});

test("names an early failure again at the end, where a truncated log still has it", () => {
  const { stdout } = runCi('echo "✘ lint: Biome finds nothing"; echo "3 passed, 1 failed"; exit 1');
  assert.match(stdout, /\nnpm run check failed\n✘ lint: Biome finds nothing\nTotal\n23 passed, 1 failed\n$/);
});

test("passes a shard on, and rejects other arguments before it runs anything", () => {
  assert.match(runCi("true", "--shard", "2/5").stderr, /^test:full -- --ci --shard 2\/5$/m);
  assert.partialDeepStrictEqual(runCi("true", "--shard", "6/5"), { status: 64, total: "" });
});
