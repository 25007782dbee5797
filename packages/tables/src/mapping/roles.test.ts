import assert from "node:assert/strict";
import { test } from "node:test";
import { assignRole, describeColumnChanges, ignoreRest, listRoles, matchHeading, respell } from "./roles.ts";
import type { TableMapping } from "./types.ts";

const NAMES = ["First", "Last", "Net", "Email", "At", "Status"];
const EMPTY = { version: 1, columns: {}, ignore: [] } as const;

const describeRoles = (mapping: TableMapping, names = NAMES): string =>
  listRoles(mapping, names)
    .map(({ column, role }) => `${column}=${role}`)
    .join(" ");

/** Applies steps such as `Net=amount` in turn. */
function assign(steps: string, isElection = false): TableMapping {
  let mapping: TableMapping = EMPTY;
  for (const [column = "", role = ""] of steps.split(" ").map((step) => step.split("=")))
    mapping = assignRole(mapping, NAMES, column, role, isElection);
  return mapping;
}

test("lists only the file's own columns", () => {
  const columns = { name: "First+Last", tickets: "", 1: "ranked 1" };
  const ranking = { layout: "list", columns: ["Net"] } as const;

  assert.equal(describeRoles({ ...EMPTY, columns, ranking, time: "At" }), "Net=list First=name Last=name At=time");
  assert.equal(describeRoles({ ...EMPTY, columns: { 1: "ranked 1" }, unique: "Email" }), "ranked 1=1 Email=unique");
});

test("ignores the columns that are neither read nor filtered by", () => {
  const mapping = { ...EMPTY, columns: { name: "First+Last" }, unique: "Email", where: { Status: { keep: [] } } };
  assert.deepEqual(ignoreRest(mapping, NAMES).ignore, ["Net", "At"]);
});

test("a heading matches in other letter case, unless two do", () => {
  assert.deepEqual(
    [matchHeading("NET", NAMES), matchHeading("NET", ["Net", "net"]), matchHeading("Gross", NAMES)],
    ["Net", "NET", "Gross"],
  );
});

test("respells every heading of a mapping, and adds nothing", () => {
  const spell = (spelling: (name: string) => string): TableMapping => ({
    version: 1,
    columns: { name: spelling("First+Last"), amount: spelling("Net"), other: spelling("A+B") },
    ranking: { layout: "list", columns: [spelling("Net")] },
    unique: spelling("Email"),
    time: spelling("At"),
    where: { [spelling("Status")]: { keep: ["Paid"] } },
    ignore: [spelling("Last")],
  });

  const shouted = spell((name) => name.toUpperCase());
  assert.deepEqual(respell(shouted, [...NAMES, "A+B"]), spell(String));
  assert.deepEqual(respell(EMPTY, NAMES), EMPTY);
});

test("a joined or ranked column isn't mistaken for a heading that looks like it", () => {
  const names = ["First", "Last", "FIRST+LAST", "Ranked 1"];
  const columns = { name: "First+Last", 1: "ranked 1" };
  const ranking = { layout: "list", columns: ["First"] } as const;

  assert.deepEqual(respell({ ...EMPTY, columns, ranking }, names).columns, columns);
  assert.deepEqual(respell({ ...EMPTY, columns }, names).columns, { ...columns, 1: "Ranked 1" });
});

test("names the columns that a table has gained or lost", () => {
  assert.equal(describeColumnChanges(["Net", "Shop"], ["shop", "Net"]), undefined);
  assert.equal(describeColumnChanges(["Net"], ["Net", "net"]), 'the column "net" is new');
  assert.equal(
    describeColumnChanges(["Net", "A", "B"], ["Net", "C"]),
    'the column "C" is new, and the columns "A", "B" are missing',
  );
});

for (const [what, steps, roles] of [
  ["a role moves to its new column", "Net=amount At=amount", "At=amount"],
  ["a column leaves its old role", "Net=amount Net=group", "Net=group"],
  ["an ignored column has no role", "Net=amount Email=unique At=time Net=ignore Email=ignore At=ignore", ""],
  ["second votes keep their columns", "Email=unique At=time Net=1", "Net=1 Email=unique At=time"],
  ["names are joined", "First=name Last=+name", "First=name Last=name"],
  ["a joined name loses a part", "First=name Last=+name First=ignore", "Last=name"],
  [
    "a grid grows, and turns around",
    "Last=ranks First=reversed Net=ballots",
    "First=reversed Last=reversed Net=ballots",
  ],
  ["a grid loses a column", "First=ranks Last=ranks First=ignore", "Last=ranks"],
  ["a list replaces a grid", "First=ranks Last=list", "Last=list"],
  ["a grid replaces a list", "First=list Last=ranks", "Last=ranks"],
  ["a ranking replaces the ranks", "First=1 Net=ballots Last=list", "Last=list Net=ballots"],
  ["a rank replaces the ranking", "Last=list First=1 Net=2", "First=1 Net=2"],
] as const) {
  test(`in assigning roles, ${what}`, () => assert.equal(describeRoles(assign(steps, true)), roles));
}

test("a role that no column has any more is gone", () => {
  const { columns, ranking } = assign("First=name Last=ranks First=ignore Last=ignore");
  assert.deepEqual([columns, ranking], [{}, undefined]);

  const stale = { ...EMPTY, columns: { amount: "Gross" } };
  assert.deepEqual(assignRole(stale, NAMES, "Net", "ignore").columns, {});
});

test("only an election's time settles second votes", () => {
  const mapping = assign("At=time");
  assert.deepEqual([mapping.columns, "time" in mapping], [{ time: "At" }, false]);
  assert.partialDeepStrictEqual(assign("At=time Email=unique", true), { time: "At", unique: "Email" });
});
