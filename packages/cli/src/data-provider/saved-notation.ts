import type { ImportInspection, ImportMapping } from "@quorate/domain/internal";
import { checkSavedAnswers } from "@quorate/tables/internal";
import type { FormatChoices } from "./records-source.ts";

/**
 * Finds the changes that fit a mapping's answers about numbers and dates to this file. One that was given for a file
 * that was saved differently is removed, so that the file decides or the user is asked again.
 *
 * @param answers Those given for this file.
 * @returns Undefined while other ambiguities keep the file from being read.
 */
export async function fitNotation(
  saved: ImportMapping,
  answers: FormatChoices,
  inspect: (mapping: ImportMapping) => Promise<ImportInspection>,
): Promise<Partial<ImportMapping> | undefined> {
  if ((answers.decimal ?? saved.decimal ?? saved.dates) === undefined) return undefined;

  const { table, doubts } = await inspect({
    ...saved,
    ...answers,
    decimal: undefined,
    dates: undefined,
  } as ImportMapping);
  if (table === undefined) return undefined;

  const delimiter = "delimiter" in table.known ? table.known.delimiter : undefined;
  const { stale, decimalExample } = checkSavedAnswers(saved, { ...table, doubts, delimiter });

  const isAnsweredAnew = answers.decimal !== undefined || stale.includes("decimal");
  const hasNewExample = isAnsweredAnew && decimalExample !== saved.decimalExample;
  return Object.fromEntries([
    ...stale.map((name) => [name, undefined]),
    ...(hasNewExample ? [["decimalExample", decimalExample]] : []),
  ]);
}
