import type { CellFlaw, RawRow } from "./split-csv.ts";
import { damaged, tooLarge } from "./zip.ts";

/** A spreadsheet file. */
export type Workbook = { readonly format: "xlsx" | "ods"; readonly sheets: readonly Sheet[] };

/** A sheet. Rows without any text are left out. */
export type Sheet = {
  readonly name: string;
  readonly isHidden: boolean;
  /** The first {@link HEAD_ROWS} rows. Their flaws may be incomplete. */
  readonly head: readonly RawRow[];
  /** All rows, in chunks. */
  rows(): Generator<readonly RawRow[], void>;
};

/** What a cell holds. */
export type Cell = {
  readonly text: string;
  /** It's a number or a date, not text that looks like one. */
  readonly isTyped?: boolean;
  readonly flaw?: keyof typeof FLAWS;
};

/** Merged cells, with inclusive bounds. Lines count from 1, columns from 0. */
export type Merge = { readonly top: number; readonly bottom: number; readonly left: number; readonly right: number };

/** Rows in which the column names are looked for. */
export const HEAD_ROWS = 200;

const FLAWS = {
  error: "holds a formula's error; correct the formula, or clear the cell",
  uncalculated:
    "has a formula that wasn't calculated; open the file in a spreadsheet, recalculate it and save it again",
  digits:
    "holds a number of more than 15 digits, and spreadsheets lose the digits after those; format the column as text and enter its numbers again",
  date: "is formatted as a date but holds no day of the calendar; correct or clear the cell, or change its format",
  merged:
    "is merged with the cell above, whose value may count once or for each row; unmerge them and fill in each row",
  covered: "has a value that a merged cell covers; unmerge the cells and check it",
} as const;

const MAX_COLUMNS = 16_384;
/** Cells that a file implies by gaps, repeats and merges. A few bytes can ask for billions. */
const MAX_IMPLIED_CELLS = 20_000_000;
/** Characters of all cells, which may share one long text. */
const MAX_CHARACTERS = 500_000_000;

/** How much was read so far. Readers that share one share the limits. */
export type Usage = { impliedCells: number; characters: number };

/** Collects cells into rows, for both formats. */
export class RowBuilder {
  readonly #maxRows: number;
  readonly #usage: Usage;
  #hiddenColumns: Uint8Array | undefined;
  readonly #merges: Merge[] = [];
  #nextMerge = 0;
  #openMerges: (Merge & { readonly hasValue: boolean })[] = [];
  #rows: RawRow[] = [];
  #rowCount = 0;
  #lastLine = 0;
  #cells: string[] = [];
  #typed: boolean[] = [];
  #hasSummaryFormula = false;
  #flaws: (readonly [number, keyof typeof FLAWS])[] = [];

  /** @param maxRows Further rows are ignored. */
  constructor(maxRows: number = Number.POSITIVE_INFINITY, usage: Usage = { impliedCells: 0, characters: 0 }) {
    this.#maxRows = maxRows;
    this.#usage = usage;
  }

  get isFull(): boolean {
    return this.#rowCount >= this.#maxRows;
  }

  hideColumns(first: number, count: number): void {
    this.#hiddenColumns ??= new Uint8Array(MAX_COLUMNS);
    this.#hiddenColumns.fill(1, first, first + count);
  }

  /** Call it in the order of their top lines, before those end. */
  merge(merge: Merge): void {
    this.#merges.push(merge);
  }

