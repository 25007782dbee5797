import { type AttributeDefinition, type DatasetDefinition, formatDecimal } from "@quorate/proofs/internal";
import { type Doubt, LEFT_OUT_REASONS, type LeftOut, type OpenTable } from "@quorate/tables/internal";
import {
  applyShare,
  findShare,
  getToday,
  multiply,
  readDates,
  readNumber,
  readTimestamp,
  toBirthDay,
} from "./cells.ts";
import { type ColumnDoubt, createColumnDoubts } from "./column-doubts.ts";
import { findMultiplier, listColumnsAs } from "./column-roles.ts";
import { createColumnCheck, listMappedColumns } from "./columns.ts";
import { openJson, scanJson } from "./json.ts";
import { createRowMapper } from "./mapper.ts";
import type { FromValue, ImportMapping } from "./mapping.ts";
import { assertSameMeasures } from "./measures.ts";
import type { Row } from "./row.ts";
import { type ImportSource, readRows, withSourceErrors } from "./rows.ts";
import { createSelection } from "./selection.ts";
import { createSourceReport, type SourceReport } from "./source-report.ts";
import { assertUnambiguous, openFile, scanTable, toNamedRow, withFormatHints } from "./table.ts";
import { createTimestampCheck, type ImportDoubt } from "./timestamp-check.ts";
import { resolveTimestamp } from "./timestamps.ts";

/** What an import would read. It contains personal data, so don't log it. */
export type ImportPreview = {
  /** Present for a table or JSON file. */
  readonly table?: {
    readonly known: Partial<Omit<OpenTable["known"], "format">> & {
      readonly format: OpenTable["known"]["format"] | "json";
    };
    readonly decimal: readonly string[];
    readonly dates: readonly string[];
    /** The evidence for it, without any values. */
    readonly evidence: OpenTable["evidence"];
  };
  /** Ambiguities that affect the mapping. Set the option that each names, and preview again. */
  readonly doubts: readonly Doubt[];
  /** Absent while it's unclear which lines are rows. */
  readonly read?: SourceReport;
  readonly leftOut: readonly LeftOut[];
  readonly rows: number;
  /** The first few people, by column. */
  readonly people: readonly Readonly<Record<string, string>>[];
  /** The exact totals of each value column. */
  readonly values: readonly ColumnSummary[];
};

/** An {@link ImportPreview} that also reports ambiguous lines, hidden rows and timestamps. */
export type ImportInspection = Omit<ImportPreview, "doubts"> & {
  readonly doubts: readonly ImportDoubt[];
  /** Columns that would stop the import. Needs the definition, and a mapping with `columns`. */
  readonly columnDoubts?: readonly ColumnDoubt[] | undefined;
};

type PreviewInput = {
  readonly source: ImportSource;
  readonly mapping: ImportMapping;
  readonly definition?: DatasetDefinition | undefined;
};

/** A summary of a value column, as it would be stored. */
export type ColumnSummary = {
  readonly column: string;
  /** The mapping's multiplier, if any. */
  readonly times?: number | undefined;
  /** The target attribute, if the dataset's definition was given. */
  readonly attribute?: AttributeDefinition | undefined;
  readonly count: number;
  readonly smallest: string;
  readonly largest: string;
  readonly total: string;
  /** Non-numeric cells. The import reports their lines. */
  readonly invalid: number;
};

/**
 * Reads a source's column names.
 *
 * @throws FatalError `SOURCE_UNREADABLE`
 */
export async function readColumns(source: ImportSource): Promise<readonly string[]> {
  if (source.format === "csv") {
    const { names } = await withSourceErrors(source, async () => {
      const table = await openFile(source);
      assertUnambiguous(table.doubts);
      return table;
    });
    return names.filter((name) => name !== "");
  }
  for await (const { columns } of readRows(source)) return columns;
  return [];
}

/**
 * Lists a file's ambiguities that don't depend on a mapping, such as its encoding or sheet.
 *
 * @throws FatalError `SOURCE_UNREADABLE`
 */
export async function readDoubts(source: ImportSource): Promise<readonly Doubt[]> {
  if (source.format === "csv") return (await withSourceErrors(source, () => openFile(source))).doubts;
  return source.format === "json" ? (await withSourceErrors(source, () => openJson(source))).doubts : [];
}

const MAX_PEOPLE = 5;
const DIGITS = 18;

/**
 * Reads a source as an import would, without changing anything, and returns every ambiguity.
 *
 * @param input With `definition`, the columns are also checked against the dataset.
 * @throws FatalError `MAPPING_INVALID` or `SOURCE_UNREADABLE`, without values in the message.
 */
