/** The options that read what {@link writeTable} wrote. */
export const COPY_FORMAT = { header: 1, delimiter: "," } as const;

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
 * @param numberColumns Which columns get that decimal mark. Default: all.
 */
export function writeForSpreadsheets(
  lines: readonly (readonly string[])[],
  decimalMark = ".",
  numberColumns?: readonly boolean[],
): string {
  const separator = decimalMark === "," ? ";" : ",";
  const writeCell = (cell: string, row: number, column: number): string => {
    const isInNumberColumn = numberColumns === undefined || (row > 0 && numberColumns[column]);
    return quoted(isInNumberColumn && /^-?\d+\.\d+$/.test(cell) ? cell.replace(".", decimalMark) : asText(cell));
  };
  return lines
    .map((cells, row) => `${cells.map((cell, column) => writeCell(cell, row, column)).join(separator)}\r\n`)
    .join("");
}

/** A signed number or percentage can't call a function or refer to a cell. */
function asText(cell: string): string {
  const isNumber = !Number.isNaN(Number(cell)) || /^[+-]\d[\d.,]* ?%?$/.test(cell);
  return /^[=+\-@\t\r]/.test(cell) && !isNumber ? `'${cell}` : cell;
}
