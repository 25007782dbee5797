import assert from "node:assert/strict";
import { readFileSync } from "node:fs";
import { test } from "node:test";
import { assertCode } from "@quorate/testkit";
import { keccak256 } from "viem";
import { enterProject, type Files, preview, readSent, runNode } from "./project-folder.ts";

/** The first file is the program. */
const LIKE_NODE: Readonly<Record<string, Files>> = {
  "imports are live and hoisted, also in a cycle": {
    "a.mjs": `console.log(count, early, Object.keys(all).filter((name) => name !== "module.exports"), anonymous(), new Made().kind, all.add(), all.sum, sum, renamed);
      increase(); [1].map((count) => count++);
      console.log(count, all.count, again, pair);
      import { count, increase, early, pair } from "./b.mjs"; import * as all from "./c.mjs";
      import anonymous, { again, Made, sum, "a name" as renamed } from "./c.mjs";
      export function hoisted() { return "hoisted"; }`,
    "b.mjs": `import { hoisted } from "./a.mjs"
      export let count = 0, { pair = 1 } = {}
      export const early = hoisted()
      export function increase() { count++; count += 1; [pair] = [count] }`,
    "c.mjs": `export * from "./b.mjs"; export * from "./d.cjs"; export { count as again } from "./b.mjs";
      import Made from "./e.mjs"; export { Made, Made as "a name" }; export default function () { return this; }`,
    "d.cjs": "exports.sum = 3; exports.add = () => exports.sum++;",
    "e.mjs": 'export default class Made { kind = "made" }\n[1].length',
  },
  "a top-level await holds back only its importers": {
    "a.mjs": 'import { late } from "./b.mjs"; import "./c.mjs"; console.log(late, (await import("./d.cjs")).default);',
    "b.mjs": 'console.log("b"); export const late = await new Promise((done) => setTimeout(done, 5, "late"));',
    "c.mjs":
      'import list from "./list.json" with { type: "json" }; console.log(list, import.meta.main, typeof require);',
    "d.cjs": "module.exports = { four: 4 };",
    "list.json": "[1]",
  },
  "CommonJS isn't strict, knows its main module, and can require an ES module": {
    "a.js": `#!/usr/bin/env node
      total = 010; with (Math) console.log(total, PI, require.main === module, !module.parent, this === exports);
      console.log(require("./b"), require("./c.mjs").default, require("string_decoder/"), require("shim"));
      return; console.log("never");`,
    "b/package.json": '{ "main": "lib/main" }',
    "b/lib/main.js": "module.exports = [require.main === module, !module.parent];",
    "c.mjs": "export default 3;",
    "node_modules/string_decoder/index.js": 'module.exports = "from npm";',
    "node_modules/shim": { link: ".pnpm/shim@1/node_modules/shim" },
    "node_modules/.pnpm/shim@1/node_modules/shim/package.json": '{ "exports": "./start" }',
    "node_modules/.pnpm/shim@1/node_modules/shim/start": 'module.exports = require("peer");',
    "node_modules/.pnpm/shim@1/node_modules/peer/index.js": 'module.exports = "peer";',
  },
  "callbacks run in Node's order, and exit listeners last": {
    "a.js": `process.on("exit", (code) => console.log("exit", code));
      process.once("beforeExit", () => setTimeout(() => console.log("once more")));
      setInterval(() => {}, 1000).unref(); clearTimeout(setTimeout(() => console.log("never"), 9e6));
      Promise.resolve().then(() => console.log("promise")); process.nextTick(() => console.log("tick"));
      setTimeout(() => { process.stdout.write("timer "); console.table([{ a: 1 }]); }, 5);`,
  },
  "files behave as on a disk": {
    "a.js": `const fs = require("fs"), attempt = (call) => { try { return call(); } catch (error) { return error.code; } };
      console.log(attempt(() => fs.writeFileSync("new/a", "")), fs.mkdirSync("new/b", { recursive: true }) > "");
      console.log(attempt(() => fs.mkdirSync("new")), attempt(() => fs.readFileSync("new")), attempt(() => fs.rmdirSync("new")));
      process.chdir("new"); const fd = fs.openSync("b/c", "w+");
      fs.writeSync(fd, "\\ufeffabc"); fs.writeSync(fd, Buffer.from("X"), 0, 1, 4); fs.closeSync(fd);
      fs.appendFileSync("b/c", "d"); fs.renameSync("b/c", "e"); fs.copyFileSync("e", "f"); fs.unlinkSync("e");
      console.log(JSON.stringify(fs.readFileSync("f", "utf8")), fs.readdirSync(".", { recursive: true }));
      fs.createReadStream("f", { start: 3 }).pipe(fs.createWriteStream("g")).on("close", async () => {
        console.log((await fs.promises.stat("g")).size, await fs.promises.readFile("g", "hex"));
        fs.stat("h", (error) => console.log(error.code));
      });`,
  },
  "older streams inherit from Stream, buffers compare, and arguments are parsed": {
    "a.js": `function Old() { this._readableState = "own"; require("stream").call(this); }
      const options = { all: { type: "boolean", short: "a" }, n: { type: "string", multiple: true }, d: { type: "string", default: "4" } };
      const { values, positionals } = require("util").parseArgs({ args: ["-an1", "--n=2", "x"], options, allowPositionals: true });
      console.log(["", "a", "ab", "b"].map((text) => Buffer.compare(Buffer.from(text), Buffer.from("ab"))));
      console.log(new Old()._readableState, { ...values }, positionals);`,
  },
};

