import { LEFT_OUT_REASONS, type LeftOut } from "@quorate/tables/internal";
import { getToday } from "./cells.ts";
import { createColumnDoubts, toProblem } from "./column-doubts.ts";
import { createColumnCheck, listMappedColumns } from "./columns.ts";
import { createErasedCheck } from "./erased-people.ts";
import { collectGarbage } from "./garbage.ts";
import { createRowMapper, type InvalidRow, type MappedRow, type RowProblem } from "./mapper.ts";
import { assertSameMeasures } from "./measures.ts";
import { createNotes, listFirst } from "./notes.ts";
import { createNumberTest, type Import, ImportError } from "./report.ts";
import { readRows, type TableWatcher } from "./rows.ts";
import { createSelection } from "./selection.ts";
import { withFormatHints } from "./table.ts";
import { createTimestampCheck } from "./timestamp-check.ts";

/** Receives a file's rows, in order. */
export type RowTaker = {
  take(row: MappedRow): void;
  /** Returns true if it deals with the row, so that the file isn't refused for it. */
  takeInvalid(row: InvalidRow): boolean;
};

/** What reading a file found, besides its rows. */
export type Reading = {
  readonly rows: number;
  readonly leftOut: readonly LeftOut[];
  /** Warnings about the file's content, and about columns that nobody confirmed. */
  readonly notes: { readonly content: readonly string[]; readonly unconfirmed: readonly string[] };
};

/** Further problems are only counted. */
export const MAX_PROBLEMS = 1_000;
const ROWS_PER_PROGRESS = 50;
const ROWS_PER_GC = 50_000;

/**
 * Streams a file through its mapping, and checks it as a whole.
 *
 * @param today The first second of the day that the file describes.
 * @throws ImportError `IMPORT_REFUSED`; FatalError `MAPPING_INVALID`, `SOURCE_UNREADABLE`.
 */
export async function readFile(input: Import, taker: RowTaker, today: number = getToday()): Promise<Reading> {
  const { dataset, mapping, pacer, onProgress } = input;
  const source = withFormatHints(input.source, mapping);
  // A job needs each row's last day, which is only read for a mapping with `columns`.
  const mapRow = createRowMapper({ ...mapping, columns: mapping.columns ?? {} }, dataset.definition, today);
  const doubts = createColumnDoubts(mapping, dataset.definition, today);
  const columns = createColumnCheck(listMappedColumns(mapping), source.format);
  const selection = createSelection(mapping, source.format);
  const timestamps = createTimestampCheck(mapping);
  const noted = createNotes(mapping, dataset.definition);
  const isUnwanted = createNumberTest(input.leaveOut, input.sourceName);
  const isErased = createErasedCheck(input);

  const problems: RowProblem[] = [];
  const leftOut: LeftOut[] = [];
  const erased: string[] = [];
  let total = 0;
  let rows = 0;
  const watcher: TableWatcher = {
    onColumns: (names, titles) => {
      columns.see({ columns: names });
      assertSameMeasures(mapping, dataset.definition, titles);
    },
    onAsides: (remarks, totals) => {
      assertSameMeasures(mapping, dataset.definition, remarks);
      doubts.seeTitles(remarks);
      noted.seeAsides(remarks, totals);
    },
    onLeftOut: (lines) => void leftOut.push(...lines),
  };

  for await (const row of readRows(source, watcher)) {
    if (pacer.isDue()) await pacer.pause();

    columns.see(row);
    const counts = selection.counts(row);
    if (!counts || isUnwanted((row.values.get(mapping.subject.column) ?? "").trim().normalize("NFC"))) {
      leftOut.push({ line: row.line, why: counts ? LEFT_OUT_REASONS.skipped : LEFT_OUT_REASONS.filtered });
      noted.see(row);
      continue;
    }

    timestamps.see(row);
    const mapped = mapRow(row);
    const { reference, papers } = mapped;
    if (reference !== undefined && isErased({ reference, papers })) {
      erased.push(reference);
      leftOut.push({ line: row.line, why: "its person was erased" });
      noted.see(row);
      continue;
    }

    if (!("problems" in mapped)) {
      noted.see(row, mapped);
      doubts.see(row, mapped);
      if (total === 0) taker.take(mapped);
    } else if (!taker.takeInvalid(mapped)) {
      total += mapped.problems.length;
      problems.push(...mapped.problems.slice(0, MAX_PROBLEMS - problems.length));
    }

    rows += 1;
    if (rows % ROWS_PER_GC === 0) collectGarbage();
    if (rows % ROWS_PER_PROGRESS === 0) onProgress?.("read", rows);
  }
  if (rows % ROWS_PER_PROGRESS !== 0) onProgress?.("read", rows);

  columns.end();
  const unconfirmed = selection.end();
  const { blocking, warnings } = doubts.end();
  const ofColumns = [timestamps.problem(), ...blocking.map(toProblem)].filter((problem) => problem !== undefined);
  if (total + ofColumns.length > 0) throw new ImportError([...ofColumns, ...problems], total + ofColumns.length);

  leftOut.sort((a, b) => a.line - b.line);
  const content = [...warnings, ...noted.end()];
  if (erased.length > 0)
    content.push(
      `These people were erased, so their rows were left out: ${listFirst(erased)}. Remove them from your export. ` +
        "To bring one back, repeat with --new and their reference.",
    );
  return { rows, leftOut, notes: { content, unconfirmed } };
}
