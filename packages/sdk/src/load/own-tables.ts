import { isUtf8 } from "node:buffer";
import { FatalError, ownFiles, utf8 } from "@quorate/core/internal";
import { type Answers, openText, readCells, selectColumns, TableProblem, writeTable } from "@quorate/tables/internal";
import { resolveAmbiguities } from "./table-ambiguities.ts";
import type { FileReport, LoadContext, LoadedProgram } from "./types.ts";

/** Extensions of files that programs read as text. */
const TEXT = /\.(csv|tsv|txt|jsonl?|xml|md|html?|ya?ml)$/i;
const WORKBOOK = /\.(xlsx|ods)$/i;

/**
 * Converts a custom program's data on request: a workbook's sheet to CSV, or text to UTF-8. Other files are unchanged.
 *
 * @throws FatalError `USAGE_FILE`, also for an option that no file needs; `TABLE_UNREADABLE`
 */
export async function withConvertedCopies(
  pkg: LoadedProgram,
  reading: Answers,
  { ask, spelling }: Pick<LoadContext, "ask" | "spelling">,
): Promise<LoadedProgram> {
  const unused = new Set(Object.entries(reading).flatMap(([name, value]) => (value === undefined ? [] : name)));

  let { manifest } = pkg;
  const files = new Map(pkg.files);
  const notes = [...(pkg.notes ?? [])];
  const tables: FileReport[] = [];

  for (const name of ownFiles(pkg)) {
    const bytes = files.get(name) as Uint8Array;
    if (reading.sheet !== undefined && WORKBOOK.test(name)) {
      const copy = name.replace(WORKBOOK, ".csv");
      if (files.has(copy))
        throw refuse(`The copy of ${name} would replace ${copy}. Give one another name, as name=path.`);

      const settling = { file: name, answers: reading, ask, spelling, refuse: unreadable };
      const { columns, rows, report } = await resolveAmbiguities(settling, async (answers) => {
        const { table, report } = selectColumns(await readCells(bytes, { ...answers, name }), {
          ...answers,
          name,
        });
        return { ...table, report };
      });

      tables.push({ file: name, isCopy: true, ...report });
      files.delete(name);
      files.set(copy, utf8(writeTable([columns, ...rows])));
      if (manifest.stdin === name) manifest = { ...manifest, stdin: copy };
      notes.push(`The program gets the sheet "${reading.sheet}" of ${name} as ${copy}.`);
      if (report.headerLine === 0) notes.push(`${copy} begins with the added heading ${columns.join(",")}.`);
      for (const option of unused) if (option !== "encoding" && option !== "delimiter") unused.delete(option);
    } else if (reading.encoding !== undefined && TEXT.test(name)) {
      unused.delete("encoding");
      if (isUtf8(bytes) && !bytes.includes(0)) continue;
      files.set(name, utf8(await toText(name, bytes, reading.encoding)));
      notes.push(`The program gets ${name} as a copy in UTF-8.`);
    }
  }

  if (unused.size > 0)
    throw refuse(
      `No file here needs ${[...unused].map((name) => spelling.option(name)).join(" or ")}. ` +
        `For your own program, ${spelling.option("encoding")} is for texts, ` +
        `and the other options go with ${spelling.option("sheet")} for workbooks.`,
    );
  return { manifest, files, notes, tables };
}

async function toText(name: string, bytes: Uint8Array, encoding: string): Promise<string> {
  try {
    let text = "";
    const opened = await openText(async function* () {
      yield bytes;
    }, encoding);
    for await (const piece of opened.pieces()) text += piece;
    return text;
  } catch (error) {
    throw error instanceof TableProblem ? refuse(`${name} can't be read: ${error.message}.`) : error;
  }
}

function refuse(message: string): FatalError {
  return new FatalError("USAGE_FILE", message);
}

function unreadable(message: string, options: ConstructorParameters<typeof FatalError>[2]): FatalError {
  return new FatalError("TABLE_UNREADABLE", message, options);
}
