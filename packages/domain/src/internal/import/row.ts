import type { DateOrder, DecimalMark } from "@quorate/tables";

/** A row: every value as its text, digits untouched; absent when it is empty. */
export type Row = {
  /** Line of a CSV file; number of the object or row otherwise, from 1. */
  readonly line: number;
  readonly values: ReadonlyMap<string, string>;
  /** Names of all columns, also of those that are empty in this row; twice what a query names twice. */
  readonly columns: readonly string[];
  /** Columns that the source holds as numbers: their decimal mark is a point, whatever people write. */
  readonly numbers?: ReadonlySet<string>;
  /** Columns with an object or a list in place of a value. */
  readonly nested?: ReadonlySet<string>;
  /** Columns whose cell a workbook doesn't show. */
  readonly hidden?: readonly string[];
  /** The workbook hides the whole row. */
  readonly isHidden?: true;
  /** By column, why a workbook's cell has no reliable value. */
  readonly flaws?: ReadonlyMap<string, string>;
  /** The column in which the file ends, without a line end. */
  readonly unended?: string;
  /** How the table writes numbers and dates, where all of its cells tell. */
  readonly notation?: Notation;
};

/** By column: what marks the decimals, and whether the day or the month comes first. */
export type Notation = {
  readonly decimal: ReadonlyMap<string, DecimalMark>;
  readonly dates: ReadonlyMap<string, DateOrder>;
};

/** A number as the source wrote it: a double would lose digits without a word. */
export class SourceNumber {
  readonly #digits: string;

  constructor(digits: string) {
    this.#digits = digits;
  }

  toString(): string {
    return this.#digits;
  }

  toJSON(): string {
    return this.#digits;
  }
}

/**
 * Makes a row of what a source with types of its own holds.
 *
 * @param line Number of the row, from 1.
 * @param cells Values by column.
 * @param columns Names of all columns.
 */
export function toRow(
  line: number,
  cells: Readonly<Record<string, unknown>>,
  columns: readonly string[] = Object.keys(cells),
): Row {
  const values = new Map<string, string>();
  const numbers = new Set<string>();
  const nested = new Set<string>();
  const put = (name: string, value: unknown, depth: number): void => {
    if (value === null) return;
    if (value instanceof SourceNumber || typeof value === "number" || typeof value === "bigint") numbers.add(name);
    else if (typeof value === "object") {
      nested.add(name);
      // What stands within is a column by its path, such as `name.first`.
      if (depth < MAX_DEPTH) for (const [key, inner] of Object.entries(value)) put(`${name}.${key}`, inner, depth + 1);
      return;
    }
    values.set(name, String(value));
  };
  for (const [name, value] of Object.entries(cells)) put(name, value, 0);
  const paths = nested.size === 0 ? [] : [...values.keys()].filter((name) => !Object.hasOwn(cells, name));
  return { line, values, columns: paths.length === 0 ? columns : [...columns, ...paths], numbers, nested };
}

/** How deep a column may lie in an object. */
const MAX_DEPTH = 8;
