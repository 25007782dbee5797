import assert from "node:assert/strict";
import { test } from "node:test";
import { toHeader } from "../testing/python-package.ts";
import { choosePython } from "./choose-python.ts";

const choose = (source: string, runtime?: string): string =>
  choosePython({ source, hasPandas: true, runtime, spellOption: (name, value) => `--${name} ${value}` });

test("a script gets Python 3.13, unless only 3.11 meets its header", () => {
  assert.equal(choose("print(1)"), "python-3.13");

  for (const range of [">=3.9", "==3.13.*", "~=3.10", ">3.11, <4", "!=3.12.*", ">3.11.2"])
    assert.equal(choose(toHeader(`requires-python = "${range}"`)), "python-3.13", range);
  for (const range of ["<3.12", "==3.11.*", "<=3.11.2"])
    assert.equal(choose(toHeader(`requires-python = "${range}"`)), "python-3.11", range);

  for (const [toml, expected] of [
    ['dependencies = ["pandas", "rich==1"]', "python-3.13"],
    ['dependencies = [\n"Pandas[excel] (<2)", # "x"\n]', "python-3.11"],
    [`dependencies = ["numpy<1; sys_platform == 'win32'"]`, "python-3.13"],
    ['[tool.other]\ndependencies = ["pandas<2"]', "python-3.13"],
  ] as const)
    assert.equal(choose(toHeader(toml)), expected, toml);
});

test("a header that neither version meets, or that is malformed, stops until the runtime overrides it", () => {
  for (const [source, cause] of [
    [toHeader('dependencies = ["pandas==2.2.3"]'), /asks for pandas ==2\.2\.3/],
    [toHeader('requires-python = "==3.12.*"'), /asks for Python ==3\.12/],
    [toHeader('requires-python = ">=3.13"\ndependencies = ["pandas<2"]'), /pandas <2.*Python >=3\.13/],
    [toHeader('requires-python = "new"'), /Python new can't be read/],
    [toHeader("dependencies = [rich]"), /dependencies can't be read/],
    ['# /// script\n# requires-python = "<3.12"\n\n# ///\n', /isn't closed/],
  ] as const) {
    assert.throws(() => choose(source), { code: "USAGE_RUNTIME", message: cause });
    assert.throws(() => choose(source, "python"), { message: /--runtime python-3\.13 .* --runtime python-3\.11 / });
    for (const runtime of ["python-3.11", "python-3.13"]) assert.equal(choose(source, runtime), runtime);
  }
});
