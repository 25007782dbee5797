import { isNumberCell } from "@quorate/tables/internal";
import type { ColumnCounts } from "./count-columns.ts";
import type { ImportMapping } from "./mapping.ts";
import { isKnownAs } from "./presets.ts";

/** Lists the columns whose cells could be a draft's amounts, whatever their headings. */
export function listAmountColumns({ columns }: ColumnCounts, draft: ImportMapping): readonly string[] {
  return columns.flatMap(({ name, values }) => {
    const filled = values.filter(({ value }) => value !== "");
    const hasNumbers = filled.filter(({ value }) => isNumberCell(value)).length > filled.length / 2;
    const hasRole = name === draft.subject.column || isKnownAs(name, ["born", "document", "from", "until"]);

    // Without a heading, the first line is somebody's pay, which mustn't end up in a log.
    return hasNumbers && !hasRole && !isNumberCell(name) ? name : [];
  });
}
