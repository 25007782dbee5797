import { isSameColumn } from "./internal/cells/cell-shapes.ts";
import type { Table } from "./types.ts";
import { writeTable } from "./write-table.ts";

/** A column that a program reads. */
export type NeededColumn = {
  readonly name: string;
  /** The program runs without it. */
  readonly isOptional?: boolean | undefined;
};

/** A table's column names and contents. */
type Columns = Pick<Table, "columns"> &
  Partial<Pick<Table, "rows">> & { readonly understood: Pick<Table["understood"], "kinds"> };

/** Maps each of a program's columns to a column of the table. */
export type ColumnChoice = Readonly<Record<string, string>>;

/** Programs' names for numeric columns. */
const NUMBERS = new Set(["amount", "value", "reading", "price", "quantity"]);

/**
 * Matches a program's columns to a table's, by name and then by content.
 *
 * @param specified The user's choices.
 * @deprecated It guesses. Use `prepareTable`, which reports a doubt instead.
 */
export function matchColumns(
  needed: readonly NeededColumn[],
  table: Columns,
  specified: ColumnChoice = {},
): ColumnChoice {
  const choice = new Map(Object.entries(specified));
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

/** Lists unused columns of the right type, numeric or text. */
function fittingColumns(name: string, table: Columns, taken: ReadonlyMap<string, string>): readonly string[] {
  return listUnusedColumns(table, taken).filter(
    (column) => (table.understood.kinds[table.columns.indexOf(column)]?.kind === "number") === NUMBERS.has(name),
  );
}

/** Rows to sample when guessing a column's type. */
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
 * Finds the program's columns that several of the table's could match, so that a user has to choose.
 *
 * @param choice From {@link matchColumns}.
 * @returns All candidates for each such column. A column that matches by name is omitted.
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
 * Lists the columns to send: chosen ones, numbered ones, and those that a setting names. The rest stay on this machine.
 *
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

/** Only the words, each surrounded by spaces. */
function words(text: string): string {
  return ` ${text
    .toLowerCase()
    .replace(/[^\p{L}\p{N}]+/gu, " ")
    .trim()} `;
}

/**
 * The table as a program gets it: CSV with the names that it knows.
 *
 * @deprecated Use `prepareTable`.
 */
export function tableFor(
  { columns, rows }: Pick<Table, "columns" | "rows">,
  sent: readonly (readonly [string, string])[],
): string {
  const places = sent.map(([, column]) => columns.indexOf(column));
  return writeTable([sent.map(([name]) => name), ...rows.map((row) => places.map((place) => row[place] ?? ""))]);
}
