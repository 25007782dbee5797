// What a job says about the tables that its data was made from. It travels as the package's data note.
import { FatalError, type Package, readDataNote, readJson, utf8 } from "@quorate/core/internal";
import { normalizeName } from "@quorate/programs/internal";
import type {
  ColumnUse,
  LEFT_OUT_REASONS,
  LineFilter,
  PrepareOptions,
  ReadOptions,
  TableMapping,
} from "@quorate/tables/internal";
import { sha256 } from "viem";
import * as z from "zod";

/** Every choice about how a table is read. Filters only list the values that count. */
export type TableChoices = Partial<Omit<TableMapping, "version" | "confirmed">> &
  Pick<ReadOptions, "keepLines" | "skipLines"> & {
    /** The requester typed `total-line=data`, so no line is a total. */
    readonly hasNoTotals?: true | undefined;
    /** By column, the hashes of the values that its filter skips. */
    readonly skipHashes?: Readonly<Record<string, readonly string[]>> | undefined;
    /** Filters whose values stay with the requester. No rules hash covers them. */
    readonly privateFilters?: Readonly<Record<string, LineFilter>> | undefined;
  };

/** The rules that an organizer can add after the announcement. */
export type BallotRules = Pick<TableMapping, "spellings" | "exemptIds">;

type Ranking = NonNullable<TableMapping["ranking"]>;

/** How one of a job's files was made. */
export type RecordedTable = {
  /** Its name in the package. */
  readonly file: string;
  /** The file's own SHA-256 if it's the original, or else {@link NO_ORIGINAL}. Stored jobs may have the original's. */
  readonly original: string;
  readonly choices: TableChoices;
  readonly isConfirmed: boolean;
  readonly rows: number;
  /** Lines that don't count, other than the heading and blank ones. */
  readonly leftOut: number;
  /** How many of those have each reason. Version 1 doesn't say. */
  readonly reasons?: Readonly<Partial<Record<LeftOutReason, number>>> | undefined;
  /** The choices that weren't applied, because this file was saved differently and shows its own. */
  readonly stale?: readonly StaleAnswer[] | undefined;
  /** Set if its unused columns aren't its link's. It's empty if some are only gone. */
  readonly newColumns?: readonly NewColumn[] | undefined;
  /** The spellings and exempt IDs that changed no ballot. */
  readonly idleRules?: readonly string[] | undefined;
  /** Set if most of the rows have one ID. It doesn't say which. */
  readonly sharedId?: { readonly count: number; readonly rows: number } | undefined;
  /** How many rows have an exempt ID. */
  readonly exemptRows?: number | undefined;
  /** How many rows are empty in the column of voters. Each counts. */
  readonly rowsWithoutId?: number | undefined;
  /** Its stated encoding may have turned a candidate's name or a value that a filter keeps into other text. */
  readonly hasGarbledNames?: true | undefined;
};

/** An unused column that a link didn't announce. Without `couldBe`, it can't matter. */
export type NewColumn = { readonly column: string; readonly couldBe?: ColumnUse | undefined };

/** The name of a reason to leave out a line. */
export type LeftOutReason = keyof typeof LEFT_OUT_REASONS;

/** An answer in a mapping that may not fit the next file. */
export type StaleAnswer = "encoding" | "decimal" | "dates";

/** The requester's claims. Only the original file proves them. */
export type TableRecord = {
  /** The main table's options, which are known before there is any data. */
  readonly options: TableChoices;
  readonly tables: readonly RecordedTable[];
};

/** The record's format needs a hash here. A real one would let anyone test guesses at the columns that were left out. */
export const NO_ORIGINAL: string = "0".repeat(64);

/** Records hold these names. */
export const REASONS: readonly LeftOutReason[] = [
  "filtered",
  "total",
  "remark",
  "skipped",
  "hidden",
  "empty",
  "title",
  "heading",
  "replaced",
  "voided",
];

const text = z.string().refine((value) => value.isWellFormed());
const texts = z.array(text);
const lines = z.array(z.int().positive());
const count = z.int().nonnegative();
const filter = z.strictObject({ keep: texts, skip: texts.optional() });

