import assert from "node:assert/strict";
import { test } from "node:test";
import { newestEngine, runPackage } from "@quorate/sandbox/internal";
import { withAbiHelpers } from "../orders/abi/with-abi-helpers.ts";
import { loadProgram } from "./load-program.ts";

/** What the loader's searches of a script's text look for. */
const MENTIONS =
  'process.stdin __dirname require("stream") import.meta.main import.meta.url pandas format="mixed" resample("ME") ' +
  'quorate_abi "./quorate-abi.js" eval(data) :month';

test("a comment or an unrelated string changes no result", async () => {
  for (const [program, source, expected] of [
    ["a.js", `print(process.argv[1]); void '${MENTIONS}' // ${MENTIONS}`, "a.js"],
    ["a.py", `import sys; print(sys.argv, 0.1 + 0.2); '${MENTIONS}' # ${MENTIONS}`, "['a.py'] 0.30000000000000004"],
    ["a.sql", `select 7 as n where '${MENTIONS}' not null; -- ${MENTIONS}`, "n 7"],
  ] as const)
    for (const script of [source, source.replaceAll(MENTIONS, "")]) {
      const result = await runPackage(withAbiHelpers(await loadProgram({ program, files: { [program]: script } })));
      assert.ok(result.kind === "ok", script);
      assert.equal(new TextDecoder().decode(result.output).trim().replace(/\s+/g, " "), expected);
    }
});

test("only code moves a script to the engine with streams", async () => {
  const isMoved = async (script: string): Promise<boolean> => {
    const { manifest } = await loadProgram({ program: "a.js", files: { "a.js": script } });
    return manifest.engine.version !== newestEngine("quickjs").version;
  };

  for (const script of [`\`\${__dirname}/a\``, 'fs["createReadStream"]("a")', 'f("//", require(/* a */ "stream"))'])
    assert.equal(await isMoved(script), true, script);
  for (const script of ['f(["__dirname"])', "/*\nprocess.stdin\n*/", "`\nprocess.stdin`", "f(/createReadStream/)"])
    assert.equal(await isMoved(script), false, script);

  assert.equal(await isMoved('const { stdin, stdout } = process; stdin.on("data", print)'), true);
  assert.equal(await isMoved("const { dirname } = import.meta; print(dirname)"), true);
  assert.equal(await isMoved('const { stdin, stdout } = process; stdout.write("1")'), false);
});
