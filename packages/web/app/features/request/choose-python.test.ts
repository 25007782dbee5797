import assert from "node:assert/strict";
import { test } from "node:test";
import { fromUtf8, utf8 } from "@quorate/core/internal";
import { describeVersions } from "@quorate/runtimes/internal";
import { newestEngine, runPackage } from "@quorate/sandbox/internal";
import { renameFiles } from "@quorate/sdk/internal";
import { interpreted } from "../../workers/interpreted.ts";
import { previewNames, previewVersions, withPython } from "./choose-python.ts";
import type { Parts } from "./draft.ts";

const limits = { fuel: 10 ** 10, memoryBytes: 2 ** 28, outputBytes: 1_024, wallTimeMs: 60_000 };
const READ = 'import glob\nprint(sum(int(open(path).read()) for path in glob.glob("* *")))';

test("the form's job gets the Python and the file names that its script works with", async () => {
  for (const [start, versions] of [
    ["type Row = str", "Python 3.13.5"],
    ['# /// script\n# requires-python = "==3.12.*"\n# ///\nimport xdrlib', "Python 3.11.2"],
  ]) {
    const parts: Parts = {
      manifest: { version: 1, engine: newestEngine("wasi-p1"), program: "a.py", args: [], env: {}, limits },
      files: new Map().set("a.py", utf8(`${start}\n${READ}`)).set("b_c.txt", utf8("7")),
    };
    const run = async (pkg: Parts) => runPackage(await interpreted(pkg));

    const found = await previewNames(parts, new Map([["b_c.txt", "b c.txt"]]), run, undefined);
    const named = renameFiles(parts, found.choice.kept);
    const { result, choice } = await previewVersions(named, found.runOnce, false);

    assert.equal(describeVersions(withPython(named, choice)), versions);
    assert.equal(result.kind === "ok" && fromUtf8(result.output), "7\n");
    assert.equal(await found.runOnce(withPython(named, choice)), result);
  }
});
