import assert from "node:assert/strict";
import { test } from "node:test";
import { utf8 } from "@quorate/core/internal";
import { buildManifest } from "@quorate/testkit";
import { loadProgram } from "../../load/load-program.ts";
import { isSameWork } from "./same-work.ts";

test("a bundle is the same work as its project, unless the arguments or the data differ", async () => {
  const manifest = buildManifest({
    engine: { name: "quickjs", version: "0.32.0+9" },
    program: "my_sum.js",
    args: ["1"],
  });
  const files = { "my_sum.js": "bundled", "a.csv": "2", "passphrase.txt": "3" };
  const paid = { manifest, files: new Map(Object.entries(files).map(([name, text]) => [name, utf8(text)])) };

  const isSame = async (program: string, args: string[], data: string) => {
    const given = { [program]: 'import "../b.ts"', "b.ts": "", "in/a.csv": data };
    return isSameWork(paid, await loadProgram({ program, args, files: given, localFiles: false }));
  };
  assert.equal(await isSame("src/my sum.ts", ["1"], "2"), true);
  assert.equal(await isSame("src/other.ts", ["1"], "2"), undefined);
  assert.equal(await isSame("src/my sum.ts", ["2"], "2"), false);
  assert.equal(await isSame("src/my sum.ts", ["1"], "4"), false);
});
