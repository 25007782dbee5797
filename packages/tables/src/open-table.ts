import { openBallotText } from "./internal/formats/ballot-source.ts";
import { openCsv } from "./internal/formats/csv-source.ts";
import { openSheet } from "./internal/formats/sheet-source.ts";
import type { Bytes, Source } from "./internal/formats/source.ts";
import { type RawRow, TableProblem } from "./internal/formats/split-csv.ts";
import { readStart } from "./internal/formats/text.ts";
import { createBallotBody, findBallotLayout } from "./internal/rows/ballot-rows.ts";
import { createBody } from "./internal/rows/body.ts";
import { findLayout } from "./internal/rows/heading.ts";
import type { Aside, Doubt, LeftOut, ReadOptions, TableDoubt, Tally, Understood } from "./types.ts";

/** A table with known columns, whose rows are streamed on demand. */
export type OpenTable = {
  readonly known: Source["known"] & { readonly headerLine: number };
  readonly evidence: Understood["evidence"];
  /** Set if the table was made from a BLT file. */
  readonly blt?: Source["blt"] | undefined;
  /** Column names in order. An unnamed column has an empty string. */
  readonly names: readonly string[];
  /** The text above the heading. */
  readonly titles: readonly string[];
  readonly doubts: readonly Doubt[];
  /**
   * Doubts about single lines and hidden rows; complete once the rows were read to their end. Don't use the rows while
   * there is one.
   */
  readonly rowDoubts: readonly TableDoubt[];
  /** Complete once the rows were read to their end. */
  readonly tally: Tally;
  /** Lines that aren't part of the table. Complete once all rows were read. */
  readonly leftOut: readonly LeftOut[];
  /** The last totals and remarks among those lines, with their cells. */
  readonly asides: readonly Aside[];
  /** The last line that isn't blank, whether or not it counts. Known once all rows were read. */
  readonly getLastRow?: () => RawRow | undefined;
  /** The raw rows, in chunks. */
  rows(): AsyncGenerator<readonly RawRow[], void>;
};

/**
 * Refuses to guess about lines for a caller that knows only `doubts`. Those come first, since their answers may change
 * the lines.
 *
 * @param table Read to its end.
 * @throws TableProblem that names the option which decides.
 */
export function refuseRowDoubts({ doubts, rowDoubts: [doubt] }: OpenTable): void {
  if (doubt === undefined || doubts.length > 0) return;
  const options = doubt.option === "lines" ? "`skipLines` or `keepLines`" : `\`${doubt.option}\``;
  throw new TableProblem(`a line is in doubt. ${doubt.question} Say which with the option ${options}`);
}

/**
 * Opens a table of any size, and detects its format. The caller has to resolve or refuse its `rowDoubts`.
 *
 * @param bytes Called more than once. Only a workbook or ballots are held in memory.
 * @throws TableProblem
 */
export async function inspectTable(bytes: Bytes, options: ReadOptions): Promise<OpenTable> {
  const source = await openSource(bytes, options);
  const isByVoters = options.expected?.isByVoters === true;
  const layout = isByVoters ? findBallotLayout(source, options) : findLayout(source.head, options);
  if (layout.names.length === 0) throw new TableProblem("it holds no table");
  // Which line is the heading can't be asked before the encoding, the sheet and the delimiter are known.
  const isSplit = source.doubts.length === 0;
  const doubts = [...source.doubts, ...(isSplit && layout.doubt !== undefined ? [layout.doubt] : [])];
  const isTentative = !isSplit || layout.doubt !== undefined;
  const hasStarredTotals = options.expected?.hasStarredTotals ?? source.known.delimiter === "|";
  const expected = { columns: [], ...options.expected, hasStarredTotals };

  const leftOut: LeftOut[] = [];
  const asides: Aside[] = [];
  const rowDoubts: TableDoubt[] = [];
  const tally: Tally = { blankLines: 0, keptLines: [], hiddenLines: [] };
  let lastRow: RawRow | undefined;
  return {
    known: { ...source.known, headerLine: layout.headerLine },
    evidence: source.evidence,
    ...(source.blt && { blt: source.blt }),
    names: layout.names,
    titles: source.head
      .filter(({ line }) => layout.leading.has(line))
      .flatMap(({ cells }) => cells.filter((cell) => cell.trim() !== "")),
    doubts,
    rowDoubts,
    leftOut,
    asides,
    tally,
    getLastRow: () => lastRow,
    async *rows() {
      const body = isByVoters
        ? createBallotBody(layout, { ...options, delimiter: source.known.delimiter }, isTentative)
        : createBody(layout, { ...options, expected }, isTentative);
      for await (const rows of source.rows()) yield body.take(rows);
      const end = body.end();
      refill(leftOut, end.leftOut);
      refill(asides, end.asides);
      refill(rowDoubts, isTentative ? [] : end.doubts);
      Object.assign(tally, end.tally);
      lastRow = end.lastRow;
      if (end.rows.length > 0) yield end.rows;
    },
  };
}

function refill<T>(list: T[], items: readonly T[]): void {
  list.length = 0;
  for (const item of items) list.push(item);
}

/**
 * Opens a file as rows of cells, without looking for a heading.
 *
 * @throws TableProblem
 */
export async function openSource(bytes: Bytes, options: ReadOptions): Promise<Source> {
  const start = (await readStart(bytes)).subarray(0, 100);
  if (start.length === 0) throw new TableProblem("it's empty");

  const isByVoters = options.expected?.isByVoters === true;
  if (isByVoters && options.header === 0)
    throw new TableProblem("ballots need a heading; add a first line that names the columns, such as 1,2,3");

  const sample = String.fromCharCode(...start).replace(/\0/g, "");
  const text = isByVoters ? sample.replace(/(?<=\S.*)[\r\n][\s\S]*/, "") : sample;
  if (text.startsWith("PK\x03\x04")) return openSheet(await readWholeFile(bytes), options);
  if (text.startsWith("\xd0\xcf\x11\xe0"))
    throw new TableProblem(
      "it's a workbook with a password, or of Excel before 2007; save it as .xlsx without a password",
    );
  if (text.startsWith("%PDF")) throw new TableProblem("it's a PDF; export the table as CSV or .xlsx");
  if (/^(\x89PNG|\xff\xd8\xff|GIF8[79]a|RIFF.{0,4}WEBP|.?ftyp(heic|avif))/s.test(text))
    throw new TableProblem("it's a picture; save the table itself as CSV or .xlsx");
  if (/^[^<]{0,4}\s*<(!doctype|html|table|\?xml)/i.test(text))
    throw new TableProblem(
      "it's a web page or XML, whatever its name says; open it in a spreadsheet and save it as .xlsx",
    );

  return isByVoters ? openBallotText(bytes, options) : openCsv(bytes, options);
}

async function readWholeFile(bytes: Bytes): Promise<Uint8Array> {
  const pieces: Uint8Array[] = [];
  for await (const piece of bytes()) pieces.push(piece);
  if (pieces.length === 1) return pieces[0] as Uint8Array;
  const whole = new Uint8Array(pieces.reduce((sum, { length }) => sum + length, 0));
  let at = 0;
  for (const piece of pieces) {
    whole.set(piece, at);
    at += piece.length;
  }
  return whole;
}
