import { FatalError } from "@quorate/core";
import { checkOptions, type OptionNames, oneLine } from "@quorate/core/internal";
import { interpretCell } from "./internal/cells/interpret-cell.ts";
import { createEvidence } from "./internal/columns/evidence.ts";
import { type RawRow, TableProblem } from "./internal/formats/split-csv.ts";
import { inspectTable, type OpenTable, refuseRowDoubts } from "./open-table.ts";
import type { InterpretedTable, ReadOptions, Table } from "./types.ts";

const READ_OPTIONS: OptionNames<ReadOptions> = {
  name: true,
  encoding: true,
  delimiter: true,
  sheet: true,
  decimal: { ".": true, ",": true },
  dates: { dmy: true, mdy: true },
  header: true,
  keepLines: true,
  skipLines: true,
  hiddenRows: { keep: true, skip: true },
  expected: true,
};

/**
 * Reads a CSV file or spreadsheet, and reports how it was interpreted. It never guesses: each ambiguity is a doubt that
 * names the option to resolve it. Set that option and read the table again.
 *
 * @throws FatalError `TABLE_UNREADABLE` with the line and cause, but no cell values. That includes doubts about single
 *   lines or hidden rows. Use {@link readCells} and {@link interpretCells} to ask about those instead.
 */
export async function readTable(bytes: Uint8Array, options: ReadOptions = {}): Promise<Table> {
  checkOptions("readTable", options, READ_OPTIONS);
  const cells = await readCells(bytes, options);
  try {
    refuseRowDoubts(cells.source);
  } catch (error) {
    throw error instanceof TableProblem ? unreadable(options.name, error) : error;
  }
  const table = interpretNotation(cells, options);
  return { ...table, doubts: [...cells.source.doubts, ...table.doubts] };
}

/** A table with raw, uninterpreted cells. */
export type Cells = {
  /** The whole file. */
  readonly bytes: Uint8Array;
  /** Unique column names. */
  readonly columns: readonly string[];
  readonly rows: readonly RawRow[];
  readonly source: OpenTable;
};

/**
 * Finds a table's heading and rows, without interpreting its numbers and dates.
 *
 * @throws FatalError `TABLE_UNREADABLE`
 */
export async function readCells(bytes: Uint8Array, options: ReadOptions = {}): Promise<Cells> {
  try {
    const source = await inspectTable(() => [bytes], options);
    const rows: RawRow[] = [];
    for await (const piece of source.rows()) for (const row of piece) rows.push(row);
    return { bytes, columns: uniqueNames(source.names), rows, source };
  } catch (error) {
    if (error instanceof TableProblem || error instanceof TypeError) throw unreadable(options.name, error);
    throw error;
  }
}

const MAYBE_TEXT = /%$|^\d{1,3}([., ])\d{2,3}(\1\d{2,3})+$/;

/** Interprets the numbers and dates in cells from {@link readCells}. */
export function interpretCells(cells: Cells, options: Pick<ReadOptions, "decimal" | "dates">): InterpretedTable {
  const table = interpretNotation(cells, options);
  return { ...table, doubts: [...cells.source.doubts, ...cells.source.rowDoubts, ...table.doubts] };
}

/** Its doubts are only those about numbers and dates. */
function interpretNotation(
  { columns, rows: raw, source }: Cells,
  options: Pick<ReadOptions, "decimal" | "dates">,
): Table {
  const evidence = createEvidence(columns);
  for (const row of raw) evidence.see(row);
  const notation = evidence.end(options);
  const decimal = notation.decimal.find((mark) => mark !== undefined);
  const dates = notation.dates.find((order) => order !== undefined);
  const rows = raw.map((row) => columns.map((_, n) => interpretCell(row, n, notation)));
  const rewritten = columns.flatMap((column, n) => {
    if (notation.kinds[n]?.kind !== "number") return [];
    const at = raw.findIndex(({ cells }) => MAYBE_TEXT.test(cells[n]?.trim() ?? ""));
    const [from, to] = [raw[at]?.cells[n]?.trim(), rows[at]?.[n]];
    return from === undefined || to === undefined || from === to ? [] : [{ column, from, to }];
  });
  return {
    columns,
    rows,
    ...(rewritten.length === 0 ? {} : { rewritten }),
    understood: {
      ...source.known,
      ...(decimal === undefined ? {} : { decimal }),
      ...(dates === undefined ? {} : { dates }),
      evidence: { ...source.evidence, ...notation.evidence },
      kinds: notation.kinds,
    },
    leftOut: source.leftOut,
    tally: source.tally,
    doubts: notation.doubts,
  };
}

/** Gives every column a unique name. */
function uniqueNames(names: readonly string[]): readonly string[] {
  const taken = new Set(names);
  const seen = new Set<string>();
  return names.map((name, n) => {
    let own = name === "" ? `Column ${n + 1}` : name;
    for (let count = 2; seen.has(own) || (own !== name && taken.has(own)); count += 1)
      own = `${name === "" ? `Column ${n + 1}` : name} (${count})`;
    seen.add(own);
    return own;
  });
}

function unreadable(name: string | undefined, error: Error): FatalError {
  const why = error instanceof TableProblem ? error.message : "its text isn't valid in the specified encoding";
  return new FatalError("TABLE_UNREADABLE", oneLine(`${name ?? "The table"} can't be read: ${why}.`));
}
