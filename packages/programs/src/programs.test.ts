import assert from "node:assert/strict";
import { createHash } from "node:crypto";
import { readFileSync } from "node:fs";
import { test } from "node:test";
import {
  drawTieOrder,
  findProgram,
  nativeFormat,
  newestPrograms,
  programOfHash,
  programs,
  settingsProblem,
  totalLineAsData,
} from "./index.ts";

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

test("stv needs its candidates, and names the version for a count under way", () => {
  const problem = (name: string) => settingsProblem(findProgram(name) ?? assert.fail(name), { seats: "1" });
  assert.match(problem("stv") ?? "", /needs the option "candidates".*stv@1\.1/);
  assert.equal(problem("stv@1.1"), undefined);
});

test("refuses an election's wrong rules before there are ballots", () => {
  const stv = findProgram("stv@1.2") ?? assert.fail();
  const valid = { candidates: "Ada; Bela; Chidi", seats: "2" };
  assert.equal(settingsProblem(stv, valid), undefined);

  for (const [change, message] of [
    [{ candidates: "Ada, Bela, Chidi" }, /two candidates or more/],
    [{ candidates: "Ada; Weiß; WEISS" }, /Two candidates are called "WEISS"/],
    [{ candidates: "Ada; Bela; Overvote" }, /"Overvote" can't be/],
    [{ seats: "3" }, /elect 1 to 2/],
    [{ seats: "two" }, /elect 1 to 2/],
    [{ withdrawn: "ada; Bela" }, /too few candidates/],
    [{ withdrawn: "Dev" }, /"Dev" is withdrawn, but/],
    [{ ties: "Ada; Dev" }, /"Dev" is in the order for ties, but/],
    [{ "skipped-ranks": "some" }, /a number or unlimited/],
    [{ "equal-ranks": "split" }, /end or skip/],
  ] as const)
    assert.match(settingsProblem(stv, { ...valid, ...change }) ?? "", message);
});

test("draws every order for ties", () => {
  const orders = new Set(Array.from({ length: 500 }, () => drawTieOrder("A;B ; C;")));
  assert.deepEqual([...orders].sort(), ["A; B; C", "A; C; B", "B; A; C", "B; C; A", "C; A; B", "C; B; A"]);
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
  const others = ["stv@1.1", "reward-root@1.3"].map((id) => findProgram(id) ?? assert.fail(id));
  for (const { name, options, source } of [...newestPrograms, ...others]) {
    const [, accepted = ""] = /^ {2}acceptSettings\(([^)]*)\);$/m.exec(await source()) ?? [];
    assert.deepEqual(accepted.match(/[\w-]+/g)?.sort(), options.map((option) => option.name).sort(), name);
  }
});

test("only a program that refuses totals is told that a line is data", () => {
  const settingsFor = (name: string): unknown => totalLineAsData(findProgram(name) ?? assert.fail(name));
  assert.deepEqual([settingsFor("totals"), settingsFor("totals@1.0")], [{ "total-line": "data" }, {}]);
});

test("recognizes a BLT file by its name or content, and a table with the columns 1 and 2 as a table", () => {
  const format = (file: string, text: string, name = "stv@1.1"): unknown =>
    nativeFormat(findProgram(name) ?? assert.fail(name), file, new TextEncoder().encode(text));
  assert.equal(format("ward.BLT", ""), "blt");
  assert.equal(format("ward.txt", '# Ward 1\r\n2 1\r\n4 1 2 0\r\n0\r\n"A"\r\n"B"\r\n"Title"'), "blt");
  assert.equal(format("ward.csv", '2,1,\n4,1,2,\n"Candidate 1","A","Party",'), "blt");
  assert.equal(format("ballots.csv", "1,2\n2,1\nCandidate 1,Candidate 2\n"), undefined);
  assert.equal(format("ward.blt", "", "stv@1.0"), undefined);
});