export async function inspectRecords(
  input: PreviewInput,
  signal: AbortSignal = new AbortController().signal,
): Promise<ImportInspection> {
  const { mapping, definition } = input;
  const source = withFormatHints(input.source, mapping);
  const named = listMappedColumns(mapping);
  const sums = listValueColumns(mapping, definition).map((value) => ({ ...value, sum: createSum() }));
  const isChecked = definition !== undefined && mapping.columns !== undefined;
  const mapRow = isChecked ? createRowMapper(mapping, definition) : undefined;
  const columnDoubts = isChecked ? createColumnDoubts(mapping, definition, getToday()) : undefined;
  const refuseMeasures = (titles: readonly string[] = []): void => {
    if (definition !== undefined) assertSameMeasures(mapping, definition, titles);
    columnDoubts?.seeTitles(titles);
  };
  const people: Readonly<Record<string, string>>[] = [];
  const timestamps = createTimestampCheck(mapping);
  const report = createSourceReport(named, source.format);
  const selection = createSelection(mapping, source.format);
  const filtered: LeftOut[] = [];
  let rows = 0;
  const see = (row: Row): void => {
    signal.throwIfAborted();
    if (!selection.counts(row)) {
      filtered.push({ line: row.line, why: LEFT_OUT_REASONS.filtered });
      return;
    }

    rows += 1;
    report.see(row);
    timestamps.see(row);
    const mapped = mapRow?.(row);
    if (mapped !== undefined && "records" in mapped) columnDoubts?.see(row, mapped);
    if (people.length < MAX_PEOPLE) people.push(previewPerson(row, mapping));
    const share = mapping.fte && findShare(row, mapping.fte.column);
    for (const { column, times, attribute, sum } of sums) {
      const found =
        row.nested?.has(column) || row.flaws?.has(column) ? undefined : readNumber(row, column, mapping.decimal);
      if (found !== undefined)
        sum.add(
          found.readings.map((reading) =>
            applyShare(multiply(reading, findMultiplier(mapping, row) ?? times), share, attribute?.scale ?? DIGITS),
          ),
        );
    }
  };
  const result = (rest: Pick<ImportInspection, "table" | "doubts" | "read" | "leftOut">): ImportInspection => ({
    ...rest,
    doubts: [...rest.doubts, timestamps.doubt() ?? []].flat(),
    columnDoubts: columnDoubts?.end().blocking,
    rows,
    people,
    values: sums.map(({ sum, ...value }) => ({ ...value, ...sum.end() })),
  });
  const account = (table?: OpenTable): Pick<ImportInspection, "read" | "leftOut"> => {
    selection.end();
    const leftOut = [...(table?.leftOut ?? []), ...filtered].sort((a, b) => a.line - b.line);
    return { read: { ...report.end(table), leftOut }, leftOut };
  };
  const understood = (
    known: NonNullable<ImportInspection["table"]>["known"],
    evidence: OpenTable["evidence"],
    { found, notation }: Awaited<ReturnType<typeof scanTable>>,
  ): Pick<ImportInspection, "table" | "doubts"> => ({
    table: {
      known,
      decimal: [...new Set([...named.values].flatMap((name) => notation.decimal.get(name) ?? []))],
      dates: [...new Set([...named.needed].flatMap((name) => notation.dates.get(name) ?? []))],
      evidence: { ...evidence, ...found.evidence },
    },
    doubts: found.doubts.filter(({ option, column = "" }) =>
      (option === "decimal" ? named.values : named.needed).has(column),
    ),
  });
  const columns = createColumnCheck(named, source.format);
  const seeAll = async (): Promise<void> => {
    refuseMeasures();
    for await (const row of readRows(source, { onAsides: refuseMeasures })) {
      columns.see(row);
      see(row);
    }
    columns.end();
  };
  if (source.format === "json") {
    const text = await withSourceErrors(source, () => openJson(source));
    if (text.doubts.length > 0) return result({ doubts: text.doubts, leftOut: [] });
    const seen = await withSourceErrors(source, () => scanJson(source, text, mapping.decimal));
    await seeAll();
    const known = { format: "json", encoding: text.encoding } as const;
    return result({ ...understood(known, { encoding: text.evidence }, seen), ...account() });
  }
  if (source.format !== "csv") {
    await seeAll();
    return result({ doubts: [], ...account() });
  }
  const table = await withSourceErrors(source, () => openFile(source));
  if (table.doubts.length > 0) return result({ doubts: table.doubts, leftOut: [] });
  columns.see({ columns: table.names.filter((name) => name !== "") });
  refuseMeasures(table.titles);
  const seen = await withSourceErrors(source, async () => {
    const looked = await scanTable(table, { ...source, decimal: mapping.decimal ?? source.decimal });
    for await (const page of table.rows()) for (const row of page) see(toNamedRow(row, table, looked.notation));
    return looked;
  });
  if (table.rowDoubts.length > 0) return result({ doubts: table.rowDoubts, leftOut: table.leftOut });
  return result({ ...understood(table.known, table.evidence, seen), ...account(table) });
}

