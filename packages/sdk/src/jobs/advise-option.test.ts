import assert from "node:assert/strict";
import { test } from "node:test";
import { buildManifest } from "@quorate/testkit";
import { SOURCE_SPELLING } from "../load/spelling.ts";
import { adviseOption } from "./advise-option.ts";

function advise(diagnostics: string, program = "a.py", file = "a.csv"): string {
  const manifest = buildManifest({ program, engine: { name: "wasi-p1", version: "1" } });
  return (
    adviseOption({ manifest, files: new Map([[file, new Uint8Array()]]) }, diagnostics, SOURCE_SPELLING.option) ?? ""
  );
}

test("names the option that gives a program what it lacks", () => {
  for (const [diagnostics, option] of [
    ["EOFError: EOF when reading a line", /with stdin\.$/],
    ["usage: a.py [-h] month\na.py: error: the following arguments are required: month", /with args\.$/],
    ["    print(sys.argv[1])\n          ~~~~~~~~^^^\nIndexError: list index out of range", /with args\.$/],
    [
      '    os.environ["RATE"]\n    ~~~~^^^\n  File "<frozen os>", line 7, in __getitem__\nKeyError: \'RATE\'',
      /env: {"RATE"/,
    ],
    ["Tell them apart, remove one, or say twice=add to add up their tickets.\n", /settings: {"twice":"add"}/],
    ["UnicodeDecodeError: 'utf-8' codec can't decode byte 0xe9", /"encoding":"windows-1252"/],
  ] as const)
    assert.match(advise(diagnostics), option);
  assert.match(advise("no such table: pay", "a.sql", "pay.xlsx"), /pay\.xlsx .*"sheet"/);
  assert.match(advise("no such table: prices", "a.sql"), /^Each CSV file that you send with data is a table/);
});

test("names no option for the same errors with another cause", () => {
  for (const diagnostics of ["    rows[1]\nIndexError: list index out of range", "    row['RATE']\nKeyError: 'RATE'"])
    assert.equal(advise(diagnostics, "a.py", "pay.xlsx"), "");
  assert.equal(advise("sqlite3.OperationalError: no such table: prices"), "");
});
