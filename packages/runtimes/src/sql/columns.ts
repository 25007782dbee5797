// Mirrors how runtimes/sqlite/build/main.c splits a file and types its columns. sql/warnings.test.ts compares the two.

/** What decides a column's type. */
export type SqlColumn = {
  readonly name: string;
  /** Cells that a person would read as numbers. */
  numbers: number;
  /** The first few distinct cells that they wouldn't. */
  readonly words: Set<string>;
  filled: number;
  /** The first cell that SQLite doesn't take for a number. It makes the whole column text. */
  odd?: { readonly row: number; readonly text: string };
  /** The first number that a cast gets wrong, such as `$50`. */
  miscast?: string;
  /** The lengths of its cells, or 0 for one that isn't all digits. */
  readonly lengths: Set<number>;
  hasIntegers: boolean;
  hasDecimals: boolean;
  /** It has more digits than a float holds. */
  isRounded: boolean;
};

const SQLITE_NUMBER = /^-?(?:0|[1-9]\d{0,17})(?:\.\d+)?(?:e[+-]?\d+)?$/i;
const ANY_NUMBER = /^[\s(+−\p{Sc}-]{0,9}[.,]?\d+(?:[.,'\s]\d{3})*(?:[.,]\d*)?[\s)%\p{Sc}-]{0,9}(?:[A-Z]{3})?$/u;
const MAX_WORDS = 3;
/** In characters, with the point. */
const MAX_FLOAT_LENGTH = 18;

/** Reads the columns of a CSV or TSV file. */
export function readSqlColumns(text: string): readonly SqlColumn[] {
  const [heading = ""] = text.split("\n", 1);
  const count = (mark: string): number => heading.split(mark).length;
  const delimiter = [",", ";", "\t"].reduce((best, mark) => (count(mark) > count(best) ? mark : best));
  const fields = new RegExp(`(?:"([^"]*(?:""[^"]*)*)"|([^${delimiter}\\n]*?))(${delimiter}|\\r?\\n|$)`, "gy");

  const columns: SqlColumn[] = [];
  let [row, place] = [1, 0];
  for (const [, quoted, plain = "", end] of text.matchAll(fields)) {
    const cell = quoted?.replaceAll('""', '"') ?? plain;
    const column = columns[place];
    if (row === 1) columns.push(createColumn(cell));
    else if (column !== undefined && cell !== "") addCell(column, cell, row, delimiter);

    [row, place] = end === delimiter ? [row, place + 1] : [row + 1, 0];
  }
  return columns;
}

function createColumn(name: string): SqlColumn {
  const flags = { hasIntegers: false, hasDecimals: false, isRounded: false };
  return { name, numbers: 0, filled: 0, words: new Set(), lengths: new Set(), ...flags };
}

function addCell(column: SqlColumn, text: string, row: number, delimiter: string): void {
  const number = delimiter === "," ? text : text.replace(",", ".");
  const isNumber = SQLITE_NUMBER.test(number);

  column.filled += 1;
  column.lengths.add(/\D/.test(text) ? 0 : text.length);
  if (isNumber || ANY_NUMBER.test(text)) column.numbers += 1;
  else if (column.words.size < MAX_WORDS) column.words.add(text);

  if (Number.isNaN(Number(text)) && ANY_NUMBER.test(text)) column.miscast ??= text;

  if (!isNumber) {
    column.odd ??= { row, text };
    return;
  }
  column.hasIntegers ||= Number.isInteger(Number(number));
  column.hasDecimals ||= number.includes(".");
  column.isRounded ||=
    number.length > MAX_FLOAT_LENGTH && number.replace(/^[-0.]+|0*(e.*)?$/gi, "").length > MAX_FLOAT_LENGTH;
}
