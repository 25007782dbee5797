/**
 * Writes minimal CSV: commas, with quotes only where needed.
 *
 * @param lines The heading, then the rows.
 */
export function writeTable(lines: readonly (readonly string[])[]): string {
  return lines.map((cells) => `${cells.map(quoted).join(",")}\n`).join("");
}

function quoted(cell: string): string {
  return /[",\r\n;\t]/.test(cell) ? `"${cell.replaceAll('"', '""')}"` : cell;
}

/**
 * Writes CSV for spreadsheets. Text that starts like a formula gets a leading apostrophe, to prevent formula injection.
 *
 * @param lines The heading, then the rows.
 * @param decimalMark With a comma, cells are separated by semicolons, as spreadsheets expect.
 */
export function writeForSpreadsheets(lines: readonly (readonly string[])[], decimalMark = "."): string {
  const written = (cell: string): string =>
    quoted(/^-?\d+\.\d+$/.test(cell) ? cell.replace(".", decimalMark) : asText(cell));
  return lines.map((cells) => `${cells.map(written).join(decimalMark === "," ? ";" : ",")}\r\n`).join("");
}

function asText(cell: string): string {
  return /^[=+\-@\t\r]/.test(cell) && Number.isNaN(Number(cell)) ? `'${cell}` : cell;
}
