// Runs the table reader on the reader's machine, because the requester could have skipped it.

import { canonicalJson, equalBytes } from "@quorate/core/internal";
import { nameKey, nativeFormat, type Program } from "@quorate/programs";
import {
  type Cells,
  COPY_FORMAT,
  canAnswer,
  expectTable,
  findColumn,
  findEncodingDoubt,
  neededColumns,
  openText,
  type PrepareOptions,
  prepareTable,
  readCells,
  readProgramHeading,
  readProgramRows,
  requireTableSize,
  restoreFilter,
  type TableMapping,
  type TableReport,
} from "@quorate/tables/internal";
import { sha256 } from "viem";
import { listPickingFilters } from "./left-out.ts";
import { listSkipHashes, normalizeChoices, type RecordedTable, type TableChoices } from "./record.ts";
import { isSameList } from "./same-list.ts";
import { sortBallots } from "./sort-ballots.ts";
import { listStoredReadings, type StoredReading } from "./stored-readings.ts";
import { unlessRefused } from "./unless-refused.ts";
import { hasGarbledNames, type PreparedFile, toChoices } from "./write-record.ts";

/** A data file of a job that ran a ready program. */
export type JobTable = {
  readonly file: string;
  readonly bytes: Uint8Array;
  readonly program: Program;
  readonly settings: Readonly<Record<string, string>>;
};

/** An original that yields a job's data. */
export type RereadTable = PreparedFile & {
  /** A line above the heading has a value of a used column, as a misplaced ballot would. */
  readonly hasDataInTitle: boolean;
  /** The same rules also allow a reading that may give other data. */
  readonly isAmbiguous: boolean;
  readonly cells: Cells;
};

/**
 * Reads an original as the job says, or else as the table reader proposes. A draw's names may be saved in any way.
 *
 * @param encoding What the reader states, for an original whose encoding the job doesn't settle.
 * @returns How it was read. Undefined unless that yields the job's data.
 */
export async function rereadOriginal(
  table: JobTable,
  original: Uint8Array,
  claimed: RecordedTable | undefined,
  encoding?: string,
): Promise<RereadTable | undefined> {
  const list = (await isSameList(table, original, claimed, encoding)) ? await rereadList(table, claimed) : undefined;
  if (list !== undefined) return { ...list, original };

  const read = await reread(table, original, claimed);
  if (read !== undefined || encoding === undefined) return read;

  const isOpen = await lacksEncoding(original, claimed);
  return isOpen ? await reread(table, original, claimed, encoding) : undefined;
}

/** Whether the reader has yet to state an original's encoding. A mistyped name states none. */
export async function needsEncoding(
  original: Uint8Array,
  claimed: RecordedTable | undefined,
  stated: string | undefined,
): Promise<boolean> {
  const opened = stated === undefined ? undefined : await openText(() => [], stated).catch(() => undefined);
  return opened === undefined && (await lacksEncoding(original, claimed));
}

/** Whether only the reader can say how an original is encoded. A stored job doesn't record one that was detected. */
async function lacksEncoding(original: Uint8Array, claimed: RecordedTable | undefined): Promise<boolean> {
  const doubt = await findEncodingDoubt(original);
  const recorded = claimed?.choices.encoding;
  return doubt !== undefined && (recorded === undefined || !canAnswer(doubt, recorded));
}

/** Reads the list that a draw got, as if that were its original. */
function rereadList(table: JobTable, claimed: RecordedTable | undefined): Promise<RereadTable | undefined> {
  if (claimed === undefined || !isCopy(table, claimed)) return reread(table, table.bytes, claimed);

  // The lines that the record keeps have other numbers in the copy.
  const { keepLines, hasNoTotals } = claimed.choices;
  const allLines = keepLines && readProgramRows(table.bytes).map((_, index) => index + 2);
  const choices = { ...COPY_FORMAT, columns: { name: "name" }, keepLines: allLines, hasNoTotals };
  return reread(table, table.bytes, { ...claimed, choices, stale: undefined });
}

function isCopy({ bytes }: JobTable, claimed: RecordedTable | undefined): boolean {
  return claimed !== undefined && claimed.original !== sha256(bytes).slice(2);
}

async function reread(
  table: JobTable,
  original: Uint8Array,
  claimed: RecordedTable | undefined,
  encoding?: string,
): Promise<RereadTable | undefined> {
  async function* listReadings(): AsyncGenerator<StoredReading> {
    yield {};
    const isEncodingKnown = encoding !== undefined || (await findEncodingDoubt(original)) === undefined;
    yield* listStoredReadings(table, claimed?.choices, isEncodingKnown);
  }

  for await (const reading of listReadings()) {
    const read = await unlessRefused(() => readAsClaimed(table, original, claimed, reading, encoding));
    const sorted = read && table.program.name === "stv" ? sortBallots(read.input.bytes) : undefined;
    if ([read?.input, sorted].some((copy) => copy && equalBytes(copy.bytes, table.bytes))) return read;
  }
  return undefined;
}

