import assert from "node:assert/strict";
import { test } from "node:test";
import { fromUtf8, type Package, readDataNote } from "@quorate/core/internal";
import { getIdentities } from "../jobs/to-draft.ts";
import { loadProgram } from "./load-program.ts";
import type { ProgramSource } from "./types.ts";

const MAPPING = { version: 1, columns: { name: "name", tickets: "tickets" }, ignore: [] } as const;
const PAID = "name,Status\nAda,Paid in full\nBen,Paid  in full\nCy,Refunded\nDev,Paid in full\n";
const ONLY_PAID = { where: { Status: "Paid in full" } };

const getList = ({ files }: Package): string => fromUtf8(files.get("list.csv") ?? assert.fail());

async function load(text: string, source: Partial<ProgramSource> = {}) {
  const pkg = await loadProgram(
    { program: "draw", files: { "list.csv": text }, ...source },
    { rehearse: true, ask: async (_file, { option }) => (option === "lines" ? "keep" : ".") },
  );
  return { pkg, others: (await getIdentities(pkg)?.loadOtherLists?.()) ?? [] };
}

/** Each `locked` is the list that 0.4.0 made of that file. */
const STORED = {
  "unused columns": {
    text: "name,email\nAda,a@example.org\nBen,b@example.org\n",
    table: {},
    locked: "name,email\nAda,a@example.org\nBen,b@example.org\n",
  },
  "a filter that missed a doubled space": { text: PAID, table: ONLY_PAID, locked: "name\nAda\nDev\n" },
  "a mapping's encoding that the file doesn't have": {
    text: "name,tickets\nAda,1\nBén,2\n",
    table: { mapping: { ...MAPPING, encoding: "windows-1252" } },
    locked: "name,tickets\nAda,1\nBÃ©n,2\n",
  },
  "a mapping's decimal mark that the file doesn't have": {
    text: "name,tickets\nAda,2.000\nBen,5.000\n",
    table: { mapping: { ...MAPPING, decimal: "," } },
    locked: "name,tickets\nAda,2000\nBen,5000\n",
  },
  "a masked name that was left out as a total": {
    text: "name,tickets\nAda,2\nBen,5\n***,1\nDev,3\n",
    table: {},
    locked: "name,tickets\nAda,2\nBen,5\nDev,3\n",
  },
  "a masked name that is kept today, but wasn't asked about": {
    text: "name,tickets\nAda,3\n***,3\nCy,3\n",
    table: {},
    locked: "name,tickets\nAda,3\nCy,3\n",
  },
  "a masked name after an amount": {
    text: "Paid,name,tickets\n5 EUR,Ada,2\n5 EUR,***,1\n5 EUR,Cy,3\n",
    table: { mapping: { ...MAPPING, ignore: ["Paid"] } },
    locked: "name,tickets\nAda,2\nCy,3\n",
  },
  "quotes after a no-break space, which the program takes for part of the name": {
    text: 'name\nAda\n\u00a0"Ben"\n',
    table: {},
    locked: 'name\nAda\n\u00a0"Ben"\n',
  },
} as const;

for (const [name, { text, table, locked }] of Object.entries(STORED)) {
  test(`a draw's list can be made again as it was locked, with ${name}`, async () => {
    const { pkg, others } = await load(text, { table });

    assert.notEqual(getList(pkg), locked);
    assert.partialDeepStrictEqual(others.map(getList), [locked]);
  });
}

test("a list that was locked with a detected encoding is made again once that is stated", async () => {
  const files = { "list.csv": Buffer.from("name\nAda\nH\xe9l\xe8ne\n", "latin1") };
  await assert.rejects(loadProgram({ program: "draw", files }, { rehearse: true }), /encoding.*windows-1252.*Hélène/);

  const { pkg } = await load("", { files, table: { encoding: "windows-1250" } });
  assert.equal(getList(pkg), "name\nAda\nHélčne\n");
});

test("the record of such a list counts the rows that it lacks", async () => {
  const { others } = await load(PAID, { table: ONLY_PAID });

  assert.match(readDataNote(others[0] ?? assert.fail()) ?? "", /"rows":2,"leftOut":2,"reasons":\{"filtered":2\}/);
});

test("a filter stays private in a list that lacks most of its rows", async () => {
  const groups = ["On leave", "On  leave", "On  leave", "Sick", "Sick", "Sick", "Fired", "Fired"];
  const text = `name,Group\n${["Ada", "Ben", "Cy", "Dev", "Ed", "Fay", "Gus", "Hal"].map((name, n) => `${name},${groups[n]}\n`).join("")}`;
  const { others } = await load(text, { table: { where: { Group: "On leave" } } });
  const note = readDataNote(others[0] ?? assert.fail()) ?? "";

  assert.match(note, /privateFilters/);
  assert.doesNotMatch(note, /leave|skipHashes/);
});

test("a plain list, and a draw that has its seed, have no other list", async () => {
  const settings = { seed: "1".repeat(64), from: "dice" };

  assert.deepEqual((await load("name\nAda\nBen\n")).others, []);
  assert.deepEqual((await load(PAID, { table: ONLY_PAID, settings })).others, []);
});
