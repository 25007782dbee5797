import { resolve } from "node:path";
import type { Package } from "@quorate/core";
import { convertTables } from "../../load/convert-tables.ts";
import { previewOwn } from "../../load/preview.ts";
import type { LoadContext, LoadedProgram, ProgramSource } from "../../load/types.ts";
import { WORKBOOK } from "../../load/warnings.ts";
import { rememberLayout } from "./advise-project.ts";
import { chooseFileNames, type NameChoice } from "./choose-file-names.ts";
import { renameFiles, type SpacedNames } from "./file-names.ts";
import type { LocalLayout } from "./local-sources.ts";
import { findLostPaths } from "./lost-paths.ts";
import { packageFiles } from "./package-files.ts";

/** Makes the package of a script or a WebAssembly module, with its data under the names that it opens. */
export async function loadCustom(source: ProgramSource, context: LoadContext): Promise<LoadedProgram> {
  const { spelling } = context;
  const { pkg, own, paths, givenNames, spacedNames } = await packageFiles(source, context);
  const converted = await convertTables(pkg, source, context);

  const layout = getLayout(own, paths, context);
  rememberLayout(own, layout);
  const lostPaths = findLostPaths(own, layout, spelling);

  const applyNames = (kept: SpacedNames, isGuess: boolean): LoadedProgram => {
    const notes = [...givenNames].flatMap(([name, given]) => {
      if (isGuess && spacedNames.has(name)) return describeGuess(given, name, kept.has(name), context);
      return kept.has(name) ? [] : `The program finds "${given}" under the name ${name}.`;
    });
    return withNotes(renameConverted(converted, kept), [...lostPaths, ...notes]);
  };

  const { kept, isGuess } = await tryConverted(converted, spacedNames, context);
  return applyNames(kept, isGuess);
}

function getLayout({ manifest }: Package, paths: LocalLayout["paths"], { local = {} }: LoadContext): LocalLayout {
  const { program } = manifest;
  const { entry, folder = "." } = local;
  const withEntry = entry === undefined ? paths : new Map([...paths, [program, resolve(entry)]]);
  return { root: resolve(folder), program, paths: withEntry, isBundle: entry !== undefined };
}

function withNotes(pkg: LoadedProgram, notes: readonly string[]): LoadedProgram {
  return notes.length === 0 ? pkg : { ...pkg, notes: [...notes, ...(pkg.notes ?? [])] };
}

async function tryConverted(converted: Package, names: SpacedNames, context: LoadContext): Promise<NameChoice> {
  const { preview = (pkg) => previewOwn(pkg, new AbortController().signal), tasks } = context;
  const trial = await chooseFileNames(converted, followCopies(converted, names), preview || undefined, tasks ?? []);

  const toOriginals = (kept: SpacedNames): SpacedNames =>
    new Map([...names].filter(([name]) => kept.has(converted.files.has(name) ? name : toCopy(name))));
  return { ...trial, kept: toOriginals(trial.kept) };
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
