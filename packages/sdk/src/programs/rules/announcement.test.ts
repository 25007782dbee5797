import assert from "node:assert/strict";
import { test } from "node:test";
import { findProgram, type Program, programs } from "@quorate/programs";
import type { TableMapping } from "@quorate/tables/internal";
import { loadProgram } from "../../load/load-program.ts";
import { readAnnouncement, writeAnnouncement } from "./announcement.ts";
import { hashRules } from "./hash-rules.ts";

const stv = findProgram("stv@1.1") as Program;
const settings = { seats: "2" };
const mapping: TableMapping = {
  version: 1,
  columns: {},
  ranking: { layout: "ranks", columns: ["Ada", "Ben", "Cleo"] },
  where: { Type: { keep: ["Normal"], skip: ["Preview"], public: true } },
  unique: "Email",
  ignore: ["Time"],
  header: 2,
};
const draw = { chainId: 10, requester: `0x${"1".repeat(40)}`, name: "May raffle" } as const;

/** Organizers have published such texts, so they have to stay readable. */
const COUNT = `Quorate announcement
Program: “Single transferable vote 1.1”
Winners: 2
Method: “meek”
Candidates, with 1 as the best rank: “Ada”, “Ben”, “Cleo”
Rows that count, by “Type”: “Normal”
Rows left out, by “Type”: “Preview”
No value twice in: “Email”
Ignored columns: “Time”
Line of the headings: 2
Rules hash: 0x1684ca9b9ebc40edbc22910e2b5c6873f5586d7f77b4493457ccbd2a3707367a`;
const DRAW = `Quorate announcement
Program: “Fair draw 1.2”
Name of the draw: “May raffle”
Winners: 1
Organizer account: 0x1111111111111111111111111111111111111111
Chain ID: 10
Rules hash: 0xb7a2e087205d89e6859d9b430d6c59122ce17fdc0d827427d781cc737d29e1ea`;

test("an announcement states its rules in words, and has the hash of hashRules", async () => {
  assert.equal(writeAnnouncement({ program: stv, settings, mapping }), COUNT);
  const count = await loadProgram({ program: "stv@1.1", settings, table: { mapping } });
  const withoutTable = hashRules(await loadProgram({ program: "stv@1.1", settings })).hash;
  assert.deepEqual(readAnnouncement(COUNT), { rules: hashRules(count).hash, withoutTable, isDraw: false });

  assert.equal(writeAnnouncement({ program: findProgram("draw@1.2") as Program, settings: {}, draw }), DRAW);
  const raffle = await loadProgram({ program: "draw@1.2" }, { rehearse: true });
  const rules = hashRules(raffle, { draw }).hash;
  assert.deepEqual(readAnnouncement(DRAW), { rules, withoutTable: rules, isDraw: true });
});

test("an announcement and its hash have the spellings, exempt IDs and separator, but no confirmed text", () => {
  const ranking = { layout: "list", columns: ["Ballot"] } as const;
  const write = (changes: Partial<TableMapping>): string =>
    writeAnnouncement({ program: stv, settings, mapping: { ...mapping, ranking, ...changes } });

  const texts = [
    {},
    { spellings: { Ada: ["A: 1", "Ada (I)"], overvote: ["over"] } },
    { exemptIds: ["anonymous"] },
    { ranking: { ...ranking, separator: " > " } },
  ].map(write);
  for (const text of texts) assert.partialDeepStrictEqual(readAnnouncement(text), { rules: text.slice(-66) });
  assert.equal(new Set(texts.map((text) => text.slice(-66))).size, texts.length);

  const idle = {
    confirmed: ["Mickey"],
    spellings: { Ada: [] },
    exemptIds: [],
    ranking: { ...ranking, separator: ";" },
  };
  assert.equal(write(idle), texts[0]);
});

test("an announcement says how its table ends", () => {
  for (const [endsWithTotal, words] of [
    [true, "a total"],
    [false, "not a total"],
  ] as const) {
    const text = writeAnnouncement({ program: stv, settings, mapping: { ...mapping, endsWithTotal } });
    assert.ok(text.includes(`Last line of the table: “${words}”`));
    assert.partialDeepStrictEqual(readAnnouncement(text), { rules: text.slice(-66) });
  }
});

test("every ready program's announcement can be read back", () => {
  for (const program of programs) {
    const text = writeAnnouncement({ program, settings: program.example.options });
    assert.equal(typeof readAnnouncement(text), "object", text);
  }
});

test("changing any character, or adding or dropping any line, makes an announcement invalid", () => {
  const claims = [
    "Only members may vote.",
    "Winners: 5",
    "Seed: 1",
    "Rows left out, by “Time”: “late”",
    "Withdrawn: “”",
  ];

  for (const text of [COUNT, DRAW]) {
    const lines = text.split("\n");
    const changed = [
      ...Array.from(text, (old, at) => text.slice(0, at) + (old === "7" ? "8" : "7") + text.slice(at + 1)),
      ...lines.map((_, at) => lines.toSpliced(at, 1).join("\n")),
      ...claims.flatMap((claim) => [...lines, ""].map((_, at) => lines.toSpliced(at, 0, claim).join("\n"))),
    ];
    for (const each of changed) assert.equal(typeof readAnnouncement(each), "string", each);
  }
});

test("a heading can't pass for a line, and survives rewrapping", () => {
  const ignore = ["a”\nWinners: “9", 'b", "c', "d\u202e  e\u00a0", "\\u0041", "", " 😀: x, y ", "1.5"];
  const text = writeAnnouncement({ program: stv, settings, mapping: { ...mapping, ignore } });
  assert.equal(text.split("\n").length, COUNT.split("\n").length);
  assert.doesNotMatch(text, /\u202e|“9|"/);

  const mailed = text.replaceAll(" ", "\r\n ").replace(/[“”]/g, '"');
  assert.partialDeepStrictEqual(readAnnouncement(mailed), { rules: text.slice(-66), isDraw: false });
});

test("says whether an announcement is incomplete, altered, or of an unknown program", () => {
  const pad = (length: number): string => DRAW.replace("Winners", "Winners".padEnd(7 + length - DRAW.length, "s"));

  for (const [text, problem] of [
    [DRAW.slice(1), "incomplete"],
    [DRAW.slice(0, -1), "incomplete"],
    [pad(100_001), "incomplete"],
    [pad(100_000), "altered"],
    [DRAW.replace("Program", "Script"), "altered"],
    [DRAW.replace("1.2", "9.9"), "unknownProgram"],
  ] as const)
    assert.equal(readAnnouncement(text), problem);
});

test("a count's announcement states no default but its method", () => {
  for (const program of [stv, findProgram("stv@1.2") as Program])
    assert.deepEqual(writeAnnouncement({ program, settings: {} }).split("\n").slice(2, -1), ["Method: “meek”"]);
});

test("a fault in the reader isn't blamed on the announcement", (t) => {
  t.mock.method(Object, "fromEntries", () => assert.fail("a fault"), { times: 1 });
  assert.throws(() => readAnnouncement(DRAW), /a fault/);
});
