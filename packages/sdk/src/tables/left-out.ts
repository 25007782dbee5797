// What a reader is told of the rows that don't count.
import { compareNames } from "@quorate/programs";
import type { LineFilter } from "@quorate/tables";
import { quote } from "./describe-choices.ts";
import { hashSkipped, listSkipHashes, REASONS, type RecordedTable, type TableChoices } from "./record.ts";
import type { RowWording } from "./wording.ts";
import { listReasons, type PreparedFile } from "./write-record.ts";

/** Keeps a verdict readable. The sum of the rows still has the others. */
const MAX_LISTED = 200;

/** Whether rows were picked by hand, or dropped for how they look. No announcement covers either. */
export function hasPickedRows({ choices, reasons = {} }: RecordedTable): boolean {
  return listPickingFilters(choices).length > 0 || Boolean(reasons.total || reasons.remark);
}

/** The private filters that can leave out a row. */
export function listPickingFilters({ privateFilters = {} }: TableChoices): readonly (readonly [string, LineFilter])[] {
  return Object.entries(privateFilters).filter(([, { action, lines }]) => action === "keep" || lines.length > 0);
}

/** Whether a filter left out a value of the reader's file that isn't among those that it announced. */
export function hasUnannouncedValues({ input }: PreparedFile, announced: TableChoices): boolean {
  const skipped = Object.entries(listSkipHashes(announced) ?? {});
  const isAnnounced = (column: string, value: string): boolean =>
    skipped.some(([name, hashes]) => compareNames(name, column) === "same" && hashes.includes(hashSkipped(value)));
  return (input.filtered ?? []).some(({ column = "", value = "" }) => !isAnnounced(column, value));
}

/** Such as `11 in the file: 7 counted + 4 left out (3 by a filter, 1 as a total)`. */
export function describeRows({ rows, leftOut, reasons = {} }: RecordedTable, wording: RowWording): string {
  const parts = REASONS.flatMap((reason) => (reasons[reason] ? `${reasons[reason]} ${wording.reasons[reason]}` : []));
  return wording.sum(rows, leftOut) + (parts.length === 0 ? "" : ` (${parts.join(", ")})`);
}

/** Lists each filtered value with its count, and every other line by its number. */
export function describeLeftOut(read: PreparedFile, wording: RowWording): string {
  const values = (read.input.filtered ?? []).map(
    ({ column = "", value = "", lines }) => `${quote(column)} = ${quote(value)} (${lines.length})`,
  );
  const lines = [...listReasons(read)]
    .filter(([, reason]) => reason !== "filtered")
    .map(([line, reason]) => `${wording.line(line)} ${wording.reasons[reason]}`);

  const shorten = (items: readonly string[]): readonly string[] =>
    items.length > MAX_LISTED ? [...items.slice(0, MAX_LISTED), "…"] : items;
  return [...shorten(values), ...shorten(lines)].join("; ");
}
