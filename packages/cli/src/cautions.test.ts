import assert from "node:assert/strict";
import { test } from "node:test";
import { cautionsOf } from "@quorate/runtimes";
import { packageFromFiles, unsetValues } from "./job-files.ts";

test("who uses numpy without a word of its 64 bits hears that whole numbers have 32", () => {
  const cautions = (script: string): number =>
    cautionsOf(packageFromFiles("analysis.py", { runtime: "wasi" }, new TextEncoder().encode(script))).length;
  assert.equal(cautions("import numpy as np\nprint(np.arange(3) * 10**9)\n"), 1);
  assert.equal(cautions('import numpy as np\nprint(np.arange(3, dtype="int64") * 10**9)\n'), 0);
  assert.equal(cautions("import pandas\n"), 0);
});

test("a value that an SQL script uses and doesn't get is named", () => {
  const script = "-- :note\n.print :shown\nSELECT '12:30', \"a:b\" FROM t WHERE n > :min AND n < :max AND m > :min;";
  const { manifest, files } = packageFromFiles("r.sql", { runtime: "wasi" }, new TextEncoder().encode(script));
  const unset = (...values: string[]) =>
    unsetValues({ manifest: { ...manifest, program: "sqlite-3.40.1.wasm", args: ["r.sql", ...values] }, files });
  assert.deepEqual(unset("max=9"), [":min has no value, so SQL takes it for NULL. Add --arg min=VALUE."]);
  assert.deepEqual(unset("max=9", "min=1"), []);
});
