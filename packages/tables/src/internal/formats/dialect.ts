// Decides what divides the columns of a CSV file.
import type { Expected } from "../../types.ts";
import { classifyCell, isHeadingWord, isSameColumn } from "../cells/cell-shapes.ts";
import { CsvSplitter, countFilledCells, type RawRow, TableProblem } from "./split-csv.ts";

const DELIMITERS = [",", ";", "\t", "|"];
/** A single column whose numbers may have decimal commas, which spreadsheets don't quote. */
const DECIMAL_COMMAS = /^-?\d+(?:\.\d{3})*(?:,\d+)?$/;
const FIRST_ROW = /^(?:(?<=^|[,;\t|]) *"(?:[^"]|"")*"|[^\r\n])*/;
/** Of those that fit a ballot's heading equally well, the first wins. A question is likeliest to have a comma. */
const BALLOT_DELIMITERS = ["\t", ";", ",", "|"];

/** The delimiter that Excel's directive `sep=;` names, which stands in the first line. */
function readDirective(text: string): string | undefined {
  return /^\ufeff?sep=([^\r\n])\r?\n/i.exec(text)?.[1];
}

/** Whether a row is part of the table, unlike that directive. */
export function isNoDirective({ line, cells }: RawRow): boolean {
  return line > 1 || !/^sep=/i.test(cells[0] ?? "");
}

/**
 * Detects the delimiter.
 *
 * @param text The file's first few hundred lines.
 * @param isWhole Whether that's the whole file.
 * @returns The best delimiter first, then any that fit equally well.
 */
export function findDelimiters(text: string, isWhole: boolean, expected?: Expected): readonly string[] {
  const declared = readDirective(text);
  if (declared !== undefined) return [declared];
  const splits = DELIMITERS.map((delimiter) => {
    const all = split(text, new CsvSplitter(delimiter, expected?.isLenient), isWhole);
    const rows = all.filter((cells) => countFilledCells(cells) > 0);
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

/**
 * Detects the delimiter of ballots. Voters write all but the heading, so nothing below it counts.
 *
 * @param header The heading's line, if it isn't the first.
 */
export function findBallotDelimiter(text: string, header = 1): string {
  const declared = readDirective(text);
  if (declared !== undefined) return declared;

  const above = new RegExp(`^(?:[^\\r\\n]*(?:\\r\\n?|\\n)){${header - 1}}(?: *[\\r\\n])*`);
  const [heading = ""] = FIRST_ROW.exec(text.replace(above, "")) ?? [];
  const scores = BALLOT_DELIMITERS.map((delimiter) => {
    const [cells = []] = split(heading, new CsvSplitter(delimiter, true, Number.POSITIVE_INFINITY), true);
    // A mark with a space after it is more likely part of a question.
    const spaced = cells.filter((cell) => cell.startsWith(" ")).length;
    return { delimiter, width: cells.length, isProse: Number(spaced >= (cells.length - 1) / 2) };
  });

  const [best] = scores.filter(({ width }) => width > 1).sort((a, b) => a.isProse - b.isProse || b.width - a.width);
  return best?.delimiter ?? ",";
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

/** The cells of each row; none if the quotes don't fit the splitter's delimiter. */
function split(text: string, splitter: CsvSplitter, isWhole: boolean): (readonly string[])[] {
  try {
    return splitter.push(text, isWhole).map(({ cells }) => cells);
  } catch (error) {
    if (error instanceof TableProblem) return [];
    throw error;
  }
}

/** The share of rows that have the most common number of cells. */
function scoreConsistency(rows: readonly (readonly string[])[]): number {
  const counts = new Map<number, number>();
  for (const { length } of rows) if (length > 1) counts.set(length, (counts.get(length) ?? 0) + 1);
  return Math.max(0, ...counts.values()) / Math.max(1, rows.length);
}
