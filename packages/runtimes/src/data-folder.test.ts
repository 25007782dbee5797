import assert from "node:assert/strict";
import { test } from "node:test";
import { readProgramResult, utf8 } from "@quorate/core/internal";
import { newestEngine, runPackage } from "@quorate/sandbox/internal";
import { interpretedBy, loadRuntime, runtimeOf } from "./internal.ts";

const limits = { fuel: 20_000_000_000, memoryBytes: 2 ** 28, outputBytes: 2 ** 20, wallTimeMs: 60_000 };
const inFolder = { "data/a.txt": "1", "data/2026/b.txt": "2", "data/data/a.txt": "3", "a.txt": "4", "root.txt": "5" };

/** Runs a script, and returns what it printed and the names of the files it wrote. */
async function run(program: string, script: string, data: Readonly<Record<string, string>>, version?: string) {
  const files = new Map(Object.entries({ [program]: script, ...data }).map(([name, text]) => [name, utf8(text)]));
  const runtime = runtimeOf(program, files);
  const newest = newestEngine(runtime === undefined ? "quickjs" : "wasi-p1");
  const engine = { ...newest, version: version ?? newest.version };
  const pkg = { manifest: { version: 1, engine, program, args: [], env: {}, limits }, files } as const;
  const result = await runPackage(runtime === undefined ? pkg : interpretedBy(await loadRuntime(runtime.name), pkg));
  assert.ok(result.kind === "ok", JSON.stringify(result));
  const { output, files: written } = readProgramResult(result.output);
  return [new TextDecoder().decode(output).trim(), ...written.keys()];
}

/** Scripts that print the files at `paths`, or `-` for a missing one, and then write `out`. */
const readers: Readonly<Record<string, (paths: string, out: string) => string>> = {
  "main.py": (paths, out) => `import os
print("".join(open(p).read() if os.path.exists(p) else "-" for p in [${paths}]))
open("${out}", "w").write("x")`,
  "main.rb": (paths, out) => `puts [${paths}].map { File.exist?(_1) ? File.read(_1) : "-" }.join
File.write("${out}", "x")`,
  "main.lua": (paths, out) => `for _, p in ipairs({${paths}}) do
  local file = io.open(p)
  io.write(file and file:read("a") or "-")
end
io.open("${out}", "w"):write("x"):close()`,
  "main.js": (paths, out) => `const fs = require("fs");
print([${paths}].map((p) => (fs.existsSync(p) ? fs.readFileSync(p, "utf8") : "-")).join(""));
fs.writeFileSync("${out}", "x");`,
};

for (const [program, reader] of Object.entries(readers)) {
  test(`${program} sees a folder named data like any other`, async () => {
    const paths = '"data/a.txt", "/data/2026/b.txt", "./data/data/a.txt", "data/../a.txt", "data/root.txt"';
    assert.deepEqual(await run(program, reader(paths, "data/new.txt"), inFolder), ["1234-", "data/new.txt"]);
  });

  test(`${program} reads a file named data`, async () => {
    assert.deepEqual(await run(program, reader('"data"', "new.txt"), { data: "7" }), ["7", "new.txt"]);
  });

  test(`${program} finds the package's root at /data when there is no such folder`, async () => {
    const script = reader('"/data/a.txt"', "/data/new.txt");
    assert.deepEqual(await run(program, script, { "a.txt": "4" }), ["4", "new.txt"]);
  });
}

test("listings of a folder named data have its own files", async () => {
  const python = 'import glob; print(*sorted(glob.glob("data/**/*.txt", recursive=True)))';
  const all = ["data/2026/b.txt data/a.txt data/data/a.txt"];
  assert.deepEqual(await run("main.py", python, inFolder), all);
  assert.deepEqual(await run("main.rb", 'puts Dir["data/**/*.txt"].sort.join(" ")', inFolder), all);
  const script = 'const fs = require("fs"); print(...fs.readdirSync("data"), ...fs.readdirSync("data/2026"))';
  assert.deepEqual(await run("main.js", script, inFolder), ["2026 a.txt data b.txt"]);
});

test("SQL reads a table from a folder named data", async () => {
  const files = { "data/sales.csv": "amount\n120\n80\n" };
  assert.deepEqual(await run("main.sql", 'SELECT sum(amount) AS total FROM "data/sales";', files), ["total\n200"]);
});

test("released engines keep the alias, so providers still agree on their jobs", async () => {
  const lua = readers["main.lua"]?.('"data/a.txt", "data/root.txt"', "data/new.txt") ?? "";
  assert.deepEqual(await run("main.lua", lua, inFolder, "1.2.0"), ["45", "new.txt"]);
  const script = readers["main.js"]?.('"data/a.txt", "data/root.txt"', "data/new.txt") ?? "";
  assert.deepEqual(await run("main.js", script, inFolder, "0.32.0+6"), ["15", "new.txt"]);
});

test("a script that finds out/ and writes there sees those files when it walks the tree", async () => {
  const script = `import glob, os
os.makedirs("out/2026")
open("out/2026/a.csv", "w").close()
print(glob.glob("**/*.csv", recursive=True))`;
  assert.deepEqual(await run("main.py", script, {}), ["['out/2026/a.csv']", "out/2026/a.csv"]);
  assert.deepEqual(await run("main.py", script, {}, "1.2.0"), ["[]", "out/2026/a.csv"]);
});

test("devices work next to a folder named dev", async () => {
  const script = `io.open("/dev/null", "w"):write("x"):close()
io.open("/dev/stdout", "w"):write(io.open("/dev/null"):read("a"), io.open("dev/a.txt"):read("a")):close()`;
  assert.deepEqual(await run("main.lua", script, { "dev/a.txt": "1" }), ["1"]);
  assert.deepEqual(await run("main.lua", script, { "dev/a.txt": "1" }, "1.2.0"), ["", "dev/null", "dev/stdout"]);
});
