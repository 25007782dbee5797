// Tests the examples and `quorate package`, in-process.
import assert from "node:assert/strict";
import {
  mkdirSync,
  mkdtempSync,
  readdirSync,
  readFileSync,
  rmSync,
  statSync,
  symlinkSync,
  utimesSync,
  writeFileSync,
} from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { after, test } from "node:test";
import { runPackage } from "@quorate/sandbox";
import { createOutput } from "../output/output.ts";
import { loadPackage } from "../package/load-package.ts";
import { examples, findProject } from "../package/project.ts";
import { run } from "../program.ts";

const folder = mkdtempSync(join(tmpdir(), "quorate package "));
after(() => rmSync(folder, { recursive: true, force: true }));

/** Runs `quorate package`, and returns its exit code and output. */
async function call(...argv: readonly string[]): Promise<{ readonly code: number; readonly printed: string }> {
  let printed = "";
  const sink = { write: (text: string | Uint8Array) => (printed += Buffer.from(text as string).toString()) };
  const code = await run(["--home", join(folder, "home"), "package", ...argv], (json) =>
    createOutput({ json, stdout: sink, stderr: sink }),
  );
  return { code, printed };
}

/** Creates a project folder. */
function write(name: string, files: Readonly<Record<string, string | object>>): string {
  const path = join(folder, name);
  mkdirSync(path);
  for (const [file, content] of Object.entries(files))
    writeFileSync(join(path, file), typeof content === "string" ? content : JSON.stringify(content));
  return path;
}

const exampleFolders = readdirSync(examples, { withFileTypes: true }).filter((entry) => entry.isDirectory());

// test/integration/cli/go-template.test.ts builds and runs the one example that comes without its program.
for (const { name } of exampleFolders.filter((each) => each.name !== "depots")) {
  test(`the example ${name} gives its expected result on the providers' engine`, async () => {
    const path = join(examples, name);
    const result = await runPackage(await loadPackage(path, {}, folder));
    assert.ok(result.kind === "ok", JSON.stringify(result));
    const expected = readFileSync(join(path, findProject(path)?.expected ?? ""), "utf8");
    assert.equal(Buffer.from(result.output).toString(), expected);
    assert.match(readFileSync(join(path, "README.md"), "utf8"), /public domain|creativecommons\.org/);
  });
}

test("the examples add less than 1 MB to an installation", () => {
  const files = readdirSync(examples, { recursive: true, encoding: "utf8" }).filter(
    (path) => !/node_modules/.test(path),
  );
  const bytes = files.reduce((sum, path) => sum + statSync(join(examples, path)).size, 0);
  assert.ok(bytes < 1_000_000, `${bytes}`);
});

