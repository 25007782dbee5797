// What a job says about the tables that its data was made from. It travels as the package's data note.
import { FatalError, type Package, readDataNote, readJson } from "@quorate/core";
import type { PreparedTable, PrepareOptions, ReadOptions, TableMapping } from "@quorate/tables";
import { sha256 } from "viem";
import * as z from "zod";

/** Every choice about how a table is read. Filters only list the values that count. */
export type TableChoices = Partial<Omit<TableMapping, "version">> &
  Pick<ReadOptions, "keepLines" | "skipLines"> & {
    /** The requester typed `total-line=data`, so no line is a total. */
    readonly hasNoTotals?: true | undefined;
  };

/** How one of a job's files was made. */
export type RecordedTable = {
  /** Its name in the package. */
  readonly file: string;
  /** What `sha256sum` prints for the original. */
  readonly original: string;
  readonly choices: TableChoices;
  readonly isConfirmed: boolean;
  readonly rows: number;
  /** Lines that don't count, other than the heading and blank ones. */
  readonly leftOut: number;
};

/** The requester's claims. Only the original file proves them. */
export type TableRecord = {
  /** The main table's options, which are known before there is any data. */
  readonly options: TableChoices;
  readonly tables: readonly RecordedTable[];
};

const text = z.string().refine((value) => value.isWellFormed());
const texts = z.array(text);
const lines = z.array(z.int().positive()).optional();
const count = z.int().nonnegative();

const mappingShape = {
  encoding: text.optional(),
  delimiter: text.length(1).optional(),
  sheet: text.optional(),
  header: count.optional(),
  decimal: z.enum([".", ","]).optional(),
  dates: z.enum(["dmy", "mdy"]).optional(),
  hiddenRows: z.enum(["keep", "skip"]).optional(),
  columns: z.record(text, text).default({}),
  ranking: z.strictObject({ layout: z.enum(["ranks", "reversed", "list"]), columns: texts.min(1) }).optional(),
  unique: text.optional(),
  where: z.record(text, z.strictObject({ keep: texts, skip: texts.optional() })).optional(),
  ignore: texts.default([]),
};
const mappingSchema = z.strictObject({ version: z.literal(1), ...mappingShape });
const choicesSchema = z.strictObject({
  ...mappingShape,
  keepLines: lines,
  skipLines: lines,
  hasNoTotals: z.literal(true).optional(),
});
const recordSchema = z.strictObject({
  version: z.literal(1),
  options: choicesSchema,
  tables: z.array(
    z.strictObject({
      file: text,
      original: z.string().regex(/^[0-9a-f]{64}$/),
      choices: choicesSchema,
      isConfirmed: z.boolean(),
      rows: count,
      leftOut: count,
    }),
  ),
});

/**
 * Validates the JSON of a mapping file.
 *
 * @throws FatalError `USAGE_FILE`
 */
export function parseTableMapping(json: unknown): TableMapping {
  const parsed = mappingSchema.safeParse(json);
  if (parsed.success) return parsed.data;

  const issues = parsed.error.issues.map(({ path, message }) => `${path.join(".") || "mapping"}: ${message}`);
  throw new FatalError("USAGE_FILE", `This isn't a table's mapping. Correct it: ${issues.join("; ")}.`, {
    cause: parsed.error,
  });
}

/** Picks the options that a mapping saves about a file's format. Those given beside a mapping win. */
export function getFormatOptions(options: PrepareOptions): Pick<TableMapping, keyof TableMapping & keyof ReadOptions> {
  const names = ["encoding", "delimiter", "sheet", "header", "decimal", "dates", "hiddenRows"] as const;
  const entries = names.map((name) => [name, options[name] ?? options.mapping?.[name]]);
  return Object.fromEntries(entries.filter(([, value]) => value !== undefined));
}

