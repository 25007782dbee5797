import { canonicalJson } from "@quorate/core";
import { extraFiles, settingsOf } from "@quorate/programs";
import type { Hex } from "viem";
import { normalizeChoices, readTableRecord, type TableChoices } from "../tables/record.ts";
import { getReadyProgram, type IdentifiedJob } from "./coverage.ts";
import { addTableRules, differsOnlyInSkips, differsOnlyInTable } from "./hash-rules.ts";

/**
 * How much of a job's reading a rules hash covers:
 *
 * - `all`: every choice.
 * - `allButSkips`: the same, but it doesn't say which values filters skip.
 * - `some`: it leaves choices open, or skips other values.
 * - `unknown`: it may have a filter that the job keeps private.
 */
export type TableCoverage = "all" | "allButSkips" | "some" | "unknown";

/** Bounds the work that a hostile record can cause. */
const MAX_FILTERS = 10;

/**
 * Lists the rules hashes that a job with a ready program meets. The first covers every choice about its table. The
 * others leave some open: the answers about one file, a filter, those given after the job began, or all.
 *
 * @param base The hash of its other rules.
 */
export function listTableHashes(job: IdentifiedJob, base: Hex): readonly Hex[] {
  const { choices, options } = readChoices(job);
  const { keepLines, skipLines, ...anyLines } = choices;
  const { encoding, delimiter, sheet, header, decimal, dates, hiddenRows, ...anyFile } = anyLines;

  // In a small sample, a filter can be private, and so be missing from the announcement.
  const { where = {}, ignore = [] } = anyFile;
  const filters = Object.keys(where).slice(0, MAX_FILTERS);
  const unfiltered = [filters, ...filters.map((column) => [column])].map((columns) => ({
    ...anyFile,
    where: Object.fromEntries(Object.entries(where).filter(([column]) => !columns.includes(column))),
    ignore: [...ignore, ...columns],
  }));

  const met = [choices, anyLines, anyFile, ...unfiltered, ...(followsOptions(choices, options) ? [options] : [])];
  return [...met.map((each) => addTableRules(base, each)), base];
}

/** Undefined if the job has other rules than the wanted ones. */
export function findTableCoverage(job: IdentifiedJob, base: Hex, wanted: string): TableCoverage | undefined {
  const { choices } = readChoices(job);
  if (wanted === addTableRules(base, choices)) return "all";
  if (wanted === addTableRules(base, { ...choices, skipHashes: undefined })) return "allButSkips";

  const hashes = listTableHashes(job, base);
  const hasFilter = choices.where !== undefined;
  if (hashes.some((hash) => hash === wanted || (hasFilter && differsOnlyInSkips(hash, wanted)))) return "some";

  return choices.privateFilters !== undefined && differsOnlyInTable(base, wanted) ? "unknown" : undefined;
}

function readChoices(job: IdentifiedJob): Record<"choices" | "options", TableChoices> {
  const { options = {}, tables = [] } = readTableRecord(job) ?? {};
  const extras = extraFiles(getReadyProgram(job), settingsOf(job.program.args)).map(({ file }) => file);
  const main = [...job.files.keys()].find((name) => name !== job.program.file && !extras.includes(name));
  const choices = main === undefined ? options : (tables.find(({ file }) => file === main)?.choices ?? {});
  return { choices, options };
}

function followsOptions(choices: TableChoices, { columns = {}, ...others }: TableChoices): boolean {
  const made = normalizeChoices(choices);
  const hasRanks = choices.ranking !== undefined && choices.ranking.layout !== "reversed";
  const hasColumn = ([own, name]: readonly [string, string]): boolean =>
    name === (choices.columns?.[own] ?? (hasRanks && /^\d+$/.test(own) ? `ranked ${own}` : ""));
  const hasOption = ([name, value]: readonly [string, unknown]): boolean =>
    canonicalJson(value) === canonicalJson(made[name] ?? null);

  return Object.entries(columns).every(hasColumn) && Object.entries(normalizeChoices(others)).every(hasOption);
}
