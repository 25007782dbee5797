import type { Doubt, Expected, ReadOptions } from "../../types.ts";
import {
  classifyCell,
  isHeadingWord,
  isMadeOfHeadingWords,
  isPlaceholder,
  isSameColumn,
  isValue,
  parseRank,
  type Shape,
} from "../cells/cell-shapes.ts";
import { countFilledCells, type RawRow, TableProblem } from "../formats/split-csv.ts";

/** The table's position in a file. */
export type Layout = {
  /** The heading's line number, or 0 if there is none. */
  readonly headerLine: number;
  /** In column order. An unnamed column has an empty string. */
  readonly names: readonly string[];
  /** The lines before the table: titles, and those that may as well be rows. */
  readonly leading: ReadonlyMap<number, "title" | "doubt">;
  /** Set if the heading is only a guess. */
  readonly doubt?: Doubt;
};

/** A row that isn't empty. */
type Line = {
  readonly line: number;
  readonly texts: readonly string[];
  /** Equal for equal rows. */
  readonly key: string;
  readonly shapes: readonly Shape[];
  readonly filled: number;
  /** It has about as many cells as the table's widest row. */
  readonly isFull: boolean;
  readonly isBeforeGap: boolean;
};

/** Rows to sample. */
const HEAD = 200;
/** The most title lines that may be as wide as the table. */
const MAX_TITLE_LINES = 4;

/** The line after a row, whose quoted cells may span several. */
export function lineAfter({ line, cells, typed }: RawRow): number {
  let next = line + 1;
  if (typed === undefined) for (const cell of cells) next += cell.match(/\r\n|\r|\n/g)?.length ?? 0;
  return next;
}

/**
 * Finds the heading, below any title. A line is the heading only if its words say so, or if it has text above numbers,
 * dates or addresses. Anything else is a doubt.
 *
 * @param head The file's first rows, including empty ones.
 */
export function findLayout(head: readonly RawRow[], { header, expected }: ReadOptions): Layout {
  const rows = head.filter(({ cells }) => countFilledCells(cells) > 0);
  if (rows.length === 0) return { headerLine: 0, names: [], leading: new Map() };
  if (header !== undefined && header > 0) {
    const row = rows.find(({ line }) => line === header);
    if (row === undefined) throw new TableProblem(`line ${header} is none of its first lines with cells`);
    const titles = rows.filter(({ line }) => line < header).map(({ line }) => [line, "title"] as const);
    return { headerLine: header, names: getColumnNames(row.cells), leading: new Map(titles) };
  }
  const lines = describe(rows.slice(0, HEAD));
  const first = lines.find(({ isFull }) => isFull) as Line;
  const headless = (): Layout => withoutHeading(rows, lines, expected);
  if (header === 0) return headless();
  const found = findByWords(lines, expected) ?? findByValues(lines);
  if (found !== undefined) return withHeading(found, lines);
  if (first.shapes.includes("address") || isLikeOtherRows(first, lines)) return headless();
  if (isWordAboveFullNames(first, lines)) return withHeading(first, lines);
  if (lines.length === 1 && isText(first)) return withHeading(first, lines);
  return { ...(isText(first) ? withHeading(first, lines) : headless()), doubt: headingDoubt(first, lines) };
}

function describe(rows: readonly RawRow[]): readonly Line[] {
  const most = Math.max(...rows.map(({ cells }) => countFilledCells(cells)));
  return rows.map((row, n) => {
    const texts = row.cells.map((cell) => cell.trim());
    const filled = countFilledCells(texts);
    const isBeforeGap = (rows[n + 1]?.line ?? 0) > lineAfter(row);
    return {
      line: row.line,
      texts,
      key: texts.join(),
      shapes: texts.map(classifyCell),
      filled,
      isFull: filled >= most * 0.6,
      isBeforeGap,
    };
  });
}