for (const [name, files] of Object.entries(LIKE_NODE)) {
  test(name, async (t) => {
    enterProject(t, files);
    const program = Object.keys(files)[0] as string;

    const { exitCode, text, errors } = await preview({ program });
    assert.deepEqual({ exitCode, text, errors }, { ...runNode(program), exitCode: 0, errors: "" });
  });
}

test("a file without an extension is CommonJS when it's required, even in a package of ES modules", async (t) => {
  // Node.js 26 refuses this, but published projects keep their results.
  enterProject(t, {
    "a.js": 'console.log(require("shim"));',
    "node_modules/shim/package.json": '{ "type": "module", "exports": "./start" }',
    "node_modules/shim/start": 'module.exports = "shim";',
  });
  assert.equal((await preview({ program: "a.js" })).text, "shim\n");
});

test("a program ends with Node's exit code", async (t) => {
  const programs = {
    "rejects.js": "Promise.reject(new Error());",
    "throws.mjs": "await 1; throw new Error();",
    "waits.mjs": "await new Promise(() => {});",
    "sets.js": "process.exitCode = 3;",
    "exits.js": "process.on('exit', () => { process.exitCode = 4; }); process.exit(0);",
    "lacks.mjs": 'import { missing } from "./waits.mjs";',
  };
  enterProject(t, programs);

  for (const program of Object.keys(programs))
    assert.equal((await preview({ program })).exitCode, runNode(program).exitCode, program);
});

test("a program that fails with nothing on standard error is explained by its output", async (t) => {
  enterProject(t, {
    "prints.js": "console.log('no list'); process.exit(1);",
    "complains.js": "console.log('row 1'); console.error('no list'); process.exit(1);",
  });

  for (const program of ["prints.js", "complains.js"]) assert.equal((await preview({ program })).errors, "no list\n");
});

test("the result has the log, standard output and the written files at their paths", async (t) => {
  const code = `const fs = require("fs"); console.log(1); process.stdout.write(fs.readFileSync(0));
    fs.writeFileSync(__dirname + "/../out/a.txt", "a"); fs.writeFileSync("/tmp/b", "b"); process.exit();`;
  enterProject(t, { "src/a.js": code, "out/": "", "in.txt": "2" });

  const result = await preview({ program: "src/a.js", data: "out", stdin: "in.txt" });
  assert.partialDeepStrictEqual(result, { text: "1\n2", warnings: "" });
  assert.deepEqual(result.files, { "out/a.txt": "a" });
});

