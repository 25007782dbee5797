import { FatalError } from "@quorate/core";
import { type Program, type ProgramColumn, type ProgramDescription, totalLineAsData } from "@quorate/programs";
import type { Answers } from "./answers.ts";
import { type ColumnChoice, sentColumns } from "./columns.ts";
import { chooseColumns, wantedShape } from "./internal/columns/choose-columns.ts";
import { markCurrencies } from "./internal/columns/currency-groups.ts";
import type { Derived } from "./internal/columns/derived-columns.ts";
import { joinNames, parseJoined } from "./internal/columns/full-names.ts";
import { readRankedLists } from "./internal/columns/ranked-lists.ts";
import { isRankedColumn, readGrid } from "./internal/columns/ranking-grid.ts";
import type { UsedColumn } from "./internal/columns/require-comparable.ts";
import { TableProblem } from "./internal/formats/split-csv.ts";
import { readsAlike, readValues, type Values, writeCopy } from "./internal/program-values.ts";
import { LEFT_OUT_REASONS } from "./left-out.ts";
import type { Cells } from "./read-table.ts";
import { createReport, type TableReport } from "./report.ts";
import { requireValues, unusable } from "./select-columns.ts";
import { requireLineCount } from "./table-size.ts";
import type { Expected, TableDoubt } from "./types.ts";

/** The parts of a ready program's description that are needed to read its table. */
export type TableProgram = Pick<ProgramDescription, "name" | "columns" | "options"> &
  Partial<Pick<Program, "version" | "maxLines">>;

/** Options of {@link prepareTable}. */
export type PrepareOptions = Answers & {
  /** The file's name, for messages. */
  readonly name?: string | undefined;
  /** The program's settings, by name. */
  readonly settings?: Readonly<Record<string, string>> | undefined;
  /** Always make a copy, so the program never gets a column that it doesn't use. */
  readonly alwaysCopy?: boolean | undefined;
};

/** A table ready for a program, or the doubts to resolve first. */
export type PreparedTable = {
  /** The file's column for each of the program's, as far as that's settled. */
  readonly choice: ColumnChoice;
  /** `input` is absent until all of them are resolved. */
  readonly doubts: readonly TableDoubt[];
  readonly input?: {
    readonly bytes: Uint8Array;
    /** False if `bytes` is the file itself. */
    readonly isCopy: boolean;
    /** Settings that the program needs to read the table as it was read here. */
    readonly settings: Readonly<Record<string, string>>;
    readonly report: TableReport;
  };
};

