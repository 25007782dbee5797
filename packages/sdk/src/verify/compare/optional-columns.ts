// A rules hash doesn't say whether a table has a column that is named after its role, such as a draw's `tickets`. Such
// a column changes who wins, so a link has to.
import { nameKey, settingsOf } from "@quorate/programs/internal";
import type { TableMapping } from "@quorate/tables/internal";
import type { IdentifiedJob } from "../../programs/rules/coverage.ts";
import { readChoices } from "../../programs/rules/table-rules.ts";
import { listOptionalColumns } from "../../programs/tables/optional-columns.ts";
import { normalizeChoices, readTableRecord } from "../../programs/tables/record.ts";
import type { LinkAnnouncement } from "../parse/announcement.ts";
import type { ComparedRules } from "./rules.ts";
import type { ComparedTables } from "./tables.ts";

/** How a job's optional columns compare with its link's. */
export type ComparedColumns = {
  /** Those that the job reads although its link doesn't announce them, or the other way around. */
  readonly differing: readonly string[];
  /** The program may have read others, because the table reader can't tell its data's heading. */
  readonly isInDoubt: boolean;
};

/** The program goes by its data's heading, whatever the job's record says. */
export async function compareColumns(
  { program, mapping, settings }: LinkAnnouncement,
  job: IdentifiedJob,
): Promise<ComparedColumns> {
  // Without a mapping, saying how weights are shown announces that there may be some.
  const isOpen = (name: string): boolean =>
    mapping === undefined && name === "ballots" && "weighted-ballots" in settings;
  const optional = listOptionalColumns(program).filter((name) => !isOpen(name));
  if (optional.length === 0) return { differing: [], isInDoubt: false };

  // It imports the table reader, which a page with a link's rules doesn't need.
  const { readHeading } = await import("../../programs/tables/reread.ts");
  const { tables = [] } = readTableRecord(job) ?? {};
  const data = [...job.files].filter(([file]) => file !== job.program.file);
  const headings = await Promise.all(
    data.map(([file, bytes]) => {
      const claimed = tables.find((table) => table.file === file);
      return readHeading({ file, bytes, program, settings: settingsOf(job.program.args) }, claimed);
    }),
  );

  const keys = headings.flatMap(({ columns }) => columns.map(nameKey));
  const isInDoubt = headings.length === 0 || headings.some((heading) => heading.isInDoubt);
  const { columns: recorded } = readChoices(job).choices;
  const isRead = (name: string): boolean => keys.includes(nameKey(name)) || (isInDoubt && hasRole(recorded, name));
  return { differing: optional.filter((name) => isRead(name) !== hasRole(mapping?.columns, name)), isInDoubt };
}

function hasRole(columns: TableMapping["columns"] | undefined, name: string): boolean {
  return Boolean(columns?.[name]);
}

/** A draw's `tickets`, if the job read them although the required hash is the same without them. */
export function listUnhashedWeights({ tableCoverage }: ComparedRules, { tables }: ComparedTables): readonly string[] {
  if (tableCoverage === undefined) return [];

  const { columns: hashed } = normalizeChoices(tableCoverage.announced) as Partial<TableMapping>;
  const isRead = tables.some(({ choices }) => hasRole(choices.columns, "tickets"));
  return isRead && !hasRole(hashed, "tickets") ? ["tickets"] : [];
}
