import { safeFileNames, utf8 } from "@quorate/core/internal";
import { writeTable } from "@quorate/tables/internal";
import type { DraftFile } from "../draft.ts";
import { isTable, isText, plainText } from "../files.ts";
import { type Reading, readSheet } from "./sheet.ts";

/**
 * Writes a table with all of its columns as CSV, in UTF-8 with commas.
 *
 * @throws FatalError `TABLE_UNREADABLE`.
 */
export async function converted(file: DraftFile, reading: Reading = {}): Promise<DraftFile> {
  const { columns, rows, doubts } = await readSheet(file, reading, true);
  const givenName = (file.givenName ?? file.name).replace(/\.\w+$/, ".csv");
  const [name = "table.csv"] = safeFileNames([givenName]);
  return {
    name,
    ...(givenName !== name && { givenName }),
    bytes: utf8(writeTable([columns, ...rows])),
    from: { file, reading, isInDoubt: doubts.length > 0 },
  };
}

/**
 * Prepares a file for a custom program. Workbooks and tables in other encodings are converted. Text in UTF-8 is
 * converted only for the editor: a program that was brought expects the file as it is.
 */
export async function readableFile(
  file: DraftFile,
  { isWritten, reading }: { readonly isWritten: boolean; readonly reading?: Reading | undefined },
): Promise<DraftFile> {
  if (!isTable(file) || file.from !== undefined) return file;
  const isAnswered = Object.keys(reading ?? {}).length > 0;
  const isProse = /\.txt$/i.test(file.name);
  if (!isAnswered && isText(file.bytes) && (!isWritten || isProse)) return file;
  // Anything other than a table is sent unchanged.
  const csv = await converted(file, reading).catch(() => file);
  return !isAnswered && plainText(csv.bytes) === plainText(file.bytes) ? file : csv;
}
