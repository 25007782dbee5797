import { LEFT_OUT_REASONS } from "../left-out.ts";
import type { Cells } from "../read-table.ts";
import type { LeftOut } from "../types.ts";
import { createRowFilter } from "./row-filter.ts";
import type { RowFilters } from "./types.ts";

/** Rows that are left out for one reason. It can hold a cell's value, so don't log it. */
export type LeftOutRows = {
  /** One of `LEFT_OUT_REASONS`. */
  readonly why: string;
  readonly lines: readonly number[];
  /** The first filter that they fail, and their value there. */
  readonly column?: string;
  readonly value?: string;
};

/** Groups lines by their reason. */
export function groupByReason(leftOut: readonly LeftOut[]): readonly LeftOutRows[] {
  const reasons = new Map<string, number[]>();
  for (const { line, why } of leftOut) reasons.get(why)?.push(line) ?? reasons.set(why, [line]);
  return Array.from(reasons, ([why, lines]) => ({ why, lines }));
}

/** Groups the rows that filters leave out by value, the commonest first. */
export function listFilteredRows({ columns, rows }: Cells, where: RowFilters = {}): readonly LeftOutRows[] {
  const filters = Object.entries(where).map(([column, filter]) => ({
    column,
    place: columns.indexOf(column),
    judge: createRowFilter(filter),
    values: new Map<string, number[]>(),
  }));

  for (const { line, cells } of rows) {
    const failed = filters.find(({ judge, place }) => judge(cells[place]) !== "keep");
    if (failed === undefined) continue;

    const value = cells[failed.place]?.trim() ?? "";
    failed.values.get(value)?.push(line) ?? failed.values.set(value, [line]);
  }

  const why = LEFT_OUT_REASONS.filtered;
  return filters
    .flatMap(({ column, values }) => Array.from(values, ([value, lines]) => ({ why, lines, column, value })))
    .sort((a, b) => b.lines.length - a.lines.length);
}
