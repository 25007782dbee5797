import assert from "node:assert/strict";
import { readFileSync } from "node:fs";
import { test } from "node:test";
import { type Package, utf8 } from "@quorate/core";
import { newestEngine } from "@quorate/sandbox";
import { describeVersions, explainScriptError, findOutputWarnings, findScriptWarnings, runtimeOf } from "../index.ts";
import { createScriptRunner } from "../testing/script-runner.ts";
import { BUILT_IN, PYTHON_VERSION } from "./versions.ts";
import { CHANGES, type Change } from "./wording.ts";

type Recording = { readonly versions: Record<string, string>; readonly outputs: Record<string, string> };

const read = (name: string): string => readFileSync(new URL(`../testing/${name}`, import.meta.url), "utf8");

function toPackage(script: string): Package {
  const limits = { fuel: 1, memoryBytes: 1, outputBytes: 1, wallTimeMs: 1 };
  const manifest = { version: 1, engine: newestEngine("wasi-p1"), program: "a.py", args: [], env: {}, limits } as const;
  return { manifest, files: new Map([["a.py", utf8(script)]]) };
}

test("a changed call gives the answer of current versions without a warning, or a warning that names it", async () => {
  const current = JSON.parse(read("version-cases.json")) as Recording;
  const sandbox = JSON.parse(await createScriptRunner("a.py").output(read("version-cases.py"))) as Recording;

  const wrong = Object.entries(sandbox.outputs).filter(([line, output]) => {
    const [change, code] = line.split(/: (.*)/);
    const pkg = toPackage(`import numpy as np, pandas as pd\n${code}`);
    const warnings = [...findScriptWarnings(pkg), ...findOutputWarnings(pkg, utf8(output))];
    const isSame = output === current.outputs[line];
    return change === "same" ? !isSame || warnings.length > 0 : isSame || !warnings.includes(CHANGES[change as Change]);
  });
  assert.deepEqual(wrong, []);

  const lines = Object.keys(current.outputs);
  assert.deepEqual(Object.keys(sandbox.outputs), lines);
  assert.deepEqual(new Set(lines.map((line) => line.split(":")[0])), new Set(["same", ...Object.keys(CHANGES)]));
  assert.deepEqual(sandbox.versions, { python: PYTHON_VERSION, ...Object.fromEntries(BUILT_IN) });
});

test("only a script that pandas 1.5 can't run gets the backports, so the others keep their packages", () => {
  const choose = (code: string): unknown => runtimeOf("a.py", toPackage(code).files)?.name;

  for (const call of ['to_datetime(a, format="mixed")', "to_datetime(a, format='ISO8601')", 'resample("2QE-JAN")'])
    assert.equal(choose(`import pandas\n${call}`), "python-pandas-backports", call);
  assert.equal(choose('import pandas\nresample("M"); state = "ME"; kind = "mixed"'), "python-pandas");
  assert.equal(choose('save(format="mixed")'), "python");
});

test("an error names the versions if newer ones might not give it", () => {
  const pkg = toPackage("import pandas");
  assert.match(explainScriptError(pkg, "AttributeError: no 'map'") ?? "", /Python 3.11.2, pandas 1.5.3, numpy 1.24.1/);
  assert.equal(explainScriptError(pkg, "ZeroDivisionError: division by zero"), undefined);
  assert.equal(explainScriptError(pkg, "ModuleNotFoundError: No module named 'matplotlib'"), undefined);
  assert.equal(describeVersions(toPackage("print(1)")), "Python 3.11.2");
});
