// Finds the heading and rows of ballots. Voters write the rows, so nothing here depends on what a row says.
import { LEFT_OUT_REASONS } from "../../left-out.ts";
import type { Doubt, LeftOut, ReadOptions } from "../../types.ts";
import type { Source } from "../formats/source.ts";
import { countFilledCells, type RawRow, TableProblem } from "../formats/split-csv.ts";
import type { createBody } from "./body.ts";
import { findLayout, getColumnNames, type Layout, lineAfter } from "./heading.ts";
import { hiddenDoubt } from "./line-doubts.ts";

/** How far down a heading is looked for. */
export const MAX_TITLE_LINES = 10;
/** A list of 100 names fits. Comparing a longer text can take minutes, and any voter can write one. */
const MAX_CELL_LENGTH = 5_000;
/** Columns that Qualtrics fills in, and no voter. */
const QUALTRICS_COLUMN = /^(?:StartDate|RecordedDate|ResponseId)$/;

/** The heading is the first line that is about as wide as the table. No ballot can be wider. */
export function findBallotLayout({ head, known, blt }: Source, options: ReadOptions): Layout {
  const rows = head.filter(({ cells }) => countFilledCells(cells) > 0);
  const header = blt === undefined ? options.header : undefined;

  // Qualtrics writes a line of IDs, the questions, and a line of JSON. Voters could imitate the last two, so either
  // the options have to name that line, or it has to span a column that they can't write in.
  const [ids, questions, metadata] = rows;
  const mayBeQualtrics =
    header === undefined ? ids?.cells.some((cell) => QUALTRICS_COLUMN.test(cell)) : header === metadata?.line;
  if (mayBeQualtrics && ids?.cells.every((_, at) => metadata?.cells[at]?.startsWith('{"ImportId":')))
    return { ...findLayout(head, { header: metadata?.line }), names: getColumnNames(questions?.cells ?? []) };
  if (header !== undefined) return findLayout(head, { header });

  const widths = rows.map(({ cells }) => getColumnNames(cells).length);
  const most = Math.max(...widths);
  const isOneColumn = known.format === "csv" && rows[0]?.cells.length === 1;
  const at = isOneColumn ? 0 : widths.findIndex((width) => width >= most * 0.6);
  const layout = findLayout(head, { header: rows[at]?.line });
  if (isOneColumn) return layout;

  // SurveyMonkey writes a question once, and its parts in a second line. No voter can write under an empty heading.
  const next = rows[at + 1];
  const parts = getColumnNames(next?.cells ?? []);
  if (layout.names[0] && parts[0] === "" && parts.some((part, n) => part !== "" && !layout.names[n]))
    return { ...findLayout(head, { header: next?.line }), names: joinHeadings(layout.names, parts) };

  const wider = rows.slice(0, MAX_TITLE_LINES).find((row) => getColumnNames(row.cells).length > layout.names.length);
  if (wider === undefined || wider === rows.at(-1)) return layout;

  const question = `Line ${wider.line} has more cells than line ${layout.headerLine}. Correct that, unless it names the columns.`;
  return { ...layout, doubt: { ...askForHeading([wider]), question } };
}

function joinHeadings(questions: readonly string[], parts: readonly string[]): readonly string[] {
  return Array.from({ length: Math.max(questions.length, parts.length) }, (_, n) =>
    [questions.slice(0, n + 1).findLast(Boolean), parts[n]].filter(Boolean).join(" - "),
  );
}

/** Asks which of these lines is the heading. Only the organizer may say, because a voter could imitate one. */
export function askForHeading(rows: readonly RawRow[]): Doubt {
  const readings = rows.map(({ line, cells }) => ({ value: line, meaning: cells.join(" | ").slice(0, 100) }));
  return { option: "header", question: "Which line names the columns?", readings };
}

/**
 * Takes every line below the heading for a ballot. A total or a remark names no candidate, so it changes no result.
 *
 * @param isTentative Whether the sheet or the delimiter is uncertain, so that a row that doesn't fit isn't an error yet.
 * @throws TableProblem
 */
export function createBallotBody(
  { headerLine, names }: Layout,
  { keepLines = [], skipLines = [], hiddenRows, delimiter }: ReadOptions,
  isTentative: boolean,
): ReturnType<typeof createBody> {
  if (keepLines.length + skipLines.length > 0)
    throw new TableProblem("every line below its heading is a ballot; don't name lines to keep or skip");

  const leftOut: LeftOut[] = [];
  const hiddenLines: number[] = [];
  let blankLines = 0;
  let next = 1;

  const fitWidth = (row: RawRow): RawRow => {
    const width = getColumnNames(row.cells).length;
    if (width <= names.length || isTentative) return row;
    // With one column, a file doesn't show its delimiter, and only quotes the cells that have it.
    if (names.length === 1 && row.typed === undefined) return { ...row, cells: [row.cells.join(delimiter)] };

    throw new TableProblem(`line ${row.line} has ${width} cells, line ${headerLine} names ${names.length} columns`);
  };

  const see = (row: RawRow): readonly RawRow[] => {
    const { line, isHidden } = row;
    blankLines += line - next;
    next = lineAfter(row);

    const isSkipped = isHidden && hiddenRows === "skip";
    if (line < headerLine) leftOut.push({ line, why: LEFT_OUT_REASONS.title });
    else if (line > headerLine && isSkipped) leftOut.push({ line, why: LEFT_OUT_REASONS.hidden });
    if (line <= headerLine || isSkipped) return [];

    if (isHidden) hiddenLines.push(line);
    const isLong = row.cells.some(({ length }) => length > MAX_CELL_LENGTH);
    return [fitWidth(isLong ? { ...row, cells: row.cells.map((cell) => cell.slice(0, MAX_CELL_LENGTH)) } : row)];
  };

  return {
    take: (rows) => rows.filter(({ cells }) => countFilledCells(cells) > 0).flatMap(see),
    end: () => ({
      rows: [],
      leftOut,
      asides: [],
      lastRow: undefined,
      doubts: hiddenRows === undefined && hiddenLines.length > 0 ? [hiddenDoubt(hiddenLines)] : [],
      tally: { blankLines, keptLines: [], hiddenLines },
    }),
  };
}
