import assert from "node:assert/strict";
import { mkdirSync, mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { type TestContext, test } from "node:test";
import { needsBundling } from "./needs-bundling.ts";

const LOADS_HELPER = 'const { six } = require("./lib/helper");';
const LOADS_PACKAGE = 'const six = require("six");';

/** @param getData - Gets the project's folder. */
function check(t: TestContext, main: string, helper: string, getData = (_: string): string[] => []): boolean {
  const folder = mkdtempSync(join(tmpdir(), "quorate-imports-"));
  t.after(() => rmSync(folder, { recursive: true, force: true }));
  mkdirSync(join(folder, "node_modules", "six"), { recursive: true });
  mkdirSync(join(folder, "lib"));

  const files = { "main.js": main, "lib/helper.js": helper, "lib/index.js": LOADS_PACKAGE, "plain.js": "" };
  for (const [name, text] of Object.entries(files)) writeFileSync(join(folder, name), text);
  return needsBundling(join(folder, "main.js"), { data: getData(folder) });
}

test("a script is bundled if its local modules always load an installed package", (t) => {
  for (const [main, helper] of [
    [LOADS_HELPER, LOADS_PACKAGE],
    [LOADS_HELPER, 'require("../main.js");\nmodule.exports = require(".");'],
    ['import {\n  six,\n} from "./lib/helper.js"', 'export * from "six/index.js";'],
    ['import "./lib/helper.js";', 'function f() {}\nconst {\n  a,\n} = require("six")'],
  ] as const) {
    assert.equal(check(t, main, helper), true, helper);
  }
  assert.equal(
    check(t, LOADS_HELPER, LOADS_PACKAGE, (folder) => [join(folder, "lib")]),
    true,
  );
});

test("a script that could run without a bundle keeps its package", (t) => {
  for (const [main, helper] of [
    [LOADS_HELPER, 'const fs = require("fs");\nconst other = require("not-installed");'],
    [LOADS_HELPER, `try {\n${LOADS_PACKAGE}\n} catch {}`],
    [LOADS_HELPER, 'exports.draw = () => require("six");'],
    [LOADS_HELPER, 'if (process.env.DEBUG)\n  require("six");'],
    [LOADS_HELPER, `if (!process.env.DEBUG) { return; }\n${LOADS_PACKAGE}`],
    [LOADS_HELPER, `/*\n${LOADS_PACKAGE}\n*/ const help = \`\n${LOADS_PACKAGE}\`;`],
    [`if (isDone) process.exit(0);\n${LOADS_HELPER}`, LOADS_PACKAGE],
    ['if (isVerbose) await import("./lib/helper.js");', LOADS_PACKAGE],
  ] as const) {
    assert.equal(check(t, main, helper), false, `${main} ${helper}`);
  }
});

test("a module that the job replaces with another file isn't searched", (t) => {
  const replace = (folder: string): string[] => [`lib/helper.js=${join(folder, "plain.js")}`];
  assert.equal(check(t, LOADS_HELPER, LOADS_PACKAGE, replace), false);
});
