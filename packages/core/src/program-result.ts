import { readArchive } from "./archive.ts";

/** What a program gave back. */
export type ProgramResult = {
  /** Everything it wrote to standard output. */
  readonly output: Uint8Array;
  /** Files it wrote, by their names with `/` between folders. */
  readonly files: ReadonlyMap<string, Uint8Array>;
};

/** Below it lie the files of an archive; beside it stands the output, if there is any. */
const FILES = "files/";

/**
 * Tells output and files of a program's result apart. A program that writes files gives an archive; of any other the
 * result is its output.
 *
 * @param result Bytes of the result, from anywhere. Names of files are safe to write below a folder: relative, and no
 *   part is hidden, `..` or empty.
 */
export function readProgramResult(result: Uint8Array): ProgramResult {
  const [first, ...others] = readArchive(result) ?? [];
  const hasOutput = first?.name === "stdout";
  const entries = first === undefined || hasOutput ? others : [first, ...others];
  const files = new Map(entries.map(({ name, content }) => [name.slice(FILES.length), content]));
  const names = new Set(files.keys());
  const isFiles =
    names.size > 0 &&
    names.size === entries.length &&
    entries.every(({ name }) => name.startsWith(FILES)) &&
    [...names].every((name) => isSafe(name) && !isBelowFile(name, names));
  return isFiles
    ? { output: hasOutput ? first.content : new Uint8Array(0), files }
    : { output: result, files: new Map() };
}

/** Whether a name stays within the folder where it is written, on every system. */
function isSafe(name: string): boolean {
  return name.split("/").every((part) => /^[^.\p{Cc}\\][^\p{Cc}\\]*$/u.test(part));
}

function isBelowFile(name: string, names: ReadonlySet<string>): boolean {
  for (let slash = name.indexOf("/"); slash !== -1; slash = name.indexOf("/", slash + 1)) {
    if (names.has(name.slice(0, slash))) return true;
  }
  return false;
}
