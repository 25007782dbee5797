import type { Expected } from "../../types.ts";
import { classifyCell, isHeadingWord, isSameColumn } from "../cells/cell-shapes.ts";
import { CsvSplitter, type RawRow, TableProblem } from "../formats/split-csv.ts";

const DELIMITERS = [",", ";", "\t", "|"];
/** A single column whose numbers may have decimal commas, which spreadsheets don't quote. */
const DECIMAL_COMMAS = /^-?\d+(?:\.\d{3})*(?:,\d+)?$/;

/** Counts a row's non-empty cells. */
export function countFilledCells(cells: readonly string[]): number {
  return cells.reduce((count, cell) => count + (cell.trim() === "" ? 0 : 1), 0);
}

/**
 * Detects the delimiter.
 *
 * @param text The file's first few hundred lines.
 * @param isWhole Whether that's the whole file.
 * @returns The best delimiter first, then any that fit equally well.
 */
export function findDelimiters(text: string, isWhole: boolean, expected?: Expected): readonly string[] {
  const [, declared] = /^\ufeff?sep=([^\r\n])\r?\n/i.exec(text) ?? [];
  if (declared !== undefined) return [declared];
  const splits = DELIMITERS.map((delimiter) => {
    const rows = split(text, delimiter, isWhole, expected);
    return { delimiter, rows, divided: rows.filter((cells) => cells.length > 1), share: scoreConsistency(rows) };
  });
  const most = Math.max(...splits.map(({ share }) => share));
  // The wrong one would blame the quotes of a row that's only too long.
  if (most === 0) return [DELIMITERS.find((delimiter) => /^.*/.exec(text)?.[0].includes(delimiter)) ?? ","];
  // Decimal commas aren't delimiters, however regular they are.
  const commasAreDecimal = splits.some(
    ({ delimiter, share, divided }) =>
      delimiter !== "," &&
      share >= most / 2 &&
      divided.every((cells) => cells.every((cell) => !cell.includes(",") || classifyCell(cell.trim()) === "number")),
  );
  const left = splits.filter(({ delimiter }) => delimiter !== "," || !commasAreDecimal);
  const best = Math.max(...left.map(({ share }) => share));
  const found = left.filter(({ share }) => share === best);
  const [only] = found;
  const other = splits.find(({ share, rows }) => share === 0 && rows.length > 0);
  if (only === undefined || other === undefined || found.length > 1) return found.map(({ delimiter }) => delimiter);
  // A single expected heading means one column, whatever punctuation its cells contain.
  const isExpected = (cell = ""): boolean => expected?.columns.some((name) => isSameColumn(name, cell)) === true;
  const isNamed =
    only.rows.some((cells) => cells.length === 1 && isExpected(cells[0])) &&
    !only.divided.some((cells) => cells.some(isExpected));
  if (only.delimiter !== ",") return [isNamed && only.share < 0.5 ? other.delimiter : only.delimiter];
  if (!mayBeOneColumn(only.rows)) return [","];
  return isNamed ? [other.delimiter] : [other.delimiter, ","];
}

/** Whether the commas may belong to the cells of a single column, as in `0,05` or `Smith, Ada`. */
function mayBeOneColumn(rows: readonly (readonly string[])[]): boolean {
  const divided = rows.filter((cells) => cells.length > 1);
  const isProse = (cells: readonly string[]): boolean => cells.slice(1).every((cell) => /^ \S/.test(cell));
  const isNumber = (cells: readonly string[]): boolean => DECIMAL_COMMAS.test(cells.join(","));
  if (!divided.every((cells) => isNumber(cells) || isProse(cells))) return false;
  if (divided.some((cells) => cells.some((cell) => isHeadingWord(cell.trim())))) return false;
  if (divided.some(isNumber)) return true;
  const values = divided.filter((cells) =>
    cells.some((cell) => !["name", "other"].includes(classifyCell(cell.trim()))),
  );
  return values.length < rows.length / 2;
}

/** The cells of the first rows that aren't empty; none if the quotes don't fit this delimiter. */
function split(text: string, delimiter: string, isWhole: boolean, expected?: Expected): (readonly string[])[] {
  let rows: readonly RawRow[];
  try {
    rows = new CsvSplitter(delimiter, expected?.isLenient).push(text, isWhole);
  } catch (error) {
    if (error instanceof TableProblem) return [];
    throw error;
  }
  return rows.map(({ cells }) => cells).filter((cells) => countFilledCells(cells) > 0);
}

/** The share of rows that have the most common number of cells. */
function scoreConsistency(rows: readonly (readonly string[])[]): number {
  const counts = new Map<number, number>();
  for (const { length } of rows) if (length > 1) counts.set(length, (counts.get(length) ?? 0) + 1);
  return Math.max(0, ...counts.values()) / Math.max(1, rows.length);
}
