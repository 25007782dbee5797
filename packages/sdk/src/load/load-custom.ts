import type { Package } from "@quorate/core";
import { chooseFileNames, type NameChoice } from "./choose-file-names.ts";
import { renameFiles, type SpacedNames } from "./file-names.ts";
import { packageFiles } from "./package-files.ts";
import { previewOwn } from "./preview.ts";
import type { LoadContext, LoadedProgram, ProgramSource } from "./types.ts";
import { WORKBOOK } from "./warnings.ts";

/** Makes the package of a script or a WebAssembly module, with its data under the names that it opens. */
export async function loadCustom(source: ProgramSource, context: LoadContext): Promise<LoadedProgram> {
  const { released } = context;
  const { pkg, givenNames, spacedNames } = await packageFiles(source, context);
  const converted = await convertTables(pkg, source, context);

  const { kept, isGuess } =
    released === undefined
      ? await previewNames(converted, spacedNames, context)
      : { kept: released.keepSpaces(pkg, spacedNames), isGuess: false };
  const named = renameConverted(converted, kept);

  const notes = [...givenNames].flatMap(([name, given]) => {
    if (isGuess && spacedNames.has(name)) return describeGuess(given, name, kept.has(name), context);
    return kept.has(name) ? [] : `The program finds "${given}" under the name ${name}.`;
  });
  return notes.length === 0 ? named : { ...named, notes: [...notes, ...(named.notes ?? [])] };
}

async function convertTables(
  pkg: Package,
  { table = {} }: ProgramSource,
  context: LoadContext,
): Promise<LoadedProgram> {
  if (Object.values(table).every((value) => value === undefined)) return pkg;

  const { withConvertedCopies } = await import("./own-tables.ts");
  return await withConvertedCopies(pkg, table, context);
}

async function previewNames(converted: Package, names: SpacedNames, context: LoadContext): Promise<NameChoice> {
  const { preview = (pkg) => previewOwn(pkg, new AbortController().signal), tasks } = context;
  const { kept, isGuess } = await chooseFileNames(
    converted,
    followCopies(converted, names),
    preview || undefined,
    tasks,
  );

  const isKept = (name: string): boolean => kept.has(converted.files.has(name) ? name : toCopy(name));
  return { kept: new Map([...names].filter(([name]) => isKept(name))), isGuess };
}

/** Also renames the files in what the conversion says about them. */
function renameConverted(converted: LoadedProgram, kept: SpacedNames): LoadedProgram {
  const copies = followCopies(converted, kept);
  const pkg = renameFiles(converted, copies);
  if (pkg.notes === undefined || pkg.tables === undefined) return pkg;

  const rename = (name: string): string => kept.get(name) ?? copies.get(name) ?? name;
  return {
    ...pkg,
    notes: pkg.notes.map((note) => note.replaceAll(/\S*\w/g, rename)),
    tables: pkg.tables.map((table) => ({ ...table, file: rename(table.file) })),
  };
}

/** A workbook may have been replaced with one of its sheets. */
function followCopies({ files }: Package, names: SpacedNames): SpacedNames {
  return new Map(
    [...names].map(([name, spaced]) => (files.has(name) ? [name, spaced] : [toCopy(name), toCopy(spaced)])),
  );
}

function toCopy(name: string): string {
  return name.replace(WORKBOOK, ".csv");
}

function describeGuess(given: string, name: string, isKept: boolean, { preview }: LoadContext): string {
  const cause = preview === false ? "Without a preview, nothing shows" : "The preview doesn't show";
  return (
    `${cause} whether the program expects "${given}" or ${name}, and its result may depend on that. ` +
    `It gets ${isKept ? `"${given}"` : name}. To be sure, rename the file to ${name}, and use that name in the program.`
  );
}