/** Whether a line has only text, and perhaps years, which may be column names. */
function isText({ texts, shapes }: Line): boolean {
  return (
    texts.every((text, n) => /^(19|20)\d{2}$/.test(text) || !isValue(shapes[n] as Shape)) &&
    texts.some((text) => /\p{L}/u.test(text))
  );
}

function below(row: Line, lines: readonly Line[]): readonly Line[] {
  return lines.filter(({ line, key }) => line > row.line && key !== row.key);
}

function findByWords(lines: readonly Line[], expected: Expected | undefined): Line | undefined {
  const isExpected = (text: string): boolean =>
    /\p{L}/u.test(text) && (expected?.columns.some((name) => isSameColumn(name, text)) ?? false);
  const candidates = lines.filter((row) => {
    const texts = row.texts.filter((text) => text !== "");
    if (hasRanks(row, lines, expected)) return true;
    if (!isText(row)) return false;
    if (texts.every(isExpected)) return true;
    if (expected?.shape === "ballots" && isAboveRanks(row, lines)) return true;
    const isWorded =
      texts.some((text) => isExpected(text) || isHeadingWord(text)) ||
      (texts.length > 1 && texts.filter(isMadeOfHeadingWords).length > texts.length / 2);
    if (!row.isFull || !isWorded) return false;
    // Text that repeats in its own column is a value, such as a role.
    return !below(row, lines).some((other) => row.texts.some((text, n) => text !== "" && other.texts[n] === text));
  });
  // "Participants" above "name" is a title.
  return candidates.slice(0, 2).find(({ texts }) => texts.some(isExpected)) ?? candidates[0];
}

/** Whether a line names the ranks of a ballot. `1,2,3` doesn't if the candidates are numbers too. */
function hasRanks(row: Line, lines: readonly Line[], expected: Expected | undefined): boolean {
  const ranks = row.texts.map(parseRank);
  const places = ranks.flatMap((rank, n) => (rank === undefined ? [] : [n]));
  const others = row.texts.filter((text, n) => text !== "" && ranks[n] === undefined);
  if (!ranks.includes(1) || new Set(places.map((n) => ranks[n])).size < places.length) return false;
  if (others.some((text) => isValue(classifyCell(text)))) return false;
  if (expected?.shape !== "ballots" && places.some((n) => row.shapes[n] === "number")) return false;
  if (others.some((text) => isSameColumn(text, "ballots"))) return true;
  if (isBallotOfGrid(row, lines, places)) return false;
  if (places.length === 1 && !others.every(isMadeOfHeadingWords)) return false;
  const isRanked = ({ line, texts }: Line): boolean =>
    line > row.line
      ? places.some((n) => parseRank(texts[n] ?? "") !== undefined)
      : places.every((n) => parseRank(texts[n] ?? "") !== undefined);
  return !lines.some((other) => other.key !== row.key && isRanked(other));
}

/** Whether a line names the candidates of a ranking grid. */
function isAboveRanks(row: Line, lines: readonly Line[]): boolean {
  const rest = below(row, lines);
  const isCandidate = (text: string, n: number): boolean => {
    const cells = rest.map(({ texts }) => texts[n] ?? "").filter((cell) => cell !== "" && !isPlaceholder(cell));
    const isName = text.endsWith("]") || (text !== "" && parseRank(text) === undefined);
    return isName && cells.length > 0 && cells.every((cell) => parseRank(cell) !== undefined);
  };
  return row.texts.filter(isCandidate).length > 1;
}

/** Whether a line of ranks has a heading above it, and no candidates below it. */
function isBallotOfGrid(row: Line, lines: readonly Line[], places: readonly number[]): boolean {
  const isHeading = (other: Line): boolean =>
    other.line < row.line && other.filled > 1 && isText(other) && places.every((n) => other.texts[n]);
  const hasCandidates = ({ texts }: Line): boolean =>
    places.some((n) => /^\p{L}/u.test(texts[n] ?? "") && parseRank(texts[n] ?? "") === undefined);
  return lines.some(isHeading) && !below(row, lines).some(hasCandidates);
}

