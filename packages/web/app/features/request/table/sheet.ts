import { safeFileNames, utf8 } from "@quorate/core/internal";
import {
  argumentsOf,
  extraFiles,
  findProgram,
  nativeFormat,
  settingsOf,
  splitNames,
  takesCandidates,
} from "@quorate/programs/internal";
import {
  encodeTableRecord,
  followLink,
  getFormatOptions,
  isPlainReading,
  isSavedAs,
  readProgram,
  sortBallots,
  withoutTotalLine,
} from "@quorate/sdk/internal";
import {
  type Answers,
  type Cells,
  type ColumnChoice,
  canChooseColumn,
  expectTable,
  type InterpretedTable,
  interpretCells,
  type MappingReview,
  type MappingView,
  neededColumns,
  prepareTable,
  proposeCandidates,
  type Question,
  readCells,
  requireTableSize,
  reviewMapping,
  selectColumns,
  type TableMapping,
  type TableReport,
  toFileLines,
  writeTable,
} from "@quorate/tables/internal";
import type { DraftFile, DraftFiles, DraftLink, RequestDraft } from "../draft.ts";
import { listOpenQuestions } from "./open-questions.ts";

/** A table as it was understood, with its report once nothing is in doubt. */
export type Sheet = InterpretedTable & { readonly report?: TableReport | undefined };

/** The user's answers about an ambiguous table. */
export type Reading = Omit<Answers, "columns">;

/**
 * Reads a spreadsheet or CSV file with all of its columns.
 *
 * @param isSent - Whether a program gets it. Then it has a report, and a cell without a reliable value is an error.
 * @throws FatalError `TABLE_UNREADABLE`.
 */
export async function readSheet({ name, bytes }: DraftFile, reading: Reading = {}, isSent = false): Promise<Sheet> {
  const known = { name, ...reading };
  const cells = await readCells(bytes, known);
  if (!isSent) return interpretCells(cells, known);
  const { table, report } = selectColumns(cells, known);
  return table.doubts.length === 0 ? { ...table, report } : table;
}

/** A mapping for the user to check. The preview follows it at once, but nothing is paid until it's settled. */
export type ShownMapping = {
  readonly key: string;
  /** The key with the headings' letter case, under which a reading may be stored. */
  readonly formerKey: string;
  readonly mapping: TableMapping;
  readonly review: MappingReview;
  readonly view: MappingView;
  /** The view's questions that the user has yet to answer. */
  readonly open: readonly Question[];
  /** The user accepted its roles, or the table has exactly the program's headings. */
  readonly isAccepted: boolean;
  /** It's accepted and fits, and no question is open. */
  readonly isSettled: boolean;
  /** The mapping with the file's format, for scripts. */
  readonly file: Uint8Array;
  /** For an election that is told its candidates: those that the table shows. */
  readonly candidates?: readonly string[] | undefined;
  /** The candidates that the settings name. */
  readonly named: readonly string[];
  /** What an announcement says of it. That leaves out the private filters. */
  readonly announced: Pick<Reading, "keepLines" | "skipLines"> & { readonly mapping: TableMapping };
};

/** The table of a ready program, for one choice of columns and settings. */
export type ReadyTable = {
  /** Undefined while something is in doubt or wrong. */
  readonly sent: Pick<DraftFiles, "data" | "args" | "note"> | undefined;
  readonly sheet: Sheet | undefined;
  readonly shown?: ShownMapping | undefined;
  readonly problem: string | undefined;
  readonly locate?: (message: string) => string;
};

/** The table of a ready program, read once. */
export type OpenSheet = {
  /** A cache key of the settings that affect the table, so that typing in other fields doesn't rebuild it. */
  keyOf(args: string): string;
  prepare(
    columns: ColumnChoice,
    args: string,
    others: readonly DraftFile[],
    mapped?: RequestDraft["mapped"],
  ): ReadyTable;
};

type SheetSource = Pick<RequestDraft, "example" | "published" | "reading"> & {
  readonly link?: Pick<DraftLink, "mapping"> | undefined;
};

