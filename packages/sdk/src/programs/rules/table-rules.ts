import { canonicalJson } from "@quorate/core/internal";
import { extraFiles, settingsOf } from "@quorate/programs/internal";
import type { Hex } from "viem";
import {
  getFormatOptions,
  listSkipHashes,
  type NewColumn,
  normalizeChoices,
  readTableRecord,
  type TableChoices,
} from "../tables/record.ts";
import { getReadyProgram, type IdentifiedJob } from "./coverage.ts";
import { addTableRules } from "./hash-rules.ts";
import { listReverts, revertToLink } from "./late-rules.ts";

/** What a rules hash says about a job's table. */
export type TableCoverage = {
  /** The choices that give exactly that hash. The job has all of them. */
  readonly announced: TableChoices;
  /** The job has no others, apart from late rules, and what it says about the rows that it leaves out. */
  readonly isComplete: boolean;
};

/** These limit how many hashes a check tries. */
const MAX_SINGLE_COLUMNS = 6;
const MAX_SINGLE_FILTERS = 3;

/**
 * Recomputes a required hash from a job's own choices. Part of a hash never counts.
 *
 * @param base The hash of its other rules.
 * @param linked The choices behind that hash, if a link shows them.
 * @returns Undefined if the job has other rules, or doesn't show them.
 */
export function findTableCoverage(
  job: IdentifiedJob,
  base: Hex,
  wanted: string,
  linked?: TableChoices,
): TableCoverage | undefined {
  const { choices, options, newColumns } = readChoices(job);
  const candidates = listReverts(choices, linked && revertToLink(linked, newColumns)).flatMap((revert) =>
    listCoverages(revert(choices), revert(options)),
  );

  const isWanted = ({ announced }: TableCoverage): boolean => addTableRules(base, announced) === wanted;
  const found = candidates.toSorted((a, b) => Number(b.isComplete) - Number(a.isComplete)).find(isWanted);
  if (found !== undefined || linked !== undefined) return found;

  return listSingleOptions(choices)
    .map((announced) => ({ announced, isComplete: false }))
    .find(isWanted);
}

/**
 * A hash can name single columns and filters, and leave the rest open. Its job may still need a whole mapping, to
 * answer a question, and that doesn't say which parts were announced.
 */
function listSingleOptions(choices: TableChoices): readonly TableChoices[] {
  const { columns = {}, where = {}, keepLines, skipLines, hasNoTotals } = choices;
  const formats = [
    { hasNoTotals },
    { ...getFormatOptions({ ...choices, where: undefined }), keepLines, skipLines, hasNoTotals },
  ];

  return listSubsets(columns, MAX_SINGLE_COLUMNS).flatMap((some) =>
    listSubsets(where, MAX_SINGLE_FILTERS).flatMap((filters) =>
      formats.map((format) => ({ ...format, columns: some, where: filters })),
    ),
  );
}

/** With more than `most` members, it's only all or none. */
function listSubsets<Value>(
  all: Readonly<Record<string, Value>>,
  most: number,
): readonly Readonly<Record<string, Value>>[] {
  const entries = Object.entries(all);
  if (entries.length > most) return [all, {}];
  return Array.from({ length: 2 ** entries.length }, (_, bits) =>
    Object.fromEntries(entries.filter((_, at) => (bits >> at) & 1)),
  );
}

function listCoverages(choices: TableChoices, options: TableChoices): readonly TableCoverage[] {
  const { keepLines, skipLines, ...anyLines } = choices;

  // An announcement can leave open the answers about one file, those given after the job began, or all.
  const partial = [anyLines, withoutFileAnswers(choices), ...(followsOptions(choices, options) ? [options] : []), {}];
  return [choices, ...partial].flatMap((each) =>
    listStatements(each).map((announced) => ({ announced, isComplete: each === choices })),
  );
}

/** The choices about a job's main table, and the options that it was loaded with. */
export function readChoices(
  job: IdentifiedJob,
): Record<"choices" | "options", TableChoices> & { readonly newColumns: readonly NewColumn[] | undefined } {
  const { options = {}, tables = [] } = readTableRecord(job) ?? {};
  const extras = extraFiles(getReadyProgram(job), settingsOf(job.program.args)).map(({ file }) => file);
  const main = [...job.files.keys()].find((name) => name !== job.program.file && !extras.includes(name));
  const table = tables.find(({ file }) => file === main);
  return { choices: main === undefined ? options : (table?.choices ?? {}), options, newColumns: table?.newColumns };
}

/** A hash needn't say what filters skip, or how the file ends. Rows that are left out that way then get a caveat. */
function listStatements(choices: TableChoices): readonly TableChoices[] {
  return [choices, { ...choices, endsWithTotal: undefined }].flatMap((each) => [
    each,
    { ...each, skipHashes: undefined },
  ]);
}

function withoutFileAnswers(choices: TableChoices): TableChoices {
  const { keepLines, skipLines, encoding, delimiter, sheet, header, decimal, dates, hiddenRows, ...rest } = choices;
  return rest;
}

/** The requester writes both, so the options only count as far as the choices bear them out. */
function followsOptions(choices: TableChoices, options: TableChoices): boolean {
  const { columns = {}, ...others } = options;
  const made = normalizeChoices(choices);
  const hasRanks = choices.ranking !== undefined && choices.ranking.layout !== "reversed";
  const hasColumn = ([own, name]: readonly [string, string]): boolean =>
    name === (choices.columns?.[own] ?? (hasRanks && /^\d+$/.test(own) ? `ranked ${own}` : ""));
  const hasOption = ([name, value]: readonly [string, unknown]): boolean =>
    canonicalJson(value) === canonicalJson(made[name] ?? null);

  if (isMapping(options) && serializeMapping(options) !== serializeMapping(choices)) return false;
  return Object.entries(columns).every(hasColumn) && Object.entries(normalizeChoices(others)).every(hasOption);
}

/** Only a mapping has any of these. Unlike single options, it leaves no column or filter open. */
function isMapping(options: TableChoices): boolean {
  const { ignore, ranking, unique, time, endsWithTotal } = normalizeChoices(options);
  return [ignore, ranking, unique, time, endsWithTotal, listSkipHashes(options)].some((each) => each !== undefined);
}

function serializeMapping(choices: TableChoices): string {
  return canonicalJson([normalizeChoices(withoutFileAnswers(choices)), listSkipHashes(choices) ?? {}]);
}
