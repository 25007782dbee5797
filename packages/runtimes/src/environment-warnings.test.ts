import assert from "node:assert/strict";
import { test } from "node:test";
import { utf8 } from "@quorate/core/internal";
import { newestEngine } from "@quorate/sandbox/internal";
import { findScriptWarnings, interpretedBy, runtimeOf } from "./internal.ts";

const limits = { fuel: 1, memoryBytes: 2 ** 28, outputBytes: 1, wallTimeMs: 1 };

/** The web app asks before it adds the interpreter, and the command line after. */
function warnings(program: string, script: string, data: string[] = [], env: Record<string, string> = {}): string {
  const files = new Map([[program, utf8(script)], ...data.map((name) => [name, utf8("")] as const)]);
  const runtime = runtimeOf(program, files);
  const engine = newestEngine(runtime === undefined ? "quickjs" : "wasi-p1");
  const pkg = { manifest: { version: 1, engine, program, args: [], env, limits }, files } as const;
  const found = findScriptWarnings(pkg);
  if (runtime !== undefined)
    assert.deepEqual(findScriptWarnings(interpretedBy({ ...runtime, contents: new Map() }, pkg)), found);
  return found.join("\n");
}

test("warns when a script uses a folder named data that wasn't sent", () => {
  for (const [program, script] of [
    ["a.py", 'os.makedirs("data", exist_ok=True)'],
    ["a.py", "glob.glob('./data/*.csv')"],
    ["a.py", 'Path(__file__).parent / "data"'],
    ["a.py", 'os.path.join(os.path.dirname(__file__), "data")'],
    ["a.py", 'DATA_DIR = "data"'],
    ["a.rb", 'FileUtils.mkdir_p "data"'],
    ["a.lua", 'io.open("data/a.csv", "w")'],
    ["a.js", 'fs.mkdirSync("data")'],
  ] as const) {
    assert.match(warnings(program, script, ["a.csv"]), /^No folder named data was sent/, script);
    assert.equal(warnings(program, script, ["data/a.csv"]), "", script);
  }
  for (const script of ['reply["data"]', 'reply.get("data")', 'open("/data/a.csv")', 'open("metadata/a.csv")'])
    assert.equal(warnings("a.py", script), "", script);
});

test("warns of folders that lose or hide files", () => {
  assert.match(warnings("a.py", 'open("tmp/sums.csv", "w")'), /don't come back/);
  assert.equal(warnings("a.py", 'open("/tmp/sums.csv", "w")'), "");
  assert.match(warnings("a.py", 'glob.glob("../input/*.csv")', ["input/a.csv"]), /nothing above/);
  const fromScript = 'os.path.join(os.path.dirname(__file__), "..", "input")';
  assert.match(warnings("a.py", fromScript), /nothing above/);
  assert.equal(warnings("src/a.py", fromScript), "");
  assert.equal(warnings("a.py", 'os.chdir("input"); open("../a.csv")'), "");
  assert.match(warnings("a.rb", "", ["usr/a.csv"]), /hides your folder usr/);
  assert.equal(warnings("a.py", "", ["usr/a.csv"]), "");
});

test("warns when a script asks for today's date or a file's time", () => {
  for (const [program, script] of [
    ["a.py", "date.today()"],
    ["a.py", 'time.strftime("%F")'],
    ["a.rb", "Date.today"],
    ["a.lua", 'os.date("%Y")'],
    ["a.sql", "SELECT julianday('now') - julianday(born)"],
    ["a.js", "new Date().getFullYear()"],
  ] as const)
    assert.match(warnings(program, script), /1 January 2000/, script);
  assert.equal(warnings("a.py", 'time.perf_counter(); time.strftime("%F", moment)'), "");
  assert.equal(warnings("a.lua", 'os.date("%Y", moment)'), "");
  assert.match(warnings("a.py", "max(names, key=os.path.getmtime)"), /no real times/);
});

test("warns where TZ or a locale has no effect", () => {
  for (const program of ["a.rb", "a.lua", "a.sql"]) {
    assert.match(warnings(program, "", [], { TZ: "Asia/Tokyo" }), /always UTC/, program);
    assert.equal(warnings(program, "", [], { TZ: "UTC" }), "", program);
  }
  assert.match(warnings("a.rb", 'ENV["TZ"] = "Asia/Tokyo"'), /always UTC/);
  for (const program of ["a.py", "a.js", "a.mjs"]) assert.equal(warnings(program, "", [], { TZ: "Asia/Tokyo" }), "");
  assert.match(warnings("a.lua", 'os.setlocale("de_DE.UTF-8")'), /stay as in the C locale/);
  assert.equal(warnings("a.lua", 'os.setlocale("C")'), "");
});
