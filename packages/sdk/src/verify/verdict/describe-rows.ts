import { quote } from "../../programs/tables/describe-choices.ts";
import { type LeftOutReason, REASONS, type RecordedTable } from "../../programs/tables/record.ts";
import { listReasons, type PreparedFile } from "../../programs/tables/write-record.ts";
import type { RowWording } from "./table-wording.ts";

/** Keeps a verdict readable. The sum of the rows still has the others. */
const MAX_LISTED = 200;

/** Such as `11 in the file: 7 counted + 4 left out (3 by a filter, 1 as a total)`. */
export function describeRows({ rows, leftOut, reasons = {} }: RecordedTable, wording: RowWording): string {
  const parts = REASONS.flatMap((reason) =>
    reasons[reason] ? `${reasons[reason]} ${nameReason(reason, wording)}` : [],
  );
  return wording.sum(rows, leftOut) + (parts.length === 0 ? "" : ` (${parts.join(", ")})`);
}

/** Lists each filtered value with its count, and every other line by its number. */
export function describeLeftOut(read: PreparedFile, wording: RowWording): string {
  const values = (read.input.filtered ?? []).map(
    ({ column = "", value = "", lines }) => `${quote(column)} = ${quote(value)} (${lines.length})`,
  );
  const lines = [...listReasons(read)]
    .filter(([, reason]) => reason !== "filtered")
    .map(([line, reason]) => `${wording.line(line)} ${nameReason(reason, wording)}`);

  const shorten = (items: readonly string[]): readonly string[] =>
    items.length > MAX_LISTED ? [...items.slice(0, MAX_LISTED), "…"] : items;
  return [...shorten(values), ...shorten(lines)].join("; ");
}

function nameReason(reason: LeftOutReason, { reasons, secondVotes }: RowWording): string {
  return reason === "replaced" || reason === "voided" ? secondVotes.reasons[reason] : reasons[reason];
}
