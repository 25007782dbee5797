import type { Doubt, ReadOptions } from "../types.ts";
import { filledIn } from "./layout.ts";
import { openOds } from "./ods.ts";
import type { Source } from "./source.ts";
import { type RawRow, TableProblem } from "./splitCsv.ts";
import type { Workbook } from "./workbook.ts";
import { openXlsx } from "./xlsx.ts";
import { textOfPart } from "./zip.ts";

/** Rows that tell the names of the columns. */
const HEAD = 200;

/**
 * Opens a sheet of a workbook.
 *
 * @param bytes The whole file.
 * @param options What is known.
 * @throws TableProblem
 */
export function openSheet(bytes: Uint8Array, options: ReadOptions): Source {
  const book = openWorkbook(bytes);
  const [found = [], hidden = []] = [book.sheets, book.hiddenSheets].map((names) =>
    names.map((name) => ({ name, head: headOf(book, name) })).filter(({ head }) => head.length > 0),
  );
  const sheets = found.map(({ name }) => name);
  const hiddenSheets = hidden.map(({ name }) => name);
  const said = options.sheet;
  const chosen = said === undefined ? found[0] : [...found, ...hidden].find(({ name }) => name.trim() === said.trim());
  if (chosen === undefined)
    throw new TableProblem(
      said === undefined
        ? "no sheet of it holds a table"
        : `it has no such sheet; there is ${sheets.map((name) => `"${name}"`).join(", ")}`,
    );
  return {
    known: { format: book.format, sheet: chosen.name, sheets, ...(hidden.length > 0 ? { hiddenSheets } : {}) },
    evidence: {
      sheet: said !== undefined ? "as you said" : sheets.length === 1 ? "there is no other" : "it's the first one",
    },
    doubts: said === undefined && sheets.length > 1 ? [sheetDoubt(found)] : [],
    head: chosen.head,
    async *rows() {
      yield* book.rows(chosen.name);
    },
  };
}

function openWorkbook(bytes: Uint8Array): Workbook {
  // Its beginning tells: the whole part may be large.
  for (const text of textOfPart(bytes, "content.xml")) if (text !== "") return openOds(bytes);
  const book = openXlsx(bytes);
  if (book.sheets.length > 0) return book;
  throw new TableProblem("it's an archive, or a document without sheets; name a workbook (.xlsx, .ods) or a CSV file");
}

function headOf(book: Workbook, sheet: string): readonly RawRow[] {
  const head: RawRow[] = [];
  for (const rows of book.rows(sheet)) {
    for (const row of rows) if (filledIn(row.cells) > 0) head.push(row);
    if (head.length >= HEAD) break;
  }
  return head.slice(0, HEAD);
}

function sheetDoubt(found: readonly { readonly name: string; readonly head: readonly RawRow[] }[]): Doubt {
  return {
    option: "sheet",
    question: "Which sheet do you mean?",
    readings: found.map(({ name, head }) => ({
      value: name,
      meaning: (head[0]?.cells ?? [])
        .filter((cell) => cell !== "")
        .slice(0, 6)
        .join(", ")
        .slice(0, 200),
    })),
  };
}