/** Returns what a ready program expects of its table, for the `expected` option of `readCells`. */
export function expectTable({ columns }: TableProgram, settings: Readonly<Record<string, string>> = {}): Expected {
  const isLists = columns.length > 1 && columns.every(({ holds }) => holds === "name");
  const isBallots = columns.some(({ seriesUpTo }) => seriesUpTo !== undefined);
  const otherShape = isLists ? "lists" : undefined;
  return {
    columns: columns.map(({ name }) => name),
    shape: isBallots ? "ballots" : otherShape,
    isLenient: true,
    hasNoTotals: settings["total-line"] === "data",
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
  const { source, rows } = cells;
  requireLineCount(rows.length, program, options.name);
  const early = source.doubts.length > 0 ? source.doubts : source.rowDoubts;
  if (early.length > 0) return { choice: {}, doubts: early };
  if (rows.length === 0) throw unusable(options.name, "it has no lines of data");

  try {
    return prepareRows(cells, program, options);
  } catch (error) {
    throw error instanceof TableProblem ? unusable(options.name, error.message) : error;
  }
}

/** Whether a column can be chosen: it's one of the table's, or derived from them, as `First Name+Last Name` is. */
export function canChooseColumn({ columns }: Cells, name: string): boolean {
  return columns.includes(name) || isRankedColumn(name) || parseJoined(columns, name) !== undefined;
}

function prepareRows(original: Cells, program: TableProgram, options: PrepareOptions): PreparedTable {
  const { name: file, settings = {} } = options;
  const needed = neededColumns(program, settings);
  const derived = deriveColumns(original, needed, options.columns ?? {});
  if (derived.doubt !== undefined) return { choice: {}, doubts: [derived.doubt] };

  requireChoices(derived, needed, program, file);
  const { choice, doubt } = chooseColumns(needed, derived.cells, derived.chosen);
  if (doubt !== undefined) return { choice, doubts: [doubt] };

  const used = listUsed(derived.cells, program, choice, settings);
  const sources = [...derived.sources, ...used.filter(({ column }) => original.columns.includes(column))];
  requireValues(
    original,
    sources.map(({ column }) => column),
    file,
  );

  const values = readValues(derived.cells, program, used, options, settings.decimal);
  const { doubts, decimal, dates } = values.notation;
  if (doubts.length > 0) return { choice, doubts };

  const empty = findEmptyLines(derived.cells, program, used, values.raw);
  const mayBeSent = options.alwaysCopy !== true && empty.length === 0 && derived.sources.length === 0;
  const isSame = mayBeSent && hasOwnNames(original, needed, choice) && readsAlike(original, used, values);
  const isCopy = !isSame && used.length > 0;

  const report = createReport(
    original,
    { decimal: decimal.find(Boolean), dates: dates.find(Boolean) },
    sources.map(({ column, as }) => ({ column, as })),
  );
  const leftOut = [...report.leftOut, ...empty.map((line) => ({ line, why: LEFT_OUT_REASONS.empty }))];
  return {
    choice,
    doubts: [],
    input: {
      bytes: isCopy ? writeCopy(markCurrencies(program, used, values), values) : original.bytes,
      isCopy,
      settings: original.source.tally.keptLines.length === 0 ? {} : totalLineAsData(program as ProgramDescription),
      report: { ...report, rows: report.rows - empty.length, leftOut: leftOut.sort((a, b) => a.line - b.line) },
    },
  };
}

function deriveColumns(cells: Cells, needed: readonly ProgramColumn[], chosen: ColumnChoice): Derived {
  const maxRank = Math.max(0, ...needed.map(({ seriesUpTo = 0 }) => seriesUpTo));
  if (maxRank === 0) return joinNames(cells, needed, chosen);
  return (
    readRankedLists(cells, maxRank, chosen) ?? readGrid(cells, maxRank, chosen) ?? joinNames(cells, needed, chosen)
  );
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
  { cells, chosen }: Derived,
  needed: readonly ProgramColumn[],
  program: TableProgram,
  file = "The table",
): void {
  const list = (names: readonly string[]): string => names.map((name) => `"${name}"`).join(", ");
  for (const [own, column] of Object.entries(chosen)) {
    const wanted = findColumn([...needed, ...program.columns], own);
    if (wanted === undefined) {
      const names = list(needed.map(({ name }) => name));
      throw new FatalError("USAGE_PROGRAM", `${program.name} has no column "${own}", only ${names}.`);
    }

    const exists = column === "" ? wanted.isOptional === true : cells.columns.includes(column);
    if (!exists)
      throw new FatalError("USAGE_PROGRAM", `${file} has no column "${column}", only ${list(cells.columns)}.`);
  }
}

function findColumn(columns: readonly ProgramColumn[], name: string): ProgramColumn | undefined {
  const rank = /^[1-9]\d*$/.test(name) ? Number(name) : Number.NaN;
  return columns.find((column) => column.name === name) ?? columns.findLast(({ seriesUpTo = 0 }) => rank <= seriesUpTo);
}

/** Whether the program would find the chosen columns by itself, and no others. */
function hasOwnNames({ columns, source }: Cells, needed: readonly ProgramColumn[], choice: ColumnChoice): boolean {
  const found = source.names.flatMap((heading, n) =>
    findColumn(needed, heading.toLowerCase()) === undefined ? [] : [[heading.toLowerCase(), columns[n]] as const],
  );
  return found.length === Object.keys(choice).length && found.every(([name, column]) => choice[name] === column);
}
