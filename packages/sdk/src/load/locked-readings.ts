// A draw's lock has only the hash of its list, so finishing it takes the same list again. These are the other readings
// of a table that a stored lock may be of. One is only used if the lock has its hash.
import { FatalError } from "@quorate/core";
import { type Cells, LEFT_OUT_REASONS, type PrepareOptions, type RawRow } from "@quorate/tables/internal";
import type { PreparedFile } from "../programs/tables/write-record.ts";
import type { AskAboutTable } from "./types.ts";

/** Another way to read a draw's table. It doesn't hide unused columns. */
export type LockedReading = {
  readonly answers: PrepareOptions;
  /** The lines that it filters out, although they pass the filters. */
  readonly unmatched: ReadonlySet<number>;
  /** Takes any row whose label is only asterisks for a total. */
  readonly hasStarredTotals?: true;
  /** Sends the file itself, although the program reads it differently. */
  readonly isUncopied?: true;
  readonly ask?: AskAboutTable;
};

/** A table as it's read today. */
type Reading = Pick<PreparedFile, "options" | "input" | "hasOtherEncoding"> & {
  readonly cells: Cells;
  /** Whether its unused columns keep the file itself from being sent. */
  readonly hidesColumns: boolean;
};

/** @param typed The options that the table came with, before any question was answered. */
export function listLockedReadings(reading: Reading, typed: PrepareOptions): readonly LockedReading[] {
  const { options, input, cells, hasOtherEncoding, hidesColumns } = reading;
  const { mapping } = options;

  // A mapping's answers apply, however the file was saved.
  const encoding = typed.encoding ?? mapping?.encoding ?? options.encoding;
  const decimal = typed.decimal ?? mapping?.decimal ?? options.decimal;
  const answers = { ...options, encoding, decimal };

  const leftOut = new Set(input.report.leftOut.map(({ line }) => line));
  const counted = cells.rows.filter(({ line }) => !leftOut.has(line));
  const unmatched = new Set(listInexactMatches(reading, counted).map(({ line }) => line));

  const plain = { answers, unmatched };
  const mayDiffer = hidesColumns || hasOtherEncoding || mapping?.decimal !== undefined || unmatched.size > 0;
  const hasAsterisks = cells.rows.some((row) => row.cells.some((cell) => /^\*+$/.test(cell.trim())));

  return [
    ...(mayDiffer ? [plain] : []),
    ...(input.isMisread ? [{ ...plain, isUncopied: true } as const] : []),
    // A script's lock may have been made on a guess about the lines that are answered now.
    ...((options.keepLines ?? options.skipLines)
      ? [{ ...plain, answers: { ...answers, keepLines: undefined, skipLines: undefined } }]
      : []),
    ...(hasAsterisks ? listStarredReadings(plain, typed) : []),
  ];
}

/** The lock's questions about such lines may have been the same as today's, none, or more. */
function listStarredReadings(plain: LockedReading, { keepLines, skipLines }: PrepareOptions): readonly LockedReading[] {
  const starred = { ...plain, hasStarredTotals: true } as const;
  const unasked = { ...starred, answers: { ...plain.answers, keepLines, skipLines } };
  return [starred, unasked, { ...starred, ask: skipLine }];
}

const skipLine: AskAboutTable = async (file, { option }) => {
  if (option === "lines") return "skip";
  throw new FatalError("TABLE_UNREADABLE", `${file} has an open question.`);
};

/** Leaves a reading's unmatched rows out, and reports them as filtered. */
export function withoutUnmatched(cells: Cells, { unmatched }: LockedReading): Cells {
  const { rows, source } = cells;
  const dropped = rows.filter(({ line }) => unmatched.has(line));
  const leftOut = [...source.leftOut, ...dropped.map(({ line }) => ({ line, why: LEFT_OUT_REASONS.filtered }))];

  return { ...cells, rows: rows.filter(({ line }) => !unmatched.has(line)), source: { ...source, leftOut } };
}

/** The rows that only pass the filters because inner spaces and invisible characters are ignored. */
function listInexactMatches({ cells: { columns }, input }: Reading, rows: readonly RawRow[]): readonly RawRow[] {
  const toKey = (value = ""): string => value.trim().normalize("NFC").toLowerCase();
  const filters = Object.entries(input.mapping.where ?? {}).map(([column, { keep }]) => ({
    place: columns.findIndex((name) => toKey(name) === toKey(column)),
    kept: new Set(keep.map((value) => toKey(value))),
  }));
  return rows.filter(({ cells }) => filters.some(({ place, kept }) => !kept.has(toKey(cells[place]))));
}
