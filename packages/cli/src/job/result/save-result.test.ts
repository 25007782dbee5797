import assert from "node:assert/strict";
import { mkdirSync, mkdtempSync, readdirSync, readFileSync, rmSync, symlinkSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { afterEach, beforeEach, test } from "node:test";
import { utf8 } from "@quorate/core/internal";
import { newestEngine, runPackage } from "@quorate/sandbox/internal";
import { packageTasks, taskTable } from "@quorate/sdk/internal/tasks";
import { requireNoInputIn, toInputs } from "./inputs.ts";
import { describeTasks } from "./print-result.ts";
import { requireDestination, saveFiles, saveResult } from "./save-result.ts";

let folder: string;
beforeEach(() => {
  folder = mkdtempSync(join(tmpdir(), "quorate-save-"));
});
afterEach(() => rmSync(folder, { recursive: true, force: true }));

/** The result of a program that writes these files and prints a text. */
async function resultWith(files: Readonly<Record<string, string>>, text = ""): Promise<Uint8Array> {
  const engine = newestEngine("quickjs");
  const source = `const files = ${JSON.stringify(files)}; for (const name in files) quorate.files.write(name, files[name]);
    quorate.write(${JSON.stringify(text)});`;
  const limits = { fuel: 1_000_000_000, memoryBytes: 2 ** 26, outputBytes: 2 ** 20, wallTimeMs: 10_000 };
  const manifest = { version: 1, engine, program: "main.js", args: [], env: {}, limits } as const;
  const result = await runPackage({ manifest, files: new Map([["main.js", utf8(source)]]) });
  assert.ok(result.kind === "ok", JSON.stringify(result));
  return result.output;
}

test("saves files into a folder, and any other result into a file", async () => {
  const out = join(folder, "results");
  saveResult(out, await resultWith({ "a.csv": "1", "plots/b é.png": "2" }, "done\n"));
  assert.deepEqual(readdirSync(out, { recursive: true }).sort(), ["a.csv", "plots", "plots/b é.png"]);
  assert.equal(readFileSync(join(out, "plots/b é.png"), "utf8"), "2");
  saveResult(join(folder, "text"), utf8("42\n"));
  assert.equal(readFileSync(join(folder, "text"), "utf8"), "42\n");
  assert.throws(() => saveResult(out, utf8("42\n")), { code: "FILE_UNUSABLE", message: /Name a file/ });
  assert.throws(() => requireDestination({ out: join(folder, "text", "below") }), {
    code: "FILE_UNUSABLE",
    message: /text is a file, so nothing can be saved in it/,
  });
  const result = await resultWith({ a: "" });
  assert.throws(() => requireDestination({ out: join(folder, "text") }, result), {
    code: "FILE_UNUSABLE",
    message: /Name a folder/,
  });
});

test("never overwrites silently, but allows rewriting identical content", async () => {
  const [first, second] = [await resultWith({ a: "1", b: "1" }), await resultWith({ a: "2", c: "2" })];
  saveResult(folder, first);
  saveResult(folder, first);
  assert.throws(() => saveResult(folder, second), { code: "FILE_EXISTS", message: /a already exists/ });
  assert.deepEqual(readdirSync(folder), ["a", "b"]);
  saveResult(folder, second, { overwrite: true });
  assert.equal(readFileSync(join(folder, "a"), "utf8"), "2");
});

test("never follows a symlink", async () => {
  const outside = join(folder, "outside");
  const out = join(folder, "out");
  for (const each of [outside, out]) mkdirSync(each);
  symlinkSync(outside, join(out, "link"));
  writeFileSync(join(outside, "kept"), "kept");
  symlinkSync(join(outside, "kept"), join(out, "file"));
  for (const name of ["link/new", "file"]) {
    const result = await resultWith({ [name]: "x" });
    assert.throws(() => saveResult(out, result, { overwrite: true }), { code: "FILE_EXISTS" });
  }
  assert.deepEqual(readdirSync(outside), ["kept"]);
  assert.equal(readFileSync(join(outside, "kept"), "utf8"), "kept");
});

test("saves each task's files under its number", async () => {
  const output = await resultWith({ "plot.png": "x" }, "3.5\n");
  const { table, files } = taskTable(
    [{ n: "1" }, { n: "2" }],
    [
      { kind: "ok", output: utf8("7\n") },
      { kind: "ok", output },
    ],
  );
  assert.equal(table, "n,result,files\r\n1,7,\r\n2,3.5,2/\r\n");
  assert.deepEqual([...files], [["2/plot.png", utf8("x")]]);
});

test("prints one line per task in a terminal, and any other result unchanged", async () => {
  const limits = { fuel: 1_000_000_000, memoryBytes: 2 ** 26, outputBytes: 2 ** 20, wallTimeMs: 10_000 };
  const manifest = {
    version: 1,
    engine: newestEngine("quickjs"),
    program: "main.js",
    args: [],
    env: {},
    limits,
  } as const;
  const files = new Map([["main.js", utf8("export default ({ args }) => args[0].repeat(2)")]]);
  const result = await runPackage(packageTasks({ manifest, files }, [{ args: ["a\n"] }, { args: [] }]));
  assert.ok(result.kind === "ok");
  assert.deepEqual(describeTasks(result.output)?.slice(0, 2), ["task 1: a\\na", "task 2: (failed)"]);
  for (const other of [utf8("42"), utf8(""), await resultWith({ "1": "a file" })])
    assert.equal(describeTasks(other), undefined);
});

test("saves nothing if a name would escape the folder or follow a symlink", () => {
  const out = join(folder, "out");
  const save = (name: string) =>
    saveFiles(out, new Map(["fine.txt", name].map((each) => [each, utf8("x")])), { overwrite: true });
  for (const name of ["../outside.txt", "a/../../b", "/etc/profile", "..\\b", ".profile", "a//b", "a\nb"]) {
    assert.throws(() => save(name), { code: "FILE_UNUSABLE", message: /isn't a safe file name/ });
  }
  assert.deepEqual(readdirSync(folder), []);
  mkdirSync(out);
  symlinkSync(folder, join(out, "1"));
  assert.throws(() => save("1/outside.txt"), { code: "FILE_EXISTS" });
  assert.deepEqual([readdirSync(folder), readdirSync(out)], [["out"], ["1"]]);
});

test("no output replaces an input, under any of its paths", async () => {
  const [input, link, alias] = [join(folder, "1.txt"), join(folder, "link"), join(folder, "alias")];
  writeFileSync(input, "hours");
  symlinkSync(input, link);
  symlinkSync(folder, alias);
  const options = { overwrite: true, inputs: toInputs([link, folder, "missing"]) };
  const refusal = { code: "FILE_EXISTS", message: /is an input of this job/ };

  for (const out of [input, link, join(alias, "1.txt")]) {
    assert.throws(() => requireDestination({ ...options, out }), refusal);
    assert.throws(() => saveResult(out, utf8("42"), options), refusal);
  }
  const result = await resultWith({ "a.txt": "1", "1.txt": "2" });
  assert.throws(() => requireDestination({ ...options, out: alias }, result), refusal);
  assert.throws(() => saveResult(alias, result, options), refusal);

  assert.throws(() => requireNoInputIn(alias, { names: [], pattern: /^\d\.txt$/ }, options.inputs), refusal);
  assert.throws(() => requireNoInputIn(folder, { names: ["link"], pattern: /^$/ }, options.inputs), refusal);
  requireNoInputIn(folder, { names: ["results.csv"], pattern: /^\d\.bin$/ }, options.inputs);

  saveFiles(folder, new Map([["1.txt", utf8("hours")]]), options);
  assert.equal(readFileSync(input, "utf8"), "hours");
  assert.deepEqual(readdirSync(folder).sort(), ["1.txt", "alias", "link"]);
});
