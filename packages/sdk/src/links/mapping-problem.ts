// A link's rules can't be corrected once voting has begun. So whatever would stop its job is refused beforehand.
import { isQuorateError, utf8 } from "@quorate/core/internal";
import { takesCandidates } from "@quorate/programs";
import {
  COPY_FORMAT,
  expectTable,
  neededColumns,
  prepareTable,
  readCells,
  type TableMapping,
  writeTable,
} from "@quorate/tables/internal";
import type { LinkAnnouncement } from "../verify/parse/announcement.ts";

type Rules = Pick<LinkAnnouncement, "program" | "settings" | "mapping" | "keepLines" | "skipLines">;

/** Why no table could be read as announced, as far as that shows without one. */
export async function findMappingProblem(rules: Rules): Promise<string | undefined> {
  const { program, mapping, keepLines = [], skipLines = [] } = rules;
  const isCount = takesCandidates(program);
  if (isCount && keepLines.length + skipLines.length > 0)
    return "Every line of a count is a ballot, so it can't keep or skip lines by their number.";
  if (mapping === undefined) return undefined;

  return isCount ? await tryEmptyCount(rules, mapping) : findRoleProblem(rules, mapping);
}

async function tryEmptyCount({ program, settings }: Rules, mapping: TableMapping): Promise<string | undefined> {
  const name = "A table with the mapping's columns";
  const headings = [...new Set([...listDecidingColumns(mapping), ...mapping.ignore])];
  if (headings.length === 0) return "The mapping has no columns.";

  try {
    const format = { ...COPY_FORMAT, expected: expectTable(program, settings) };
    const cells = await readCells(utf8(writeTable([headings])), { name, ...format });
    const { input } = prepareTable(cells, program, { name, settings, mapping });

    const [absent] = input?.questions.find((question) => question.kind === "noColumn")?.candidates ?? [];
    return absent && `The mapping has no column for the candidate "${absent}", so nobody could vote for them.`;
  } catch (error) {
    if (isQuorateError(error, "TABLE_UNREADABLE")) return error.message;
    throw error;
  }
}

/** Other programs refuse an empty table before they look at its mapping. */
function findRoleProblem({ program, settings }: Rules, mapping: TableMapping): string | undefined {
  const { columns, ranking, time, ignore } = mapping;
  if (time !== undefined) return 'The mapping has "time", which only a count reads.';

  const both = listDecidingColumns(mapping).find((name) => ignore.includes(name));
  if (both !== undefined) return `The mapping both uses and ignores "${both}".`;

  const needed = neededColumns(program, settings);
  if (needed.some(({ seriesUpTo }) => seriesUpTo !== undefined)) return undefined;
  if (ranking !== undefined) return "The mapping is for ballots, and this program reads none.";

  const odd = Object.keys(columns).find((own) => columns[own] && !needed.some(({ name }) => name === own));
  if (odd !== undefined) return `The mapping has a column for "${odd}", which this program doesn't read.`;

  const open = needed.find(({ name, isOptional }) => !isOptional && !columns[name]);
  return open && `The mapping has no column for "${open.name}".`;
}

function listDecidingColumns({ columns, ranking, unique, time, where = {} }: TableMapping): readonly string[] {
  const names = [...Object.values(columns), ...(ranking?.columns ?? []), unique, time, ...Object.keys(where)];
  return names.flatMap((name) => name || []);
}
