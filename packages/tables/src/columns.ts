import { isSameColumn } from "./internal/cell-shapes.ts";
import type { Table } from "./types.ts";
import { writeTable } from "./write-table.ts";

/** A column that a program reads. */
export type NeededColumn = {
  readonly name: string;
  /** The program runs without it. */
  readonly isOptional?: boolean | undefined;
};

/** What a table's columns are called, and what stands in them. */
type Columns = Pick<Table, "columns"> &
  Partial<Pick<Table, "rows">> & { readonly understood: Pick<Table["understood"], "kinds"> };

/** Which column of a table a program reads as which of its own, by the program's name for it. */
export type ColumnChoice = Readonly<Record<string, string>>;

/** What programs call columns of numbers. */
const NUMBERS = new Set(["amount", "value", "reading", "price", "quantity"]);

/**
 * Finds the columns that a program needs in somebody's table: by their names, then by what stands in them.
 *
 * @param needed Columns of the program.
 * @param said What somebody chose.
 * @deprecated It guesses. Use `prepareTable`, which reports a doubt instead.
 */
export function matchColumns(needed: readonly NeededColumn[], table: Columns, said: ColumnChoice = {}): ColumnChoice {
  const choice = new Map(Object.entries(said));
  for (const { name } of needed) {
    if (choice.has(name)) continue;
    const same = listUnusedColumns(table, choice).find((column) => isSameColumn(column, name));
    if (same !== undefined) choice.set(name, same);
  }
  for (const { name, isOptional } of needed) {
    if (choice.has(name) || (isOptional && name !== "amount")) continue;
    const [fitting] = [...fittingColumns(name, table, choice)].sort(
      (a, b) => likelihood(name, b, table) - likelihood(name, a, table),
    );
    const found = fitting ?? (isOptional ? undefined : listUnusedColumns(table, choice)[0]);
    if (found !== undefined) choice.set(name, found);
  }
  return Object.fromEntries(choice);
}

/** Columns that no other name has taken, and that hold what a program's column holds: numbers or texts. */
function fittingColumns(name: string, table: Columns, taken: ReadonlyMap<string, string>): readonly string[] {
  return listUnusedColumns(table, taken).filter(
    (column) => (table.understood.kinds[table.columns.indexOf(column)]?.kind === "number") === NUMBERS.has(name),
  );
}

/** Lines that are looked at to guess what a column is. */
const SAMPLE = 200;

/** Of several columns that fit, money comes before counts, counts before serial numbers, and names before dates. */
function likelihood(name: string, column: string, { columns, rows = [], understood }: Columns): number {
  const place = columns.indexOf(column);
  const { kind, unit } = understood.kinds[place] ?? {};
  const cells = rows.slice(0, SAMPLE).map((row) => row[place] ?? "");
  if (kind === "number") {
    if (unit === "%") return 0;
    if (unit || cells.some((cell) => cell.includes("."))) return 2;
    return cells.every((cell, n) => Number(cell) === Number(cells[0]) + n) ? 0 : 1;
  }
  if (kind !== (name === "period" ? "date" : "text")) return 0;
  return name === "group" && new Set(cells).size < cells.length ? 2 : 1;
}

function listUnusedColumns({ columns }: Columns, taken: ReadonlyMap<string, string>): readonly string[] {
  const used = new Set(taken.values());
  return columns.filter((column) => !used.has(column));
}

/**
 * Columns that a program may mean as well as the one that was found for it: where nobody looks at the choice, somebody
 * has to say.
 *
 * @param choice From {@link matchColumns}.
 * @returns By the program's name, all that fit, the found one too; nothing for a column that has that name.
 * @deprecated Use the doubts of `prepareTable`.
 */
export function doubtfulColumns(choice: ColumnChoice, table: Columns): Readonly<Record<string, readonly string[]>> {
  const pairs = Object.entries(choice);
  return Object.fromEntries(
    pairs.flatMap(([name, column]): [string, readonly string[]][] => {
      const others = new Map(pairs.filter(([other]) => other !== name));
      const fitting = fittingColumns(name, table, others);
      return isSameColumn(name, column) || (fitting.length === 1 && fitting[0] === column)
        ? []
        : [[name, fitting.includes(column) ? fitting : listUnusedColumns(table, others)]];
    }),
  );
}

/**
 * Columns that leave this machine: those that were chosen, numbered ones, and those that a setting names. The rest is
 * nobody's business.
 *
 * @param choice From {@link matchColumns}, or as somebody changed it.
 * @param settings Of the program, as typed.
 * @returns Pairs of the program's name and the table's.
 */
export function sentColumns(
  { columns }: Pick<Table, "columns">,
  choice: ColumnChoice,
  settings: string,
): readonly (readonly [name: string, column: string])[] {
  const chosen = Object.entries(choice).filter(([, column]) => columns.includes(column));
  const typed = words(settings);
  const others = columns.filter((column) => {
    const name = column.trim().toLowerCase();
    const isTaken = chosen.some(([own, of]) => of === column || own === name);
    return !isTaken && name !== "" && (/^\d+$/.test(name) || typed.includes(words(name)));
  });
  return [...chosen, ...others.map((column) => [column, column] as const)];
}

/** Words alone, each between spaces. */
function words(text: string): string {
  return ` ${text
    .toLowerCase()
    .replace(/[^\p{L}\p{N}]+/gu, " ")
    .trim()} `;
}

/**
 * The table as a program gets it: CSV with the names that it knows.
 *
 * @param sent From {@link sentColumns}.
 * @deprecated Use `prepareTable`.
 */
export function tableFor(
  { columns, rows }: Pick<Table, "columns" | "rows">,
  sent: readonly (readonly [string, string])[],
): string {
  const places = sent.map(([, column]) => columns.indexOf(column));
  return writeTable([sent.map(([name]) => name), ...rows.map((row) => places.map((place) => row[place] ?? ""))]);
}
