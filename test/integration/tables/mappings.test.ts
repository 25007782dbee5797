// Tables whose meaning their cells don't show. A mapping gives the right result, and a guess never runs.
import assert from "node:assert/strict";
import { readFileSync } from "node:fs";
import { test } from "node:test";
import { fromUtf8, isQuorateError } from "@quorate/core/internal";
import { runPackage } from "@quorate/sandbox";
import {
  type ConfirmMapping,
  type LoadedProgram,
  loadProgram,
  type TableOptions,
  withFileLines,
} from "@quorate/sdk/internal/node";
import { type TableMapping, writeTable } from "@quorate/tables/internal";
import { seededRandom } from "@quorate/testkit";

const SEED = Number(process.env.SEED ?? 72);
const SETTINGS: Record<string, Record<string, string>> = {
  "stv@1.1": { winners: "1" },
  "quadratic-funding": { pool: "1000" },
};

const read = (name: string): string =>
  readFileSync(new URL(`../../vectors/tables/${name}.csv`, import.meta.url), "utf8");
const load = (program: string, text: string | Uint8Array, table?: TableOptions, confirmMapping?: ConfirmMapping) =>
  loadProgram(
    { program, settings: SETTINGS[program], files: { "t.csv": text }, table },
    { rehearse: true, confirmMapping },
  );

/** The result without its white space, or the cause of a refusal. */
async function run(loading: Promise<LoadedProgram>): Promise<string> {
  try {
    const result = await runPackage(await loading);
    if (result.kind === "ok") return fromUtf8(result.output).replace(/\s/g, "");
    return `refused: ${"diagnostics" in result ? result.diagnostics : result.detail}`;
  } catch (error) {
    if (!isQuorateError(error)) throw error;
    return `refused: ${error.message}`;
  }
}

/** By column, a role or the values that count. */
type Changes = Record<string, string | string[]>;

const confirmWith =
  (changes: Changes): ConfirmMapping =>
  async (_, { proposal, setRole, setFilter }) =>
    Object.entries(changes).reduce(
      (mapping, [column, to]) =>
        typeof to === "string" ? setRole(mapping, column, to) : setFilter(mapping, column, to),
      proposal,
    );

