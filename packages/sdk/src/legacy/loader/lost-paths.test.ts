import assert from "node:assert/strict";
import { mkdirSync, mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { dirname, join } from "node:path";
import { type TestContext, test } from "node:test";
import { runPackage } from "@quorate/sandbox";
import { createWarningHooks } from "../../connect/warning-hooks.ts";
import { sizeJob } from "../../jobs/prepare/size-job.ts";
import { loadProgram } from "../../load/load-program.ts";
import { SOURCE_SPELLING } from "../../load/spelling.ts";
import { adviseProject } from "./advise-project.ts";
import { findLostPaths } from "./lost-paths.ts";
import { readFiles } from "./name-files.ts";

const FILES = [
  "scripts/excluded.txt",
  "scripts/settings.py",
  "scripts/helper.js",
  "scripts/helper.rb",
  "scripts/.env",
  "scripts/secrets_store.py",
  "data/x.csv",
  "in/2026/x.csv",
  "y.csv",
  "node_modules/six/index.js",
  ".venv/pyvenv.cfg",
  ".venv/lib/python3.13/site-packages/yaml/__init__.py",
];

function enterProject(t: TestContext): void {
  const [here, folder] = [process.cwd(), mkdtempSync(join(tmpdir(), "quorate-paths-"))];
  process.chdir(folder);
  t.after(() => {
    process.chdir(here);
    rmSync(folder, { recursive: true, force: true });
  });

  for (const name of FILES) {
    mkdirSync(dirname(name), { recursive: true });
    writeFileSync(name, "");
  }
  writeFileSync("config.yaml", "input: in/2026/x.csv");
}

type Call = readonly [program: string, code: string, data: string, ...args: string[]];

/** Skips the interpreters, which take long to load. */
async function warn([program, code, data, ...args]: Call): Promise<string> {
  writeFileSync(program, code);
  const { files, paths, ...names } = readFiles({ program, data: data.split(" ").filter(Boolean) }, SOURCE_SPELLING);
  const { manifest } = await loadProgram({ program: "a.js", files: { "a.js": "1" }, args });
  const layout = { root: process.cwd(), program: names.program, paths, isBundle: false };
  return findLostPaths({ manifest, files }, layout, SOURCE_SPELLING).join();
}

test("warns about a script that leaves the files it looks for", async (t) => {
  enterProject(t);
  for (const call of [
    ["scripts/a.py", 'Path(__file__).parent / "excluded.txt"', "scripts/excluded.txt data"],
    ["scripts/a.py", 'Path(__file__).parent / "excluded.txt"', ""],
    ["scripts/a.py", "Path(__file__).with_name(sys.argv[1])", "scripts"],
    ["scripts/a.py", 'Path(sys.argv[0]).parent.glob("*.txt")', ""],
    ["scripts/a.py", "try: import os, settings\nexcept ImportError: pass", "scripts"],
    ["scripts/a.js", `existsSync(\`\${__dirname}/excluded.txt\`)`, ""],
    ["scripts/a.js", 'new URL("./excluded.txt", import.meta.url)', ""],
    ["scripts/a.js", 'try { require("./helper") } catch {}', "scripts"],
  ] as const) {
    assert.match(await warn(call), /^scripts\/a\.\w+ runs as \/a\..* use the project option/, call.join());
  }
});

test("warns about data that loses a folder which the program mentions", async (t) => {
  enterProject(t);
  for (const call of [
    ["a.py", 'glob("in/2026/*.csv")', "in/2026"],
    ["a.py", 'os.path.join("in", year)', "in/2026"],
    ["a.py", 'open(f"in/{year}/x.csv")', "in/2026"],
    ["a.js", 'readdirSync("data")', "data/x.csv"],
    ["a.js", "", "in/2026/x.csv", "--input=in/2026/x.csv"],
    ["a.py", "", "in/2026/x.csv config.yaml"],
  ] as Call[]) {
    assert.match(await warn(call), /^(in\/2026\S*|data\/x\.csv) arrives as (2026|x\.csv), /, call.join());
  }
});

test("Ruby and Lua get the warning without the option that can't run them", async (t) => {
  enterProject(t);
  for (const call of [
    ["scripts/a.rb", 'require_relative "helper"', "scripts"],
    ["a.lua", 'io.open("in/2026/x.csv")', "in/2026"],
  ] as const) {
    assert.match(await warn(call), /^(?!.*project).*another result/);
  }
});

test("doesn't warn where the program finds the same files", async (t) => {
  enterProject(t);
  for (const call of [
    ["scripts/a.py", 'import csv\nopen("x.csv") # was in/2026/x.csv, beside __file__', "in/2026/x.csv"],
    [
      "scripts/a.py",
      'import settings\nPath(__file__).parent / "excluded.txt"',
      "scripts/excluded.txt scripts/settings.py",
    ],
    ["scripts/a.py", 'print("usage:", sys.argv[0])', "y.csv"],
    ["scripts/a.rb", "main if __FILE__ == $0", "y.csv"],
    ["scripts/a.js", "if (process.argv[1] === fileURLToPath(import.meta.url)) main();", "y.csv"],
    ["a.py", 'Path(__file__).parent.glob("in/2026/*")', "in data/x.csv"],
    ["a.py", 'open("data/x.csv")', "data/x.csv"],
    ["a.py", 'glob("*.csv"); row["data"]; {"data": 1}', "data/x.csv"],
    ["a.py", 'open("x.csv"); print("2026")', "in/2026/x.csv"],
    ["a.py", 'open("in/2026/x.csv")', "in/2026/x.csv=in/2026/x.csv"],
  ] as const) {
    assert.equal(await warn(call), "", call.join());
  }
});

test("a bundle's notes name the module that loses its folder, and ignore npm packages", async (t) => {
  enterProject(t);
  const load = async (heading: string): Promise<string | undefined> => {
    const files = { "a.js": `// ${heading}\nvar list = __dirname + "/excluded.txt";\n// a.ts\nprint(__dirname);` };
    const options = { preview: false, local: { entry: "a.ts" } } as const;
    return (await loadProgram({ program: "a.js", files, data: "y.csv" }, options)).notes?.join();
  };
  assert.match((await load("scripts/list.ts")) ?? "", /^scripts\/list\.ts runs as \/a\.js, [^.]*\. So /);
  assert.equal(await load("node_modules/six/index.js"), undefined);
});

test("names the project option for exactly the errors that it would cure", async (t) => {
  enterProject(t);
  writeFileSync("scripts/a.js", "for (i = 0; i < 1; i++) typo();");
  const pkg = await loadProgram({ program: "scripts/a.js" });

  for (const [error, advice] of [
    ["ModuleNotFoundError: No module named 'settings'", /^settings is in your project/],
    ["ModuleNotFoundError: No module named 'yaml.loader'", /^yaml is installed/],
    ["ImportError: attempted relative import with no known parent package", /relative imports/],
    ["FileNotFoundError: [Errno 44] No such file or directory: '//excluded.txt'", /^excluded\.txt is beside/],
    ["Uncaught Error: ENOENT: no such file or directory, open '/excluded.txt'", /^excluded\.txt is beside/],
    ["Uncaught Error: Cannot find module './helper': bundle it", /helper is in your project/],
    ['Uncaught Error: There is no module "six" in the package.', /^six is installed/],
    ["Uncaught ReferenceError: 'i' is not defined", /strict mode/],
    ["Uncaught ReferenceError: 'typo' is not defined", /^$/],
    ["ModuleNotFoundError: No module named 'toml'", /^$/],
    ["ModuleNotFoundError: No module named 'secrets_store'", /^$/],
    ["No such file or directory: '/.env'", /^$/],
    ["No such file or directory: 'nowhere.txt'", /^$/],
  ] as const) {
    assert.match(adviseProject(pkg, error) ?? "", advice, error);
  }

  const failing = sizeJob({ run: runPackage }, pkg, { hooks: createWarningHooks(() => {}) }, {});
  await assert.rejects(failing, { code: "PREVIEW_FAILED", message: /use the project option/ });
});
