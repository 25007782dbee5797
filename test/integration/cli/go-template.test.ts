// Go's programs are too large to ship, so its template is built here. Needs Go 1.27 or newer.
import assert from "node:assert/strict";
import { spawnSync } from "node:child_process";
import { mkdtempSync, readFileSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { delimiter, dirname, join } from "node:path";
import { test } from "node:test";
import { root } from "../../../scripts/lib/workspace.ts";
import { getCondaProgram } from "../../../scripts/test/conda.ts";

test("the Go template builds, and gives its expected result", (t) => {
  const folder = mkdtempSync(join(tmpdir(), "quorate-go-"));
  t.after(() => rmSync(folder, { recursive: true, force: true }));

  const PATH = [dirname(getCondaProgram("go-nocgo")), process.env.PATH].join(delimiter);
  const env = { ...process.env, PATH };
  const quorate = (...args: readonly string[]): string => {
    const argv = [join(root, "packages/cli/bin/quorate.mjs"), "--home", join(folder, "home"), "package", ...args];
    const { status, stdout, stderr } = spawnSync(process.execPath, argv, { cwd: folder, env, encoding: "utf8" });
    assert.equal(status, 0, stderr);
    return stdout;
  };

  assert.match(quorate("init", "own", "--like", "go"), /^Build it first: quorate package build own$/m);
  quorate("build", "own");
  assert.equal(quorate("run", "own"), readFileSync(join(folder, "own", "expected.csv"), "utf8"));
});
