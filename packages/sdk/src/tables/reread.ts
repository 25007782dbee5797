// Runs the table reader on the reader's machine, because the requester could have skipped it.

import { equalBytes, isQuorateError } from "@quorate/core";
import type { Program } from "@quorate/programs";
import {
  type Cells,
  expectTable,
  neededColumns,
  type PrepareOptions,
  prepareTable,
  readCells,
  requireTableSize,
  restoreFilter,
  type TableMapping,
} from "@quorate/tables";
import type { RecordedTable, TableChoices } from "./record.ts";
import { sortBallots } from "./sort-ballots.ts";
import type { PreparedFile } from "./write-record.ts";

/** A data file of a job that ran a ready program. */
export type JobTable = {
  readonly file: string;
  readonly bytes: Uint8Array;
  readonly program: Program;
  readonly settings: Readonly<Record<string, string>>;
};

/**
 * Reads an original as the job says, or else as the table reader proposes.
 *
 * @returns How it was read. Undefined unless that yields the job's data.
 */
export async function rereadOriginal(
  table: JobTable,
  original: Uint8Array,
  claimed: RecordedTable | undefined,
): Promise<PreparedFile | undefined> {
  const { choices, stale = [] } = claimed ?? {};

  // Keeping a line adds this setting after the table was read.
  const totalLine = choices && { "total-line": choices.hasNoTotals ? "data" : "" };
  const settings = { ...table.settings, ...totalLine };
  const { columns, where, ...format } = choices ?? {};
  const options = { ...format, ...Object.fromEntries(stale.map((name) => [name, undefined])), settings };

  const alwaysCopy = !equalBytes(original, table.bytes);
  const input = await unlessRefused(async () => {
    const cells = await readTable({ ...table, bytes: original, settings }, options);
    const mapping = choices && toMapping(choices, cells);
    return prepareTable(cells, table.program, { ...options, mapping, alwaysCopy }).input;
  });
  if (input === undefined) return undefined;

  const sorted = table.program.name === "stv" ? sortBallots(input.bytes) : undefined;
  if (![input, sorted].some((copy) => copy && equalBytes(copy.bytes, table.bytes))) return undefined;

  return { file: table.file, original, options, input };
}

/**
 * Reads the data that a program got, by its headings, as the program does.
 *
 * @param claimed How the job says that it was copied from another file.
 * @returns The columns that the program passes over. Undefined if the table reader would refuse, question or change
 *   the data.
 */
export async function inspectData(
  table: JobTable,
  claimed: TableChoices | undefined,
): Promise<readonly string[] | undefined> {
  const { program, settings, bytes } = table;
  const format = claimed === undefined ? {} : { header: 1, delimiter: "," };

  return await unlessRefused(async () => {
    const cells = await readTable(table, format);
    const mapping = mapByHeadings(cells.columns, table);
    if (claimed !== undefined && mapping.ignore.length > 0) return undefined;
    // Lines that were kept look as doubtful in the copy as they did in the original.
    if (claimed?.keepLines?.length) return [];

    const { input } = prepareTable(cells, program, { settings, mapping });
    return input !== undefined && equalBytes(input.bytes, bytes) ? mapping.ignore : undefined;
  });
}

function mapByHeadings(names: readonly string[], { program, settings }: JobTable): TableMapping {
  // That's how a copy tells `totals` that its groups are currencies.
  if (program.name === "totals" && names.join() === "currency,amount")
    return { version: 1, columns: { group: "currency", amount: "amount" }, ignore: [] };

  const needed = neededColumns(program, settings);
  const isRead = (name: string): boolean => {
    const rank = /^[1-9]\d*$/.test(name) ? Number(name) : Number.NaN;
    return needed.some((column) => column.name === name.toLowerCase() || rank <= (column.seriesUpTo ?? 0));
  };
  const columns = Object.fromEntries(names.filter(isRead).map((name) => [name.toLowerCase(), name]));
  return { version: 1, columns, ignore: names.filter((name) => !isRead(name)) };
}

function toMapping(choices: TableChoices, cells: Cells): TableMapping {
  const { columns = {}, ranking, unique, privateFilters = {} } = choices;
  const restored = Object.entries(privateFilters).map(([name, filter]) => [name, restoreFilter(cells, name, filter)]);

  // A private filter can't replace one that the rules hash covers.
  const where = { ...Object.fromEntries(restored), ...choices.where };
  const ignore = (choices.ignore ?? []).filter((name) => !Object.hasOwn(privateFilters, name));
  return { version: 1, columns, ignore, ranking, unique, where };
}

async function readTable({ bytes, program, settings }: JobTable, options: PrepareOptions): Promise<Cells> {
  requireTableSize(bytes, program);
  return await readCells(bytes, { ...options, expected: expectTable(program, settings) });
}

async function unlessRefused<T>(read: () => Promise<T>): Promise<T | undefined> {
  try {
    return await read();
  } catch (error) {
    if (!isQuorateError(error)) throw error;
    return undefined;
  }
}
