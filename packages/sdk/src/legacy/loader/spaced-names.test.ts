import assert from "node:assert/strict";
import { test } from "node:test";
import { decodePackage, encodePackage, isSpacedFileName } from "@quorate/core/internal";
import { programs } from "@quorate/programs";
import { newestEngine, runPackage } from "@quorate/sandbox/internal";
import { packageScript } from "../../jobs/package-script.ts";
import { loadProgram } from "../../load/load-program.ts";
import type { LoadedProgram, LoadOptions } from "../../load/types.ts";

const DATA = { "Sales 2025.csv": "100", "Sales 2026.csv": "250" };
const SPACES = Object.keys(DATA);
const UNDERSCORES = ["Sales_2025.csv", "Sales_2026.csv"];
const MIXED = ["Sales_2025.csv", "Sales 2026.csv"];

const HELPERS = `const names = quorate.files.names();
const read = (name) => JSON.parse(quorate.files.text(name));
const sum = (test) => print(names.filter(test).reduce((total, name) => total + read(name), 0));`;
const MENTIONS = ["", "// Sales 2026.csv", 'void "Sales 2026.csv"', 'void "Sales_2026.csv"'];

function load(code: string, options: LoadOptions = {}, data: Record<string, string> = DATA): Promise<LoadedProgram> {
  const files = { "a.js": `${HELPERS}\n${code}`, ...data };
  return loadProgram({ program: "a.js", files }, { preview: runPackage, ...options });
}

async function run(pkg: LoadedProgram): Promise<string> {
  const result = await runPackage(pkg);
  return result.kind === "ok" ? new TextDecoder().decode(result.output).trim() : assert.fail(JSON.stringify(result));
}

const listData = ({ files }: LoadedProgram): string[] => [...files.keys()].filter((name) => name.endsWith(".csv"));
const warns = ({ notes = [] }: LoadedProgram): boolean =>
  notes.some((note) => /expects "Sales 2026.csv".*rename the file to Sales_2026.csv/.test(note));

test("a script gets the spelling that it opens, whatever its comments and strings mention", async () => {
  for (const [code, expected] of [
    ['sum((name) => name.startsWith("Sales_"))', "350"],
    ["sum((name) => /^Sales \\d/.test(name))", "350"],
    ['try { print(read("Sales 2026.csv")) } catch { print(0) }', "250"],
    ['print(read("Sales 2026.csv") + read("Sales_2025.csv"))', "350"],
  ])
    for (const mention of MENTIONS) {
      const pkg = await load(`${code};${mention}`);
      assert.deepEqual([await run(pkg), warns(pkg)], [expected, false], `${code};${mention}`);
    }
});

test("a script that takes any name gets underscores, and the engine that every provider has", async () => {
  for (const code of ["sum(() => true) // Sales 2026.csv", "print(read(names[0]))", 'print("Sales 2026.csv")']) {
    const pkg = await load(code);
    assert.deepEqual([listData(pkg), pkg.manifest.engine, warns(pkg)], [UNDERSCORES, newestEngine("quickjs"), false]);
  }
});

test("WebAssembly gets the spelling that it opens, or succeeds with", async () => {
  for (const [program, code] of [
    ["a.lua", 'local file = io.open("Sales\\0322026.csv") print(file and file:read("a"))'],
    ["a.sql", 'select * from "Sales 2026"; -- was Sales_2026'],
  ] as const) {
    const files = { [program]: code, "Sales 2026.csv": "n\n7\n" };
    const pkg = await loadProgram({ program, files }, { preview: runPackage });
    assert.match(await run(pkg), /^n\s+7/);
    assert.ok(decodePackage(encodePackage(pkg)).files.has("Sales 2026.csv") && !warns(pkg));
  }
});

test("the default preview shows what a script opens, too", async () => {
  assert.deepEqual(listData(await load("sum((name) => /s 2/.test(name))", { preview: undefined })), SPACES);
});

test("warns if both spellings work with different results, and a skipped file stays skipped", async () => {
  for (const [code, expected] of [
    ['sum((name) => name !== "Sales 2026.csv")', "100"],
    ['sum((name) => name !== "Sales_2026.csv")', "100"],
    ['sum((name) => /^Sales[ _]\\d{4}\\.csv$/.test(name) && name !== "Sales 2026.csv")', "100"],
    ['sum((name) => /^Sales[ _]\\d{4}\\.csv$/.test(name) && name !== "Sales_2026.csv")', "100"],
    ['print(names.join()); void "Sales 2026.csv"', UNDERSCORES.join()],
  ] as const) {
    const pkg = await load(code);
    assert.deepEqual([await run(pkg), warns(pkg)], [expected, true], code);
  }
});

test("without a preview, it warns, and a comment renames nothing", async () => {
  for (const [code, expected] of [
    ['read("Sales 2026.csv") // Sales_2026.csv', MIXED],
    ["sum(() => true) // Sales 2026.csv", UNDERSCORES],
  ] as const) {
    const pkg = await load(code, { preview: false });
    assert.deepEqual([listData(pkg), warns(pkg)], [expected, true]);
  }
});

test("empty placeholders get the names of the real data, so that announced rules match", async () => {
  const empty = { "Sales 2025.csv": "", "Sales 2026.csv": "" };
  for (const code of ['print(read("Sales 2026.csv"))', "sum((name) => /s_/.test(name)) // Sales 2026.csv"])
    assert.deepEqual(listData(await load(code, {}, empty)), listData(await load(code)), code);
});

test("a batch's tasks show the spelling", async () => {
  const tasks = [{ args: ["2025"] }, { args: ["2026"] }];
  const pkg = await load('print(read(["Sales", process.argv[2]].join(" ") + ".csv"))', { tasks });
  assert.deepEqual([listData(pkg), warns(pkg)], [SPACES, false]);
});

test("runs neither a program without such names, nor a ready program", async () => {
  const preview = (): never => assert.fail("It ran.");
  await load("print(1)", { preview }, { "sales.csv": "1", "Umsätze 2026.csv": "2" });
  await loadProgram({ program: "totals", files: { "May sales.csv": "group,amount\na,1\n" } }, { preview });
});

test("ready programs keep the engine that every provider has", async () => {
  for (const { name, source } of programs)
    assert.deepEqual(packageScript({ script: await source() }).manifest.engine, newestEngine("quickjs"), name);
});

test("a name with spaces can't be sent to an engine that rejects it", async () => {
  const { manifest, files } = await load('read("Sales 2026.csv")', { preview: false });
  const earlier = { manifest: { ...manifest, engine: newestEngine("quickjs") }, files };
  assert.throws(() => encodePackage(earlier), { code: "PACKAGE_MALFORMED" });

  for (const name of [" a", "a ", "a /b", "a/ b", "../a b", ".a b", "a\tb"]) assert.ok(!isSpacedFileName(name), name);
});
