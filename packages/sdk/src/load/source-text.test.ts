import assert from "node:assert/strict";
import { test } from "node:test";
import { utf8 } from "@quorate/core/internal";
import { newestEngine, runPackage, withRequiredEngine } from "@quorate/sandbox/internal";
import { buildManifest } from "@quorate/testkit";
import { withAbiHelpers } from "../orders/abi/with-abi-helpers.ts";
import { loadProgram } from "./load-program.ts";

/** What the loader's searches of a script's text look for. */
const MENTIONS =
  'process.stdin __dirname require("stream") import.meta.main import.meta.url pandas format="mixed" resample("ME") ' +
  'quorate_abi "./quorate-abi.js" eval(data) :month';

test("a comment or an unrelated string changes no result", async () => {
  for (const [program, source, expected] of [
    ["a.js", `print(process.argv[1]); void '${MENTIONS}' // ${MENTIONS}`, "/project/a.js"],
    ["a.py", `import sys; print(sys.argv, 0.1 + 0.2); '${MENTIONS}' # ${MENTIONS}`, "['a.py'] 0.30000000000000004"],
    ["a.sql", `select 7 as n where '${MENTIONS}' not null; -- ${MENTIONS}`, "n 7"],
  ] as const)
    for (const script of [source, source.replaceAll(MENTIONS, "")]) {
      const result = await runPackage(withAbiHelpers(await loadProgram({ program, files: { [program]: script } })));
      assert.ok(result.kind === "ok", script);
      assert.equal(new TextDecoder().decode(result.output).trim().replace(/\s+/g, " "), expected);
    }
});

test("only code moves a published program to the engine with streams", () => {
  const manifest = buildManifest({ engine: newestEngine("quickjs"), program: "a.js" });
  const isMoved = (script: string): boolean =>
    withRequiredEngine({ manifest, files: new Map([["a.js", utf8(script)]]) }).manifest.engine !== manifest.engine;

  for (const script of [`\`\${__dirname}/a\``, 'fs["createReadStream"]("a")', 'f("//", require(/* a */ "stream"))'])
    assert.equal(isMoved(script), true, script);
  for (const script of ['f(["__dirname"])', "/*\nprocess.stdin\n*/", "`\nprocess.stdin`", "f(/createReadStream/)"])
    assert.equal(isMoved(script), false, script);

  assert.equal(isMoved('const { stdin, stdout } = process; stdin.on("data", print)'), true);
  assert.equal(isMoved("const { dirname } = import.meta; print(dirname)"), true);
  assert.equal(isMoved('const { stdin, stdout } = process; stdout.write("1")'), false);
});