/** The shape of most cells of a column, if they're values. */
function valueShape(rows: readonly Line[], column: number): Shape | undefined {
  const shapes = rows.filter((row) => row.isFull || !isText(row)).map(({ shapes }) => shapes[column] ?? "empty");
  const filled = shapes.filter((shape) => shape !== "empty");
  return (["number", "date", "address"] as const).find(
    (shape) => filled.filter((other) => other === shape).length > filled.length / 2,
  );
}

function findByValues(lines: readonly Line[]): Line | undefined {
  const start = lines.findIndex(({ isFull }) => isFull);
  const full = lines.filter((row, n) => row.isFull || (n > start && !isText(row)));
  const firstData = full.findIndex((row) => !isText(row) || row.shapes.includes("number"));
  // A heading may have years; then it's the first line with a number.
  const at = firstData === 0 && isText(full[0] as Line) ? 0 : firstData - 1;
  const [row, before] = [full[at], full[at - 1]];
  if (row === undefined) return undefined;
  if (before !== undefined && !lines.some((one) => one.line >= before.line && one.line < row.line && one.isBeforeGap))
    return undefined;
  // Text before a gap may be a row without its number.
  if (before !== undefined && at > MAX_TITLE_LINES) return undefined;
  const rest = below(row, lines);
  if (rest.some(({ texts }) => row.texts.some((text, n) => text !== "" && texts[n] === text))) return undefined;
  const isAboveValues = row.texts.some((text, n) => {
    const shape = valueShape(rest, n);
    if (shape === undefined || text === "" || isPlaceholder(text) || /^\W*\d/.test(text)) return false;
    // A list may have a name among its addresses, or a code among its numbers.
    if (shape === "address") return row.filled === 1 && row.shapes[n] === "other";
    if (row.filled === 1) return !/^\S*\d\S*$/.test(text);
    // "Ada, sick" is a row: a heading would capitalize both words or neither.
    return !(/^\p{Ll}+$/u.test(text) && row.texts.every((other, at) => at === n || /^\p{Lu}/u.test(other)));
  });
  return isAboveValues ? row : undefined;
}

/** Whether a line's only number is like those below it, and unlike a year or an index, which could be a heading. */
function isLikeOtherRows(first: Line, lines: readonly Line[]): boolean {
  const column = first.shapes.indexOf("number");
  const rest = lines.slice(1);
  if (first !== lines[0] || rest.length < 2 || column < 0 || column !== first.shapes.lastIndexOf("number"))
    return false;
  if (first.texts.some(isMadeOfHeadingWords) || first.isBeforeGap) return false;
  if (!rest.every(({ shapes }) => shapes.join() === first.shapes.join())) return false;

  const text = first.texts[column] as string;
  if (/^(?:0|1|(?:19|20)\d\d)$/.test(text)) return false;

  const countDigits = (number = ""): number => number.replace(/\D/g, "").length;
  return rest.some(({ texts }) => countDigits(texts[column]) === countDigits(text));
}

/** Whether a word such as `Student`, which could also be a surname, stands above nothing but full names. */
function isWordAboveFullNames(first: Line, lines: readonly Line[]): boolean {
  const [text = "", ...others] = first.texts;
  const rest = below(first, lines);
  if (others.length > 0 || rest.length < 2 || text.includes(" ") || !isMadeOfHeadingWords(text)) return false;
  return rest.every(({ texts, shapes }) => shapes[0] === "name" && texts[0]?.includes(" "));
}

