import assert from "node:assert/strict";
import { createHash } from "node:crypto";
import { readFileSync } from "node:fs";
import { test } from "node:test";
import { findProgram, nativeFormat, newestPrograms, programOfHash, programs, totalLineAsData } from "./index.ts";

const sums = readFileSync(new URL("../programs/SHA256SUMS", import.meta.url), "utf8")
  .trim()
  .split("\n");

test("every published program is known by the hash of its file", async () => {
  assert.deepEqual(
    programs.map(({ name, version, sha256 }) => `${sha256}  ${name}-${version}.js`).sort(),
    [...sums].sort(),
  );
  for (const program of programs) {
    const file = readFileSync(new URL(`../programs/${program.name}-${program.version}.js`, import.meta.url), "utf8");
    assert.equal(createHash("sha256").update(file).digest("hex"), program.sha256, program.name);
    assert.equal(await program.source(), file);
    assert.equal(programOfHash(`0x${program.sha256.toUpperCase()}`), program);
  }
  assert.equal(programOfHash("00"), undefined);
});

test("a name alone means the newest version", () => {
  assert.equal(findProgram("draw@1.0")?.title, "Fair draw");
  assert.equal(
    findProgram("draw"),
    programs.findLast(({ name }) => name === "draw"),
  );
  assert.equal(findProgram("draw@"), undefined);
  assert.equal(findProgram("Draw.js"), undefined);
});

test("the guide names every program by its title", () => {
  const guide = readFileSync(new URL("../../../docs/use/programs.md", import.meta.url), "utf8");
  const rows = [...guide.slice(0, guide.indexOf("\n## ")).matchAll(/^\| `([a-z-]+)` \| ([^:\n]+): /gm)].map(
    ([, name, title]) => [name, title],
  );
  assert.deepEqual(
    rows,
    newestPrograms.map(({ name, title }) => [name, title]),
  );
});

test("the guide states every program's largest table", () => {
  const guide = readFileSync(new URL("../../../docs/use/programs.md", import.meta.url), "utf8");
  const sizes = [...guide.slice(0, guide.indexOf("\n## ")).matchAll(/ ([\d,]+) \|$/gm)].map(([, size]) => size);
  assert.deepEqual(
    sizes,
    newestPrograms.map(({ maxLines }) => maxLines?.toLocaleString("en-US")),
  );
});

test("each description lists exactly the settings that its program accepts", async () => {
  for (const { name, options, source } of newestPrograms) {
    const [, accepted = ""] = /^ {2}acceptSettings\((.*)\);$/m.exec(await source()) ?? [];
    assert.deepEqual(JSON.parse(accepted).sort(), options.map((option) => option.name).sort(), name);
  }
});

test("only a program that refuses totals is told that a line is data", () => {
  const settingsFor = (name: string): unknown => totalLineAsData(findProgram(name) ?? assert.fail(name));
  assert.deepEqual([settingsFor("totals"), settingsFor("totals@1.0")], [{ "total-line": "data" }, {}]);
});

test("recognizes a BLT file by its name or content, and a table with the columns 1 and 2 as a table", () => {
  const format = (file: string, text: string, name = "stv"): unknown =>
    nativeFormat(findProgram(name) ?? assert.fail(name), file, new TextEncoder().encode(text));
  assert.equal(format("ward.BLT", ""), "blt");
  assert.equal(format("ward.txt", '# Ward 1\r\n2 1\r\n4 1 2 0\r\n0\r\n"A"\r\n"B"\r\n"Title"'), "blt");
  assert.equal(format("ward.csv", '2,1,\n4,1,2,\n"Candidate 1","A","Party",'), "blt");
  assert.equal(format("ballots.csv", "1,2\n2,1\nCandidate 1,Candidate 2\n"), undefined);
  assert.equal(format("ward.blt", "", "stv@1.0"), undefined);
});