/**
 * Reads a table for a ready program.
 *
 * @throws FatalError `TABLE_UNREADABLE`.
 */
export async function openSheet(
  file: DraftFile,
  { example = "", published, reading, link }: SheetSource,
  totalLine = "",
): Promise<OpenSheet> {
  const program = published === undefined ? findProgram(example) : await readProgram(published);
  if (program !== undefined) requireTableSize(file.bytes, program, file.name);
  const rename = (name: string): string => safeFileNames([name])[0] ?? "table.csv";
  if (program === undefined || program.columns.length === 0 || nativeFormat(program, file.name, file.bytes)) {
    const sent = { data: [{ ...file, name: rename(file.name) }] };
    return { keyOf: () => "", prepare: () => ({ sent, sheet: undefined, problem: undefined }) };
  }
  const known = { ...reading, name: file.name };
  const expected = expectTable(program, { "total-line": totalLine });
  const saved = takesCandidates(program) ? undefined : link?.mapping?.encoding;
  const hasOtherEncoding = saved !== undefined && saved === known.encoding && !(await isSavedAs(file.bytes, saved));
  const cells = await readCells(file.bytes, { ...known, ...(hasOtherEncoding && { encoding: undefined }), expected });
  const sheet = interpretCells(cells, known);
  const isDescribed = program.columns.some(({ holds }) => holds !== undefined);
  return {
    keyOf(args) {
      const settings = settingsOf(args.split("\n"));
      const election = takesCandidates(program) ? [settings.candidates, settings.seats, settings.withdrawn] : [];
      const parts = [neededColumns(program, settings), extraFiles(program, settings), settings.decimal, election];
      return isDescribed ? JSON.stringify(parts) : args;
    },
    prepare(chosen, args, others, mapped) {
      const early = cells.source.doubts.length > 0 ? cells.source.doubts : cells.source.rowDoubts;
      if (early.length > 0) return { sent: undefined, sheet: { ...sheet, doubts: early }, problem: undefined };

      const settings = settingsOf(args.split("\n"));
      const needed = neededColumns(program, settings);
      // A choice may be left from other settings, or from another way to read the file.
      const columns = Object.fromEntries(
        Object.entries(chosen).filter(
          ([name, column]) =>
            (column === "" || canChooseColumn(cells, column)) &&
            needed.some((one) => one.name === name || Number(name) <= (one.seriesUpTo ?? 0)),
        ),
      );

      const review = reviewMapping(cells, program, { ...known, columns, settings });
      const toKey = (headings: readonly string[]): string =>
        JSON.stringify([program.name, needed.map(({ name }) => name), headings.toSorted()]);
      const key = toKey(cells.columns.map((heading) => heading.toLowerCase()));
      const formerKey = toKey(cells.columns);
      const own = mapped?.key === key || mapped?.key === formerKey ? mapped : undefined;
      const linked = link && followLink(cells, program, link, { settings, mapping: own?.mapping });
      const mapping = showMapping(
        review,
        linked?.mapping ? { key, isAccepted: false, ...own, mapping: linked.mapping } : own,
        known,
      );
      const candidates = takesCandidates(program) ? proposeCandidates(cells, mapping.mapping) : undefined;
      const shown = { key, formerKey, candidates, named: splitNames(settings.candidates), ...mapping };
      if (shown.view.problem !== undefined)
        return { sent: undefined, sheet: { ...sheet, doubts: [] }, shown, problem: undefined };

      const answers = { ...known, skipLines: shown.announced.skipLines, settings };
      const options = { ...answers, mapping: shown.mapping, newColumns: linked?.newColumns, alwaysCopy: true };
      const { doubts, input } = prepareTable(cells, program, options);
      if (input === undefined) return { sent: undefined, sheet: { ...sheet, doubts }, shown, problem: undefined };

      const isUnsorted = published === undefined && program.name === "stv" && !takesCandidates(program);
      const sorted = isUnsorted ? sortBallots(input.bytes) : undefined;
      const movedLines = sorted?.order.map((from, to) => [to + 2, from + 2] as const) ?? [];
      const locate = (message: string): string => toFileLines(toFileLines(message, { movedLines }), input.report);

      const name = rename(`${file.name.replace(/\.\w+$/, "")}.csv`);
      const extras = others.filter((other) => extraFiles(program, settings).some((extra) => extra.file === other.name));
      const sent = {
        data: [{ name, bytes: (sorted ?? input).bytes }, ...extras],
        args: argumentsOf(input.settings),
        note:
          published === undefined
            ? encodeTableRecord(answers, [{ file: name, original: file.bytes, options, input, hasOtherEncoding }])
            : undefined,
      };
      return {
        sent,
        sheet: { ...sheet, doubts, report: input.report },
        shown: { ...shown, file: writeMapping(input.mapping, known) },
        locate,
        problem: undefined,
      };
    },
  };
}

