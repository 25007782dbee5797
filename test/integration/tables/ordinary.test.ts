// Tables as people type them, with their own headings and spare columns. No proposal for them may be wrong.
import assert from "node:assert/strict";
import { it } from "node:test";
import { findProgram } from "@quorate/programs";
import { expectTable, prepareTable, readCells, writeTable } from "@quorate/tables/internal";
import fc from "fast-check";

const SEED = Number(process.env.SEED ?? 1);
const TABLES = 400;

const FIRST = ["Ada", "Ben", "Chloe", "Dev", "Emi", "Finn", "Gita"];
const LAST = ["Lund", "Roth", "Obi", "Chan", "Weiss", "Park"];
const getPerson = (row: number): string => `${FIRST[row % FIRST.length]} ${LAST[row % LAST.length]}`;
const cycle =
  (...values: string[]) =>
  (row: number) =>
    values[row % values.length] as string;

/** `as` is the program's name for a column that it has to read. */
type Field = { headings: string[]; cell(row: number, number: number): string; as?: string };

const id: Field = { headings: ["ID", "No.", "#", "Employee ID"], cell: (row) => `${row + 1}` };
const day: Field = { headings: ["Date", "Timestamp"], cell: (row) => `2026-03-${String(row + 1).padStart(2, "0")}` };
const person: Field = { headings: ["Name", "Full name", "Your name", "Employee"], cell: getPerson };
const email: Field = { headings: ["Email", "Email address"], cell: (row) => `user${row}@example.org` };
const team: Field = { headings: ["Department", "Category", "Region", "Team"], cell: cycle("North", "South", "North") };
const amount: Field = { headings: ["Amount", "Sales", "Hours", "Cost"], cell: (_, number) => `${number}` };
const measure: Field = { headings: ["Score", "Age", "Salary", "Height (cm)"], cell: (_, number) => `${number}` };
const month: Field = { headings: ["Month"], cell: (row) => `${2020 + Math.floor(row / 9)}-0${(row % 9) + 1}` };
const wallet: Field = { headings: ["Address", "Wallet"], cell: (row) => `0x${String(row + 1).padStart(40, "a")}` };
const flat: Field = { headings: ["Flat", "Unit", "Meter"], cell: cycle("A", "B") };
const choice = (rank: number): Field => ({
  headings: [`Choice ${rank}`, `Rank ${rank}`],
  cell: (row) => FIRST[(row + rank) % 3] as string,
  as: `${rank}`,
});

const read = (field: Field, as: string): Field => ({ ...field, as });

/** Columns without `as` may be missing. */
const LAYOUTS: Record<string, Field[]> = {
  draw: [id, day, read(person, "name"), email, team],
  totals: [id, day, read(team, "group"), read(amount, "amount")],
  chart: [read(month, "name"), read(amount, "amount")],
  statistics: [id, day, person, team, read(measure, "value")],
  "reward-root": [id, person, read(wallet, "account"), read(amount, "amount")],
  settlement: [read(flat, "meter"), day, read({ ...amount, headings: ["Reading", "kWh"] }, "reading")],
  "stv@1.1": [day, email, choice(1), choice(2), choice(3)],
};

const tables = fc.constantFrom(...Object.entries(LAYOUTS)).chain(([program, fields]) =>
  fc.record({
    program: fc.constant(program),
    columns: fc.tuple(
      ...fields.map((field) =>
        fc.record({ field: fc.constant(field), heading: fc.constantFrom(...field.headings), isKept: fc.boolean() }),
      ),
    ),
    numbers: fc.array(fc.noBias(fc.integer({ min: 18, max: 990 })), { minLength: 3, maxLength: 25, size: "max" }),
  }),
);

it("the proposal for an ordinary table is right, or leaves a role open", async (t) => {
  let proposed = 0;
  for (const { program: name, columns: all, numbers } of fc.sample(tables, { seed: SEED, numRuns: TABLES })) {
    const columns = all.filter(({ field, isKept }) => isKept || field.as !== undefined);
    const rows = numbers.map((number, row) => columns.map(({ field }) => field.cell(row, number)));
    const text = writeTable([columns.map(({ heading }) => heading), ...rows]);

    const program = findProgram(name) ?? assert.fail(name);
    const cells = await readCells(Buffer.from(text), { expected: expectTable(program) });
    const { input } = prepareTable(cells, program, { alwaysCopy: true });
    if (input === undefined) continue;
    proposed += 1;

    const used = columns.flatMap(({ field }, n) => (field.as === undefined ? [] : { as: field.as, n }));
    const expected = writeTable([used.map(({ as }) => as), ...rows.map((row) => used.map(({ n }) => row[n] ?? ""))]);
    assert.equal(Buffer.from(input.bytes).toString(), expected, `SEED=${SEED}: ${name} misreads\n${text}`);
  }

  t.diagnostic(`SEED=${SEED}: ${proposed} of ${TABLES} get a whole proposal`);
  assert.ok(proposed > 0);
});
