import { FatalError } from "@quorate/core";
import { oneLine } from "@quorate/core/internal";
import {
  type ProgramColumn,
  type ProgramDescription,
  splitNames,
  takesCandidates,
  totalLineAsData,
} from "@quorate/programs/internal";
import { prepareBallots } from "./ballots/prepare-ballots.ts";
import { findHeadingDoubt } from "./ballots/propose-ballots.ts";
import { type ColumnChoice, findColumn, sentColumns } from "./columns.ts";
import { wantedShape } from "./internal/columns/choose-columns.ts";
import { markCurrencies } from "./internal/columns/currency-groups.ts";
import type { Derived } from "./internal/columns/derived-columns.ts";
import { joinNames, parseJoined } from "./internal/columns/full-names.ts";
import { readRankedList } from "./internal/columns/ranked-lists.ts";
import { isRankedColumn, listRanks, readGrid } from "./internal/columns/ranking-grid.ts";
import type { UsedColumn } from "./internal/columns/require-comparable.ts";
import { TableProblem } from "./internal/formats/split-csv.ts";
import { readsAlike, readValues, type Values, writeCopy } from "./internal/program-values.ts";
import { LEFT_OUT_REASONS } from "./left-out.ts";
import { describeReading } from "./mapping/describe-reading.ts";
import { findFinalTotal, requireStatedEnd, withoutStatedTotal } from "./mapping/final-total.ts";
import { proposeMapping } from "./mapping/propose.ts";
import { listAssumptions, listGuesses, listUnstatedFilters } from "./mapping/questions.ts";
import { listDeciding, requireDistinctFilters, respell } from "./mapping/roles.ts";
import { createRowFilter, listCells, toRowFilter } from "./mapping/row-filter.ts";
import { selectRows } from "./mapping/select-rows.ts";
import type { RowFilters, TableMapping } from "./mapping/types.ts";
import { listMovedLines } from "./moved-lines.ts";
import type { PreparedTable, PrepareOptions, TableProgram } from "./prepare-types.ts";
import { isPlainCsv, isReadAlike } from "./program-table.ts";
import type { Cells } from "./read-table.ts";
import { requireValues, unusable } from "./select-columns.ts";
import { requireLineCount } from "./table-size.ts";
import type { Expected } from "./types.ts";

/** Returns what a ready program expects of its table, for the `expected` option of `readCells`. */
export function expectTable(program: TableProgram, settings: Readonly<Record<string, string>> = {}): Expected {
  const { columns } = program;
  const isLists = columns.length > 1 && columns.every(({ holds }) => holds === "name");
  const isBallots = columns.some(({ seriesUpTo }) => seriesUpTo !== undefined);
  const otherShape = isLists ? "lists" : undefined;
  return {
    columns: columns.map(({ name }) => name),
    shape: isBallots ? "ballots" : otherShape,
    isLenient: true,
    addsDurations: program.name === "totals" && Number(program.version) >= 1.3,
    hasNoTotals: settings["total-line"] === "data",
    ...(takesCandidates(program) && { isByVoters: true }),
  };
}

/**
 * Turns a table into the input of a ready program. A file that the program would read the same way stays as it is, byte
 * for byte, since others may know its hash. Any other becomes CSV in UTF-8 with the program's columns. Both pass the
 * same checks.
 *
 * @param cells From `readCells`, with {@link expectTable}.
 * @param program Its description.
 * @param options Its settings, and the answers to earlier doubts.
 * @throws FatalError `TABLE_UNREADABLE`, and `USAGE_PROGRAM` for a choice of columns that don't exist.
 */
