import { isNumberCell } from "@quorate/tables/internal";
import { countColumns } from "./count-columns.ts";
import type { ImportMapping } from "./mapping.ts";
import { isKnownAs } from "./presets.ts";
import type { ImportSource } from "./rows.ts";

/**
 * Lists the columns whose cells could be a draft's amounts, whatever their headings.
 *
 * @throws FatalError `SOURCE_UNREADABLE`
 */
export async function listAmountColumns(source: ImportSource, draft: ImportMapping): Promise<readonly string[]> {
  const { columns } = await countColumns(source, draft);

  return columns.flatMap(({ name, values }) => {
    const filled = values.filter(({ value }) => value !== "");
    const hasNumbers = filled.filter(({ value }) => isNumberCell(value)).length > filled.length / 2;
    const hasRole = name === draft.subject.column || isKnownAs(name, ["born", "document", "from", "until"]);

    // Without a heading, the first line is somebody's pay, which mustn't end up in a log.
    return hasNumbers && !hasRole && !isNumberCell(name) ? name : [];
  });
}
