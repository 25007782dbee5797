import { createReadStream } from "node:fs";
import {
  canAnswer,
  createEvidence,
  type DateOrder,
  type DecidingOption,
  type DecimalMark,
  inspectTable,
  isSameColumn,
  type OpenTable,
  type RawRow,
  type ReadOptions,
  type TableDoubt,
  TableProblem,
  toFlag,
} from "@quorate/tables/internal";
import { listMappedColumns } from "./columns.ts";
import type { ImportMapping } from "./mapping.ts";
import type { Notation, Row } from "./row.ts";
import type { ImportSource, TableWatcher } from "./source.ts";

type TableSource = Extract<ImportSource, { format: "csv" }> & { readonly habits?: FormatHints };

/**
 * Reads a table file's rows. It makes two passes: one to detect number and date formats, and one for the rows.
 *
 * @throws TableProblem, whose message contains no row data.
 */
export async function* readTableRows(source: TableSource, watcher: TableWatcher): AsyncGenerator<Row, void> {
  const table = await openFile(source);
  assertUnambiguous(table.doubts);
  watcher.onColumns?.(getColumnNames(table), table.titles);
  const { notation } = await scanTable(table, source);
  assertUnambiguous(table.rowDoubts);
  watcher.onAsides?.(
    [...table.titles, ...table.asides.flatMap(({ cells, isTotal }) => (isTotal ? [] : cells))],
    table.asides.filter(({ isTotal }) => isTotal).map((row) => toNamedRow(row, table, notation)),
  );
  for await (const rows of table.rows()) for (const row of rows) yield toNamedRow(row, table, notation);
  watcher.onLeftOut?.(table.leftOut);
}

/** A mapping's format hints. They only resolve ambiguities, since next month's file may differ. */
export type FormatHints = Pick<ImportMapping, "encoding" | "delimiter" | "sheet" | "dates"> & {
  /** The mapped columns, starting with the subject's. */
  readonly columns?: readonly string[];
};

/** Adds a mapping's format hints to a source. */
export function withFormatHints(source: ImportSource, mapping: ImportMapping): ImportSource {
  const { encoding, delimiter, sheet, dates, header, list } = mapping;
  const { needed, values } = listMappedColumns(mapping);
  const habits: FormatHints = { encoding, delimiter, sheet, dates, columns: [...needed, ...values].filter(Boolean) };
  if (source.format === "json") return { ...source, list: source.list ?? list, habits } as ImportSource;
  if (source.format !== "csv") return source;
  return { ...source, header: source.header ?? header, dates: source.dates ?? dates, habits } as ImportSource;
}

/** Opens a table file. */
export async function openFile(source: TableSource): Promise<OpenTable> {
  const { habits = {}, ...specified } = source;
  const options = { ...specified, expected: { columns: habits.columns ?? [] } };
  const bytes = (): ReturnType<typeof createReadStream> => createReadStream(source.path, { highWaterMark: 16_384 });
  const table = await inspectTable(bytes, options);
  const decided: (readonly [string, unknown])[] = [];
  for (const doubt of table.doubts) {
    const { option, readings } = doubt;
    const specified = habits[option as keyof FormatHints];
    const sheets = readings.map(({ value }) => String(value));
    const value =
      option === "sheet" && !sheets.includes(specified as string)
        ? await findSheet(habits.columns, sheets, bytes, options)
        : specified;
    const isAnswer =
      option === "encoding" && typeof value === "string"
        ? canAnswer(doubt, value)
        : readings.some((reading) => reading.value === value);
    if (isAnswer) decided.push([option, value]);
  }
  const open = decided.length === 0 ? table : await inspectTable(bytes, { ...options, ...Object.fromEntries(decided) });
  if (open.known.headerLine === 0 && options.header === undefined && open.doubts.length === 0)
    throw new TableProblem(NO_HEADING);
  const names =
    options.header === 0
      ? open.names.map((_, n) => `Column ${n + 1}`)
      : normalizeNames(habits.columns ?? [], open.names);
  return { ...open, names };
}

/** Finds the one sheet that has all mapped columns. Returns undefined if none or several do. */
async function findSheet(
  columns: readonly string[] = [],
  sheets: readonly string[],
  bytes: Parameters<typeof inspectTable>[0],
  options: ReadOptions,
): Promise<string | undefined> {
  const fitting: string[] = [];
  for (const sheet of sheets) {
    const { names } = await inspectTable(bytes, { ...options, sheet });
    if (columns.every((column) => names.some((name) => isSameColumn(name, column)))) fitting.push(sheet);
  }
  return columns.length > 0 && fitting.length === 1 ? fitting[0] : undefined;
}

