import { isUtf8 } from "node:buffer";
import { FatalError, isQuorateError, type Package } from "@quorate/core";
import { argumentsOf, extraFiles, nativeFormat, type Program, settingsOf } from "@quorate/programs";
import { type Answers, expectTable, prepareTable, readCells, requireTableSize } from "@quorate/tables";
import { changedOrigin } from "./add-origins.ts";
import { SOURCE_SPELLING } from "./spelling.ts";
import { type AmbiguityOptions, resolveAmbiguities } from "./table-ambiguities.ts";
import type { AskAboutTable, FileReport, LoadedProgram, OptionSpelling } from "./types.ts";

const refuse: AmbiguityOptions["refuse"] = (message, options, doubt) =>
  doubt?.option === "column"
    ? new FatalError("USAGE_PROGRAM", message, options)
    : new FatalError("USAGE_FILE", message, options);

/**
 * Converts a ready program's tables to the format that it reads.
 *
 * @param source Its `data` is only used to name the table in messages. The files in `fixed` are never converted.
 * @throws FatalError `USAGE_FILE`, `USAGE_PROGRAM`
 */
export async function withPreparedTables(
  { manifest, files }: Package,
  program: Program,
  source: {
    readonly data?: readonly string[];
    readonly table?: Answers | undefined;
    readonly fixed?: readonly string[];
  },
  { ask, spelling }: { readonly ask?: AskAboutTable | undefined; readonly spelling: OptionSpelling },
): Promise<LoadedProgram> {
  requireSizes({ manifest, files }, program);

  const { data = [], table = {}, fixed = [] } = source;
  const settings = settingsOf(manifest.args);
  const typed: Answers = { ...table, columns: table.columns ?? {} };
  const extras = extraFiles(program, settings).map(({ file }) => file);
  const prepared = new Map<string, Uint8Array>();
  const notes: string[] = [];
  const tables: FileReport[] = [];
  let added: Readonly<Record<string, string>> = {};
  for (const [name, bytes] of files) {
    const isTable = name !== manifest.program && program.columns.length > 0 && !fixed.includes(name);
    if (fixed.includes(name) && !extras.includes(name) && Object.values(table).some((value) => value !== undefined))
      throw changedOrigin(name);
    if (!isTable || nativeFormat(program, name, bytes) !== undefined) {
      if (isTable && !isUtf8(bytes))
        notes.push(
          `${name} isn't UTF-8, so some letters in its names will be garbled. To keep them, save it as UTF-8.`,
        );
      prepared.set(name, bytes);
      continue;
    }
    const file = data.length === 1 ? `${data[0]}`.replace(`${name}=`, "") : name;
    // Options describe the main table. Last month's list has other lines, and may have other columns.
    const isExtra = extras.includes(name);
    const headings = program.columns.flatMap((one) => (one.isOptional ? [] : one.name)).join(",");
    const advice = isExtra
      ? `${spelling === SOURCE_SPELLING ? "Save" : "Run this in a terminal to answer, or save"} the file as CSV with ` +
        `the heading ${headings}, plain numbers and no other lines.`
      : undefined;
    const { input } = await resolveAmbiguities(
      { file, answers: isExtra ? {} : typed, ask, spelling, refuse, advice },
      async (answers) => {
        const cells = await readCells(bytes, { ...answers, name: file, expected: expectTable(program, settings) });
        return prepareTable(cells, program, { ...answers, name: file, settings });
      },
    );
    if (input === undefined) throw new Error("An unambiguous table always has an input.");
    const { isCopy, report } = input;
    const own = isCopy && !isExtra ? name.replace(/(\.\w+)?$/, ".csv") : name;
    prepared.set(files.has(own) ? name : own, input.bytes);
    tables.push({ file, isCopy, ...report });
    added = { ...added, ...input.settings };
    if (isCopy)
      notes.push(
        `The program gets a copy of ${file} with only the lines and columns used. ` +
          "It has its own SHA-256 and line numbers.",
      );
    else if (report.unused.length > 0)
      notes.push(`${file} is sent as it is, so providers also see the columns that aren't used.`);
  }
  const missing = Object.fromEntries(Object.entries(added).filter(([name]) => settings[name] === undefined));
  return {
    manifest: { ...manifest, args: [...manifest.args, ...argumentsOf(missing)] },
    files: prepared,
    ...(notes.length === 0 ? {} : { notes }),
    ...(tables.length === 0 ? {} : { tables }),
  };
}

/** @throws FatalError `USAGE_FILE` for a table that is too large, before any is parsed. */
function requireSizes({ manifest, files }: Package, program: Program): void {
  try {
    for (const [name, bytes] of files) if (name !== manifest.program) requireTableSize(bytes, program, name);
  } catch (error) {
    throw isQuorateError(error, "TABLE_UNREADABLE") ? refuse(error.message, { cause: error }) : error;
  }
}
