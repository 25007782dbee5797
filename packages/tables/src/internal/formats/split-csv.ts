import { oneLine } from "@quorate/core/internal";

/** A row's raw cells. */
export type RawRow = {
  /** The line where it starts, from 1. */
  readonly line: number;
  readonly cells: readonly string[];
  /** Which cells are stored as numbers or dates, rather than text that looks like them. */
  readonly typed?: readonly boolean[];
  /** Which of them a workbook doesn't show, if it hides any row or column. */
  readonly hidden?: readonly boolean[];
  /** The whole row is hidden or filtered out. Without this, `hidden` marks the cells of hidden columns. */
  readonly isHidden?: true;
  /** Cells of a workbook whose text isn't a value to rely on. Refuse the table if their column is used. */
  readonly flaws?: readonly CellFlaw[];
  /** A cell's formula sums up other rows of its column, as `SUM(B2:B9)` does in column B. */
  readonly hasSummaryFormula?: true;
  /** The file ends in this row, without a line break. */
  readonly isUnended?: true;
};

/** A cell of a workbook that has no reliable value. */
export type CellFlaw = {
  /** Index in `cells`. */
  readonly column: number;
  /** The cause and the remedy, without the cell's value: "cell B4 holds a formula's error; correct the formula". */
  readonly why: string;
};

/** Counts a row's non-empty cells. */
export function countFilledCells(cells: readonly string[]): number {
  return cells.reduce((count, cell) => count + (cell.trim() === "" ? 0 : 1), 0);
}

/** Maximum characters per row: far more than any real table has, but small enough for memory. */
export const MAX_ROW_LENGTH = 1_048_576;

/** Why a table can't be read. The message never contains cell values. */
export class TableProblem extends Error {
  constructor(message: string, options?: ErrorOptions) {
    super(oneLine(message), options);
  }
}

/**
 * A streaming CSV parser. It's custom because it must report the line where a row or quote starts, for any line ending,
 * in browsers, and for files larger than memory.
 */
export class CsvSplitter {
  readonly #delimiter: string;
  readonly #allowsBareQuotes: boolean;
  readonly #maxLength: number;
  #text = "";
  #line = 1;

  /**
   * @param delimiter One character.
   * @param allowsBareQuotes Whether a quote inside an unquoted cell is an ordinary character.
   * @param maxLength The most characters in a row.
   */
  constructor(delimiter: string, allowsBareQuotes = false, maxLength: number = MAX_ROW_LENGTH) {
    this.#maxLength = maxLength;
    this.#allowsBareQuotes = allowsBareQuotes;
    this.#delimiter = delimiter;
  }

  /**
   * Parses the next chunk, and returns the completed rows.
   *
   * @throws TableProblem for an unclosed quote, or a quote inside a cell.
   */
  push(text: string, isLast = false): RawRow[] {
    this.#text = this.#text === "" ? text : this.#text + text;
    const rows: RawRow[] = [];
    let at = 0;
    while (at < this.#text.length) {
      const end = this.#read(at, isLast, rows);
      if (end === undefined) break;
      at = end;
    }
    this.#text = this.#text.slice(at);
    if (this.#text.length > this.#maxLength) throw this.#tooLong();
    return rows;
  }

  /** Reads a row, and returns where the next one starts. Undefined if it's incomplete. */
  #read(start: number, isLast: boolean, rows: RawRow[]): number | undefined {
    const text = this.#text;
    SPECIAL.lastIndex = start;
    const first = SPECIAL.exec(text);
    if (first?.[0] === '"') return this.#readQuoted(start, isLast, rows);
    const end = first?.index ?? text.length;
    const next = this.#afterLineEnd(end, isLast);
    if (next === undefined) return undefined;
    this.#add(rows, text.slice(start, end).split(this.#delimiter), end - start, 1);
    return next;
  }

  #readQuoted(start: number, isLast: boolean, rows: RawRow[]): number | undefined {
    const text = this.#text;
    const cells: string[] = [];
    let at = start;
    /** Line ends within quotes. */
    let breaks = 0;
    for (;;) {
      let end: number;
      if (text[at] === '"') {
        const opened = this.#line + breaks;
        let close = at;
        do {
          close = text.indexOf('"', close + 1);
          if (close === -1 || (close === text.length - 1 && !isLast)) {
            if (isLast) throw notClosed(opened);
            return undefined;
          }
        } while (text[close + 1] === '"' && ++close > 0);
        const cell = text.slice(at + 1, close);
        const own = /[\r\n]/.test(cell) ? cell.split(LINE_END).length - 1 : 0;
        breaks += own;
        end = close + 1;
        while (text[end] === " ") end += 1;
        if (end === text.length && !isLast) return undefined;
        if (end < text.length && text[end] !== this.#delimiter && !isLineEnd(text[end])) {
          // Over several lines, it's the next cell's quote that seems to close this one.
          throw own > 0 ? notClosed(opened) : within(opened);
        }
        cells.push(cell.includes('"') ? cell.replaceAll('""', '"') : cell);
      } else {
        end = at;
        while (end < text.length && text[end] !== this.#delimiter && !isLineEnd(text[end])) {
          if (text[end] === '"' && text.slice(at, end).trim() === "") {
            at = end;
            break;
          }
          if (text[end] === '"' && !this.#allowsBareQuotes) throw within(this.#line + breaks);
          end += 1;
        }
        if (text[end] === '"') continue;
        cells.push(text.slice(at, end));
      }
      if (end < text.length && text[end] === this.#delimiter) {
        at = end + 1;
        continue;
      }
      const next = this.#afterLineEnd(end, isLast);
      if (next === undefined) return undefined;
      this.#add(rows, cells, end - start, breaks + 1);
      return next;
    }
  }

  #afterLineEnd(end: number, isLast: boolean): number | undefined {
    const text = this.#text;
    // The second half of a CRLF may be in the next chunk.
    if (end >= text.length - 1 && !isLast && text[end] !== "\n") return undefined;
    return text[end] === "\r" && text[end + 1] === "\n" ? end + 2 : end + 1;
  }

  #add(rows: RawRow[], cells: readonly string[], length: number, lines: number): void {
    if (length > this.#maxLength) throw this.#tooLong();
    rows.push({ line: this.#line, cells });
    this.#line += lines;
  }

  #tooLong(): TableProblem {
    return new TableProblem(
      `the row that begins in line ${this.#line} has more than ${this.#maxLength} characters; check that its quotes are closed`,
    );
  }
}

const SPECIAL = /["\r\n]/g;
const LINE_END = /\r\n|\r|\n/;
const ADVICE = "put quotes around the whole cell, and write each quote in it twice";

function isLineEnd(character: string | undefined): boolean {
  return character === "\n" || character === "\r";
}

function notClosed(line: number): TableProblem {
  return new TableProblem(`a quote that opens in line ${line} is not closed; ${ADVICE}`);
}

function within(line: number): TableProblem {
  return new TableProblem(`line ${line} has a quote within a cell; ${ADVICE}`);
}