/** Matches column names to the mapping's spelling: `Income` becomes `income` if that's unambiguous. */
export function normalizeNames(wanted: readonly string[], names: readonly string[]): readonly string[] {
  const spelled = new Map(
    wanted.flatMap((name) => {
      const alike = names.includes(name)
        ? []
        : names.filter((other) => !wanted.includes(other) && isSameColumn(name, other));
      return alike.length === 1 ? [[alike[0], name] as const] : [];
    }),
  );
  return names.map((name) => spelled.get(name) ?? name);
}

/**
 * Throws instead of guessing.
 *
 * @throws TableProblem, naming the option that resolves the ambiguity.
 */
export function assertUnambiguous([doubt]: readonly TableDoubt[]): void {
  if (doubt === undefined) return;
  if (doubt.option === "header") {
    const lines = doubt.readings.flatMap(({ value }) => (value === 0 ? [] : `--header ${value}`));
    throw new TableProblem(`${NO_HEADING}, such as ${lines.join(" or ")}`);
  }
  if (doubt.option === "lines" || doubt.option === "hiddenRows" || doubt.option === "column") {
    const flags = doubt.readings.map(({ value }) => toFlag(doubt, value)).join(" or ");
    const inCode =
      doubt.option === "lines" ? "the options `skipLines` and `keepLines`" : `the option \`${doubt.option}\``;
    throw new TableProblem(`a line is in doubt. ${doubt.question} Say which with ${flags} (in code: ${inCode})`);
  }
  // Its readings quote the file, which an error must not.
  if (doubt.option === "encoding")
    throw new TableProblem(
      "it isn't UTF-8; save it as UTF-8, or state its encoding, such as with --encoding windows-1252, or with " +
        '"encoding": "windows-1252" in its mapping. An import in a terminal shows the names that each one gives',
    );
  const values = doubt.readings.map(({ value }) => JSON.stringify(value)).join(" or ");
  throw new TableProblem(
    `${WHAT[doubt.option]} can be ${values}; say which with --${doubt.option} (in code: the option \`${doubt.option}\`)`,
  );
}

const NO_HEADING =
  "its first line looks like data; put the names of the columns above it, or say with --header in which line " +
  "they are (0: there are none)";

const WHAT: Readonly<Record<Exclude<DecidingOption, "header" | "encoding">, string>> = {
  delimiter: "what divides its columns",
  sheet: "the sheet",
  decimal: "its decimal mark",
  dates: "the order of its dates",
};

function getColumnNames({ names }: OpenTable): readonly string[] {
  return names.filter((name) => name !== "");
}

/**
 * Detects number and date formats from all cells.
 *
 * @param specified The formats that were specified.
 */
export async function scanTable(
  table: Pick<OpenTable, "names"> & { rows(): AsyncIterable<readonly RawRow[]> | Iterable<readonly RawRow[]> },
  specified: Pick<TableSource, "decimal" | "dates">,
): Promise<{ readonly notation: Notation; readonly found: ReturnType<ReturnType<typeof createEvidence>["end"]> }> {
  const evidence = createEvidence(table.names);
  for await (const rows of table.rows()) for (const row of rows) evidence.see(row);
  const found = evidence.end(specified);
  const byColumn = <T>(values: readonly (T | undefined)[]): ReadonlyMap<string, T> =>
    new Map(table.names.flatMap((name, n) => (values[n] === undefined ? [] : [[name, values[n]]])));
  return {
    found,
    notation: { decimal: byColumn<DecimalMark>(found.decimal), dates: byColumn<DateOrder>(found.dates) },
  };
}

/** Pairs a row's cells with the column names. */
export function toNamedRow(
  { line, cells, typed, hidden, isHidden, flaws, isUnended }: RawRow,
  table: OpenTable,
  notation: Notation,
): Row {
  const values = new Map<string, string>();
  const numbers = typed === undefined ? undefined : new Set<string>();
  for (let n = 0; n < table.names.length; n += 1) {
    const [name, text] = [table.names[n] as string, cells[n] ?? ""];
    if (name === "" || text === "") continue;
    values.set(name, text);
    if (typed?.[n] === true) numbers?.add(name);
  }
  const row = {
    line,
    values,
    columns: table.names,
    notation,
    ...(numbers === undefined ? {} : { numbers }),
    ...(flaws === undefined
      ? {}
      : { flaws: new Map(flaws.map(({ column, why }) => [table.names[column] ?? "", why])) }),
  };
  if (hidden !== undefined)
    return { ...row, hidden: table.names.filter((_, n) => hidden[n]), ...(isHidden && { isHidden }) };
  return isUnended === true ? { ...row, unended: table.names[cells.length - 1] ?? "" } : row;
}