test("a project starts from an example, and a changed result fails until it's saved as expected", async () => {
  const own = join(folder, "my seats");
  assert.match((await call("init")).printed, /^seats +JavaScript: /m);
  assert.equal((await call("init", own, "--like", "JavaScript")).code, 0);
  assert.match((await call("init", own)).printed, /USAGE_PROJECT: .* isn't empty/);
  writeFileSync(join(own, "states.csv"), "state,population\nUtah,3000000\nOhio,11000000\n");
  const refused = await call("run", own);
  assert.equal(refused.code, 5);
  assert.match(refused.printed, /\nOhio,\d+\n.*RESULT_UNEXPECTED: .* --out '.*my seats\/expected\.csv'/s);
  assert.equal((await call("run", own, "--out", join(own, "expected.csv"))).code, 0);
  assert.equal(readFileSync(join(own, "expected.csv"), "utf8"), "state,seats\nUtah,93\nOhio,342\n");
});

test("bundles TypeScript with its imports, and keeps the last good build", async () => {
  const own = write("built", {
    "quorate.json": { program: "sum.js", source: "sum.ts", data: ["forty"] },
    "sum.ts":
      'import { readFileSync } from "node:fs";\nimport { add } from "./add.ts";\nexport default ' +
      'add(+readFileSync("forty", "utf8"), 2);\n',
    forty: "40",
    "add.ts": "export const add = (a: number, b: number): number => a + b;\n",
  });
  const built = await call("build", own);
  assert.equal(built.code, 0, built.printed);
  const fresh = await call("run", own);
  assert.match(fresh.printed, /^42$/m);
  assert.doesNotMatch(fresh.printed, /is newer/);
  utimesSync(join(own, "add.ts"), new Date(), new Date(Date.now() + 60_000));
  assert.match((await call("run", own)).printed, /add\.ts is newer than sum\.js.* quorate package build /);
  writeFileSync(join(own, "add.ts"), 'export { add } from "./missing.ts";\n');
  assert.match((await call("build", own)).printed, /BUILD_FAILED: add\.ts imports \.\/missing\.ts/);
  assert.match(readFileSync(join(own, "sum.js"), "utf8"), /a \+ b/);
});

test("a bundled CommonJS script prints what it does on its own", async () => {
  const own = write("commonjs", {
    "quorate.json": { program: "bundle.js", source: "main.cjs" },
    "library.cjs": 'if (require.main === module) console.log("library"); exports.six = 6;',
  });

  const start = 'const { six } = require("./library.cjs"); const main = () => console.log(six * 7);';
  for (const rest of [
    "main();",
    "module.exports = main;",
    "main(); module.exports = { main };",
    "if (process.env.NODE_ENV === undefined) main();",
    "module.exports = main; if (require.main === module) main();",
    "if (module === require.main) main();",
  ]) {
    writeFileSync(join(own, "main.cjs"), `${start} ${rest}`);
    const built = await call("build", own);
    assert.equal(built.code, 0, built.printed);

    const result = await runPackage(await loadPackage(own, {}, folder));
    assert.equal(result.kind === "ok" && new TextDecoder().decode(result.output), "42\n", rest);
  }
});

test("inspect shows each file that providers would get, and the limits", async () => {
  const own = write("inspected", {
    "quorate.json": { program: "sum.js", data: ["numbers.csv"], memory: "64M", wallTime: "20s" },
    "sum.js": "export default 42",
    "numbers.csv": "40\n2\n",
  });
  const { code, printed } = await call("inspect", own);
  assert.equal(code, 0);
  // The hash that sha256sum prints.
  const sum = "40aa4b4e6edffeda6b0898e7fc9986e4d2c012df1986637914f5c4cd8ad21e81";
  assert.match(printed, /^numbers\.csv +5 bytes {2}SHA-256 [0-9a-f]{64}$/m);
  assert.match(printed, new RegExp(`^sum\\.js +17 bytes {2}SHA-256 ${sum}$`, "m"));
  assert.match(printed, /20 s, 64 MiB of memory and 4 MiB of output/);
  assert.match((await call("inspect", folder)).printed, /USAGE_PROJECT: .* isn't a folder with a quorate\.json/);
});

test("rejects a project that refers to files outside its folder, without touching them", async () => {
  writeFileSync(join(folder, "secret.js"), "export default 1");
  const sum = { program: "sum.js" };
  const cases = {
    run: { program: "../secret.js" },
    inspect: { ...sum, data: ["../secret.js"] },
    build: { program: "../new.js", source: "sum.js" },
  };
  for (const [command, project] of Object.entries(cases)) {
    const { code, printed } = await call(
      command,
      write(command, { "quorate.json": project, "sum.js": "export default 1" }),
    );
    assert.equal(code, 2, printed);
    assert.match(printed, /USAGE_PROJECT: .* names \.\.\/\w+\.js, which is outside the folder/);
  }
  const linked = write("linked", { "quorate.json": sum });
  symlinkSync(join(folder, "secret.js"), join(linked, "sum.js"));
  assert.match((await call("run", linked)).printed, /which is outside the folder/);
});
