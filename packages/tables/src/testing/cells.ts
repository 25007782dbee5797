import type { Cells } from "../read-table.ts";

/** A table with its heading in line 1. It has only the members that filters read. */
export function buildCells(heading: string, ...lines: readonly string[]): Cells {
  const rows = lines.map((text, at) => ({ line: at + 2, cells: text.split(",") }));
  return { columns: heading.split(","), rows } as unknown as Cells;
}
