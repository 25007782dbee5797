import assert from "node:assert/strict";
import { test } from "node:test";
import { utf8 } from "@quorate/core/internal";
import { buildSync } from "esbuild";
import { toPackage } from "../../common/encode-files.ts";
import { packageScript } from "../../jobs/package-script.ts";
import { loadProgram } from "../../load/load-program.ts";
import { scriptPackage } from "../../testing/script-package.ts";
import { hashRules } from "./hash-rules.ts";

const DATA = { "v.json": "", "v.txt": "" };

/** The engine's own modules can be any file. */
const withoutLauncher = (files: Readonly<Record<string, string>>) =>
  toPackage({ manifest: { ...scriptPackage("").manifest, program: "main.js" }, files });

function bundle(script: string): string {
  const stdin = { contents: `exports.a = ${script}` };
  return buildSync({ stdin, bundle: true, write: false, format: "esm", external: ["fs"] }).outputFiles[0]?.text ?? "";
}

/** Scripts, by the files that they could run. */
const SCRIPTS: Readonly<Record<string, Readonly<Record<string, readonly string[]>>>> = {
  "main.js": {
    "": [
      'import fs from "node:fs"\n// Reads from "v.txt"\nprint(fs.readFileSync("v.txt"), import.meta.url)',
      'if (require.main === module) print(require("./v.json"), require("fs").readFileSync("v.txt"))',
      '// We require a quorum, and import votes.\nawait import("./lib.js"); Array.from("v.txt")',
      'print(kind === "import" ? 1 : 2)',
      bundle('require("fs")'),
      "const __require = 1;",
    ],
    "v.json": ['import v from "./v.json" with { type: "json" }', "import(`./v.json`)"],
    "v.txt": [
      'require("./v.txt/a/..")',
      "require(name)",
      bundle("require(name)"),
      "const load = require;",
      'requ\\u0069re("./v.txt")',
    ],
    "v.json v.txt": ['import("./v" + ending)', 'import "./v\\x2ejson"', "eval(text)", "new Function(text)"],
  },
  "main.lua": {
    "": ['require "lib"; dofile("lib.lua"); io.lines("v.txt") -- load votes', 'package.path = "lib/?.lua"'],
    "v.txt": ['dofile "v.txt"', 'loadfile("v.txt")()'],
    "v.json v.txt": ["dofile()", 'load("return " .. text)', 'package.path = "?.txt"'],
  },
  "main.py": {
    "": ['import json\njson.load(open("v.json"))', "ast.literal_eval(text)"],
    "v.json v.txt": ["exec(text)", "eval(input())", "runpy.run_path(name)", "pickle.load(file)"],
  },
  "main.rb": {
    "": ['require "json"\n# load votes\nJSON.load(File.read("v.json"))', 'load "lib.rb"', "load = 3"],
    "v.txt": ['load "v.txt"', 'load("v.txt")'],
    "v.json v.txt": ["load name", "eval text"],
  },
  "main.sql": { "": ["select * from v;"], "v.txt": [".read v.txt"] },
};

for (const [program, groups] of Object.entries(SCRIPTS)) {
  test(`finds the data that ${program} could run, and not what it only reads`, async () => {
    const source = { program, files: { [program]: "", ...DATA } };
    const { manifest, files } = program === "main.js" ? withoutLauncher(source.files) : await loadProgram(source);
    for (const [expected, sources] of Object.entries(groups)) {
      for (const text of sources) {
        const { runnableData } = hashRules({ manifest, files: new Map(files).set(program, utf8(text)) });
        assert.equal(runnableData.join(" "), expected, text);
      }
    }
  });
}

test("finds data that a module or an environment variable loads", async () => {
  const script = withoutLauncher({ "main.js": 'import "./lib.js"', "a.js": "", "lib.js": 'import "./v.txt"', ...DATA });
  const lua = await loadProgram({
    program: "main.lua",
    files: { "main.lua": "", ...DATA },
    env: { LUA_INIT: "@v.txt" },
  });
  for (const pkg of [script, lua]) assert.ok(hashRules(pkg).runnableData.includes("v.txt"));
});

test("with a launcher, only eval can run data", () => {
  const list = (lib: string) =>
    hashRules(toPackage(packageScript({ script: 'import "./lib.js"', files: { "lib.js": lib, ...DATA } })))
      .runnableData;
  assert.deepEqual([list('import "./v.json"; require(name)'), list("eval(text)")], [[], Object.keys(DATA)]);
});
