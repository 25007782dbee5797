import { FatalError } from "@quorate/core";
import { readTable } from "./read-table.ts";
import type { Doubt, ReadOptions, Table } from "./types.ts";

/**
 * Reads a table as offices save it: CSV in any encoding, Excel, OpenDocument. A number or date that can mean two things
 * stays as it stands there.
 *
 * @param name - Of the file.
 * @param bytes - The whole file.
 * @param options - What is known of it.
 * @param advise - Says how a doubt is answered, where there's a way.
 * @throws FatalError `TABLE_UNREADABLE`, also when nobody can tell which sheet or line is meant.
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
