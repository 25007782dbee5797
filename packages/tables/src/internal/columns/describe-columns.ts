import type { Cells } from "../../read-table.ts";
import { classifyCell, isValue, type Shape, splitWords } from "../cells/cell-shapes.ts";
import { holdsLabels } from "./labels.ts";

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
const YEAR = /^(?:19|20)\d\d$/;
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

/** Whether a column's numbers aren't meant to be summed. */
export function isLabel({ heading, cells }: Column): boolean {
  return holdsLabels(heading, cells);
}

/** Whether a column only counts the rows from 0 or 1, as a rank or an index does. */
export function hasRowNumbers({ cells }: Column, minRows: number): boolean {
  const start = cells[0] === "0" ? 0 : 1;
  return cells.length >= minRows && cells.every((cell, n) => cell === String(start + n));
}

/** Whether heading and cells agree that a column's numbers only identify its rows, as IDs and years do. */
export function isKey(column: Column): boolean {
  const { heading, cells } = column;
  if (isIndex(column)) return true;
  if (!isLabel(column) || !hasIntegers(column)) return false;

  const isRowNumber = cells.length > 2 && cells.every((cell, n) => Number(cell) === Number(cells[0]) + n);
  const isYear = cells.every((cell) => YEAR.test(cell));
  return isYear || (isRowNumber && Number(cells[0]) <= 1) || (ID.test(heading) && !hasRepeats(column));
}

/** Whether a column has no heading and counts from 0, like the index that pandas writes. */
export function isIndex(column: Column): boolean {
  return column.heading === "" && column.cells[0] === "0" && hasRowNumbers(column, 3);
}

/** Whether a column has nothing but digits. */
export function hasIntegers({ cells }: Column): boolean {
  return cells.every((cell) => /^\d+$/.test(cell));
}

/** Whether a column has days, months or quarters. */
export function hasPeriods({ shape, cells }: Column): boolean {
  return shape === "date" || (shape !== "number" && cells.every((cell) => MONTH_OR_QUARTER.test(cell)));
}

/** Whether a column of text may be numbers that were typed with units or remarks. */
export function hasQuantities({ shape, cells }: Column): boolean {
  return shape === "name" && cells.filter((cell) => QUANTITY.test(cell)).length >= cells.length / 4;
}

/** Whether some cell appears twice. */
export function hasRepeats({ cells }: Column): boolean {
  return new Set(cells).size < cells.length;
}

/** Whether a column has few different values, as categories do. */
export function hasCategories({ cells }: Column): boolean {
  return new Set(cells).size <= (cells.length * 2) / 3;
}

/** Whether one of the heading's words is the program's name for a column, as in `evt_block_number`. */
export function mentions({ heading }: Column, name: string): boolean {
  return splitWords(heading).includes(name);
}

/** Whether most of a column's cells also appear in other columns. */
export function overlaps(column: Column, others: readonly Column[]): boolean {
  const known = new Set(others.flatMap((other) => (other === column ? [] : other.cells)));
  return column.cells.filter((cell) => known.has(cell)).length > column.cells.length / 2;
}
