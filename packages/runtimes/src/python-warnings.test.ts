import assert from "node:assert/strict";
import { test } from "node:test";
import { utf8 } from "@quorate/core";
import { newestEngine } from "@quorate/sandbox";
import { findScriptWarnings, interpretedBy, type Runtime, runtimeOf } from "./index.ts";

const limits = { fuel: 1, memoryBytes: 2 ** 28, outputBytes: 1, wallTimeMs: 1 };

/** The web app asks before it adds the interpreter, and the command line after. */
function warnings(script: string, data: Record<string, string> = {}, env: Record<string, string> = {}): string {
  const files = new Map(Object.entries({ "a.py": script, ...data }).map(([name, text]) => [name, utf8(text)]));
  const manifest = { version: 1, engine: newestEngine("wasi-p1"), program: "a.py", args: [], env, limits } as const;
  const runtime = { ...(runtimeOf("a.py", files) as Runtime), contents: new Map() };
  const found = findScriptWarnings({ manifest, files });
  assert.deepEqual(findScriptWarnings(interpretedBy(runtime, { manifest, files })), found);
  return found.join("\n");
}

test("warns of 32-bit integers whenever numpy is loaded", () => {
  for (const script of ["import numpy", "import pandas as pd", 'import numpy as np; np.ones(1, dtype="int64")'])
    assert.match(warnings(script), /^numpy's default integer has 32 bits/, script);
  assert.match(warnings("import helper", { "helper.py": "from pandas import Series" }), /32 bits/);
  assert.equal(warnings("import csv", { "notes.txt": "pandas" }), "");
});

test("warns that a numpy or pandas wheel isn't used", () => {
  assert.match(warnings("import pandas", { "pandas-2.3.0-cp311.whl": "" }), /pandas-2.3.0-cp311.whl isn't used/);
  assert.doesNotMatch(warnings("import pandas", { "pandas_flavor-1-py3-none-any.whl": "" }), /isn't used/);
});

test("warns that sys.maxsize is small", () => {
  assert.match(warnings("import sys\nbest = sys.maxsize"), /only 2,147,483,647/);
  assert.match(warnings("from sys import argv, maxsize"), /only 2,147,483,647/);
  assert.equal(warnings("import functools\nfunctools.lru_cache(maxsize=2)"), "");
});

test("warns that SQLite ignores TZ", () => {
  const script = `import sqlite3\nquery = "select datetime(0, 'unixepoch', 'localtime')"`;
  assert.match(warnings(script, {}, { TZ: "Asia/Tokyo" }), /ignores TZ/);
  assert.equal(warnings(script), "");
});