test("TypeScript follows the working directory's tsconfig.json", async (t) => {
  enterProject(t, {
    "tsconfig.json": '{ "extends": "./base.json" /* comment */ }',
    "base.json": '{ "compilerOptions": { "target": "es5", "paths": { "@lib/*": ["./lib/*"] } } }',
    "a.ts": `import path from "path"; import { Kind } from "@lib/kind"; import Box from "./lib/box.js";
      import type { Missing } from "missing"; console.log(Kind.B, new Box(2), path.basename(__filename));`,
    "lib/kind/index.ts":
      "namespace T { export type A = { a: 1 } } declare global { var b: 1 } export enum Kind { A, B }",
    "lib/tsconfig.json": '{ "compilerOptions": { "target": "esnext" } }',
    "lib/box.ts": "export default class Box { unset?: string; constructor(readonly size: number) {} }",
    "b.ts": "namespace Rates { export const tax = 1; } console.log(typeof Rates);",
    "c.ts": 'try { require("./b"); } catch {}',
  });

  assert.equal((await preview({ program: "a.ts" })).text, "1 Box { size: 2 } a.ts\n");
  assert.match((await assertCode(preview({ program: "b.ts" }), "PROGRAM_UNUSABLE")).message, /b\.ts .*namespace/);
  assert.match((await preview({ program: "c.ts" })).warnings, /^b\.ts can't run: .*namespace/);
});

test("a module that the sandbox lacks throws when it's used, and a caught use stops the preview", async (t) => {
  const imports = `import http, { Agent } from "node:http"; import * as cp from "child_process"; import util from "util";
    class Own extends Agent {}; util.promisify(cp.exec); console.log("loaded");`;
  enterProject(t, {
    "a.mjs": imports,
    "b.mjs": `${imports}\nhttp.get("x");`,
    "c.mjs": `${imports} try { cp.execSync("git log"); } catch {}`,
  });

  assert.partialDeepStrictEqual(await preview({ program: "a.mjs" }), { text: "loaded\n", warnings: "" });
  assert.match(
    (await preview({ program: "b.mjs" })).errors,
    /http\.get isn't available in the sandbox\.\n.*\(b\.mjs:3\)/s,
  );
  const { message } = await assertCode(preview({ program: "c.mjs" }), "PROJECT_INCOMPLETE");
  assert.match(message, /^The program uses child_process\.execSync/);
});

test("a native addon is left out, so its fallback runs or the package is named", async (t) => {
  enterProject(t, {
    "a.js": 'console.log(require("keccak"));',
    "b.js": 'require("native");',
    "c.js": 'try { require("native"); } catch {}',
    "node_modules/keccak/index.js": `try { require("fs").readdirSync(__dirname + "/prebuilds"); module.exports = "native"; }
      catch { module.exports = "fallback"; }`,
    "node_modules/keccak/prebuilds/linux/a.node": "",
    "node_modules/native/index.js": 'require("./addon");',
    "node_modules/native/addon.node": "",
  });

  assert.partialDeepStrictEqual(await preview({ program: "a.js" }), { text: "fallback\n", warnings: "" });
  assert.match((await preview({ program: "b.js" })).errors, /node_modules\/native\/addon\.node is compiled/);
  assert.match((await preview({ program: "c.js" })).warnings, /^The program looks for the compiled parts of native,/);
});

test("a declared package that is missing is named with its installer", async (t) => {
  enterProject(t, {
    "a.js": 'require("luxon/x");',
    "package.json": '{ "dependencies": { "luxon": "3" } }',
    "yarn.lock": "",
    "../pnpm-lock.yaml": "",
  });

  const { message } = await assertCode(preview({ program: "a.js" }), "PROJECT_INCOMPLETE");
  assert.match(message, /^luxon is declared in package\.json, but isn't installed\. Install it with: yarn install$/m);
});

test("a computed specifier loads what was sent, and stops if Node would load something else", async (t) => {
  enterProject(t, {
    "a.js": "try { console.log(require(process.argv[2])); } catch (error) { console.log(error.code); }",
    "rules/flat.js": 'module.exports = require("dep");',
    "rules/flat.json": "2",
    "list.txt": "module.exports = 3;",
    "node_modules/dep/index.js": "module.exports = 1;",
  });
  const load = (specifier: string, ...data: string[]) => preview({ program: "a.js", args: [specifier], data });
  const refuse = async (specifier: string, ...data: string[]) =>
    (await assertCode(load(specifier, ...data), "PROJECT_INCOMPLETE")).message;

  assert.equal((await load("./rules/flat", "rules")).text, "1\n");
  assert.equal((await load("./nothing")).text, "MODULE_NOT_FOUND\n");
  assert.match(await refuse("./rules/flat", "rules/flat.json"), /looks for rules\/flat\.js,/);
  assert.match(await refuse("dep"), /loads dep by a computed name/);
  assert.match(await refuse("./list.txt", "list.txt"), /loads list\.txt by a computed name/);
});

test("the guide's recipe gives a library the sandbox's Keccak, and only if it's imported", async (t) => {
  const guide = readFileSync(new URL("../../../docs/reference/script-differences.md", import.meta.url), "utf8");
  const use = 'import { hash } from "tree"; console.log(hash(Uint8Array.of(1)).toString("hex"));';
  enterProject(t, {
    "fast-keccak.cjs": /### Faster Keccak.*?```js\n(.*?)```/s.exec(guide)?.[1] ?? assert.fail("no recipe"),
    "fast.mjs": `import "./fast-keccak.cjs"; ${use}`,
    "plain.mjs": use,
    "node_modules/tree/index.js": 'exports.hash = require("ethereum-cryptography/keccak").keccak256;',
    "node_modules/ethereum-cryptography/keccak.js": 'exports.keccak256 = () => "own";',
  });

  assert.equal((await preview({ program: "fast.mjs" })).text, `${keccak256("0x01").slice(2)}\n`);
  assert.equal((await preview({ program: "plain.mjs" })).text, "own\n");
  assert.equal(runNode("fast.mjs").text, "own\n");
});

test("a dependency that lists its own folder stops the preview", async (t) => {
  enterProject(t, {
    "a.js": 'require("deny");',
    "node_modules/deny/index.js": 'console.log(require("fs").readdirSync(__dirname));',
    "node_modules/deny/list.txt": "",
  });

  const { message } = await assertCode(preview({ program: "a.js" }), "PROJECT_INCOMPLETE");
  assert.match(message, /^The program lists a folder, where it doesn't find node_modules\/deny\/list\.txt\./);
});

test("a dependency's data file stops the run, and is found once it's sent, wherever pnpm has put it", async (t) => {
  const folder = "node_modules/.pnpm/deny@1/node_modules/deny";
  enterProject(t, {
    "a.js": 'console.log(require("deny"));',
    "node_modules/deny": { link: ".pnpm/deny@1/node_modules/deny" },
    [`${folder}/index.js`]:
      'const fs = require("fs"); module.exports = fs.existsSync(__dirname + "/list.txt") && !!fs.readdirSync(__dirname);',
    [`${folder}/list.txt`]: "",
  });

  const { details } = await assertCode(preview({ program: "a.js" }), "PROJECT_INCOMPLETE");
  assert.equal(details?.files, `${folder}/list.txt`);

  const real = { program: "a.js", data: `${folder}/list.txt` };
  const linked = { program: "a.js", data: "node_modules/deny/list.txt" };
  for (const source of [real, linked])
    assert.partialDeepStrictEqual(await preview(source), { text: "true\n", warnings: "" });
  assert.equal(await readSent(real), await readSent(linked));
});
