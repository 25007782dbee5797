// Through a preview, as every front end makes one.
import assert from "node:assert/strict";
import fs, { writeFileSync } from "node:fs";
import { syncBuiltinESMExports } from "node:module";
import { resolve } from "node:path";
import { test } from "node:test";
import { fromUtf8, type Package, readProgramResult, utf8 } from "@quorate/core/internal";
import { runPackage } from "@quorate/sandbox";
import { encodeName } from "@quorate/sandbox/internal/project";
import { zipSync } from "fflate";
import { checkPreview } from "../../jobs/check-preview.ts";
import { packageScript } from "../../jobs/package-script.ts";
import { withAbiHelpers } from "../../orders/abi/with-abi-helpers.ts";
import { identifyProgram } from "../../programs/identify/identify-program.ts";
import { hashRules } from "../../programs/rules/hash-rules.ts";
import { enterProject } from "../../testing/project-folder.ts";
import { hashContent, hashSource } from "../hash-source.ts";
import { loadProgram } from "../load-program.ts";
import { SOURCE_SPELLING } from "../spelling.ts";
import type { ProgramSource } from "../types.ts";
import { buildScript } from "./build-script.ts";

async function run(pkg: Package) {
  const { result, warning } = await checkPreview({ pkg, result: await runPackage(pkg) }, { run: runPackage });
  assert.notEqual(result.kind, "report");
  const { output = new Uint8Array(), files = new Map() } = result.kind === "ok" ? readProgramResult(result.output) : {};
  const logs = "diagnostics" in result ? result.diagnostics : "";
  return { kind: result.kind, text: fromUtf8(output), files: [...files.keys()], logs, warning };
}

const preview = async (source: ProgramSource) => await run(await loadProgram(source));
const runScript = (code: string, files = {}, program = "main.js") =>
  preview({ program, files: { [program]: code, ...files }, args: ["a"], localFiles: false });

test("console.log is output, also beside print and a written file", async () => {
  const code = 'console.log(1); print(2); process.stdout.write("3"); quorate.files.write("out/a.txt", "");';
  assert.partialDeepStrictEqual(await runScript(code), { text: "1\n2\n3", files: ["out/a.txt"] });
});

test("an export's value is the result without the logs, which are the result if there's no value", async () => {
  for (const [code, text, logs] of [
    ["await 0; export default async ({ args }) => (console.log(1), { args })", '{"args":["a"]}\n', "1\n"],
    ['module.exports = () => (print(1), console.log(2), "3")', "1\n3", "2\n"],
    ["module.exports = () => { console.log(1); print(2); console.log(3) }", "1\n2\n3\n", ""],
    ["const f = () => 1; if (require.main === module) console.log(2); module.exports = f", "2\n", ""],
    ["console.log(1); module.exports = class {}", "1\n", ""],
  ] as const)
    assert.partialDeepStrictEqual(await runScript(code), { kind: "ok", text, logs }, code);
});

test("a script whose result could be its output or its export stops, unless the call says project", async () => {
  const printing = "setTimeout(() => console.log(1)); module.exports = () => 2";
  for (const code of [
    printing,
    'quorate.files.write("a.txt", ""); module.exports = () => 2',
    "module.exports = () => (console.log(1), print(2), 3)",
  ]) {
    const { kind, logs } = await runScript(code);
    assert.deepEqual([kind, /either could be its result/.test(logs)], ["failed", true], code);
  }

  const source = { program: "a.js", files: { "a.js": printing }, localFiles: false, project: true };
  assert.equal((await preview(source)).text, "1\n");
});

test("writeResult keeps the logs out of the result, and the helper's other functions don't", async () => {
  const writing = 'import { writeResult } from "./quorate-abi.js"; console.log(1); writeResult("bool", [true]);';
  const expected = { text: `${"\0".repeat(31)}\x01`, logs: "1\n" };
  assert.partialDeepStrictEqual(await runScript(writing), expected);
  assert.partialDeepStrictEqual(await run(withAbiHelpers(packageScript({ script: writing }) as Package)), expected);

  const encoding = 'console.log(require("./quorate-abi.js").encode("bool", [true]).length)';
  assert.equal((await runScript(encoding)).text, "32\n");
});

test("the global quorate has the data under its own names, and sees what fs writes", async () => {
  const code = `require("fs").writeFileSync("b.txt", "2"); const { files } = quorate;
    print(files.names().join(), files.text("Mai/Größe 1.csv"), files.bytes("b.txt")[0], process.argv.slice(2).join())`;
  assert.equal((await runScript(code, { "Mai/Größe 1.csv": "\ufeff1" })).text, "Mai/Größe 1.csv,b.txt 1 50 a\n");
});

