import { dateReadings } from "./dates.ts";
import { numberIn } from "./numbers.ts";
import { CsvSplitter, type RawRow, TableProblem } from "./splitCsv.ts";

/** Where the table stands in a file. */
export type Layout = {
  /** Line with the names of the columns; 0 if there is none. */
  readonly headerLine: number;
  /** By their place; empty for a column without a name. */
  readonly names: readonly string[];
  /** Line of the first row that has an answer for each column, if that looks like data: nobody knows if there are names. */
  readonly doubtfulLine?: number;
};

const DELIMITERS = [",", ";", "\t", "|"];
/** One column with a name, whose numbers may have decimal commas: spreadsheets put no quotes around them. */
const DECIMAL_COMMAS = /^[^,;\t|\r\n]+(?:[\r\n]+-?\d+(?:\.\d{3})*(?:,\d+)?)+[\r\n]*$/;

/** How many cells of a row hold something. */
export function filledIn(cells: readonly string[]): number {
  return cells.reduce((count, cell) => count + (cell.trim() === "" ? 0 : 1), 0);
}

/**
 * Finds what divides the columns.
 *
 * @param text Beginning of a file, some hundred lines of it.
 * @param isWhole Whether that's all.
 * @returns The first one is the best; others fit as well as it does.
 */
export function findDelimiters(text: string, isWhole: boolean): readonly string[] {
  const [, said] = /^\ufeff?sep=([^\r\n])\r?\n/i.exec(text) ?? [];
  if (said !== undefined) return [said];
  const lines = isWhole ? text : text.slice(0, text.lastIndexOf("\n") + 1);
  if (lines.includes(",") && DECIMAL_COMMAS.test(lines)) return [";", ","];
  const scores = DELIMITERS.map((delimiter) => ({ delimiter, ...evenness(text, delimiter, isWhole) }));
  const most = Math.max(...scores.map(({ share }) => share));
  // The wrong one would blame the quotes of a row that's only too long.
  if (most === 0) return [DELIMITERS.find((delimiter) => /^.*/.exec(text)?.[0].includes(delimiter)) ?? ","];
  return scores.filter(({ share }) => share === most).map(({ delimiter }) => delimiter);
}

/** Which part of the rows has as many cells as most of them have. */
function evenness(text: string, delimiter: string, isWhole: boolean): { readonly share: number } {
  let rows: readonly RawRow[];
  try {
    rows = new CsvSplitter(delimiter).push(text, isWhole).filter(({ cells }) => filledIn(cells) > 0);
  } catch (error) {
    if (error instanceof TableProblem) return { share: 0 };
    throw error;
  }
  const counts = new Map<number, number>();
  for (const { cells } of rows) if (cells.length > 1) counts.set(cells.length, (counts.get(cells.length) ?? 0) + 1);
  return { share: Math.max(0, ...counts.values()) / Math.max(1, rows.length) };
}

/**
 * Finds the names of the columns, below whatever title there is.
 *
 * @param rows First rows of a file, empty ones too.
 * @param header What the user said: a line, or 0 for a table without names.
 */
export function findLayout(rows: readonly RawRow[], header?: number): Layout {
  const most = Math.max(0, ...rows.map(({ cells }) => filledIn(cells)));
  const isFull = ({ cells }: RawRow): boolean => most > 0 && filledIn(cells) >= most * 0.6;
  const at = rows.findIndex(isFull);
  const first = rows[at];
  if (first === undefined) return { headerLine: 0, names: [] };
  if (header === 0) return { headerLine: 0, names: unnamed(first) };
  if (header !== undefined) {
    const row = rows.find(({ line }) => line === header);
    if (row === undefined) throw new TableProblem(`line ${header} is none of its first lines with cells`);
    return { headerLine: header, names: namesOf(row) };
  }
  // A title may have as many cells as the table; then an empty row follows it.
  let found = first;
  for (let next = at + 1; most > 1 && next < rows.length; next += 1) {
    const [row, before] = [rows[next] as RawRow, rows[next - 1] as RawRow];
    if (isFull(row) && hasNames(row) && (filledIn(before.cells) === 0 || row.line > before.line + 1)) {
      found = row;
      break;
    }
    if (isFull(row) && !hasNames(row)) break;
  }
  if (hasNames(found)) return { headerLine: found.line, names: namesOf(found) };
  return { headerLine: 0, names: unnamed(first), doubtfulLine: first.line };
}

function hasNames({ cells }: RawRow): boolean {
  const texts = cells.map((cell) => cell.trim()).filter((cell) => cell !== "");
  return (
    texts.every((text) => /^(19|20)\d{2}$/.test(text) || !looksLikeData(text)) &&
    texts.some((text) => /\p{L}/u.test(text))
  );
}

function looksLikeData(text: string): boolean {
  return numberIn(text) !== undefined || Object.keys(dateReadings(text)).length > 0;
}

function namesOf({ cells }: RawRow): readonly string[] {
  const names = cells.map((cell) => cell.trim());
  // Spreadsheets write delimiters for columns that were emptied.
  return names.slice(0, names.findLastIndex((name) => name !== "") + 1);
}

function unnamed({ cells }: RawRow): readonly string[] {
  return cells.map(() => "");
}
