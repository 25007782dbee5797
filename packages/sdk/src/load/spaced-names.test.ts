import assert from "node:assert/strict";
import { test } from "node:test";
import { decodePackage, encodePackage, isSpacedFileName, type Package } from "@quorate/core";
import { programs } from "@quorate/programs";
import { newestEngine, runPackage } from "@quorate/sandbox";
import { packageScript } from "../jobs/package-script.ts";
import { loadProgram } from "./load-program.ts";

const NAME = "May sales (1).csv";

const load = (program: string, source: string, args: readonly string[] = []): Promise<Package> =>
  loadProgram({ program, args, files: { [program]: source, [NAME]: "n\n7\n" } });

test("a script opens a file with spaces in its name, on both engines", async () => {
  for (const pkg of [
    await load("a.js", 'print(require("fs").readFileSync(process.argv[2], "utf8"))', [NAME]),
    await load("a.sql", 'select * from "May sales (1)";'),
  ]) {
    const result = await runPackage(pkg);
    assert.match(result.kind === "ok" ? new TextDecoder().decode(result.output) : "", /^n\s+7/);
    assert.ok(decodePackage(encodePackage(pkg)).files.has(NAME));
  }
});

test("a name keeps its spaces if the script puts it together", async () => {
  for (const source of ['open("May sales " + copy + ".csv")', 'open(month + " sales (1).csv")', 'glob("May *.csv")'])
    assert.ok((await load("a.js", source)).files.has(NAME), source);
});

test("a script that doesn't need the spaces gets underscores, and the engine that every provider has", async () => {
  for (const source of ['print("May sales are up")', `open("May_sales__1_.csv") // was ${NAME}`]) {
    const { manifest, files } = await load("a.js", source);
    assert.deepEqual([manifest.engine, [...files.keys()]], [newestEngine("quickjs"), ["a.js", "May_sales__1_.csv"]]);
  }
});

test("ready programs keep the engine that every provider has", async () => {
  for (const { name, source } of programs)
    assert.deepEqual(packageScript({ script: await source() }).manifest.engine, newestEngine("quickjs"), name);
});

test("a name with spaces can't be sent to an engine that rejects it", async () => {
  const { manifest, files } = await load("a.js", "1", [NAME]);
  const earlier = { manifest: { ...manifest, engine: newestEngine("quickjs") }, files };
  assert.throws(() => encodePackage(earlier), { code: "PACKAGE_MALFORMED" });

  for (const name of [" a", "a ", "a /b", "a/ b", "../a b", ".a b", "a\tb"]) assert.ok(!isSpacedFileName(name), name);
});
