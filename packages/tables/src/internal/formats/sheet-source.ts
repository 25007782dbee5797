import type { Doubt, ReadOptions } from "../../types.ts";
import { isOpenDocument, openOds } from "./ods.ts";
import type { Source } from "./source.ts";
import { TableProblem } from "./split-csv.ts";
import type { Sheet, Workbook } from "./workbook.ts";
import { openXlsx } from "./xlsx.ts";
import { openArchive } from "./zip.ts";

/**
 * Opens a sheet of a workbook. A hidden sheet is read only if the options name it.
 *
 * @throws TableProblem
 */
export function openSheet(bytes: Uint8Array, options: ReadOptions): Source {
  const book = openWorkbook(bytes);
  const filled = book.sheets.filter(({ head }) => head.length > 0);
  const visible = filled.filter(({ isHidden }) => !isHidden);
  const sheets = visible.map(({ name }) => name);
  const hiddenSheets = filled.filter(({ isHidden }) => isHidden).map(({ name }) => name);
  const specified = options.sheet;
  const chosen =
    specified === undefined
      ? visible[0]
      : (filled.find(({ name }) => name === specified) ?? filled.find(({ name }) => name.trim() === specified.trim()));
  if (chosen === undefined) throw noSuchSheet(filled, specified);
  const only = hiddenSheets.length === 0 ? "there is no other" : "the others are hidden";
  const byDefault = sheets.length === 1 ? only : "it's the first one";
  return {
    known: { format: book.format, sheet: chosen.name, sheets, ...(hiddenSheets.length > 0 ? { hiddenSheets } : {}) },
    evidence: { sheet: specified === undefined ? byDefault : "as you said" },
    doubts: specified === undefined && sheets.length > 1 ? [sheetDoubt(visible)] : [],
    head: chosen.head,
    async *rows() {
      yield* chosen.rows();
    },
  };
}

/**
 * Opens an .xlsx or .ods file, whatever its name is.
 *
 * @throws TableProblem that says what else it is.
 */
function openWorkbook(bytes: Uint8Array): Workbook {
  const archive = openArchive(bytes);
  if (archive.has("Index/Document.iwa"))
    throw new TableProblem("it's a document of Apple Numbers or Pages; export the table as .xlsx or CSV");
  const book = isOpenDocument(archive) ? openOds(archive) : openXlsx(archive);
  if (book.sheets.length > 0) return book;
  throw new TableProblem("it's an archive, or a document without sheets; name a workbook (.xlsx, .ods) or a CSV file");
}

function noSuchSheet(filled: readonly Sheet[], specified: string | undefined): TableProblem {
  if (filled.length === 0) return new TableProblem("no sheet of it holds a table");
  const names = filled.map(({ name, isHidden }) => `"${name}"${isHidden ? " (hidden)" : ""}`).join(", ");
  return new TableProblem(
    specified === undefined
      ? `only hidden sheets hold a table; unhide the one you mean and save the file: ${names}`
      : `it has no such sheet; there is ${names}`,
  );
}

function sheetDoubt(sheets: readonly Sheet[]): Doubt {
  return {
    option: "sheet",
    question: "Which sheet do you mean?",
    readings: sheets.map(({ name, head }) => ({
      value: name,
      meaning: (head[0]?.cells ?? [])
        .filter((cell) => cell !== "")
        .slice(0, 6)
        .join(", ")
        .slice(0, 200),
    })),
  };
}
