import { normalizeName } from "@quorate/programs/internal";
import { TableProblem } from "../internal/formats/split-csv.ts";
import type { Cells } from "../read-table.ts";
import type { RowFilter, RowFilters } from "./types.ts";

type Judge = (value: string | undefined) => "keep" | "skip" | "new";

/** Compiles a filter, which compares values like names. It returns `new` for a value that nobody has decided on. */
export function createRowFilter({ keep, skip }: RowFilter): Judge {
  const kept = new Set(keep.map(normalizeName));
  const skipped = skip && new Set(skip.map(normalizeName));

  return (value = "") => {
    const key = normalizeName(value);
    if (kept.has(key)) return "keep";
    return skipped === undefined || skipped.has(key) ? "skip" : "new";
  };
}

/** Makes a filter that keeps some of a column's values, and knows all others. */
export function toRowFilter(
  keep: readonly string[],
  values: readonly string[],
): Record<"keep" | "skip", readonly string[]> {
  const judge = createRowFilter({ keep });
  return { keep, skip: [...new Set(values)].filter((value) => judge(value) === "skip") };
}

/** Lists a column's trimmed cells. */
export function listCells({ columns, rows }: Cells, column: string): readonly string[] {
  const place = columns.indexOf(column);
  return rows.map(({ cells }) => cells[place]?.trim() ?? "");
}

/**
 * Keeps the rows that pass all filters.
 *
 * @throws TableProblem for a new value.
 */
export function filterRows(table: Cells, where: RowFilters = {}): Cells {
  let { rows } = table;
  for (const [column, filter] of Object.entries(where)) {
    const judge = createRowFilter(filter);
    const place = table.columns.indexOf(column);

    const unknown = table.rows.find(({ cells }) => judge(cells[place]) === "new");
    if (unknown !== undefined) {
      const value = JSON.stringify((unknown.cells[place] ?? "").trim().slice(0, 60));
      throw new TableProblem(
        `line ${unknown.line} has the new value ${value} in the column "${column}"; set that filter again, or say in the mapping's file whether to keep or skip it`,
      );
    }

    rows = rows.filter(({ cells }) => judge(cells[place]) === "keep");
  }
  return { ...table, rows };
}

/** @throws TableProblem if two rows have the same value in a column. */
export function requireUnique(table: Cells, column: string): void {
  const place = table.columns.indexOf(column);
  const lines = new Map<string, number>();

  for (const { line, cells } of table.rows) {
    const key = normalizeName(cells[place] ?? "");
    if (lines.has(key))
      throw new TableProblem(
        `lines ${lines.get(key)} and ${line} have the same "${column}", which has to be unique; delete the one that doesn't count`,
      );
    lines.set(key, line);
  }
}