test("a one-file module runs the same, whether or not its launcher needs the parser", async () => {
  const head = `#!/usr/bin/env node
    // import gone from "gone";
    /* import "gone"; */ import path, { basename as base, sep } from 'node:path'
    import * as os from "os"; import "node:fs";
    const text = \`\nexport default 1\` + " import x from 'y'";
    const all = [path.sep, base("a/b"), sep, os.EOL, text, this === undefined];\n`;
  const all = ["/", "b", "/", "\n", "\nexport default 1 import x from 'y'", true];

  for (const end of [
    "print(JSON.stringify(await all))",
    "export default function named() { return named && all }\n(() => {})()",
    "export { all as default }",
    "print(JSON.stringify(import.meta.main && all))",
  ])
    assert.deepEqual(JSON.parse((await runScript(head + end)).text), all, end);
  assert.equal((await runScript("export default async function () { return 1 }\n[].at(0)")).text, "1\n");
});

test("a result keeps its maps, sets and large integers", async () => {
  const code = 'export default new Map([["a", new Set([2n ** 64n])]])';
  assert.equal((await runScript(code)).text, '{"a":["18446744073709551616"]}\n');
});

test("a wheel among the data is imported, and knows its version", async () => {
  const wheel = zipSync({
    "six.py": utf8('from importlib.metadata import version\nVERSION = version("six")'),
    "six-6.0.dist-info/METADATA": utf8("Name: six\nVersion: 6.0\n"),
  });
  const files = { "six-6.0-py3-none-any.whl": wheel };
  assert.equal((await runScript("import six\nprint(six.VERSION)", files, "a.py")).text, "6.0\n");
});

test("a file handle reads lines", async () => {
  const code =
    'import { open } from "fs/promises"; for await (const line of (await open("a.txt")).readLines()) print(line)';
  assert.equal((await runScript(code, { "a.txt": "1\r\n2" })).text, "1\n2\n");
});

test("a one-file script is identified as its own file, and one with a module as a project", async (t) => {
  enterProject(t, { "in/a.py": "print(1)", "a.js": "print(1)", "a.ts": "print(1 as 1)", "b.js": 'require("./a.js")' });
  const identify = async (program: string) => identifyProgram(await loadProgram({ program }));

  for (const file of ["in/a.py", "a.js"]) {
    const expected = { file, sha256: hashContent("print(1)"), args: [], otherCode: [], mayHaveHiddenFiles: false };
    assert.partialDeepStrictEqual(await identify(file), expected);
  }
  assert.partialDeepStrictEqual(await identify("a.ts"), {
    file: "a.js",
    sha256: hashContent('"use strict";print(1 )'),
  });
  assert.partialDeepStrictEqual(await identify("b.js"), { file: "quorate-project.js" });
});

test("given files have the rules hash that they have on a disk, which isn't looked at", async (t) => {
  const files = {
    "a.ts": 'import { b } from "./b"; print(b, require("fs").existsSync("rate.txt"))',
    "b.ts": "export const b: number = 1",
    "a.py": "import b",
    "b.py": "",
  };
  const folder = enterProject(t, {
    ...files,
    "rate.txt": "3",
    "c.js": "",
    "tsconfig.json": "{}",
    ".venv/pyvenv.cfg": "",
  });
  const sources = ["ts", "py"].map((ending) => ({
    program: `a.${ending}`,
    files: Object.fromEntries(Object.entries(files).filter(([name]) => name.endsWith(ending))),
    localFiles: false,
  }));
  const onDisk = await Promise.all(sources.map(({ program }) => loadProgram({ program })));

  const names = [
    "statSync",
    "lstatSync",
    "existsSync",
    "readFileSync",
    "readdirSync",
    "realpathSync",
    "openSync",
  ] as const;
  const spies = names.map((name) => t.mock.method(fs, name));
  syncBuiltinESMExports();
  t.after(() => {
    t.mock.restoreAll();
    syncBuiltinESMExports();
  });

  const given = await Promise.all(sources.map((source) => loadProgram(source)));
  assert.deepEqual(
    given.map((pkg) => hashRules(pkg).hash),
    onDisk.map((pkg) => hashRules(pkg).hash),
  );
  assert.equal((await run(given[0] as Package)).text, "1 false\n");
  assert.match((await runScript(`require(${JSON.stringify(resolve("c.js"))})`)).logs, /Cannot find module/);
  await assert.rejects(runScript("", { "../a.txt": "" }), { code: "USAGE_FILE" });

  const paths = spies.flatMap((spy) => spy.mock.calls.map(({ arguments: [path] }) => resolve(String(path))));
  assert.deepEqual(
    paths.filter((path) => path.startsWith(folder) || path.startsWith(resolve("/project"))),
    [],
  );

  // The same spies see a load from the disk.
  await loadProgram({ program: "a.ts" });
  assert.ok(spies.some((spy) => spy.mock.calls.some(({ arguments: [path] }) => path === resolve("b.ts"))));
});

