// Decides what a job says about its tables. Providers read it, so it has no private value, and no hash of one.
import { normalizeName, splitNames } from "@quorate/programs/internal";
import {
  createRowFilter,
  LEFT_OUT_REASONS,
  type PreparedTable,
  type PrepareOptions,
  type RowFilter,
} from "@quorate/tables/internal";
import { sha256 } from "viem";
import {
  getFormatOptions,
  isPlainReading,
  type LeftOutReason,
  listSkipHashes,
  type NewColumn,
  NO_ORIGINAL,
  REASONS,
  type RecordedTable,
  type StaleAnswer,
  serializeRecord,
  sortBallotRules,
  type TableChoices,
  withoutDefaultSeparator,
} from "./record.ts";

/** A table that was prepared for a program. */
export type PreparedFile = {
  /** Its name in the package. */
  readonly file: string;
  readonly original: Uint8Array;
  /** All that `prepareTable` was given, and what `followLink` found. */
  readonly options: PrepareOptions & { readonly newColumns?: readonly NewColumn[] | undefined };
  readonly input: NonNullable<PreparedTable["input"]>;
  /** The mapping's encoding wasn't applied. */
  readonly hasOtherEncoding?: boolean | undefined;
};

/** Says how a table was read. */
export function recordTable({ file, original, options, input, hasOtherEncoding }: PreparedFile): RecordedTable {
  const { mapping, report, privateFilters = {} } = input;
  const privateColumns = Object.keys(privateFilters);
  const choices = toChoices({ ...options, mapping }, privateColumns);
  const stale: StaleAnswer[] = [...(hasOtherEncoding ? ["encoding" as const] : []), ...(input.stale ?? [])];

  const reasons: Partial<Record<LeftOutReason, number>> = {};
  // The members' order would otherwise follow the rows', which a count keeps to itself.
  const listed = [...listReasons({ options, input }).values()];
  for (const reason of input.ballots === undefined ? listed : listed.sort())
    reasons[reason] = (reasons[reason] ?? 0) + 1;

  return {
    file,
    original: input.isCopy ? NO_ORIGINAL : sha256(original).slice(2),
    choices: privateColumns.length === 0 ? choices : { ...choices, privateFilters },
    isConfirmed: input.questions.length === 0,
    rows: report.rows,
    leftOut: report.leftOut.length,
    reasons: report.leftOut.length === 0 ? undefined : reasons,
    stale: stale.length === 0 ? undefined : stale,
    newColumns: options.newColumns,
    ...describeBallots(input),
    hasGarbledNames: (choices.encoding !== undefined && hasGarbledNames(input, options)) || undefined,
  };
}

/** Whether a ballot's other text or a filtered value is an announced one, but for its letters beyond ASCII. */
export function hasGarbledNames(input: PreparedFile["input"], { settings }: PrepareOptions): boolean {
  const { ballots, mapping, filtered = [] } = input;
  const listSkeletons = (texts: readonly string[]): readonly string[] =>
    texts.filter((text) => /\P{ASCII}/u.test(text)).map((text) => text.replace(/\P{ASCII}|\s/gu, "").toLowerCase());
  const resembles = (texts: readonly string[], announced: readonly string[]): boolean => {
    const known = new Set(listSkeletons(announced));
    return listSkeletons(texts).some((text) => known.has(text));
  };

  const dropped = filtered.map(({ value = "" }) => value);
  const dropsKeptValue = Object.values(mapping.where ?? {}).some(({ keep, skip = [], public: isPublic }) => {
    const judge = createRowFilter({ keep, skip });
    return (
      isPublic &&
      resembles(
        dropped.filter((value) => judge(value) === "new"),
        keep,
      )
    );
  });

  const names = [...splitNames(settings?.candidates), ...Object.values(mapping.spellings ?? {}).flat()];
  return dropsKeptValue || resembles(ballots?.otherTexts.map(({ text }) => text) ?? [], names);
}

function describeBallots({
  ballots,
}: PreparedFile["input"]): Pick<RecordedTable, "idleRules" | "sharedId" | "exemptRows" | "rowsWithoutId"> {
  const { idleRules = [], sharedId, exemptRows, anonymousLines = [] } = ballots ?? {};
  return {
    idleRules: idleRules.length === 0 ? undefined : idleRules.toSorted(),
    sharedId: sharedId && { count: sharedId.count, rows: sharedId.rows },
    exemptRows: exemptRows || undefined,
    rowsWithoutId: anonymousLines.length || undefined,
  };
}

