import assert from "node:assert/strict";
import { test } from "node:test";
import { fromUtf8, utf8 } from "@quorate/core/internal";
import { runPackage } from "@quorate/sandbox";
import { chooseRuntime, explainScriptError, languages, runtimeOf } from "./internal.ts";
import { PYTHONS } from "./python/versions.ts";
import { loadScript, packageScript, toHeader } from "./testing/python-package.ts";

const choose = (script: string, name?: string): string | undefined =>
  chooseRuntime("a.py", packageScript(script).files, name)?.name;

const OLDER = toHeader('requires-python = "<3.12"');

test("a script gets Python 3.13, with pandas if it mentions it, and a header that isn't met stops", () => {
  assert.deepEqual([choose(""), choose("import pandas")], ["python-3.13", "python-3.13-pandas"]);
  assert.throws(() => choose(toHeader('dependencies = ["pandas==2.2.3"]')), { code: "USAGE_RUNTIME" });
});

test("a name with a version overrides the header, and one without only names the language", () => {
  assert.equal(choose("", "python-3.11"), "python");
  assert.equal(choose(`${OLDER}import numpy`, "python-3.13"), "python-3.13-pandas");
  assert.equal(choose("", "python-3.13-pandas"), "python-3.13-pandas");
  assert.equal(choose("", "python-3.12"), undefined);

  for (const name of ["python", "python-pandas"])
    assert.deepEqual([choose("", name), choose(OLDER, name)], ["python-3.13", "python"]);
});

test("only the header of a main Python script counts", () => {
  const files = new Map(["helper.py", "a.rb", "report"].map((name) => [name, utf8(OLDER)])).set("a.py", utf8(""));

  assert.equal(chooseRuntime("a.py", files)?.name, "python-3.13");
  assert.equal(chooseRuntime("a.rb", files)?.name, "ruby");
  assert.equal(chooseRuntime("report", files, "python")?.name, "python");
});

test("runtimeOf and languages give what they gave in the releases", () => {
  assert.equal(runtimeOf("a.py", packageScript("import pandas").files)?.name, "python-pandas");
  assert.equal(languages.map(({ name }) => name).join(), "lua,python,ruby,sqlite");
});

test("only a script that pandas 1.5 can't run gets the backports, so the others keep their packages", () => {
  for (const call of ['to_datetime(a, format="mixed")', "to_datetime(a, format='ISO8601')", 'resample("2QE-JAN")'])
    assert.equal(choose(`${OLDER}import pandas\n${call}`), "python-pandas-backports", call);
  assert.equal(choose('import pandas\nresample("M"); state = "ME"; kind = "mixed"', "python-3.11"), "python-pandas");
  assert.equal(choose('save(format="mixed")', "python-3.11"), "python");
});

test("an error names the versions if others might not give it", () => {
  const pkg = packageScript("import pandas");
  assert.match(explainScriptError(pkg, "AttributeError: no 'map'") ?? "", /Python 3.11.2, pandas 1.5.3, numpy 1.24.1/);
  assert.equal(explainScriptError(pkg, "ZeroDivisionError: division by zero"), undefined);
  assert.match(explainScriptError(pkg, "ImportError: matplotlib is required") ?? "", /CSV file.*"chart"/);
});

for (const { name, version, libraries } of PYTHONS)
  test(`${name} has the versions that headers are compared with`, async () => {
    const modules = [...libraries.keys()].map((library) => library.replace("python-", ""));
    const script = `import sys, ${modules}\nprint(sys.version.split()[0], *(each.__version__ for each in (${modules})))`;

    const result = await runPackage(await loadScript(script, name));
    assert.ok(result.kind === "ok", JSON.stringify(result));
    assert.deepEqual(fromUtf8(result.output).trim().split(" "), [version, ...libraries.values()]);
  });