export function prepareTable(cells: Cells, program: TableProgram, options: PrepareOptions = {}): PreparedTable {
  const { mapping } = options;
  const table = withoutStatedTotal(cells, mapping);
  const { source, rows } = table;
  requireLineCount(rows.length, program, options.name);
  const early = source.doubts.length > 0 ? source.doubts : source.rowDoubts;
  if (early.length > 0) return { choice: {}, doubts: early };
  if (rows.length === 0 && !takesCandidates(program)) throw unusable(options.name, "it has no lines of data");

  const candidates = options.header === undefined ? listCandidates(program, options) : undefined;
  const fits = mapping && listDeciding(respell(mapping, table.columns), []).some((one) => table.columns.includes(one));
  const misplaced = candidates && !fits ? findHeadingDoubt(table, candidates) : undefined;
  if (misplaced !== undefined) return { choice: {}, doubts: [misplaced] };

  try {
    const prepared = mapping ? applyMapping(table, program, mapping, options) : applyProposal(table, program, options);
    const { input } = prepared;
    if (input === undefined) return prepared;

    const total = findFinalTotal(cells, input.mapping);
    requireStatedEnd(input.mapping, total);
    const questions = [...input.questions, ...(mapping === undefined ? [] : listUnstatedFilters(mapping))];
    return { ...prepared, input: { ...input, total, questions } };
  } catch (error) {
    throw error instanceof TableProblem ? unusable(options.name, error.message) : error;
  }
}

/** Whether a column can be chosen: it's one of the table's, or derived from them, as `First Name+Last Name` is. */
export function canChooseColumn({ columns }: Cells, name: string): boolean {
  return columns.includes(name) || isRankedColumn(name) || parseJoined(columns, name) !== undefined;
}

/**
 * Completes the option `where` with the values that it leaves out.
 *
 * @throws FatalError `USAGE_PROGRAM` if the table lacks a column or a value.
 */
export function readFilters(cells: Cells, { where = {}, name }: PrepareOptions): RowFilters | undefined {
  const filters = Object.entries(where).map(([column, keep]) => {
    if (!cells.columns.includes(column)) throw noSuchColumn(name, column, cells.columns);

    const values = listCells(cells, column);
    const judge = createRowFilter({ keep: values });
    const absent = keep.find((value) => judge(value) !== "keep");
    if (absent !== undefined)
      throw new FatalError(
        "USAGE_PROGRAM",
        `No row of ${name} has ${JSON.stringify(absent)} in the column "${column}". Check its spelling. ` +
          "A mapping can also keep values that may be missing.",
      );
    return [column, toRowFilter(keep, values)] as const;
  });
  return filters.length === 0 ? undefined : Object.fromEntries(filters);
}

/** Undefined unless the program is told its candidates. */
export function listCandidates(program: TableProgram, { settings }: PrepareOptions): readonly string[] | undefined {
  return takesCandidates(program) ? splitNames(settings?.candidates) : undefined;
}

function applyProposal(cells: Cells, program: TableProgram, options: PrepareOptions): PreparedTable {
  const { columns: given = {}, settings = {} } = options;
  const needed = neededColumns(program, settings);
  requireChoices(cells, given, needed, program, options.name);

  const candidates = listCandidates(program, options);
  const { mapping, doubt } = proposeMapping(cells, needed, given, readFilters(cells, options), candidates);
  if (doubt !== undefined) return { choice: mapping.columns, doubts: [doubt] };

  const { input, ...prepared } = applyMapping(cells, program, mapping, options);
  if (input === undefined) return prepared;

  // A column that a setting names is sent, although no role has it.
  const ignore = mapping.ignore.filter((column) => input.report.unused.includes(column));
  const assumed = listAssumptions(cells, { ...mapping, ignore }, needed, candidates).filter(
    ({ kind }) => kind !== "direction" || given["1"] === undefined,
  );
  const questions = [...listGuesses(cells, mapping, needed, given), ...assumed, ...input.questions];
  return { ...prepared, input: { ...input, questions } };
}

