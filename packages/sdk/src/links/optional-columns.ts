// A rules hash doesn't say whether a table has a column that is named after its role, such as a draw's `tickets`. Such
// a column changes who wins, so a link has to.
import { nameKey } from "@quorate/programs";
import type { TableMapping } from "@quorate/tables/internal";
import type { IdentifiedJob } from "../rules/coverage.ts";
import { readChoices } from "../rules/table-rules.ts";
import type { LinkAnnouncement } from "./announcement.ts";

const MAX_HEADING_BYTES = 65_536;

/** The optional columns that a job reads although its link doesn't announce them, or the other way around. */
export function listDifferingColumns(
  { program, mapping, settings }: LinkAnnouncement,
  job: IdentifiedJob,
): readonly string[] {
  const { columns } = readChoices(job).choices;
  const headings = listHeadings(job);

  // Without a mapping, saying how weights are shown announces that there may be some.
  const isOpen = (name: string): boolean =>
    mapping === undefined && name === "ballots" && "weighted-ballots" in settings;
  const isRead = (name: string): boolean => hasRole(columns, name) || headings.includes(nameKey(name));

  return program.columns
    .filter(({ isOptional, seriesUpTo }) => isOptional && seriesUpTo === undefined)
    .map(({ name }) => name)
    .filter((name) => !isOpen(name) && isRead(name) !== hasRole(mapping?.columns, name));
}

function hasRole(columns: TableMapping["columns"] | undefined, name: string): boolean {
  return Boolean(columns?.[name]);
}

/** The program goes by its data's first line, whatever the job's record says. */
function listHeadings({ program, files }: IdentifiedJob): readonly string[] {
  return [...files].flatMap(([name, bytes]) => {
    if (name === program.file) return [];

    const [line = ""] = new TextDecoder()
      .decode(bytes.subarray(0, MAX_HEADING_BYTES))
      .trim()
      .split(/[\r\n]/);
    return line.split(/[,;\t|"]/).map((cell) => nameKey(cell));
  });
}