/** Leaves out the values that a filter skips, because they aren't part of the job's data. */
function toChoices(options: PrepareOptions): TableChoices {
  const { mapping, keepLines, skipLines } = options;
  const { columns = options.columns ?? {}, ranking, unique, ignore = [] } = mapping ?? {};
  const filters =
    mapping === undefined
      ? Object.entries(options.where ?? {}).map(([column, keep]) => [column, { keep }])
      : Object.entries(mapping.where ?? {}).map(([column, { keep }]) => [column, { keep }]);

  const where = filters.length === 0 ? undefined : Object.fromEntries(filters);
  const hasNoTotals = options.settings?.["total-line"]?.trim().toLowerCase() === "data" || undefined;
  return { ...getFormatOptions(options), hasNoTotals, keepLines, skipLines, columns, ranking, unique, where, ignore };
}

/** Spells equal choices alike, and drops what goes without saying. Published rules hashes depend on it. */
export function normalizeChoices(choices: TableChoices): Readonly<Record<string, unknown>> {
  const { columns = {}, ranking, unique, where = {}, ignore, keepLines, skipLines, ...format } = choices;
  const toSet = (items: readonly (string | number)[] = []): readonly string[] => [...new Set(items.map(String))].sort();

  // A column that nothing else mentions can only have the role that its heading names.
  const mentions = [...Object.values(columns).flatMap((name) => name.split("+")), ...Object.keys(where), unique];
  const isImplied = ([own, name]: readonly [string, string]): boolean =>
    name.toLowerCase() === own && mentions.filter((other) => other?.trim() === name).length === 1;

  const entries = Object.entries({
    ...format,
    columns: Object.fromEntries(Object.entries(columns).filter((pair) => !isImplied(pair))),
    ranking: ranking && { layout: ranking.layout, columns: toSet(ranking.columns) },
    unique,
    where: Object.fromEntries(Object.entries(where).map(([column, { keep }]) => [column, toSet(keep)])),
    ignore: toSet(ignore),
    keepLines: toSet(keepLines),
    skipLines: toSet(skipLines),
  });
  const isEmpty = (value: unknown): boolean =>
    value === undefined || (typeof value === "object" && Object.keys(value ?? {}).length === 0);
  return Object.fromEntries(entries.filter(([, value]) => !isEmpty(value)));
}

/** Whether a table is read as its headings say, with no option. */
export function isPlainReading(choices: TableChoices): boolean {
  return Object.keys(normalizeChoices(choices)).length === 0;
}

/** A table that was prepared for a program. */
export type PreparedFile = {
  /** Its name in the package. */
  readonly file: string;
  readonly original: Uint8Array;
  /** All that `prepareTable` was given. */
  readonly options: PrepareOptions;
  readonly input: NonNullable<PreparedTable["input"]>;
};

/** Says how a table was read. */
export function recordTable({ file, original, options, input }: PreparedFile): RecordedTable {
  return {
    file,
    original: sha256(original).slice(2),
    choices: toChoices({ ...options, mapping: input.mapping }),
    isConfirmed: input.unconfirmed === undefined,
    rows: input.report.rows,
    leftOut: input.report.leftOut.length,
  };
}

/** Writes a job's record. Undefined if there is nothing to say, because its data is the tables as they are. */
export function encodeTableRecord(given: PrepareOptions, files: readonly PreparedFile[]): string | undefined {
  const options = toChoices(given);
  const isAsItIs = ({ options, input }: PreparedFile): boolean =>
    input.isReadable && isPlainReading(toChoices({ ...options, mapping: input.mapping }));
  if (isPlainReading(options) && files.every(isAsItIs)) return undefined;

  return JSON.stringify({ version: 1, options, tables: files.map(recordTable) });
}

/** Reads an untrusted package's record, which may be empty. Undefined if it's sealed, malformed or too new. */
export function readTableRecord(pkg: Package): TableRecord | undefined {
  const note = readDataNote(pkg);
  if (note === undefined) return { options: {}, tables: [] };

  try {
    return recordSchema.parse(readJson(note));
  } catch {
    return undefined;
  }
}
