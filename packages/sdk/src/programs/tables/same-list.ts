import type { Program } from "@quorate/programs";
import { readNameLists, readProgramRows, requireTableSize, tidyName } from "@quorate/tables/internal";
import { normalizeChoices, type RecordedTable } from "./record.ts";
import { unlessRefused } from "./unless-refused.ts";

/** The choices that only say how a file was saved. */
const FORMAT_CHOICES = ["encoding", "delimiter", "sheet", "header", "columns", "keepLines", "hasNoTotals"];

/**
 * Whether a draw's list and a file are the same names in the same order, and nothing else. How either was saved gives
 * nobody a better chance, because the list was locked before its seed existed.
 */
export async function isSameList(
  { program, bytes }: { readonly program: Program; readonly bytes: Uint8Array },
  file: Uint8Array,
  claimed: RecordedTable | undefined,
  encoding?: string,
): Promise<boolean> {
  if (program.name !== "draw" || (claimed !== undefined && !isWholeColumn(claimed))) return false;

  const lists = await unlessRefused(async () => {
    for (const each of [bytes, file]) requireTableSize(each, program);
    return await readNameLists(file, encoding ?? claimed?.choices.encoding);
  });
  if (lists === undefined) return false;

  const rows = readProgramRows(bytes);
  if (rows.some((cells) => cells.length > 1)) return false;

  const names = rows.slice(1).map(([name = ""]) => tidyName(name));
  return lists.some((list) => list.length === names.length && list.every((name, at) => name === names[at]));
}

/** A job that says it had more than these names can only be compared with that table. */
function isWholeColumn({ choices, leftOut }: RecordedTable): boolean {
  const isJoined = choices.columns?.name?.includes("+") === true;
  const hasOnlyFormat = Object.keys(normalizeChoices(choices)).every((name) => FORMAT_CHOICES.includes(name));
  return leftOut === 0 && hasOnlyFormat && !isJoined && choices.privateFilters === undefined;
}