const EVEN = /"Park".*"500\.00".*"Pool".*"500\.00"/;
const CASES: Record<string, [program: string, changes: Changes, right: RegExp, question?: RegExp]> = {
  "no-award": ["stv@1.1", {}, /"elected":\["NoAward"\]/],
  "no-award-form": ["stv@1.1", { "No Award": "ranks" }, /"elected":\["NoAward"\]/, /"No Award" isn't used/],
  "no-of-votes": ["stv@1.1", { "No. of votes": "ballots" }, /"elected":\["Ada"\]/],
  "worst-to-best": [
    "stv@1.1",
    { "Rank the designs from worst to best [Park]": "reversed" },
    /"elected":\["Harbor"\]/,
    /Is 1 the best rank/,
  ],
  "voted-twice": [
    "stv@1.1",
    { "Email Address": "unique" },
    /lines 4 and 5 have the same "Email Address"/,
    /"Email Address" isn't used/,
  ],
  "failed-gifts": ["quadratic-funding", { Status: ["Paid"] }, EVEN, /"Status" isn't used/],
  coefficient: ["quadratic-funding", { voter: "donor", coefficient: ["1"] }, EVEN],
  guests: ["draw", { approval_status: ["approved"] }, /"names":1,.*"AdaSample"/, /"approval_status" isn't used/],
  signup: ["reward-root", {}, /no column for "amount"/],
  "native-coin": ["reward-root", {}, /different currencies in the column "token_address"/],
  "sales-year": ["totals", {}, /"7600".*"8100"|"8100".*"7600"/],
  absent: ["statistics", { Result: "value", Room: ["105"] }, /"average":"7\.5"/, /"Room" as "value"/],
};

for (const [name, [program, changes, right, question]] of Object.entries(CASES)) {
  test(`${name}.csv is right with a mapping, and never wrong without one`, async () => {
    const confirmed = load(program, read(name), {}, confirmWith(changes));
    const outcome = await run(confirmed);
    assert.match(outcome, right);

    if (!outcome.startsWith("refused")) {
      const mapping = JSON.parse(JSON.stringify((await confirmed).tables?.[0]?.mapping));
      assert.equal(await run(load(program, read(name), { mapping })), outcome);
    }

    const rightOrAsked = new RegExp(`${right.source}|^refused: .*(Which column|more than one way)`);
    assert.match(await run(load(program, read(name))), question ?? rightOrAsked);
  });
}

test("a candidate isn't dropped for a name that looks like an ID's heading", async () => {
  for (const name of ["Dr. No", "Ice Age", "Prime Number"]) {
    const { files } = await load("stv@1.1", `ID,Ada,${name}\n1,2nd,1st\n2,2nd,1st\n`, {}, confirmWith({}));
    assert.equal(fromUtf8(files.get("t.csv") as Uint8Array), `1,2\n${name},Ada\n${name},Ada\n`);
  }
});

test("a table with exactly the expected headings needs no confirmation, and its job no note", async () => {
  const pkg = await load("totals", "Amount,Group\n5,Ada\n", {}, () => assert.fail("asked"));
  assert.deepEqual([pkg.notes, pkg.manifest.env], [undefined, {}]);
});

test("a mapping stops at a new or missing column, and is refused if it's malformed or has a filter beside it", async () => {
  const where = { Status: { keep: ["Paid"], skip: ["Failed"], public: true } };
  const mapping: TableMapping = { version: 1, columns: { group: "Shop", amount: "Net" }, where, ignore: ["Note"] };
  const runWith = (text: string, table: TableOptions = { mapping }) => run(load("totals", text, table));

  const good = "Note,Status,Net,Shop\nx, PAID,5,A\ny,Failed,7,B\n";
  assert.match(await runWith(good), /"total":"5"/);
  assert.match(await runWith(good.replace("Note", "Void")), /"Void" is new, and the column "Note" is missing/);
  assert.match(await runWith(good, { mapping, where: { Note: "x" } }), /Leave out table\.where/);
  assert.match(await runWith(good, { mapping: { ...mapping, were: {} } as TableMapping }), /isn't a table's mapping/);
});

test("an answer about one file isn't applied to one that was saved differently", async () => {
  const german = ["Shop\tSales", "Köln\t1.250", "Bonn\t980"].join("\n");
  const answers = { decimal: ",", encoding: "windows-1252", columns: { amount: "Sales" } } as const;
  const mapping = (await load("totals", Buffer.from(german, "latin1"), answers)).tables?.[0]?.mapping as TableMapping;
  const runWith = (text: string, table: TableOptions = { mapping }) => run(load("totals", text, table));

  assert.match(await runWith(german), /Köln.*"1250"/);
  assert.match(await runWith(german.toUpperCase()), /KÖLN.*"1250"/);
  assert.match(await runWith(german.replace("1.250", "1,250.5")), /"1250\.5"/);

  const american = german.replace("1.250", '"1,250"');
  assert.match(await runWith(american), /Does a point or a comma/);
  assert.match(await runWith(american, { mapping, decimal: "." }), /"1250"/);

  // A mapping from 0.4.0 has no example, so the delimiter tells.
  const released = { mapping: { ...mapping, decimalExample: undefined } };
  assert.match(await runWith(german.replaceAll("\t", ";"), released), /"1250"/);
  assert.match(await runWith(american.replaceAll("\t", ","), released), /Does a point or a comma/);
  assert.match(await runWith(american, released), /Does a point or a comma/);
});

test("a filter that drops empty cells says so, and a confirmed table gets no warning", async () => {
  const text = ["group,amount,Status", "Mug,10,paid", "Lamp,95,", "Mug,12,paid"].join("\n");
  const { notes, tables } = await load("totals", text, { where: { Status: "paid" } });
  assert.match(notes?.join() ?? "", /1 of its rows because "Status" is empty/);

  const where = { Status: { keep: ["paid"], skip: [""], public: true } };
  const mapping = { ...(tables?.[0]?.mapping as TableMapping), where };
  assert.equal((await load("totals", text, { mapping })).notes, undefined);
});

test("a program's error names the line of the file, not of its copy", async () => {
  const pkg = await load(
    "totals",
    ["Spring round", "", "group,amount", '"Pa\nrk",12', "", "Pool,9", "Tower,tbd"].join("\n"),
  );
  const result = await withFileLines(await runPackage(pkg), pkg.tables);
  assert.match("diagnostics" in result ? result.diagnostics : "", /line 8\b/);
});

test(`a table that is confirmed on a screen has the chosen columns and rows (seed ${SEED})`, async () => {
  const { pick, integer } = seededRandom(SEED);
  const people = ["Ada", "Ben", "Chloe", "Dev", "Emi", "Fola", "Gus"];
  type Field = { headings: string[]; cell(row: number): string; role: Changes[string] };
  const amount = (role: string): Field => ({
    headings: [role, "Net", "Sales this year"],
    cell: (row) => `${2 ** row}01`,
    role,
  });
  const person = (role: string, ...others: string[]): Field => ({
    headings: [role, ...others],
    cell: (row) => people[(row + (Number(role) || 0)) % 7] as string,
    role,
  });

  const layouts: Record<string, Field[]> = {
    totals: [person("group", "Team"), amount("amount")],
    statistics: [amount("value")],
    draw: [person("name", "Guest")],
    "stv@1.1": [
      person("1", "First choice"),
      person("2", "2nd"),
      { ...amount("ballots"), headings: ["ballots", "Voter number", "Weight"] },
    ],
  };
  // The first two change the right answer.
  const spares: Field[] = [
    { headings: ["Status", "État", "x"], cell: (row) => (row === 1 ? "Refunded" : "Paid"), role: ["Paid"] },
    { headings: ["coefficient", "Valid"], cell: (row) => (row === 2 ? "0" : "1"), role: ["1"] },
    { headings: ["Room", "ID"], cell: (row) => `${101 + 3 * row}`, role: "ignore" },
    { headings: ["Timestamp"], cell: (row) => `2026-03-1${row}`, role: "ignore" },
  ];

  for (let round = 0; round < 100; round += 1) {
    const [program, needed] = pick(Object.entries(layouts));
    const fields = [...needed, ...spares.filter(() => pick([true, false]))].map((field) => ({
      ...field,
      heading: pick(field.headings),
    }));
    const rows = Array.from({ length: integer(4, 7) }, (_, row) => fields.map(({ cell }) => cell(row)));
    const text = writeTable([fields.map(({ heading }) => heading), ...rows]);

    const counting = rows.filter((row) =>
      fields.every(({ role }, n) => typeof role === "string" || role.includes(row[n] as string)),
    );
    const isRight = ({ files }: LoadedProgram): boolean => {
      const [head = [], ...sent] = fromUtf8(files.get("t.csv") as Uint8Array)
        .trim()
        .split("\n")
        .map((line) => line.split(","));
      return needed.every(
        ({ role }, n) => `${sent.map((row) => row[head.indexOf(`${role}`)])}` === `${counting.map((row) => row[n])}`,
      );
    };

    const changes = Object.fromEntries(fields.map(({ heading, role }) => [heading, role]));
    const confirm: ConfirmMapping = async (file, review) => {
      assert.deepEqual(
        review.view(review.proposal).columns.map(({ name }) => name),
        fields.map(({ heading }) => heading),
      );
      const proposal = review.headings.reduce(
        (mapping, column) => review.setRole(mapping, column, "ignore"),
        review.proposal,
      );
      return await confirmWith(changes)(file, { ...review, proposal });
    };
    assert.ok(isRight(await load(program, text, { header: 1 }, confirm)), text);
  }
});
