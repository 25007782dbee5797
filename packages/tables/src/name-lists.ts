import { isHeadingWord } from "./internal/cells/cell-shapes.ts";
import { countFilledCells, type RawRow, TableProblem } from "./internal/formats/split-csv.ts";
import { findEncodingDoubt, openText } from "./internal/formats/text.ts";
import { openSource } from "./open-table.ts";
import type { ReadOptions } from "./types.ts";

type Names = readonly string[];

const LENIENT = { columns: [], isLenient: true };

/**
 * Lists the ways to read a file as nothing but names: one on each line, as they'd be pasted, or as a table's only
 * column. A first line that nobody is called, such as `Name`, may be a heading or not. No other line is left out.
 *
 * @param stated Its encoding, if it doesn't show that itself.
 * @returns The names in their order, with single spaces and in NFC.
 */
export async function readNameLists(bytes: Uint8Array, stated?: string): Promise<readonly Names[]> {
  const isInDoubt = (await findEncodingDoubt(bytes)) !== undefined;
  if (isInDoubt && stated === undefined) return [];

  const encoding = isInDoubt ? stated : undefined;
  // No text has that delimiter, so a name may have any other outside quotes.
  const readings = [
    readLines(bytes, encoding),
    readColumn(bytes, { encoding, delimiter: "\0" }),
    readColumn(bytes, { encoding }),
  ];
  const lists = await Promise.all(readings.map((reading) => reading.catch(skipUnreadable)));

  return lists
    .filter((list) => !list.some(namesSeveralColumns))
    .map((list) => list.map(tidyName).filter((name) => name !== ""))
    .flatMap((names) => (isHeadingWord(names[0] ?? "") ? [names, names.slice(1)] : [names]))
    .filter((names) => names.length > 0);
}

/** Spells a name as a list of names has it. Cells that are pasted from one row of a spreadsheet make one name. */
export function tidyName(text: string): string {
  return text.normalize("NFC").replace(/\s+/g, " ").trim();
}

/** Below `name,tickets`, the line `Ada,5` isn't a name. */
function namesSeveralColumns(line: string): boolean {
  const cells = line.split(/[,;\t|]/);
  return countFilledCells(cells) > 1 && cells.some((cell) => isHeadingWord(cell.trim()));
}

async function readLines(bytes: Uint8Array, encoding: string | undefined): Promise<Names> {
  const source = await openText(() => [bytes], encoding);
  let text = "";
  if (source.doubts.length === 0) for await (const piece of source.pieces()) text += piece;
  return text.split(/[\r\n]/);
}

async function readColumn(bytes: Uint8Array, format: ReadOptions): Promise<Names> {
  const source = await openSource(() => [bytes], { ...format, expected: LENIENT });
  const rows: RawRow[] = [];
  for await (const batch of source.rows()) for (const row of batch) rows.push(row);

  const hasOtherSheets = source.doubts.some(({ option }) => option === "sheet");
  const isOneColumn = rows.every(({ cells }) => countFilledCells(cells.slice(1)) === 0);
  return isOneColumn && !hasOtherSheets ? rows.map(({ cells: [name = ""] }) => name) : [];
}

/** A decoder throws a `TypeError`. */
function skipUnreadable(error: unknown): Names {
  if (error instanceof TableProblem || error instanceof TypeError) return [];
  throw error;
}
