import assert from "node:assert/strict";
import { mkdirSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { after, before, test } from "node:test";
import type { Package } from "@quorate/core";
import { programs } from "@quorate/programs";
import { withDrawnSeed } from "@quorate/sdk/internal/node";
import { assertCode } from "@quorate/testkit";
import { readTasks } from "../job/map/tasks.ts";
import { loadPackage, rejectFixedSeed } from "./load-package.ts";

const folder = mkdtempSync(join(tmpdir(), "quorate ready "));
const here = process.cwd();
before(() => process.chdir(folder));
after(() => {
  process.chdir(here);
  rmSync(folder, { recursive: true, force: true });
});

const limits = { fuel: "1000", memory: "64M", output: "1M", wallTime: "30s" };
const set = ["seats=2", `seed=${"0".repeat(64)}`, "from=block 7 = the last one"];

test("packages a ready program by name, with settings as arguments and a table of any name", async () => {
  mkdirSync("draw", { recursive: true });
  writeFileSync("my liste.csv", "name\nAda\n");
  for (const [name, version] of Object.entries({ draw: "1.3", "draw@1.0": "1.0" })) {
    const { manifest, files } = await loadPackage(name, { ...limits, data: ["my liste.csv"], set }, folder);
    const mark = version === "1.0" ? "" : "typed by the organizer, not checked: ";
    const args = [...set.slice(0, 2), `from=${mark}block 7 = the last one`];
    assert.deepEqual([manifest.program, manifest.engine.name, manifest.args], ["draw.js", "quickjs", args]);
    assert.deepEqual([...files.keys()], ["draw.js", "table.csv"]);
    assert.match(new TextDecoder().decode(files.get("draw.js")), new RegExp(`^// Fair draw ${version}`));
  }
});

test("a setting's alias builds the same package as its original name, and a conflict is rejected", async () => {
  writeFileSync("list.csv", "name\nAda\n");
  const draw = (...first: readonly string[]) =>
    loadPackage("draw", { ...limits, data: ["list.csv"], set: [...first, ...set.slice(1)] }, folder);
  const original = await draw("seats=2");
  assert.deepEqual(await draw("winners=2"), original);
  assert.deepEqual(await draw("winners=2", "seats=2"), original);
  const { message } = await assertCode(draw("seats=2", "winners=3"), "USAGE_PROGRAM");
  assert.match(message, /winners=3 and seats=2 give one setting two values/);
  for (const [name, alias, setting] of [
    ["stv", "winners", "seats"],
    ["retro-funding", "min-votes", "quorum"],
  ] as const) {
    const { example } = programs.findLast((program) => program.name === name) as (typeof programs)[number];
    writeFileSync(example.file, example.text);
    const others = Object.entries(example.options).flatMap(([key, value]) =>
      key === setting ? [] : `${key}=${value}`,
    );
    const { manifest } = await loadPackage(name, { data: [example.file], set: [`${alias}=2`, ...others] }, folder);
    assert.deepEqual(manifest.args, [`${setting}=2`, ...others]);
  }
});

test("converts a ready program's table to UTF-8 CSV, unless it already is", async () => {
  const german = Buffer.from(
    "name;Stra\xdfe\r\nJ\xf6rg Sch\xe4fer;Am Gr\xfcnen Weg 12 links\r\nK\xe4the B\xe4cker;M\xfchlstra\xdfe\r\n",
    "latin1",
  );
  writeFileSync("Tombola Frühling.csv", german);
  writeFileSync("plain.csv", "name;x\r\nAda;a,b\r\n");
  const readTable = async (file: string, encoding?: string): Promise<string> =>
    new TextDecoder().decode(
      [...(await loadPackage("draw", { ...limits, data: [file], set, encoding }, folder)).files.values()][1],
    );
  await assert.rejects(readTable("Tombola Frühling.csv"), /\n {2}--encoding windows-1252 {2}Straße, Jörg, Schäfer\n/);
  assert.equal(
    await readTable("Tombola Frühling.csv", "windows-1252"),
    // The unused address column is dropped.
    "name\nJörg Schäfer\nKäthe Bäcker\n",
  );
  assert.equal(await readTable("plain.csv"), "name;x\r\nAda;a,b\r\n");
  writeFileSync("picture.xlsx", Uint8Array.of(0x50, 0x4b, 3, 4, 0xff, 0));
  const { message } = await assertCode(
    () => loadPackage("draw", { ...limits, data: ["picture.xlsx"], set }, folder),
    "USAGE_FILE",
  );
  assert.match(message, /^picture\.xlsx can't be read/);
});

test("finds a ready program's columns under other names, and asks if several could match", async () => {
  writeFileSync("klasse.csv", "Schüler\nMia\n");
  writeFileSync("klassen.csv", "Klasse;Schüler\nBlau;Mia\n");
  const draw = async (file: string, column?: readonly string[]): Promise<readonly unknown[]> => {
    const { files, tables } = await loadPackage("draw", { ...limits, data: [file], set, column, header: "1" }, folder);
    return [new TextDecoder().decode([...files.values()][1]), tables?.[0]?.used];
  };
  assert.deepEqual(await draw("klasse.csv"), ["name\nMia\n", [{ column: "Schüler", as: "name" }]]);
  const { message } = await assertCode(draw("klassen.csv"), "USAGE_PROGRAM");
  assert.match(message, /Which column is "name".*--column 'name=Klasse'.*--column 'name=Schüler'/s);
  assert.equal((await draw("klassen.csv", ["name=Schüler"]))[0], "name\nMia\n");
  await assertCode(draw("klassen.csv", ["name=Kind"]), "USAGE_PROGRAM");
});

test("each ready program's example is sent unchanged, unless it has a column to spare or ballots to sort", async () => {
  for (const { name, version, example } of programs) {
    writeFileSync(example.file, example.text);
    const settings = Object.entries(example.options).map(([option, value]) => `${option}=${value}`);
    const id = `${name}@${version}`;
    const { files, tables } = await loadPackage(id, { ...limits, data: [example.file], set: settings }, folder);
    const isUnchanged = new TextDecoder().decode([...files.values()][1]) === example.text;
    assert.equal(isUnchanged, tables?.[0]?.unused.length === 0 && !("candidates" in example.options), name);
  }
});

test("packages a script with its shared interpreter and suitable limits", async () => {
  writeFileSync("analysis.py", "print(1)");
  const { manifest, files } = await loadPackage("analysis.py", { output: "1M", wallTime: "30s", arg: ["x"] }, folder);
  assert.deepEqual([manifest.engine.name, manifest.args], ["wasi-p1", ["quorate-script.py", "analysis.py", "x"]]);
  assert.deepEqual(Object.keys(manifest.shared ?? {}), ["quorate-script.py", "python-3.13.5.wasm"]);
  assert.deepEqual([...files.keys()], ["analysis.py", "quorate-script.py", "python-3.13.5.wasm"]);
  assert.deepEqual([manifest.limits.fuel, manifest.limits.memoryBytes], [50_000_000_000, 536_870_912]);
  writeFileSync("analysis", "print(1)");
  assert.deepEqual((await loadPackage("./analysis", { ...limits, runtime: "python" }, folder)).manifest.args, [
    "quorate-script.py",
    "analysis",
  ]);
});

test("a draw is a rehearsal until it has a seed, and a series rejects a fixed seed", async () => {
  writeFileSync("list.csv", "name\nAda\n");
  const options = { ...limits, data: ["list.csv"] };
  const rehearsal = await loadPackage("draw", { ...options, set: ["seats=1"] }, folder, true);
  assert.equal(rehearsal.isRehearsal, true);
  const drawn = withDrawnSeed(rehearsal, { number: "0xab", source: "block 7" });
  assert.deepEqual(drawn.manifest.args, ["seats=1", "seed=0xab", "from=block 7"]);
  assert.equal((await loadPackage("draw", { ...options, set }, folder, true)).isRehearsal, undefined);
  await assertCode(() => loadPackage("draw", { ...options, set: ["seats=1"] }, folder), "USAGE_PROGRAM");
  await rejectFixedSeed("draw", { ...options, set: ["seats=1"] }, folder);
  await rejectFixedSeed("draw.js", { ...options, arg: ["seed=1"] }, folder);
  await assertCode(() => rejectFixedSeed("draw", { ...options, set }, folder), "USAGE_SERIES");
});

test("names a ready program's unknown, missing and invalid settings", async () => {
  const refused = async (program: string, options: object): Promise<string> =>
    (await assertCode(() => loadPackage(program, { ...limits, ...options }, folder), "USAGE_PROGRAM")).message;
  assert.match(await refused("draw", { set: ["seat=2"] }), /no option "seat".*winners/);
  assert.match(await refused("draw", { set: set.slice(1, 2) }), /needs --set from=VALUE/);
  assert.match(await refused("draw", { set: ["seats"] }), /NAME=VALUE/);
  assert.match(await refused("draw", { set, arg: ["x"] }), /--set/);
  assert.match(await refused("drew", {}), /program list/);
});

test("never confuses a file with a ready program of the same name", async (t) => {
  writeFileSync("stv", "export default 1");
  t.after(() => rmSync("stv"));
  const { message } = await assertCode(() => loadPackage("stv", limits, folder), "USAGE_PROGRAM");
  assert.match(message, /\.\/stv .* stv@1\.2/);
  for (const [path, options] of [
    ["stv", { ...limits, runtime: "js" }],
    ["./stv", { ...limits, runtime: "js" }],
  ] as const)
    assert.equal(
      new TextDecoder().decode((await loadPackage(path, options, folder)).files.get("stv")),
      "export default 1",
    );
  await assertCode(() => loadPackage("stv", { ...limits, runtime: "js", set }, folder), "USAGE_PROGRAM");
});

test("--sheet and --encoding control parsing, and without them a custom program gets the file unchanged", async () => {
  // The column "name" has Ada in the sheet May, and Bela in June.
  const book = readFileSync(new URL("../testing/two-sheets.xlsx", import.meta.url));
  writeFileSync("book.xlsx", book);
  writeFileSync("ansi.csv", Buffer.from("J\xf6rg;1,5 \x80\r\n", "latin1"));
  writeFileSync("utf.csv", "Jörg");
  writeFileSync("own.js", "export default 1");
  const toText = ({ files }: Package, name: string): string => new TextDecoder().decode(files.get(name));

  const draw = { ...limits, data: ["book.xlsx"], set };
  assert.match(
    (await assertCode(loadPackage("draw", draw, folder), "USAGE_FILE")).message,
    /--sheet May.*--sheet June/s,
  );
  assert.equal(toText(await loadPackage("draw", { ...draw, sheet: "June" }, folder), "book.csv"), "name\nBela\n");
  assert.deepEqual((await readTasks({ each: "book.xlsx", sheet: "May" })).rows, [{ name: "Ada" }]);

  const own = { ...limits, stdin: "book.xlsx", data: ["ansi.csv", "utf.csv"] };
  const raw = await loadPackage("own.js", own, folder);
  assert.deepEqual(raw.files.get(raw.manifest.stdin as string), book);
  const told = await loadPackage("own.js", { ...own, sheet: "June", encoding: "windows-1252" }, folder);
  assert.deepEqual(
    [told.manifest.stdin as string, "ansi.csv", "utf.csv"].map((name) => toText(told, name)),
    ["name\nBela\n", "Jörg;1,5 €\r\n", "Jörg"],
  );
  assert.equal((told.notes ?? []).length, 2);
  for (const wrong of [{ delimiter: ";" }, { encoding: "klingon" }])
    await assertCode(loadPackage("own.js", { ...own, ...wrong }, folder), "USAGE_FILE");
});
