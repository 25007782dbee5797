// The rows of a table that don't count.
import { compareNames } from "@quorate/programs";
import type { LineFilter } from "@quorate/tables/internal";
import { hashSkipped, listSkipHashes, type RecordedTable, type TableChoices } from "./record.ts";
import type { PreparedFile } from "./write-record.ts";

/**
 * Whether rows were dropped for how they look. A final total doesn't count if the reader's table shows that it adds up,
 * and it's evident or was announced. Without that table, it has to be announced.
 */
export function hasDroppedRows(
  { reasons = {} }: RecordedTable,
  { endsWithTotal }: TableChoices,
  read: Pick<PreparedFile, "input" | "options"> | undefined,
): boolean {
  const { total: totals = 0, remark: remarks = 0 } = reasons;
  const last = read?.input.total;
  // A line that the options name isn't among those totals, so it can't excuse one.
  const isProven = last?.isSum && (endsWithTotal || last.isEvident) && !read?.options.skipLines?.includes(last.line);

  const isExcused = read === undefined ? endsWithTotal : isProven;
  return remarks > 0 || totals > (isExcused ? 1 : 0);
}

/** The private filters that can leave out a row. */
export function listPickingFilters({ privateFilters = {} }: TableChoices): readonly (readonly [string, LineFilter])[] {
  return Object.entries(privateFilters).filter(([, { action, lines }]) => action === "keep" || lines.length > 0);
}

/** Whether an announced filter left out a value of the reader's file that the announcement doesn't list. */
export function hasUnannouncedValues({ input }: PreparedFile, announced: TableChoices): boolean {
  const skipped = Object.entries(listSkipHashes(announced) ?? {});
  const isSame = (name: string, column: string): boolean => compareNames(name, column) === "same";
  const isListed = (column: string, value: string): boolean =>
    skipped.some(([name, hashes]) => isSame(name, column) && hashes.includes(hashSkipped(value)));

  // Voters can enter any value, so a count's filter announces that all others are left out.
  if (input.ballots !== undefined) return false;

  // A private filter has a caveat of its own.
  const picking = listPickingFilters(announced);
  return (input.filtered ?? [])
    .filter(({ column = "" }) => !picking.some(([name]) => isSame(name, column)))
    .some(({ column = "", value = "" }) => !isListed(column, value));
}

/** How many rows are left out as second votes. */
export function countSecondVotes({ reasons = {} }: RecordedTable): Record<"replaced" | "voided", number> {
  const { replaced = 0, voided = 0 } = reasons;
  return { replaced, voided };
}
