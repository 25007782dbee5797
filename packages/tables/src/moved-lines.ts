// A program's messages count the lines of its copy, but the user edits the original.
import { oneLine } from "@quorate/core/internal";
import type { RawRow } from "./internal/formats/split-csv.ts";
import type { TableReport } from "./report.ts";

/** @param columns The copy's cells, by column. It has no empty rows. */
export function listMovedLines(
  rows: readonly RawRow[],
  columns: readonly (readonly string[])[],
): NonNullable<TableReport["movedLines"]> {
  const moved: [number, number][] = [];
  let copyLine = 2;
  let shift = 0;

  for (const [at, { line }] of rows.entries()) {
    const text = columns.map((cells) => cells[at]).join("");
    if (text === "") continue;

    if (line - copyLine !== shift) moved.push([copyLine, line]);
    shift = line - copyLine;
    copyLine += text.split(/\r\n|\r|\n/).length;
  }
  return moved;
}

/** Gives a ready program's message the line numbers of the original table, and keeps the cells that it quotes on its line. */
export function toFileLines(message: string, report: Pick<TableReport, "movedLines"> | undefined): string {
  const { movedLines = [] } = report ?? {};
  return oneLine(message.trimEnd()).replaceAll(/"[^"]*"|(?<=\bline )\d+/g, (match) => {
    const [copyLine, fileLine] = movedLines.findLast(([start]) => start <= Number(match)) ?? [];
    return copyLine === undefined || fileLine === undefined ? match : String(Number(match) - copyLine + fileLine);
  });
}
