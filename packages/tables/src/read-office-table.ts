import { FatalError } from "@quorate/core";
import { readTable } from "./read-table.ts";
import type { Doubt, ReadOptions, Table } from "./types.ts";

/**
 * Reads CSV in any encoding, Excel or OpenDocument. An ambiguous number or date is left as written.
 *
 * @param name The file's name.
 * @param advise Explains how to resolve a doubt, where possible.
 * @throws FatalError `TABLE_UNREADABLE`, also for an ambiguous sheet or line.
 * @deprecated It drops doubts about numbers and dates. Use `readTable`, and settle all of its doubts.
 */
export async function readOfficeTable(
  name: string,
  bytes: Uint8Array,
  options: ReadOptions = {},
  advise: (doubt: Doubt) => string = () => "Save it as CSV UTF-8, with the names of the columns in its first line.",
): Promise<Table> {
  const table = await readTable(bytes, { ...options, name });
  const doubt = table.doubts.find(({ option }) => option !== "decimal" && option !== "dates");
  if (doubt === undefined) return table;
  throw new FatalError("TABLE_UNREADABLE", `${name}: ${doubt.question} ${advise(doubt)}`);
}
