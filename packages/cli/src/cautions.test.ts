import assert from "node:assert/strict";
import { test } from "node:test";
import { cautionsOf } from "@quorate/runtimes";
import { packageFromFiles } from "./job-files.ts";

test("who uses numpy without a word of its 64 bits hears that whole numbers have 32", () => {
  const cautions = (script: string): number =>
    cautionsOf(packageFromFiles("analysis.py", { runtime: "wasi" }, new TextEncoder().encode(script))).length;
  assert.equal(cautions("import numpy as np\nprint(np.arange(3) * 10**9)\n"), 1);
  assert.equal(cautions('import numpy as np\nprint(np.arange(3, dtype="int64") * 10**9)\n'), 0);
  assert.equal(cautions("import pandas\n"), 0);
});