function withHeading(heading: Line, lines: readonly Line[]): Layout {
  const rest = below(heading, lines);
  const above = lines.filter(({ line }) => line < heading.line);
  const wide = above.filter(({ filled }) => filled >= heading.filled);
  const names = wide.filter(({ shapes }) => shapes.every((shape) => shape === "name" || shape === "empty"));
  const isLong = wide.length > MAX_TITLE_LINES || names.length > 1;
  // Sorting a sheet can move its heading down among the rows.
  const mayBeRow = (row: Line): boolean => {
    if (row.filled < heading.filled * 0.6 || row.texts.some((text) => text.endsWith(":"))) return false;
    const values = heading.texts.map((_, n) => valueShape(rest, n));
    if (values.some((shape, n) => shape !== undefined && row.shapes[n] !== shape)) return false;
    if (isLong || row.shapes.includes("address") || values.some((shape) => shape !== undefined)) return true;
    const isSetOff = above.some(({ line, isBeforeGap }) => line >= row.line && isBeforeGap);
    const isProse = row.shapes.includes("other") && !rest.slice(0, 2).some(({ shapes }) => shapes[0] === "other");
    return !isSetOff && !isProse && !row.texts.some(isHeadingWord);
  };
  const leading = new Map(above.map((row) => [row.line, mayBeRow(row) ? "doubt" : "title"] as const));
  const named = isMetadata(heading) ? (wide.at(-1) ?? heading) : heading;
  return { headerLine: heading.line, names: getColumnNames(named.texts), leading };
}

/** Whether a line has a JSON object for each column, as Qualtrics writes below the questions. */
function isMetadata({ texts }: Line): boolean {
  return texts.every((text) => text.startsWith('{"') && text.endsWith("}"));
}

function withoutHeading(rows: readonly RawRow[], lines: readonly Line[], expected: Expected | undefined): Layout {
  const start = lines.findIndex(({ isFull }) => isFull);
  const leading = new Map<number, "title" | "doubt">();
  const width = rows.slice(start).reduce((most, { cells }) => Math.max(most, getColumnNames(cells).length), 0);
  for (const row of lines.slice(0, start)) {
    const text = row.texts.find((one) => one !== "") as string;
    const isProse = classifyCell(text) === "other";
    const isSetOff = lines.slice(0, start).some(({ line, isBeforeGap }) => line >= row.line && isBeforeGap);
    if (row.shapes.includes("address") || lines.slice(start).some(({ texts }) => texts.includes(text))) continue;
    if (expected?.shape !== undefined && !isProse && !isSetOff) continue;
    leading.set(row.line, row.filled === 1 && isProse && (isSetOff || row.texts.length < width) ? "title" : "doubt");
  }
  return { headerLine: 0, names: Array.from({ length: width }, () => ""), leading };
}

function headingDoubt(first: Line, lines: readonly Line[]): Doubt {
  const at = lines.indexOf(first);
  const top = lines.slice(at, at + MAX_TITLE_LINES);
  // A title may stand above the heading: before a gap, in prose, or where the rows have values.
  const last = Math.max(
    top.findLastIndex(({ isBeforeGap, shapes }) => isBeforeGap || shapes.includes("other")) + 1,
    top.findIndex((row) => !isText(row)) - 1,
  );
  const above = lines[at - 1];
  const candidates = [
    ...(above !== undefined && !above.isBeforeGap && !isText(first) ? [above] : []),
    ...lines.slice(at, at + last + 1).filter((row) => row === first || (row.isFull && isText(row))),
  ];
  const show = ({ texts }: Line): string => getColumnNames(texts).slice(0, 5).join(", ").slice(0, 200);
  return {
    option: "header",
    question: `Does line ${first.line} hold the names of the columns?`,
    line: first.line,
    text: show(first),
    readings: [
      { value: 0, meaning: "It's data, and the columns have no names." },
      ...candidates.map((row) => ({ value: row.line, meaning: `The data begins below "${show(row)}".` })),
    ],
  };
}

/** A row's trimmed cells, without the empty ones at its end. */
export function getColumnNames(cells: readonly string[]): readonly string[] {
  const names = cells.map((cell) => cell.trim());
  // Spreadsheets write delimiters for columns that were emptied.
  return names.slice(0, names.findLastIndex((name) => name !== "") + 1);
}