function applyMapping(
  original: Cells,
  program: TableProgram,
  given: TableMapping,
  options: PrepareOptions,
): PreparedTable {
  if (takesCandidates(program)) return prepareBallots(original, program, given, options);

  const { time, spellings, exemptIds, ranking: { separator } = {} } = given;
  const [odd] = Object.entries({ time, spellings, exemptIds, separator }).find(([, value]) => value) ?? [];
  if (odd !== undefined)
    throw new TableProblem(`the mapping has "${odd}", which only stv with the setting "candidates" reads; remove it`);

  const { name: file, settings = {} } = options;
  requireDistinctFilters(given, original.columns);

  const mapping = respell(given, original.columns);
  const needed = neededColumns(program, settings);
  const counted = selectRows(original, mapping, file);
  const derived = deriveColumns(counted, needed, mapping);
  const choice = orderChoice(derived, needed);

  const used = listUsed(derived.cells, program, choice, settings);
  const sources = [...derived.sources, ...used.filter(({ column }) => original.columns.includes(column))];
  requireValues(counted, [...sources.map(({ column }) => column), ...listDeciding(mapping, original.columns)], file);

  const values = readValues(derived.cells, program, used, options, mapping, settings.decimal);
  if (values.notation.doubts.length > 0) return { choice, doubts: values.notation.doubts };

  const empty = findEmptyLines(derived.cells, program, used, values.raw);
  const dropped = empty.map((line) => ({ line, why: LEFT_OUT_REASONS.empty }));
  const reading = describeReading(original, { ...options, mapping: given }, values, sources, dropped);

  const isWhole = dropped.length === 0 && counted.rows.length === original.rows.length && derived.sources.length === 0;
  const hasOwnCells = isWhole && hasOwnNames(original, needed, choice) && readsAlike(original, used, values);
  const isPlain = hasOwnCells && isPlainCsv(original);
  const isReadable = isPlain && isReadAlike(original, program, needed, used);
  const isCopy = (options.alwaysCopy === true || !isReadable) && used.length > 0;

  const movedLines = isCopy ? listMovedLines(counted.rows, values.columns) : [];

  return {
    choice,
    doubts: [],
    input: {
      bytes: isCopy ? writeCopy(markCurrencies(program, used, values), values) : original.bytes,
      isCopy,
      isReadable,
      questions: [],
      ...(isPlain && !isReadable && { isMisread: true }),
      settings: original.source.tally.keptLines.length === 0 ? {} : totalLineAsData(program as ProgramDescription),
      ...reading,
      report: { ...reading.report, ...(movedLines.length > 0 && { movedLines }) },
    },
  };
}

function deriveColumns(cells: Cells, needed: readonly ProgramColumn[], { columns, ranking }: TableMapping): Derived {
  if (ranking === undefined) return joinNames(cells, needed, columns);

  const maxRank = listRanks(needed).length;
  if (maxRank === 0) throw new TableProblem("the mapping is for ballots, and this program reads none");
  if (ranking.layout !== "list") return readGrid(cells, ranking, maxRank, columns);

  const [column, other] = ranking.columns;
  if (column === undefined || other !== undefined) throw new TableProblem("a ranking of lists takes one column");
  return readRankedList(cells, column, maxRank, columns);
}

/**
 * Puts the chosen columns in the program's order.
 *
 * @throws TableProblem unless they're the ones that it reads.
 */
function orderChoice({ cells, chosen }: Derived, needed: readonly ProgramColumn[]): ColumnChoice {
  const names = [...new Set([...listRanks(needed), ...needed.map(({ name }) => name)])];
  const pairs = Object.entries(chosen).filter(([, column]) => column !== "");

  const odd = pairs.find(([own, column]) => !names.includes(own) || !cells.columns.includes(column));
  if (odd !== undefined)
    throw new TableProblem(`the program can't read "${odd[1]}" as "${odd[0]}"; choose another role`);

  const open = needed.filter(({ name, isOptional }) => !isOptional && !chosen[name]).map(({ name }) => name);
  if (open.length > 0) throw new TableProblem(`it has no column for ${quoteAll(open)}; choose one`);
  return Object.fromEntries(pairs.sort(([a], [b]) => names.indexOf(a) - names.indexOf(b)));
}

