// What a script is told about a ready program's table, where nobody can be asked.
import { describeGuessedLines } from "@quorate/tables/internal";
import type { PreparedFile } from "../programs/tables/write-record.ts";
import { SOURCE_SPELLING } from "./spelling.ts";
import type { OptionSpelling } from "./types.ts";

const ANSWERS = { decimal: "decimal mark", dates: "order of dates" } as const;

/** Warns about rows and formats. A table that reads as expected gets none of these. */
export function listTableWarnings(
  file: string,
  { input, options }: Pick<PreparedFile, "input" | "options">,
  spelling: OptionSpelling,
): readonly string[] {
  const { report, isCopy, stale = [], filtered = [] } = input;
  const warnings = [...describeGuessedLines(file, report, spelling.answer)];

  // Some exports only fill in the first line of each order.
  const empty = filtered.find(({ value }) => value === "");
  const isDecided = Object.values(options.mapping?.where ?? {}).some(({ skip }) => skip?.includes(""));
  if (empty !== undefined && !isDecided)
    warnings.push(
      `${file}: the filter leaves out ${empty.lines.length} of its rows because "${empty.column}" is empty, starting in line ${empty.lines[0]}. ` +
        "If they continue the row above, fill in that column.",
    );

  for (const name of stale)
    warnings.push(`${file} shows another ${ANSWERS[name]} than the mapping has, so it's read with its own.`);

  if (!isCopy && report.unused.length > 0)
    warnings.push(
      `${file} is sent as it is, because the result can depend on all of it. ` +
        "Providers also see the columns that aren't used, so delete those that are private.",
    );
  return warnings;
}

/** Names the columns that nobody confirmed. */
export function describeGuess(file: string, { unconfirmed, mapping }: PreparedFile["input"], advice: string): string {
  const { guessed = [], ignored = [] } = unconfirmed ?? {};
  const roles = guessed.map(({ column, as }) => `"${column}" as ${as}`);
  if (mapping.ranking?.layout === "ranks") roles.push("and 1 as the best rank");

  return [
    `Nobody confirmed how ${file} is read.`,
    ...(roles.length === 0 ? [] : [`Guessed: ${roles.join(", ")}.`]),
    ...(ignored.length === 0 ? [] : [`Ignored: ${ignored.map((column) => `"${column}"`).join(", ")}.`]),
    advice,
  ].join(" ");
}

/** Says how a script gets a confirmed mapping. */
export function adviseConfirming(spelling: OptionSpelling): string {
  return spelling === SOURCE_SPELLING
    ? "Check the mapping in the result's tables, and pass it as table.mapping."
    : `Confirm it once with job preview in a terminal, and pass the saved file with ${spelling.option("mapping")}.`;
}