  /** Puts a cell into the current row, `count` times side by side. */
  put(column: number, { text, isTyped = false, flaw }: Cell, count = 1, formula = ""): void {
    if (text === "" || this.isFull) return;
    this.#hasSummaryFormula ||= formula !== "" && summarizesColumn(columnLetters(column), formula);
    if (column + count > MAX_COLUMNS) throw damaged(`a row has more than ${MAX_COLUMNS} cells`);
    this.#use(Math.max(0, column - this.#cells.length) + count - 1, text.length * count);
    while (this.#cells.length < column) {
      this.#cells.push("");
      this.#typed.push(false);
    }
    for (let at = column; at < column + count; at += 1) {
      if (this.#cells[at]) throw damaged("a cell has two values");
      this.#cells[at] = text;
      this.#typed[at] = isTyped;
      if (flaw !== undefined) this.#flaws.push([at, flaw]);
    }
  }

  /** Ends the current row, which repeats for `count` lines from `firstLine`. */
  endRow(firstLine: number, isHidden: boolean, count = 1): void {
    const [cells, typed, ownFlaws] = [this.#cells, this.#typed, this.#flaws];
    if (cells.length === 0) return;
    const hasSummaryFormula = this.#hasSummaryFormula;
    this.#hasSummaryFormula = false;
    [this.#cells, this.#typed, this.#flaws] = [[], [], []];
    if (cells.every((text) => text.trim() === "")) return;
    if (!(firstLine > this.#lastLine)) throw damaged("its rows are out of order");
    this.#lastLine = firstLine + count - 1;
    const copies = Math.min(count, this.#maxRows - this.#rowCount);
    // A row costs as much memory as several cells.
    if (copies > 1) this.#use((copies - 1) * (cells.length + 8), (copies - 1) * cells.join("").length);
    const hidden =
      isHidden || this.#hiddenColumns !== undefined
        ? cells.map((_, n) => isHidden || this.#hiddenColumns?.[n] === 1)
        : [];
    for (let line = firstLine; line < firstLine + copies; line += 1) {
      const flaws = [...ownFlaws, ...this.#findMergeFlaws(line, cells)].map(
        ([column, flaw]): CellFlaw => ({ column, why: `cell ${columnLetters(column)}${line} ${FLAWS[flaw]}` }),
      );
      this.#rows.push({
        line,
        cells,
        typed,
        ...(hidden.includes(true) ? { hidden } : {}),
        ...(isHidden ? { isHidden } : {}),
        ...(hasSummaryFormula ? { hasSummaryFormula } : {}),
        ...(flaws.length > 0 ? { flaws } : {}),
      });
    }
    this.#rowCount += copies;
  }

  /** The rows that ended since the last call. */
  take(): readonly RawRow[] {
    const rows = this.#rows;
    this.#rows = [];
    return rows;
  }

  /** A value that spans only columns appears once in its row, so it's unambiguous. */
  *#findMergeFlaws(line: number, cells: readonly string[]): Generator<readonly [number, "merged" | "covered"], void> {
    for (let next = this.#merges[this.#nextMerge]; next !== undefined && next.top <= line; ) {
      this.#openMerges.push({ ...next, hasValue: next.top === line && Boolean(cells[next.left]?.trim()) });
      this.#nextMerge += 1;
      next = this.#merges[this.#nextMerge];
    }
    if (this.#openMerges.length === 0) return;
    this.#openMerges = this.#openMerges.filter(({ bottom }) => bottom >= line);
    for (const { top, left, right, hasValue } of this.#openMerges) {
      const last = Math.max(left, Math.min(right, cells.length - 1));
      this.#use(last - left + 1, 0);
      for (let column = top === line ? left + 1 : left; column <= last; column += 1) {
        if (column === left && hasValue) yield [column, "merged"];
        else if (cells[column]?.trim()) yield [column, "covered"];
      }
    }
  }

  #use(impliedCells: number, characters: number): void {
    this.#usage.impliedCells += impliedCells;
    this.#usage.characters += characters;
    if (this.#usage.impliedCells > MAX_IMPLIED_CELLS) throw tooLarge("it has many millions of empty or repeated cells");
    if (this.#usage.characters > MAX_CHARACTERS) throw tooLarge("its cells hold more text than fits in memory");
  }
}

/**
 * Whether a formula combines several rows of a column and nothing else. A running balance also refers to another
 * column.
 */
function summarizesColumn(letters: string, formula: string): boolean {
  if (formula.length > 1_000) return false;
  // OpenDocument writes B2:B9 as [.B2:.B9].
  const plain = formula.replace(/^\w+:=|\[\.|(?<=:)\.|[\]$\s]/g, "");
  const references = [...plain.matchAll(/(?<![\w.!])([A-Z]{1,3})(\d+)(?![\w(])/g)];
  if (plain.includes("!") || references.some(([, column]) => column !== letters)) return false;
  // Excel's total row of a table refers to its column by name.
  if (/^SUBTOTAL\(\d+,[^[]*\[[^@#[]+\)$/.test(plain)) return true;
  const isAggregate = /\b(?:SUM|SUBTOTAL|AVERAGE|MEDIAN|MIN|MAX|COUNTA?|STDEV[.\w]*)\([^()]*\)+(?:[,;]\d\))?$/.test(
    plain,
  );
  return new Set(references.map(([, , line]) => line)).size > 1 && (isAggregate || /^[A-Z\d+]+$/.test(plain));
}

/** `0` is `A`, `26` is `AA`. */
function columnLetters(column: number): string {
  return (column < 26 ? "" : columnLetters(Math.floor(column / 26) - 1)) + String.fromCharCode(65 + (column % 26));
}
