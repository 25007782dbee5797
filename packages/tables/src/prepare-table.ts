import { FatalError, utf8 } from "@quorate/core";
import { type ProgramColumn, type ProgramDescription, totalLineAsData } from "@quorate/programs";
import type { Answers } from "./answers.ts";
import { type ColumnChoice, sentColumns } from "./columns.ts";
import { chooseColumns, wantedShape } from "./internal/choose-columns.ts";
import { type Numbers, readsAs, splitsAlike, writeFor } from "./internal/plain-csv.ts";
import { requireComparable } from "./internal/require-comparable.ts";
import { TableProblem } from "./internal/split-csv.ts";
import { LEFT_OUT_REASONS } from "./left-out.ts";
import { type Cells, interpretCells } from "./read-table.ts";
import { createReport, type TableReport } from "./report.ts";
import { narrow, requireValues, unusable } from "./select-columns.ts";
import type { Expected, TableDoubt } from "./types.ts";
import { writeTable } from "./write-table.ts";

/** The parts of a ready program's description that are needed to read its table. */
export type TableProgram = Pick<ProgramDescription, "name" | "columns" | "options">;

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
  return {
    columns: columns.map(({ name }) => name),
    shape: columns.some(({ seriesUpTo }) => seriesUpTo !== undefined) ? "ballots" : isLists ? "lists" : undefined,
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
  const { source } = cells;
  const { name: file, settings = {} } = options;
  const early = source.doubts.length > 0 ? source.doubts : source.rowDoubts;
  if (early.length > 0) return { choice: {}, doubts: early };
  if (cells.rows.length === 0) throw unusable(file, "it has no lines of data");
  const needed = neededColumns(program, settings);
  const { choice, doubt } = choose(needed, cells, program, options);
  if (doubt !== undefined) return { choice, doubts: [doubt] };
  // A published program that doesn't describe its columns may read others that its settings name.
  const isDescribed = program.columns.some(({ holds }) => holds !== undefined);
  const sent = isDescribed ? Object.entries(choice) : sentColumns(cells, choice, Object.values(settings).join("\n"));
  const used = sent.map(([as, column]) => ({ column, as }));
  const names = used.map(({ column }) => column);
  requireValues(cells, names, file);

  const numbers: Numbers = {
    hasSetting: program.options.some(({ name }) => name === "decimal"),
    mark: settings.decimal === "comma" ? "," : settings.decimal === "point" ? "." : undefined,
  };
  const isNumber = used.map(({ as }) => needed.some((one) => one.name === as && wantedShape(one) === "number"));
  // Names stay as they're written, also if they look like numbers. Only days get one spelling, except on the list of a
  // draw.
  const isDraw = program.options.some(({ comesLater }) => comesLater !== undefined);
  const { kinds } = interpretCells(narrow({ ...cells, rows: cells.rows.slice(0, 200) }, names), {}).understood;
  const isRead = names.map((_, n) => isNumber[n] === true || (!isDraw && kinds[n]?.kind === "date"));
  const read = names.filter((_, n) => isRead[n]);
  const table = interpretCells(narrow(cells, read), { decimal: options.decimal ?? numbers.mark, dates: options.dates });
  if (table.doubts.length > 0) return { choice, doubts: table.doubts };

  const raw = narrow(cells, names).rows.map((row) => row.cells.map((cell) => cell.trim()));
  const places = names.map((name) => read.indexOf(name));
  const values = raw.map((row, at) => row.map((cell, n) => table.rows[at]?.[places[n] as number] ?? cell));
  try {
    requireComparable(
      cells,
      names.map((column, n) => ({ column, isNumber: isNumber[n] === true })),
    );
  } catch (error) {
    throw error instanceof TableProblem ? unusable(file, error.message) : error;
  }
  const empty = cells.rows.filter((_, at) => raw[at]?.every((cell) => cell === "")).map(({ line }) => line);
  const mayBeEmpty = expectTable(program).shape !== undefined || isNumber.every(Boolean);
  if (empty.length > 0 && !mayBeEmpty)
    throw unusable(file, `line ${empty[0]} has nothing in the column "${names[0]}"; fill it in, or delete the line`);

  // Between commas, a program takes 1.125 for a decimal if its column also has 2.5.
  const asIs = names.map((_, n): Numbers => {
    const hasPoints = source.known.delimiter === "," && raw.some((row) => /^-?\d+\.(\d\d?|\d{4,})$/.test(row[n] ?? ""));
    return hasPoints && !raw.some((row) => row[n]?.includes(",")) ? { ...numbers, mark: numbers.mark ?? "." } : numbers;
  });
  const isSame =
    options.alwaysCopy !== true &&
    empty.length === 0 &&
    hasOwnNames(cells, needed, choice) &&
    raw.every((row, at) =>
      row.every((cell, n) => {
        const value = values[at]?.[n] as string;
        return isNumber[n] ? readsAs(cell, value, asIs[n] as Numbers) : cell === value;
      }),
    ) &&
    splitsAlike(cells);
  const copy = (): Uint8Array => {
    const rows = values.map((row) => row.map((value, n) => (isNumber[n] ? writeFor(value, numbers) : value)));
    return utf8(writeTable([used.map(({ as }) => as), ...rows.filter((row) => row.some((cell) => cell !== ""))]));
  };
  const report = createReport(cells, table, used);
  const leftOut = [...report.leftOut, ...empty.map((line) => ({ line, why: LEFT_OUT_REASONS.empty }))];
  return {
    choice,
    doubts: [],
    input: {
      bytes: isSame || used.length === 0 ? cells.bytes : copy(),
      isCopy: !isSame && used.length > 0,
      settings: source.tally.keptLines.length === 0 ? {} : totalLineAsData(program as ProgramDescription),
      report: { ...report, rows: report.rows - empty.length, leftOut: leftOut.sort((a, b) => a.line - b.line) },
    },
  };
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

function choose(
  needed: readonly ProgramColumn[],
  cells: Cells,
  program: TableProgram,
  { columns: said = {}, name: file }: PrepareOptions,
): ReturnType<typeof chooseColumns> {
  const listed = (names: readonly string[]): string => names.map((name) => `"${name}"`).join(", ");
  for (const [own, column] of Object.entries(said)) {
    const wanted = findColumn([...needed, ...program.columns], own);
    let why: string | undefined;
    if (wanted === undefined)
      why = `${program.name} has no column "${own}", only ${listed(needed.map(({ name }) => name))}.`;
    else if (column === "" ? wanted.isOptional !== true : !cells.columns.includes(column))
      why = `${file ?? "The table"} has no column "${column}", only ${listed(cells.columns)}.`;
    if (why !== undefined) throw new FatalError("USAGE_PROGRAM", why);
  }
  try {
    return chooseColumns(needed, cells, said);
  } catch (error) {
    throw error instanceof TableProblem ? unusable(file, error.message) : error;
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
