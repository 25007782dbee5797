import { existsSync, readFileSync, statSync } from "node:fs";
import { basename, join, normalize, relative } from "node:path";
import {
  FatalError,
  isQuorateError,
  isSafeFileName,
  MAX_FILES,
  MAX_PACKAGE_BYTES,
  safeFileNames,
  shellWord,
} from "@quorate/core";
import { filesIn, isFolder, isPattern, matching, toPackageName } from "@quorate/core/node";
import { encodeFiles } from "../internal/encode-files.ts";
import { SOURCE_SPELLING } from "./spelling.ts";
import type { OptionSpelling, ProgramSource } from "./types.ts";

/** A program's files, under their names in the package. */
export type ProgramFiles = {
  readonly program: string;
  readonly stdin: string | undefined;
  readonly files: ReadonlyMap<string, Uint8Array>;
  /** The names that had to change, by their names in `files`. */
  readonly givenNames: ReadonlyMap<string, string>;
};

/**
 * Reads a program and its data. A file is named by the last part of its path, by all of it where several share that, or
 * as `name=path` says. A name that a package can't have becomes a similar one.
 *
 * @throws FatalError `USAGE_FILE`
 */
export function readFiles(source: ProgramSource, spelling: OptionSpelling): ProgramFiles {
  const { program, stdin } = source;
  const paths = [source.data ?? []].flat();
  const inMemory = encodeFiles(source.files ?? {});
  const files = new Map<string, Uint8Array>();
  const givenNames = new Map<string, string>();
  // Standard input is also a file of the package, so naming it again adds nothing.
  const isStdin = (path: string): boolean =>
    stdin !== undefined && !inMemory.has(stdin) && normalize(path) === normalize(stdin);
  const data = paths.flatMap(expandData).filter((path) => !isStdin(path));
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
  return { program: programName, stdin: stdinName, files, givenNames };
}

/**
 * Converts a file name to the characters that a package allows.
 *
 * @param name May include folders. A path that escapes the package is returned unchanged.
 */
export function nameInPackage(name: string): string {
  const safe = (part: string): string =>
    isSafeFileName(part) || /^\.*$/.test(part) ? part : `${safeFileNames([part])[0]}`;
  return name.split("/").map(safe).join("/");
}

/** Expands one entry of `data`. A folder's files stay in a folder of that name, which Python packages need. */
export function expandData(text: string): readonly string[] {
  const found = isPattern(text) ? matching(text) : [];
  if (found.length > 0) return found.flatMap(expandData);
  const { name, path } = parseNamedFile(text);
  // A single dot shouldn't upload the whole working directory.
  if (!isFolder(path) || /^\.*$/.test(name)) return [text];
  const files = filesIn(path);
  if (files.length === 0) throw new FatalError("USAGE_FILE", `The folder ${path} is empty. Check the path.`);
  return files.map((file) => `${toPackageName(join(name, relative(path, file)))}=${file}`);
}

/** `name=path` renames a file in the package. A path that exists as written is never split. */
export function parseNamedFile(text: string): { name: string; path: string } {
  const at = text.indexOf("=");
  if (at < 1 || existsSync(text)) return { name: basename(text), path: text };
  return { name: toPackageName(text.slice(0, at)), path: text.slice(at + 1) };
}

/** Checks the sizes before reading, so that a disk image passed by mistake doesn't exhaust memory. */
function requirePackageSize(paths: readonly string[], inMemory: ReadonlyMap<string, Uint8Array>): void {
  const sizes = [
    ...paths.map((path) => ({ name: path, bytes: getFileSize(path) })),
    ...[...inMemory].map(([name, { length }]) => ({ name, bytes: length })),
  ];
  const total = sizes.reduce((sum, { bytes }) => sum + bytes, 0);
  if (total <= MAX_PACKAGE_BYTES) return;

  const largest = sizes.reduce((one, other) => (other.bytes > one.bytes ? other : one));
  const format = (bytes: number): string => bytes.toLocaleString("en");
  throw new FatalError(
    "USAGE_FILE",
    `The program and its data have ${format(total)} bytes in all, and a job holds at most ` +
      `${format(MAX_PACKAGE_BYTES)}. The largest file is ${largest.name}, with ${format(largest.bytes)}. ` +
      "Compress the data, or split it into several jobs.",
  );
}

/** Returns 0 for a path that can't be read, which {@link readInput} then explains. */
function getFileSize(path: string): number {
  try {
    return statSync(path).size;
  } catch {
    return 0;
  }
}

/**
 * Reads a regular file that the user named.
 *
 * @throws FatalError `USAGE_FILE`
 */
export function readInput(path: string): Uint8Array {
  try {
    const found = statSync(path);
    if (found.isDirectory())
      throw new FatalError("USAGE_FILE", `${path} is a folder. Name the files in it, for example ${join(path, "*")}`);
    if (!found.isFile()) throw new FatalError("USAGE_FILE", `${path} is not a regular file. Name a file.`);
    return readFileSync(path);
  } catch (error) {
    if (isQuorateError(error)) throw error;
    throw new FatalError("USAGE_FILE", `${path} cannot be read. Check the path and its permissions.`, { cause: error });
  }
}
