import type { RawRow } from "./split-csv.ts";

/** Checks whether a file starts like an SAP list: rows between vertical bars, with dashed lines above and below. */
export function isSapList(text: string): boolean {
  const lines = text.split(/\r\n|\r|\n/).map((line) => line.trim());
  // The last one may be cut off.
  const rows = lines.slice(0, -1).filter((line) => line.includes("|"));
  return rows.length > 1 && rows.every((line) => /^\|.*\|$/.test(line));
}

/** Removes the bars and dashed lines from an SAP list's rows, which were split at bars. */
export function stripSapBorders(rows: readonly RawRow[]): RawRow[] {
  return rows
    .filter(
      ({ cells }) => !(cells.some((cell) => cell.includes("--")) && cells.every((cell) => /^[-+\s]*$/.test(cell))),
    )
    .map(({ line, cells }) => {
      const isBarred = cells.length > 2 && cells[0]?.trim() === "" && cells.at(-1)?.trim() === "";
      return { line, cells: isBarred ? cells.slice(1, -1) : cells };
    });
}