function showMapping(
  review: MappingReview,
  mapped: RequestDraft["mapped"],
  reading: Reading,
): Omit<ShownMapping, "key" | "formerKey" | "named"> {
  const { mapping = review.proposal } = mapped ?? {};
  const { version, confirmed, ...choices } = mapping;
  const view = review.view(mapping);

  const open = listOpenQuestions(view, mapped);
  const isAccepted = mapped?.isAccepted === true || isPlainReading(choices);
  const isSettled = isAccepted && view.problem === undefined && open.length === 0;

  const { keepLines, skipLines } = withoutTotalLine({ ...reading, mapping }, view.totalLine);
  const announced = { mapping: { version, ...choices, ...getFormatOptions(reading) }, keepLines, skipLines };

  return { mapping, review, view, open, isAccepted, isSettled, announced, file: writeMapping(mapping, reading) };
}

function writeMapping(mapping: TableMapping, reading: Reading): Uint8Array {
  return utf8(`${JSON.stringify({ ...mapping, ...getFormatOptions(reading) }, null, 2)}\n`);
}

/** Two joined tables, or the one that is still ambiguous. */
export type SideBySide =
  | { readonly place: number; readonly sheet: Sheet }
  | { readonly file: DraftFile; readonly columns: ColumnChoice; readonly reports: readonly TableReport[] };

/**
 * Puts two tables side by side, for a program that compares a column of each.
 *
 * @returns One table, with the columns to compare where each file has only one, or both share only one.
 * @throws FatalError `TABLE_UNREADABLE`.
 */
export async function sideBySide(files: readonly DraftFile[]): Promise<SideBySide> {
  const tables: Cells[] = [];
  for (const [place, { name, bytes, reading }] of files.entries()) {
    const cells = await readCells(bytes, { ...reading, name });
    // Numbers and dates are copied as they're written.
    const { table } = selectColumns(cells, { name }, []);
    if (table.doubts.length > 0) return { place, sheet: table };
    tables.push(cells);
  }
  const getTitle = (column: string, n: number): string => `${column} (${n + 1}: ${files[n]?.name})`;
  const names = tables.flatMap(({ columns }, n) => columns.map((column) => getTitle(column, n)));
  const lines = Array.from({ length: Math.max(...tables.map(({ rows }) => rows.length)) }, (_, line) =>
    tables.flatMap(({ columns, rows }) => columns.map((_, n) => rows[line]?.cells[n]?.trim() ?? "")),
  );
  const common = tables[0]?.columns.filter((column) => tables[1]?.columns.includes(column)) ?? [];
  const columns = tables.flatMap((table, n) => {
    const [only, other] = table.columns.length === 1 ? table.columns : common;
    return only === undefined || other !== undefined ? [] : [[n === 0 ? "first" : "second", getTitle(only, n)]];
  });
  return {
    file: { name: "lists.csv", bytes: utf8(writeTable([names, ...lines])) },
    columns: Object.fromEntries(columns),
    reports: tables.map((cells, n) => selectColumns(cells, { name: files[n]?.name }).report),
  };
}