const mappingShape = {
  encoding: text.optional(),
  delimiter: text.length(1).optional(),
  sheet: text.optional(),
  header: count.optional(),
  decimal: z.enum([".", ","]).optional(),
  dates: z.enum(["dmy", "mdy"]).optional(),
  hiddenRows: z.enum(["keep", "skip"]).optional(),
  columns: z.record(text, text).default({}),
  ranking: z
    .strictObject({
      layout: z.enum(["ranks", "reversed", "list"]),
      columns: texts.min(1),
      separator: text.min(1).optional(),
    })
    .optional(),
  unique: text.optional(),
  time: text.optional(),
  spellings: z.record(text, texts).optional(),
  exemptIds: texts.optional(),
  where: z.record(text, filter).optional(),
  ignore: texts.default([]),
  endsWithTotal: z.boolean().optional(),
};
const mappingSchema = z.strictObject({
  version: z.literal(1),
  ...mappingShape,
  where: z.record(text, filter.extend({ public: z.boolean().optional() })).optional(),
  decimalExample: z.enum(["1.234", "1,234"]).optional(),
  confirmed: texts.optional(),
});
const choicesSchema = z.strictObject({
  ...mappingShape,
  keepLines: lines.optional(),
  skipLines: lines.optional(),
  skipHashes: z.record(text, texts).optional(),
  privateFilters: z.record(text, z.strictObject({ action: z.enum(["keep", "skip"]), lines })).optional(),
  hasNoTotals: z.literal(true).optional(),
});
const recordSchema = z.strictObject({
  version: z.literal([1, 2, 3, 4]),
  options: choicesSchema,
  tables: z.array(
    z.strictObject({
      file: text,
      original: z.string().regex(/^[0-9a-f]{64}$/),
      choices: choicesSchema,
      isConfirmed: z.boolean(),
      rows: count,
      leftOut: count,
      reasons: z.partialRecord(z.enum(REASONS), count).optional(),
      stale: z.array(z.enum(["encoding", "decimal", "dates"])).optional(),
      newColumns: z
        .array(z.strictObject({ column: text, couldBe: z.enum(["weight", "filter", "voter"]).optional() }))
        .optional(),
      idleRules: texts.optional(),
      sharedId: z.strictObject({ count, rows: count }).optional(),
      exemptRows: count.optional(),
      rowsWithoutId: count.optional(),
      hasGarbledNames: z.literal(true).optional(),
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

/** Stands for a value that a filter skips, which isn't part of the job's data. Published rules hashes depend on it. */
export function hashSkipped(value: string): string {
  return sha256(utf8(normalizeName(value))).slice(2, 34);
}

/** What each filter skips, whether the choices have the values or their hashes. Undefined if none says. */
export function listSkipHashes({ where = {}, skipHashes = {} }: TableChoices): TableChoices["skipHashes"] {
  const entries = Object.entries(where).flatMap(([column, { skip = [] }]) => {
    const hashes = Object.hasOwn(skipHashes, column) ? skipHashes[column] : skip.map(hashSkipped);
    return hashes?.length ? [[column, [...new Set(hashes)].sort()]] : [];
  });
  return entries.length === 0 ? undefined : Object.fromEntries(entries);
}

/** Spells equal choices alike, and drops what goes without saying. Published rules hashes depend on it. */
export function normalizeChoices(choices: TableChoices): Readonly<Record<string, unknown>> {
  const {
    columns = {},
    ranking,
    unique,
    time,
    spellings,
    exemptIds,
    where = {},
    ignore,
    keepLines,
    skipLines,
    skipHashes,
    privateFilters,
    ...format
  } = choices;
  const toSet = (items: readonly (string | number)[] = []): readonly string[] => [...new Set(items.map(String))].sort();

  // A column that nothing else mentions can only have the role that its heading names.
  const mentions = [...Object.values(columns).flatMap((name) => name.split("+")), ...Object.keys(where), unique, time];
  const isImplied = ([own, name]: readonly [string, string]): boolean =>
    name.toLowerCase() === own && mentions.filter((other) => other?.trim() === name).length === 1;

  const entries = Object.entries({
    ...format,
    columns: Object.fromEntries(Object.entries(columns).filter((pair) => !isImplied(pair))),
    ranking: ranking && { ...withoutDefaultSeparator(ranking), columns: toSet(ranking.columns) },
    unique,
    time,
    ...sortBallotRules({ spellings, exemptIds }),
    where: Object.fromEntries(Object.entries(where).map(([column, { keep }]) => [column, toSet(keep)])),
    ignore: toSet(ignore),
    keepLines: toSet(keepLines),
    skipLines: toSet(skipLines),
  });
  const isEmpty = (value: unknown): boolean =>
    value === undefined || (typeof value === "object" && Object.keys(value ?? {}).length === 0);
  return Object.fromEntries(entries.filter(([, value]) => !isEmpty(value)));
}

/** A mapping's spellings and exempt IDs in one order, without empty lists. A screen adds them in the order of rows. */
export function sortBallotRules({ spellings = {}, exemptIds = [] }: BallotRules): BallotRules {
  const toSet = (items: readonly string[] = []): readonly string[] => [...new Set(items)].sort();
  const spelled = toSet(Object.keys(spellings)).flatMap((key) =>
    spellings[key]?.length ? [[key, toSet(spellings[key])] as const] : [],
  );

  return {
    ...(spelled.length > 0 && { spellings: Object.fromEntries(spelled) }),
    ...(exemptIds.length > 0 && { exemptIds: toSet(exemptIds) }),
  };
}

/** Stating the default changes neither a record nor a hash. */
export function withoutDefaultSeparator(ranking: Ranking): Ranking {
  const { separator = ";", ...rest } = ranking;
  return separator === ";" || ranking.layout !== "list" ? rest : ranking;
}

/** Whether a table is read as its headings say, with no option. */
export function isPlainReading(choices: TableChoices): boolean {
  return Object.keys(normalizeChoices(choices)).length === 0;
}

/**
 * A checker refuses unknown members. So each version of the record that adds something has its own line, in a repeated
 * member: parsing the whole note gives version 1, and its first line is version 2. Version 4 stands alone, because a
 * checker that passed over its members would give a wrong verdict.
 */
export function serializeRecord(record: TableRecord): string {
  const write = (version: number, members: TableRecord): string => JSON.stringify({ version, ...members });
  if (needsFourthVersion(record)) return write(4, record);

  const second = mapChoices(record, ({ endsWithTotal, ...choices }) => choices);
  const tables = second.tables.map(({ reasons, ...table }) => table);
  const first = mapChoices({ ...second, tables }, ({ skipHashes, ...choices }) => choices);

  const fitsSecond = write(2, second) === write(2, record);
  const hasFirst = !tables.some(({ choices, stale }) => choices.privateFilters ?? stale);
  if (fitsSecond && !hasFirst) return write(2, second);
  if (write(1, first) === write(1, record)) return write(1, first);

  const newer = fitsSecond ? [write(2, second)] : [write(2, second), write(3, record)];
  const last = hasFirst ? write(1, first) : JSON.stringify({ version: 3 });
  return `{${newer.map((text) => `"version":${text},\n`).join("")}${last.slice(1)}`;
}

function needsFourthVersion({ options, tables }: TableRecord): boolean {
  const hasRule = ({ spellings, exemptIds, ranking }: TableChoices): boolean =>
    (spellings ?? exemptIds ?? ranking?.separator) !== undefined;
  const hasMember = ({ choices, newColumns, sharedId, rowsWithoutId, hasGarbledNames }: RecordedTable): boolean =>
    hasRule(choices) || (newColumns ?? sharedId ?? rowsWithoutId ?? hasGarbledNames) !== undefined;
  return hasRule(options) || tables.some(hasMember);
}

function mapChoices({ options, tables }: TableRecord, map: (choices: TableChoices) => TableChoices): TableRecord {
  return { options: map(options), tables: tables.map((table) => ({ ...table, choices: map(table.choices) })) };
}

/** Reads an untrusted package's record, which may be empty. Undefined if it's sealed, malformed or too new. */
export function readTableRecord(pkg: Package): TableRecord | undefined {
  const note = readDataNote(pkg);
  if (note === undefined) return { options: {}, tables: [] };

  const [, current = note] = /^\{(?:"version":(\{[^\n]*\}),\n){1,2}/.exec(note) ?? [];
  try {
    return recordSchema.parse(readJson(current));
  } catch {
    return undefined;
  }
}

/** Whether a job has the hash of a table that it doesn't include, as stored jobs may. */
export function hasOriginalHash(pkg: Package): boolean {
  const { tables = [] } = readTableRecord(pkg) ?? {};
  return tables.some(
    ({ file, original }) => original !== NO_ORIGINAL && `0x${original}` !== sha256(pkg.files.get(file) ?? "0x"),
  );
}
