import { canonicalJson } from "@quorate/core";
import { extraFiles, settingsOf } from "@quorate/programs";
import type { Hex } from "viem";
import { normalizeChoices, readTableRecord, type TableChoices } from "../tables/record.ts";
import { getReadyProgram, type IdentifiedJob } from "./coverage.ts";
import { addTableRules } from "./hash-rules.ts";

/**
 * Lists the rules hashes that a job with a ready program meets. The first covers every choice about its table. The
 * others leave some open: one has the options that the job began with, and one none, as in earlier releases.
 *
 * @param base The hash of its other rules.
 */
export function listTableHashes(job: IdentifiedJob, base: Hex): readonly Hex[] {
  const { options = {}, tables = [] } = readTableRecord(job) ?? {};
  const extras = extraFiles(getReadyProgram(job), settingsOf(job.program.args)).map(({ file }) => file);
  const main = [...job.files.keys()].find((name) => name !== job.program.file && !extras.includes(name));
  const choices = main === undefined ? options : (tables.find(({ file }) => file === main)?.choices ?? {});

  const met = followsOptions(choices, options) ? [choices, options] : [choices];
  return [...met.map((each) => addTableRules(base, each)), base];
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
