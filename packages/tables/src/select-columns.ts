import { FatalError } from "@quorate/core";
import { oneLine } from "@quorate/core/internal";
import { type Cells, interpretCells } from "./read-table.ts";
import { createReport, type TableReport } from "./report.ts";
import type { InterpretedTable, ReadOptions } from "./types.ts";

/**
 * Reads a table in which only some columns matter, as for tasks. The others stay as written, and neither raise nor
 * resolve a doubt.
 *
 * @param cells From `readCells`.
 * @param wanted Default: all columns.
 * @throws FatalError `TABLE_UNREADABLE` for a cell of a workbook that has no reliable value.
 */
export function selectColumns(
  cells: Cells,
  options: ReadOptions,
  wanted: readonly string[] = cells.columns,
): { readonly table: InterpretedTable; readonly report: TableReport } {
  const { columns } = cells;
  const names = columns.filter((name) => wanted.includes(name));
  requireValues(cells, names, options.name);
  const read = interpretCells(narrow(cells, names), options);
  const places = columns.map((name) => names.indexOf(name));
  const rows = cells.rows.map((row, at) =>
    places.map((place, n) => read.rows[at]?.[place] ?? row.cells[n]?.trim() ?? ""),
  );
  const kinds = places.map((place) => read.understood.kinds[place] ?? ({ kind: "text" } as const));
  const used = names.map((column) => ({ column, as: column }));
  return {
    table: { ...read, columns, rows, understood: { ...read.understood, kinds } },
    report: createReport(cells, read.understood, used),
  };
}

/** The same rows with only some columns. */
function narrow(cells: Cells, names: readonly string[]): Cells {
  const places = names.map((name) => cells.columns.indexOf(name));
  const rows = cells.rows.map(({ line, cells: all, typed }) => ({
    line,
    cells: places.map((n) => all[n] ?? ""),
    ...(typed === undefined ? {} : { typed: places.map((n) => typed[n] === true) }),
  }));
  return { ...cells, columns: names, rows };
}

/** @throws FatalError `TABLE_UNREADABLE` if a cell of these columns has no reliable value. */
export function requireValues({ columns, rows, source }: Cells, names: readonly string[], file?: string): void {
  if (source.doubts.length > 0) return;
  for (const { flaws = [] } of rows) {
    const flaw = flaws.find(({ column }) => names.includes(columns[column] ?? ""));
    if (flaw !== undefined) throw unusable(file, flaw.why);
  }
}

/** The error for a table that was read, but that its consumer can't use. */
export function unusable(file: string | undefined, why: string): FatalError {
  return new FatalError("TABLE_UNREADABLE", oneLine(`${file ?? "The table"} can't be used: ${why}.`));
}
