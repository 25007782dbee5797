import type { DateOrder, DecimalMark } from "@quorate/tables/internal";

/** A row with each value as unmodified text. Empty values are omitted. */
export type Row = {
  /** The CSV line, or else the 1-based index of the object or row. */
  readonly line: number;
  readonly values: ReadonlyMap<string, string>;
  /** All column names, including empty columns and a query's duplicates. */
  readonly columns: readonly string[];
  /** Columns that the source stores as numbers, so that their decimal separator is always a period. */
  readonly numbers?: ReadonlySet<string>;
  /** Columns that hold an object or an array. */
  readonly nested?: ReadonlySet<string>;
  /** Columns whose cell is hidden in the workbook. */
  readonly hidden?: readonly string[];
  /** The workbook hides the whole row. */
  readonly isHidden?: true;
  /** By column, why a workbook's cell has no reliable value. */
  readonly flaws?: ReadonlyMap<string, string>;
  /** The column in which the file ends without a newline. */
  readonly unended?: string;
  /** The table's number and date formats, if its cells determine them. */
  readonly notation?: Notation;
};

/** The decimal separator and date order, by column. */
export type Notation = {
  readonly decimal: ReadonlyMap<string, DecimalMark>;
  readonly dates: ReadonlyMap<string, DateOrder>;
};

/** A number exactly as the source wrote it. A double would silently lose digits. */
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
 * Converts typed source values to a row.
 *
 * @param line 1-based.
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
      // Nested values become columns named by path, such as `name.first`.
      if (depth < MAX_DEPTH) for (const [key, inner] of Object.entries(value)) put(`${name}.${key}`, inner, depth + 1);
      return;
    }
    values.set(name, String(value));
  };
  for (const [name, value] of Object.entries(cells)) put(name, value, 0);
  const paths = nested.size === 0 ? [] : [...values.keys()].filter((name) => !Object.hasOwn(cells, name));
  return { line, values, columns: paths.length === 0 ? columns : [...columns, ...paths], numbers, nested };
}

/** Maximum nesting depth of a column. */
const MAX_DEPTH = 8;
