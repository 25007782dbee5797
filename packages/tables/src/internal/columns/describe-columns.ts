import type { Cells } from "../../read-table.ts";
import { classifyCell, isValue, type Shape } from "../cells/cell-shapes.ts";

/** A column of the file. */
export type Column = {
  readonly name: string;
  /** As written in the file, so it may not be unique. */
  readonly heading: string;
  /** The first cells that aren't empty. */
  readonly cells: readonly string[];
  /** The most common shape. `name` means any text. */
  readonly shape: Shape;
};

/** Cells to sample per column. */
const SAMPLE = 500;
const ID = /(?:^|[^\p{L}])(?:id|nr|no)\.?$|nummer$|^#$/iu;
/** As in `tokenId`. */
const ID_SUFFIX = /\p{Ll}I[dD]$/u;
/** A year, or Unix time in seconds or milliseconds. */
const TIME = /^(?:(?:18|19|20)\d\d|1[5-9]\d{8}(?:\d{3})?)$/;
const MONTH_OR_QUARTER = /^(?:19|20)\d\d[-/ ]?(?:0[1-9]|1[0-2]|Q[1-4])$/i;
/** A number with words around it, or a duration: `100 kg`, `ca. 20`, `7:30`. Not a date or a phone number. */
const QUANTITY = /^(?:ca\. ?|[~\p{Sc}-])?\d[\d.,]*(?::\d\d){0,2}(?: ?\p{L}[\p{L} ./]*)?$/u;

/** Samples a table's columns, or only some. */
export function describeColumns(
  { columns, rows, source }: Cells,
  names: readonly string[] = columns,
): readonly Column[] {
  return names.map((name) => {
    const n = columns.indexOf(name);
    const cells: string[] = [];
    for (const row of rows) {
      const cell = row.cells[n]?.trim() ?? "";
      if (cell !== "" && cells.push(cell) === SAMPLE) break;
    }

    // An email address is a name to a program.
    const shapes = cells.map((cell) =>
      /^0x/i.test(cell) || classifyCell(cell) !== "address" ? classifyCell(cell) : "name",
    );
    const most = [...new Set(shapes)].find(
      (shape) => isValue(shape) && shapes.filter((other) => other === shape).length >= shapes.length / 2,
    );
    const shape = cells.length === 0 ? "empty" : (most ?? "name");
    return { name, heading: source.names[n] ?? "", cells, shape };
  });
}

/** Whether a column's numbers seem to identify its rows, as IDs, times and row numbers do. Only a proposal may go by it. */
export function isKey({ heading, cells }: Column): boolean {
  const start = cells[0] === "0" ? 0 : 1;
  const countsRows = cells.length > 2 && cells.every((cell, n) => cell === String(start + n));
  return countsRows || ID.test(heading) || ID_SUFFIX.test(heading) || cells.every((cell) => TIME.test(cell));
}

/** Whether a column has days, months or quarters. */
export function hasPeriods({ shape, cells }: Column): boolean {
  return shape === "date" || (shape !== "number" && cells.every((cell) => MONTH_OR_QUARTER.test(cell)));
}

/** Whether a column has numbers, which may have been typed with units or remarks. */
export function isNumeric({ shape, cells }: Column): boolean {
  return (
    shape === "number" || (shape === "name" && cells.filter((cell) => QUANTITY.test(cell)).length >= cells.length / 4)
  );
}

/** Whether some cell appears twice. */
export function hasRepeats({ cells }: Column): boolean {
  return new Set(cells).size < cells.length;
}

/** Whether most of a column's cells also appear in other columns. */
export function overlaps(column: Column, others: readonly Column[]): boolean {
  const known = new Set(others.flatMap((other) => (other === column ? [] : other.cells)));
  return column.cells.filter((cell) => known.has(cell)).length > column.cells.length / 2;
}
