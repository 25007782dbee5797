// What a script is told about a ready program's table, where nobody can be asked.
import type { PrepareOptions } from "@quorate/tables/internal";
import type { PreparedFile } from "../programs/tables/write-record.ts";
import { SOURCE_SPELLING } from "./spelling.ts";
import type { OptionSpelling } from "./types.ts";

const ANSWERS = { decimal: "decimal mark", dates: "order of dates" } as const;

/** Warns about rows and formats. A table that reads as expected gets none of these. */
export function listTableWarnings(
  file: string,
  { input, options }: Pick<PreparedFile, "input" | "options">,
): readonly string[] {
  const { report, isCopy, stale = [], filtered = [] } = input;
  const warnings: string[] = [];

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

/** Says how a script passes a mapping, or else the roles that are all that's open. */
export function adviseMapping(
  { columns = {}, where = {} }: PrepareOptions,
  { questions, mapping }: PreparedFile["input"],
  spelling: OptionSpelling,
): string {
  const given = Object.entries({ columns, where }).filter(([, values]) => Object.keys(values).length > 0);
  const instead =
    given.length === 0 ? "" : `, in place of ${given.map(([name]) => spelling.option(name)).join(" and ")}`;
  if (spelling === SOURCE_SPELLING) return `pass it as table.mapping${instead}`;

  const toFlag = (role: string, column: string): string =>
    spelling.answer({ option: "column", column: role, question: "", readings: [] }, column);
  const roles = questions.flatMap((one) => {
    if (one.kind === "unused") return one.isLikely && one.role !== undefined ? toFlag(one.role, one.column) : [];
    return one.kind === "guess" && mapping.columns[one.as] === one.column ? toFlag(one.as, one.column) : [];
  });
  const shortcut = roles.length === questions.length ? `. Or just add ${roles.join(" ")}` : "";
  return `save it as a file for ${spelling.option("mapping")}${instead}${shortcut}`;
}
