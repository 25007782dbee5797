import { isUtf8 } from "node:buffer";
import { FatalError, ownFiles, type Package, utf8 } from "@quorate/core";
import { openText, readOfficeTable, TableProblem, writeTable } from "@quorate/tables";
import { TEXT, WORKBOOK } from "./job-files.ts";
import { answersTo, readingOf, type TableOptions } from "./table-options.ts";

type Noted = Package & { readonly notes?: readonly string[] };

/**
 * Gives a person's own program copies of its data that are easier to read, where that was asked for: a workbook's sheet as CSV, a text
 * in UTF-8. Every other file stays as it is.
 *
 * @param pkg - Manifest and files.
 * @param options - As typed.
 * @throws FatalError `USAGE_FILE`, also for an option that no file needs; `TABLE_UNREADABLE`
 */
export async function withAskedCopies(pkg: Noted, options: TableOptions): Promise<Noted> {
  const reading = readingOf(options);
  const unused = new Set(Object.keys(reading));
  if (unused.size === 0) return pkg;
  let { manifest } = pkg;
  const files = new Map(pkg.files);
  const notes = [...(pkg.notes ?? [])];
  for (const name of ownFiles(pkg)) {
    const bytes = files.get(name) as Uint8Array;
    if (reading.sheet !== undefined && WORKBOOK.test(name)) {
      const copy = name.replace(WORKBOOK, ".csv");
      if (files.has(copy))
        throw refuse(`The copy of ${name} would replace ${copy}. Give one another name, as name=path.`);
      const { columns, rows, leftOut } = await readOfficeTable(name, bytes, reading, answersTo);
      files.delete(name);
      files.set(copy, utf8(writeTable([columns, ...rows])));
      if (manifest.stdin === name) manifest = { ...manifest, stdin: copy };
      notes.push(`The program gets the sheet "${reading.sheet}" of ${name} as ${copy}.`);
      for (const { line, why } of leftOut) notes.push(`Line ${line} of ${name} is left out: ${why}.`);
      for (const option of ["sheet", "header"]) unused.delete(option);
    } else if (reading.encoding !== undefined && TEXT.test(name)) {
      unused.delete("encoding");
      if (isUtf8(bytes) && !bytes.includes(0)) continue;
      files.set(name, utf8(await textOf(name, bytes, reading.encoding)));
      notes.push(`The program gets ${name} as a copy in UTF-8.`);
    }
  }
  if (unused.size > 0)
    throw refuse(
      `No file here needs --${[...unused].join(" or --")}. For your own program, --sheet and --header are for workbooks, and --encoding is for texts.`,
    );
  return { manifest, files, notes };
}

async function textOf(name: string, bytes: Uint8Array, encoding: string): Promise<string> {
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
