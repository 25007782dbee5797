import assert from "node:assert/strict";
import { test } from "node:test";
import { withRequiredEngine } from "../../required-engine.ts";
import { quickjsPackage } from "../../testing/build.ts";
import { assertSameAsNode, bundleScript, runScript } from "../../testing/compare-with-node.ts";
import { EXTENDED_ENGINES } from "../engines.ts";

const { version } = EXTENDED_ENGINES.quickjs;
const files = { "May sales.csv": '\ufeffcity,sum\r\nŁódź,1\r\n\r\n"a,\nb",2\rlast,3' };

test("file streams, readline and csv-parser work as in Node, wherever a chunk ends", async () => {
  const script = `
    const fs = require("node:fs"), readline = require("node:readline"), csv = require("csv-parser");
    const { Readable, Transform } = require("node:stream"), { pipeline } = require("node:stream/promises");
    const show = (value) => process.stdout.write(JSON.stringify(value) + "\\n");
    const open = (options) => fs.createReadStream(__dirname + "/May sales.csv", options);
    (async () => {
      for (const highWaterMark of [1, 5, 100]) {
        for await (const line of readline.createInterface({ input: open({ highWaterMark }), crlfDelay: Infinity })) show(line);
        await new Promise((done) => open({ highWaterMark }).pipe(csv()).on("data", show).on("end", done));
        show(await open({ highWaterMark, encoding: "utf8", start: 3, end: 19 }).toArray());
      }

      const asking = readline.createInterface(open(), process.stdout);
      asking.question("Header? ", show);
      await new Promise((done) => asking.on("line", show).on("close", done));

      const upper = new Transform({ transform: (chunk, _, done) => done(null, String(chunk).toUpperCase()) });
      await pipeline(open(), upper, fs.createWriteStream("out.txt"));
      await pipeline(Readable.from(["é", "\\n"]), fs.createWriteStream("out.txt", { flags: "a" }));
      await pipeline(fs.createReadStream("none"), csv()).catch(({ code }) => show(code));
      await pipeline(open(), fs.createWriteStream("out.txt", { flags: "wx" })).catch(({ code }) => show(code));
      show(await process.stdin.toArray());
      await pipeline(fs.createReadStream("out.txt"), process.stdout);
    })();`;
  await assertSameAsNode(bundleScript(script), { version, files });
});

test("modules know their own path", async () => {
  const script = `
    import { fileURLToPath, pathToFileURL } from "node:url";
    import other from "./lib/other.js";
    print(fileURLToPath(import.meta.url) === __filename, pathToFileURL(process.argv[1]).href === import.meta.url);
    print(__dirname, other, fileURLToPath(pathToFileURL("a b#%.csv")));`;
  const output = await runScript(script, { version, files: { "lib/other.js": "export default import.meta.dirname" } });
  assert.equal(output, "true true\n/ /lib /a b#%.csv\n");
});

test("every name that can be imported from the added modules exists", async () => {
  const names = ["fs", "readline", "readline/promises", "stream", "stream/promises", "string_decoder", "url"];
  const source = `for (const name of ${JSON.stringify(names)})
    for (const [key, value] of Object.entries(await import(name))) if (value === undefined) print(name, key);`;
  assert.equal(await runScript(source, { version }), "");
});

test("a script keeps its random numbers on the extended engine, and the default one gains nothing", async () => {
  assert.equal(await runScript("print(Math.random())", { version }), await runScript("print(Math.random())"));
  assert.equal(await runScript('print(typeof __dirname, require("fs").createReadStream)'), "undefined undefined\n");
});

test("only a package that needs the extended engine gets it", () => {
  const isMoved = (source: string, data = {}): boolean =>
    withRequiredEngine(quickjsPackage(source, { files: data })).manifest.engine.version === version;

  for (const source of ["__dirname", '__require("stream")', "import a from 'node:readline'", "import.meta.url"])
    assert.ok(isMoved(source), source);
  assert.ok(isMoved("1", files));
  assert.ok(isMoved("1", { "lib.js": "fs.createReadStream(name)" }));
  assert.ok(!isMoved('// __dirname\nprint("stream")', { "lib.js": "__dirname", "notes.txt": "process.stdin" }));
});
