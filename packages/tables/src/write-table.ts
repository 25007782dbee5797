/**
 * Writes a table as the plainest CSV: commas, and quotes only around cells that need them.
 *
 * @param lines Cells of each line, the names of the columns first.
 */
export function writeTable(lines: readonly (readonly string[])[]): string {
  return lines.map((cells) => `${cells.map(quoted).join(",")}\n`).join("");
}

function quoted(cell: string): string {
  return /[",\r\n;\t]/.test(cell) ? `"${cell.replaceAll('"', '""')}"` : cell;
}

/**
 * Writes lines as CSV for spreadsheets, which run a text that begins like a formula: an apostrophe before it keeps it
 * text.
 *
 * @param lines Cells of each line, the names of the columns first.
 * @param decimalMark Where it's a comma, spreadsheets expect semicolons between the cells.
 */
export function writeForSpreadsheets(lines: readonly (readonly string[])[], decimalMark = "."): string {
  const written = (cell: string): string =>
    quoted(/^-?\d+\.\d+$/.test(cell) ? cell.replace(".", decimalMark) : asText(cell));
  return lines.map((cells) => `${cells.map(written).join(decimalMark === "," ? ";" : ",")}\r\n`).join("");
}

function asText(cell: string): string {
  return /^[=+\-@\t\r]/.test(cell) && Number.isNaN(Number(cell)) ? `'${cell}` : cell;
}