test("a forgotten file stops a program in any language, wherever the program is", async (t) => {
  const lua = 'print(io.open("in/rate.txt") ~= nil)';
  const js = 'print(require("fs").existsSync("in/rate.txt"))';
  enterProject(t, { "in/rate.txt": "3", "a.lua": lua, "a.js": js, "../far/a.js": js });

  for (const program of ["a.lua", "a.js", resolve("../far/a.js")]) {
    await assert.rejects(preview({ program }), { code: "PROJECT_INCOMPLETE", details: { files: "in/rate.txt" } });
    assert.equal((await preview({ program, data: "in/rate.txt" })).text, "true\n");
  }
});

test("a script that opens data by its last name, or with underscores, is told the option", async (t) => {
  const open = (...names: string[]) =>
    `print(${JSON.stringify(names)}.map((name) => { try { return quorate.files.text(name) } catch {} }).join(""))`;
  enterProject(t, {
    "in/May 1.csv": "1",
    "a.js": open("May 1.csv"),
    "b.js": open("May_1.csv"),
    "c.js": open("May 1.csv", "in/May 1.csv"),
  });
  const data = "in/May 1.csv";

  await assert.rejects(preview({ program: "a.js", data }), { message: /data: \["May 1\.csv=in\/May 1\.csv"\]/ });
  await assert.rejects(preview({ program: "b.js", data }), { message: /data: \["May_1\.csv=in\/May 1\.csv"\]/ });
  assert.equal((await preview({ program: "a.js", data: `May 1.csv=${data}` })).text, "1\n");
  assert.equal((await preview({ program: "c.js", data })).text, "1\n");
});

