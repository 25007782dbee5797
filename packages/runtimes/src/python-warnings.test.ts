import assert from "node:assert/strict";
import { test } from "node:test";
import { utf8 } from "@quorate/core/internal";
import { newestEngine } from "@quorate/sandbox/internal";
import { chooseRuntime, findScriptWarnings, interpretedBy, type Runtime } from "./internal.ts";
import { toHeader } from "./testing/python-package.ts";

const limits = { fuel: 1, memoryBytes: 2 ** 28, outputBytes: 1, wallTimeMs: 1 };

/** The web app asks before it adds the interpreter, and the command line after. */
function warnings(script: string, data: Record<string, string> = {}, env: Record<string, string> = {}): string {
  const files = new Map(Object.entries({ "a.py": script, ...data }).map(([name, text]) => [name, utf8(text)]));
  const manifest = { version: 1, engine: newestEngine("wasi-p1"), program: "a.py", args: [], env, limits } as const;
  const runtime = { ...(chooseRuntime("a.py", files) as Runtime), contents: new Map() };
  const found = findScriptWarnings({ manifest, files });
  assert.deepEqual(findScriptWarnings(interpretedBy(runtime, { manifest, files })), found);
  return found.join("\n");
}

test("warns only about what a script or its modules use", () => {
  assert.equal(warnings("import numpy, pandas  # sys.maxsize", { "notes.txt": "sys.maxsize" }), "");
  assert.match(warnings("import helper", { "helper.py": "import matplotlib" }), /can't run here/);
});

test("tells a script that plots how to get a chart", () => {
  for (const script of ["import matplotlib.pyplot as plt", "import pandas\ntotals.plot.bar()"])
    assert.match(warnings(script), /CSV file.*"chart"/);
});

test("compares a PEP 723 header with Python's version", () => {
  const check = (specifier: string): string => warnings(toHeader(`requires-python = "${specifier}"`));

  for (const met of [">=3.9", "==3.11.*", "~=3.10", ">3.11, <4", "!=3.12.*", "<=3.11.2", ">3.11.2"])
    assert.equal(check(met), "");
  for (const unmet of ["==3.11", "~=3.10.0", ">=3,<3.11", "!=3.*"])
    assert.match(check(unmet), /it starts with Python 3\.11\.2/, unmet);
  for (const unmet of [">=3.14", ">3.13.5"]) assert.match(check(unmet), /it starts with Python 3\.13\.5/, unmet);
  assert.match(check("new"), /can't be read/);
});

test("warns that a header is ignored if it's unclosed or has an empty line", () => {
  const opening = '# /// script\r\n# requires-python = ">=3.13"\r\n';
  for (const rest of ["print(1)", "\r\n# ///\r\nprint(1)"]) assert.match(warnings(opening + rest), /header is ignored/);
  assert.equal(warnings(`${opening}# ///\r\nprint(1)`), "");
});

test("compares a header's dependencies with the built-in packages and the wheels", () => {
  const wheels = { "wheels/et_xmlfile-2.0.0-py3-none-any.whl": "" };
  const check = (list: string): string => warnings(toHeader(`dependencies = [\n${list}, # "x"\n]`), wheels);

  assert.equal(check(`"pandas[excel]<2", 'Et.XmlFile (>=2)', "tomli; python_version < '3.11'"`), "");
  assert.match(check('"pandas==2.*"'), /asks for pandas ==2\.\*, but it starts with pandas 3\.1\.2/);
  assert.match(check('"et-xmlfile<2"'), /starts with et-xmlfile 2\.0\.0/);
  assert.match(check(`"scipy; sys_platform != 'win32'"`), /scipy, which providers don't have/);
  assert.match(check("rich"), /dependencies can't be read/);
  assert.equal(warnings(toHeader('[tool.other]\ndependencies = ["rich"]')), "");
});

test("warns that a numpy or pandas wheel isn't used", () => {
  assert.match(warnings("import pandas", { "pandas-2.3.0-cp311.whl": "" }), /pandas-2.3.0-cp311.whl isn't used/);
  assert.doesNotMatch(warnings("import pandas", { "pandas_flavor-1-py3-none-any.whl": "" }), /isn't used/);
});

test("warns that sys.maxsize is small, except in the current Python", () => {
  assert.equal(warnings(`${toHeader('requires-python = ">=3.13"')}best = sys.maxsize`), "");
  assert.match(warnings("import sys\nbest = sys.maxsize"), /only 2,147,483,647/);
  assert.match(warnings("from sys import argv, maxsize"), /only 2,147,483,647/);
  assert.equal(warnings("import functools\nfunctools.lru_cache(maxsize=2)"), "");
});

test("warns that SQLite ignores TZ", () => {
  const script = `import sqlite3\nquery = "select datetime(0, 'unixepoch', 'localtime')"`;
  assert.match(warnings(script, {}, { TZ: "Asia/Tokyo" }), /ignores TZ/);
  assert.equal(warnings(script), "");
});