async function readAsClaimed(
  table: JobTable,
  original: Uint8Array,
  claimed: RecordedTable | undefined,
  reading: StoredReading,
  encoding: string | undefined,
): Promise<RereadTable | undefined> {
  const { choices, stale = [] } = claimed ?? {};

  // Keeping a line adds this setting after the table was read.
  const totalLine = choices && { "total-line": choices.hasNoTotals ? "data" : "" };
  const settings = { ...table.settings, ...totalLine };

  // An answer that the job calls stale is still in the mapping, so the table reader decides that again.
  const { columns, where, ...format } = choices ?? {};
  const options = { ...format, ...Object.fromEntries(stale.map((name) => [name, undefined])), settings };
  const stated = { ...options, encoding: reading.encoding ?? encoding ?? options.encoding };
  const read = await readTable({ ...table, bytes: original, settings }, stated, reading.hasStarredTotals);
  const stored = reading.adjust ? reading.adjust(read) : { cells: read, isAmbiguous: false };
  if (stored === undefined) return undefined;

  const { cells } = stored;
  const isUnicode = [choices?.encoding, cells.source.known.encoding].some((name) => /^utf/i.test(name ?? ""));
  if (stale.includes("encoding") && !isUnicode) return undefined;

  const mapping = choices && toMapping(choices, cells);
  if (choices && mapping && !isRecordedAs(mapping, choices)) return undefined;

  const alwaysCopy = !equalBytes(original, table.bytes);
  const { input } = prepareTable(cells, table.program, { ...options, mapping, alwaysCopy });
  if (input === undefined) return undefined;

  // A voter could type a title's text, so only a candidate or a rank counts there.
  const isMisplaced = input.ballots?.hasBallotInTitle ?? hasDataInTitle(cells, input.report);
  // A job could leave out its encoding, in the hope that readers state the one that loses a candidate's votes.
  const losesVotes = encoding !== undefined && input.ballots !== undefined && hasGarbledNames(input, options);
  const isAmbiguous = stored.isAmbiguous || losesVotes;
  return { file: table.file, original, options, input, cells, hasDataInTitle: isMisplaced, isAmbiguous };
}

function hasDataInTitle({ columns, rows, source }: Cells, { used }: TableReport): boolean {
  const titles = new Set(source.titles.map(nameKey));
  const places = used.map(({ column }) => columns.indexOf(column));
  return titles.size > 0 && rows.some(({ cells }) => places.some((place) => titles.has(nameKey(cells[place] ?? ""))));
}

/**
 * Reads the data that a program got, by its headings, as the program does.
 *
 * @param claimed How the job says that it was copied from another file.
 * @param rows How many rows the job says that it counts.
 * @returns The columns that the program reads, and those that it passes over. Undefined if the table reader would
 *   refuse, question or change the data.
 */
export async function inspectData(
  table: JobTable,
  claimed: TableChoices | undefined,
  rows?: number,
): Promise<TableMapping | undefined> {
  const { program, settings, bytes } = table;
  const format = claimed === undefined ? {} : COPY_FORMAT;

  return await unlessRefused(async () => {
    const cells = await readTable(table, format);
    const mapping = mapByHeadings(cells.columns, table);
    if (claimed !== undefined && mapping.ignore.length > 0) return undefined;
    // Lines that were kept look as doubtful in the copy as they did in the original.
    if (claimed?.keepLines?.length) return mapping;

    const { input } = prepareTable(cells, program, { settings, mapping });
    // A count has exactly one line for each ballot that its record says was counted.
    if (input?.ballots !== undefined && (rows ?? input.report.rows) !== input.report.rows) return undefined;

    return input !== undefined && equalBytes(input.bytes, bytes) ? mapping : undefined;
  });
}

/**
 * Reads the heading of a program's data in the format that its record says.
 *
 * @returns In doubt if the data can't be read that way, isn't the copy that its record says, or if the program finds
 *   other columns in it.
 */