test("a listed folder, a hidden file, a variable and standard input stop only a result that depends on them", async (t) => {
  enterProject(t, { "in/a.csv": "", "in/b.csv": "", "in/README.md": "", ".env": "", "../above.csv": "" });
  t.mock.property(process, "env", { ...process.env, RATE: "3", TZ: "Europe/Berlin" });
  const show = (expression: string, data = ["in/a.csv"]) =>
    preview({ program: "a.js", files: { "a.js": `const fs = require("fs"); print(${expression})` }, data });

  const tables = 'fs.readdirSync("in").filter((name) => name.endsWith(".csv")).length';
  assert.partialDeepStrictEqual(await show(tables, ["in/*.csv"]), { text: "2\n", warning: undefined });
  const unused = '(fs.existsSync(".env"), process.env.RATE, fs.readFileSync(0), 1)';
  assert.partialDeepStrictEqual(await show(unused), { text: "1\n", warning: undefined });

  for (const [expression, message] of [
    [tables, /doesn't find in\/README\.md and in\/b\.csv/],
    ['fs.readdirSync("..").includes("above.csv")', /doesn't find \.\.\/above\.csv/],
    ['fs.existsSync(".env")', /\.env, which is hidden/],
    ["(({ RATE }) => RATE)(process.env)", /Your shell sets RATE/],
    ["new Date(0).getHours()", /Your shell sets TZ/],
    ["fs.readFileSync(0).length", /empty without stdin/],
    ['(() => { try { require("child_process").execSync("ls") } catch {} })()', /uses child_process\.execSync/],
  ] as const)
    await assert.rejects(show(expression), { code: "PROJECT_INCOMPLETE", message });
});

test("a file that is left out as a secret stops a script that reads it, and not one that only lists it", async (t) => {
  enterProject(t, { "in/a.csv": "1", "in/secret-santa.csv": "2", "in/.b.csv": "3" });
  const each = (expression: string) => {
    const code = `const fs = require("fs"); print(fs.readdirSync("in").map((name) => ${expression}).join())`;
    return preview({ program: "a.js", files: { "a.js": code }, data: "in" });
  };

  assert.equal((await each("name")).text, "a.csv\n");
  await assert.rejects(each('fs.readFileSync("in/" + name)'), {
    message: /would read in\/\.b\.csv and in\/secret-santa\.csv/,
  });
});

test("no encoded file replaces the script that a certificate names", async () => {
  for (const program of ["tally.js", "tally.py"]) {
    const { manifest, files } = await loadProgram({ program, files: { [program]: "print(1)" }, localFiles: false });
    const forged = new Map([...files, [encodeName(program), utf8("print(2)")]]);
    assert.equal((await run({ manifest, files: forged })).text, "1\n");
  }
});

test("data can take the name that another data file has on the disk", async (t) => {
  enterProject(t, { "a.js": 'print(["a", "b"].map(quorate.files.text).join(), quorate.input.text())', a: "1", c: "2" });
  assert.equal((await preview({ program: "a.js", data: ["a=c", "b=a"], stdin: "a" })).text, "2,1 1\n");
});

test("a package's type makes a script on the disk strict, and doesn't apply to files from memory", async (t) => {
  const strict = "try { Object.freeze({}).a = 1; print(1) } catch { print(2) }";
  enterProject(t, { "package.json": '{ "type": "module" }', "a.js": strict });

  assert.equal((await preview({ program: "a.js" })).text, "2\n");
  const files = { "b.js": 'print(require("./c.js"))', "c.js": "module.exports = 3" };
  assert.equal((await preview({ program: "b.js", files })).text, "3\n");
});

test("a script with a top-level await is strict, and stays a file of its own", async () => {
  const files = { "a.js": "await 0; try { Object.freeze({}).a = 1; print(1) } catch { print(2) }" };

  assert.equal((await preview({ program: "a.js", files })).text, "2\n");
  assert.ok((await loadProgram({ program: "a.js", files })).files.has("a.js"));
});

test("a public package has only the modules that the call names", async (t) => {
  enterProject(t, { "a.js": 'require("./b.js")', "b.js": "" });
  const options = { spelling: SOURCE_SPELLING, isPublic: true };

  await assert.rejects(loadProgram({ program: "a.js" }, options), { code: "USAGE_FILE", message: /\["b\.js"\]/ });
  assert.ok((await loadProgram({ program: "a.js", data: "b.js" }, options)).files.has("quorate-project.js"));
});

test("a module with a password is only sent if it's named", async (t) => {
  enterProject(t, {
    "a.js": 'print(require("./settings.js"))',
    "settings.js": 'const password = "made up"; module.exports = 1',
  });

  await assert.rejects(preview({ program: "a.js" }), { code: "PROJECT_INCOMPLETE", details: { files: "settings.js" } });
  assert.equal((await preview({ program: "a.js", data: "settings.js" })).text, "1\n");
});

test("a call's hash covers each file that is sent, however it's reached", async (t) => {
  const changed = ["b.js", "in/year=2026/a.csv", "old/a.csv"];
  const files = Object.fromEntries(changed.map((name) => [name, "1"]));
  enterProject(t, { ...files, "a.js": 'require("./b.js")', "a.lua": "", "linked/latest": { link: "../old" } });

  const sources = [{ program: "a.js" }, { program: "a.lua", data: "in" }, { program: "b.js", data: "linked" }];
  for (const [at, source] of sources.entries()) {
    const before = await hashSource(source);
    writeFileSync(changed[at] as string, "2");
    assert.notEqual(await hashSource(source), before, changed[at]);
  }
});

test("a built script runs without its modules, and a missing package stops the build", async (t) => {
  enterProject(t, {
    "a.ts": 'import six from "six"; export default () => six + Number(quorate.files.text("a.txt"))',
    "b.js": 'require("gone")',
    "package.json": '{ "dependencies": { "gone": "1" } }',
    "node_modules/six/package.json": '{ "exports": { "node": { "other": "./no.js" }, "default": "./six.js" } }',
    "node_modules/six/six.js": "module.exports = 6",
  });

  const built = await buildScript("a.ts", SOURCE_SPELLING);
  assert.equal((await runScript(fromUtf8(built), { "a.txt": utf8("1") })).text, "7\n");
  await assert.rejects(buildScript("b.js", SOURCE_SPELLING), { code: "BUILD_FAILED", message: /npm install/ });
});

test("a Python project has the packages of its environment's own version, and stops for another pandas", async (t) => {
  const installed = (version: string, name: string) => `.venv/lib/python${version}/site-packages/${name}`;
  enterProject(t, {
    "a.py": "import dep",
    "b.py": "import pandas",
    ".venv/pyvenv.cfg": "version = 3.13.5",
    [installed("3.13", "dep.py")]: "current",
    [installed("3.13", "pandas-2.2.3.dist-info/")]: "",
    [installed("3.9", "dep.py")]: "leftover",
  });

  const { files } = await loadProgram({ program: "a.py" });
  assert.match(fromUtf8(files.get("quorate-project.py") as Uint8Array), /"source": "current"/);
  await assert.rejects(loadProgram({ program: "b.py" }), { code: "USAGE_RUNTIME", message: /has pandas 2\.2\.3/ });
});
