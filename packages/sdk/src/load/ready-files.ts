import { basename, normalize } from "node:path";
import { FatalError, isSafeFileName, MAX_FILES, safeFileNames, shellWord } from "@quorate/core/internal";
import { toPackageName } from "@quorate/core/internal/node";
import { encodeFiles } from "../common/encode-files.ts";
import { expandSentData, nameInPackage, parseNamedFile, readInput, requirePackageSize } from "./read-files.ts";
import { SOURCE_SPELLING } from "./spelling.ts";
import type { OptionSpelling, ProgramSource } from "./types.ts";

/** A ready program's files, under their names in the package. */
export type ProgramFiles = {
  readonly program: string;
  readonly stdin: string | undefined;
  readonly files: ReadonlyMap<string, Uint8Array>;
  /** The names that had to change, by their names in `files`. */
  readonly givenNames: ReadonlyMap<string, string>;
  /** One for each file of a folder that is left out. */
  readonly notes: readonly string[];
};

/**
 * Reads a ready program and its data. A file is named by the last part of its path, by all of it where several share that, or
 * as `name=path` says. A name that a package can't have becomes a similar one.
 *
 * @throws FatalError `USAGE_FILE`
 */
export function readFiles(source: ProgramSource, spelling: OptionSpelling): ProgramFiles {
  const { program, stdin } = source;
  const inMemory = encodeFiles(source.files ?? {});
  const files = new Map<string, Uint8Array>();
  const givenNames = new Map<string, string>();
  // Standard input is also a file of the package, so naming it again adds nothing.
  const isStdin = (path: string): boolean =>
    stdin !== undefined && !inMemory.has(stdin) && normalize(path) === normalize(stdin);
  const { data: expanded, notes } = expandSentData([source.data ?? []].flat());
  const data = expanded.filter((path) => !isStdin(path));
  const count = data.length + [...inMemory.keys()].filter((name) => name !== program).length;
  if (count >= MAX_FILES)
    throw new FatalError(
      "USAGE_FILE",
      `${spelling.option("data")} names ${count} files, and a job can have ${MAX_FILES} with its program. ` +
        "Put them in an archive, or run the program for each with " +
        `${spelling === SOURCE_SPELLING ? "runBatch" : "quorate job map"}.`,
    );

  // A key of `files` is only a name, even if it looks like `name=path`.
  const main = [program, ...(stdin === undefined ? [] : [stdin])].map((text) =>
    inMemory.has(text) ? { name: basename(text), path: text } : parseNamedFile(text),
  );
  const given = [...main, ...data.map(parseNamedFile)];
  const onDisk = given.map(({ path }) => path).filter((path) => !inMemory.has(path) || data.includes(path));
  requirePackageSize(onDisk, inMemory);

  const add = (text: string, known?: Uint8Array): string => {
    const { name: short, path } = known === undefined ? parseNamedFile(text) : { name: text, path: text };
    // `runs/*/out.csv` names many files: those keep their folders.
    const isShared = known === undefined && path === text && given.filter(({ name }) => name === short).length > 1;
    const content = known ?? readInput(path);
    const long = toPackageName(normalize(path));
    const requestedName = isShared && isSafeFileName(nameInPackage(long)) ? long : short;
    const name = nameInPackage(requestedName);
    if (name !== requestedName) givenNames.set(name, requestedName);
    if (!isSafeFileName(name))
      throw new FatalError(
        "USAGE_FILE",
        `"${name}" cannot be the name of a file in a package. ` +
          "Use only letters, digits, dots, dashes and underscores. " +
          `Rename it, or give it another name there: ${safeFileNames([basename(name)])[0]}=${shellWord(path)}`,
      );
    if (files.has(name))
      throw new FatalError(
        "USAGE_FILE",
        `Two files are called ${name}, and in a package names are unique. Give one another name: other-${name}=${path}`,
      );
    files.set(name, content);
    return name;
  };
  const programName = add(program, inMemory.get(program));
  const stdinName = stdin === undefined ? undefined : add(stdin, inMemory.get(stdin));
  for (const path of data) add(path);
  for (const [name, content] of inMemory) if (name !== program && name !== stdin) add(name, content);
  return { program: programName, stdin: stdinName, files, givenNames, notes };
}