/** Lists the value columns with their target attributes. */
function listValueColumns(
  { records }: ImportMapping,
  { attributes, scorecards }: Pick<DatasetDefinition, "attributes" | "scorecards"> = { attributes: [], scorecards: [] },
): readonly Pick<ColumnSummary, "column" | "times" | "attribute">[] {
  type Value = Pick<ColumnSummary, "column" | "times" | "attribute">;
  const named = (value: FromValue, among: readonly AttributeDefinition[], name: string): Value => ({
    ...value,
    attribute: among.find((attribute) => attribute.name === name),
  });
  return records.flatMap((record) =>
    "attribute" in record
      ? [named(record.value, attributes, record.attribute)]
      : Object.entries(record.values).map(([name, value]) =>
          named(value, scorecards.find((card) => card.name === record.scorecard)?.fields ?? [], name),
        ),
  );
}

/** A row's mapped cells, with numbers and dates as parsed and the rest unchanged. */
function previewPerson(row: Row, mapping: ImportMapping): Readonly<Record<string, string>> {
  const { needed, values } = listMappedColumns(mapping);
  const lastDays = listColumnsAs(mapping, "last-day");
  const dates = [
    ...[...lastDays, ...listColumnsAs(mapping, "rehire-date")].map((column) => ({ column })),
    mapping.papers?.birthDate,
    ...mapping.records.flatMap(({ validFrom, validUntil }) => [validFrom, validUntil]),
  ];
  const cellOf = (column: string): string => {
    const text = row.values.get(column)?.trim() ?? "";
    if (text === "" || row.flaws?.has(column)) return text;
    const isEnd =
      lastDays.includes(column) ||
      mapping.records.some(({ validUntil }) => typeof validUntil === "object" && validUntil.column === column);
    const isBirth = column === mapping.papers?.birthDate.column;
    const isDate = dates.some((from) => typeof from === "object" && from.column === column);
    const isDay = isDate && !isBirth && mapping.timestamps !== undefined && mapping.timestamps !== "exact";
    const timestamp = isDay ? readTimestamp(row, column, mapping.dates) : undefined;
    if (timestamp !== undefined)
      return new Date(resolveTimestamp(timestamp, isEnd, mapping) * 1_000).toISOString().slice(0, 10);
    const numbers = values.has(column) ? readNumber(row, column, mapping.decimal)?.readings : undefined;
    const [reading, other] = isDate
      ? readDates(text, row.notation?.dates.get(column) ?? mapping.dates)
      : (numbers ?? []);
    if (reading === undefined || other !== undefined) return text;
    return isBirth ? toBirthDay(reading, mapping.timeZone) : reading.replace(/T00:00:00$/, "");
  };
  return Object.fromEntries([...needed, ...values].map((column) => [column, cellOf(column)]));
}

function createSum(): { add(readings: readonly string[]): void; end(): Omit<ColumnSummary, "column"> } {
  let [count, invalid, total] = [0, 0, 0n];
  let smallest: bigint | undefined;
  let largest: bigint | undefined;
  return {
    add([reading, other]) {
      if (reading === undefined || other !== undefined) {
        invalid += 1;
        return;
      }
      const [whole = "", fraction = ""] = reading.split(".");
      const value = BigInt(whole + fraction.slice(0, DIGITS).padEnd(DIGITS, "0"));
      count += 1;
      total += value;
      if (smallest === undefined || value < smallest) smallest = value;
      if (largest === undefined || value > largest) largest = value;
    },
    end: () => ({
      count,
      invalid,
      smallest: formatDecimal({ digits: smallest ?? 0n, scale: DIGITS }),
      largest: formatDecimal({ digits: largest ?? 0n, scale: DIGITS }),
      total: formatDecimal({ digits: total, scale: DIGITS }),
    }),
  };
}