export async function readHeading(
  table: JobTable,
  claimed: RecordedTable | undefined,
): Promise<{ readonly columns: readonly string[]; readonly isInDoubt: boolean }> {
  const mustBeCopy = isCopy(table, claimed);
  if (nativeFormat(table.program, table.file, table.bytes)) return { columns: [], isInDoubt: mustBeCopy };

  // The programs read a table as UTF-8, whatever encoding the record names.
  const { delimiter, header, keepLines } = claimed?.choices ?? {};
  const readColumns = (format: PrepareOptions) => unlessRefused(async () => (await readTable(table, format)).columns);
  const columns = await readColumns(mustBeCopy ? COPY_FORMAT : { encoding: "utf-8", delimiter, header, keepLines });

  const isAsClaimed = columns !== undefined && !(mustBeCopy && mapByHeadings(columns, table).ignore.length > 0);
  if (isAsClaimed && hasProgramHeading(columns, table)) return { columns, isInDoubt: false };

  const detected = claimed && (await readColumns({}));
  return { columns: [...(columns ?? []), ...(detected ?? [])], isInDoubt: true };
}

function hasProgramHeading(columns: readonly string[], { program, settings, bytes }: JobTable): boolean {
  const needed = neededColumns(program, settings);
  const listRead = (names: readonly string[] = []): string =>
    String(names.map(nameKey).filter((key) => findColumn(needed, key)));
  return listRead(columns) === listRead(readProgramHeading(bytes)?.names);
}

function mapByHeadings(names: readonly string[], { program, settings }: JobTable): TableMapping {
  // That's how a copy tells `totals` that its groups are currencies.
  if (program.name === "totals" && names.join() === "currency,amount")
    return { version: 1, columns: { group: "currency", amount: "amount" }, ignore: [] };

  const needed = neededColumns(program, settings);
  const isRead = (name: string): boolean => findColumn(needed, name.toLowerCase()) !== undefined;
  const columns = Object.fromEntries(names.filter(isRead).map((name) => [name.toLowerCase(), name]));
  return { version: 1, columns, ignore: names.filter((name) => !isRead(name)) };
}

function toMapping(choices: TableChoices, cells: Cells): TableMapping {
  const {
    columns = {},
    ranking,
    unique,
    time,
    spellings,
    exemptIds,
    delimiter,
    decimal,
    dates,
    endsWithTotal,
  } = choices;

  // No rules hash covers a private filter. One that gets no caveat must have no effect, not even on the columns.
  const restored = new Map(
    listPickingFilters(choices).map(([name, filter]) => [
      name,
      { ...restoreFilter(cells, name, filter), public: false },
    ]),
  );
  const shown = Object.entries(choices.where ?? {}).map(([name, filter]) => [name, { ...filter, public: true }]);
  const where = { ...Object.fromEntries(restored), ...Object.fromEntries(shown) };
  const ignore = (choices.ignore ?? []).filter((name) => !restored.has(name));
  const ballotRules = { ranking, unique, time, spellings, exemptIds };
  return { version: 1, columns, ignore, ...ballotRules, where, delimiter, decimal, dates, endsWithTotal };
}

/**
 * Whether recording a mapping gives these choices. Otherwise a private filter, which no hash covers, could take the
 * place of a public one, or excuse a column from being read or ignored as announced.
 */
function isRecordedAs(mapping: TableMapping, choices: TableChoices): boolean {
  const privateColumns = listPickingFilters(choices).map(([name]) => name);
  const serialize = ({ where, ignore = [] }: TableChoices): string =>
    canonicalJson(normalizeChoices({ where, ignore }));
  return serialize(toChoices({ mapping }, privateColumns)) === serialize(choices);
}

/** Spells out a record's private filters, with the values that its table has. */
export function withFilterValues(choices: TableChoices, cells: Cells): TableChoices {
  const { privateFilters = {}, ignore = [] } = choices;
  const filters = Object.entries(privateFilters).map(([name, filter]) => {
    const opposite = { ...filter, action: filter.action === "keep" ? "skip" : "keep" } as const;
    return [name, { ...restoreFilter(cells, name, filter), skip: restoreFilter(cells, name, opposite).keep }] as const;
  });

  // The job's own hashes only count for its public filters.
  const where = { ...Object.fromEntries(filters), ...choices.where };
  const skipHashes = listSkipHashes({ where, skipHashes: listSkipHashes(choices) });
  return {
    ...choices,
    where: Object.fromEntries(Object.entries(where).map(([name, { keep }]) => [name, { keep }])),
    skipHashes,
    ignore: ignore.filter((name) => !Object.hasOwn(privateFilters, name)),
  };
}

async function readTable(
  { bytes, program, settings }: JobTable,
  options: PrepareOptions,
  hasStarredTotals?: boolean,
): Promise<Cells> {
  requireTableSize(bytes, program);
  const expected = { ...expectTable(program, settings), hasStarredTotals, guessesTotals: true };
  return await readCells(bytes, { ...options, expected });
}