function listUsed(
  cells: Cells,
  program: TableProgram,
  choice: ColumnChoice,
  settings: Readonly<Record<string, string>>,
): readonly UsedColumn[] {
  // A published program that doesn't describe its columns may read others that its settings name.
  const isDescribed = program.columns.some(({ holds }) => holds !== undefined);
  const sent = isDescribed ? Object.entries(choice) : sentColumns(cells, choice, Object.values(settings).join("\n"));

  const numbers = neededColumns(program, settings).filter((column) => wantedShape(column) === "number");
  return sent.map(([as, column]) => ({ column, as, isNumber: numbers.some(({ name }) => name === as) }));
}

/** @throws TableProblem unless the program allows lines with nothing in its columns. */
function findEmptyLines(
  { rows }: Cells,
  program: TableProgram,
  used: readonly UsedColumn[],
  raw: Values["raw"],
): readonly number[] {
  const lines = rows.filter((_, at) => raw.every((cells) => cells[at] === "")).map(({ line }) => line);
  const mayBeEmpty = expectTable(program).shape !== undefined || used.every(({ isNumber }) => isNumber);
  if (lines.length === 0 || mayBeEmpty) return lines;

  throw new TableProblem(
    `line ${lines[0]} has nothing in the column "${used[0]?.column}"; fill it in, or delete the line`,
  );
}

/** The columns that a program reads with these settings: a tender reads those that its weights name. */
export function neededColumns(
  { columns, options }: TableProgram,
  settings: Readonly<Record<string, string>>,
): readonly ProgramColumn[] {
  const lists = options.filter(({ holds }) => holds === "columns");
  if (lists.length === 0) return columns;
  // Each item starts with its column, followed by a number.
  const names = lists
    .flatMap(({ name }) => settings[name]?.split(",") ?? [])
    .flatMap((item) => /^(.+?)\s+[\d.]+\s+\p{L}+(?:\s+[\d.]+)?$/u.exec(item.trim())?.[1]?.toLowerCase() ?? []);
  const required = columns.filter(({ isOptional }) => !isOptional);
  const named = [...new Set(names)].filter((name) => !required.some((column) => column.name === name));
  return [...required, ...named.map((name) => ({ name, about: "", holds: "number" as const }))];
}

/** @throws FatalError `USAGE_PROGRAM` if the program or the table lacks a chosen column. */
function requireChoices(
  cells: Cells,
  chosen: ColumnChoice,
  needed: readonly ProgramColumn[],
  program: TableProgram,
  file: string | undefined,
): void {
  for (const [own, column] of Object.entries(chosen)) {
    const wanted = findColumn([...needed, ...program.columns], own);
    if (wanted === undefined)
      throw noSuchColumn(
        program.name,
        own,
        needed.map(({ name }) => name),
      );

    const exists = column === "" ? wanted.isOptional === true : canChooseColumn(cells, column);
    if (!exists) throw noSuchColumn(file, column, cells.columns);
  }
}

function noSuchColumn(owner: string | undefined, column: string, columns: readonly string[]): FatalError {
  return new FatalError(
    "USAGE_PROGRAM",
    oneLine(`${owner ?? "The table"} has no column "${column}", only ${quoteAll(columns)}.`),
  );
}

function quoteAll(names: readonly string[]): string {
  return names.map((name) => `"${name}"`).join(", ");
}

/** Whether the program would find the chosen columns by itself, and no others. */
function hasOwnNames({ columns, source }: Cells, needed: readonly ProgramColumn[], choice: ColumnChoice): boolean {
  const found = source.names.flatMap((heading, n) =>
    findColumn(needed, heading.toLowerCase()) === undefined ? [] : [[heading.toLowerCase(), columns[n]] as const],
  );
  return found.length === Object.keys(choice).length && found.every(([name, column]) => choice[name] === column);
}