/** Why each line was left out. A total that the options name is no longer the table reader's decision. */
export function listReasons({
  options,
  input,
}: Pick<PreparedFile, "options" | "input">): ReadonlyMap<number, LeftOutReason> {
  const skipped = new Set(options.skipLines);
  const getName = (why: string) => REASONS.find((name) => LEFT_OUT_REASONS[name] === why) as LeftOutReason;
  return new Map(input.report.leftOut.map(({ line, why }) => [line, skipped.has(line) ? "skipped" : getName(why)]));
}

/**
 * Writes a job's record. Undefined if there is nothing to say, because its data is the tables as they are.
 */
export function encodeTableRecord(given: PrepareOptions, files: readonly PreparedFile[]): string | undefined {
  const tables = files.map(recordTable);

  // The user may have changed a filter on the screen. Only one that was checked against the table is repeated here.
  const isChecked = ([column, { keep }]: readonly [string, RowFilter]): boolean =>
    tables.some(({ choices }) => JSON.stringify(choices.where?.[column]?.keep) === JSON.stringify(keep));
  const filters = files.length === 0 ? [] : Object.entries(toChoices(given, []).where ?? {});
  const options = toChoices(
    given,
    filters.filter((filter) => !isChecked(filter)).map(([column]) => column),
  );

  const isAsItIs =
    files.every(({ input }) => input.isReadable) &&
    tables.every(({ choices, newColumns }) => isPlainReading(choices) && !choices.privateFilters && !newColumns);
  if (isPlainReading(options) && isAsItIs) return undefined;

  return serializeRecord({ options, tables });
}

/**
 * Leaves out the private filters, as if they had been added after the mapping was announced.
 *
 * @param withheld Columns whose filters are private, even if the mapping doesn't say so.
 */
export function toChoices(options: PrepareOptions, withheld: readonly string[]): TableChoices {
  const { mapping, keepLines, skipLines } = options;
  const { columns = options.columns ?? {}, unique, time, endsWithTotal } = mapping ?? {};
  const ranking = mapping?.ranking && withoutDefaultSeparator(mapping.ranking);
  const typed = Object.entries(options.where ?? {}).map(([column, keep]) => [column, { keep }] as const);
  const all: readonly (readonly [string, RowFilter])[] = mapping ? Object.entries(mapping.where ?? {}) : typed;
  const privateColumns = all
    .filter(([column, filter]) => filter.public !== true || withheld.includes(column))
    .map(([column]) => column);

  // A screen lists values in the order of their rows, so they're sorted.
  const filters = all.filter(([column]) => !privateColumns.includes(column));
  const sorted = filters.map(([column, { keep }]) => [column, { keep: keep.toSorted() }]);
  const where = filters.length === 0 ? undefined : Object.fromEntries(sorted);
  const skipHashes = listSkipHashes({ where: Object.fromEntries(filters) });

  const read = [
    Object.values(columns).flatMap((name) => [name, ...name.split("+")]),
    ranking?.columns,
    unique,
    time,
  ].flat();
  const isUnread = (column: string): boolean =>
    !read.some((name) => name && normalizeName(name) === normalizeName(column));
  const ignore = mapping === undefined ? [] : [...mapping.ignore, ...privateColumns.filter(isUnread)];

  const hasNoTotals = options.settings?.["total-line"]?.trim().toLowerCase() === "data" || undefined;
  const format = { ...getFormatOptions(options), hasNoTotals, keepLines, skipLines };
  const ballotRules = sortBallotRules(mapping ?? {});
  return { ...format, columns, ranking, unique, time, ...ballotRules, where, skipHashes, ignore, endsWithTotal };
}

/** Drops the answer that the last line is a total, once the mapping states it. Its number would only fit this file. */
export function withoutTotalLine<Options extends PrepareOptions>(
  options: Options,
  totalLine: number | undefined,
): Options {
  if (!options.mapping?.endsWithTotal) return options;

  const others = options.skipLines?.filter((line) => line !== totalLine);
  return { ...options, skipLines: others?.length ? others : undefined };
}
