import { readArchive } from "./archive.ts";

/** A program's output and files. */
export type ProgramResult = {
  /** Everything it wrote to standard output. */
  readonly output: Uint8Array;
  /** Files it wrote, by their names with `/` between folders. */
  readonly files: ReadonlyMap<string, Uint8Array>;
};

/** The archive's directory for written files. Any standard output is next to it. */
const FILES = "files/";

/**
 * Splits an untrusted result into output and files. A program that writes files returns an archive. Otherwise, the
 * result is its output. The file names are safe to write inside a directory: relative, without hidden, `..` or empty
 * segments.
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

/** Whether a name stays inside the target directory on every system. */
function isSafe(name: string): boolean {
  return name.split("/").every((part) => /^[^.\p{Cc}\\][^\p{Cc}\\]*$/u.test(part));
}

function isBelowFile(name: string, names: ReadonlySet<string>): boolean {
  for (let slash = name.indexOf("/"); slash !== -1; slash = name.indexOf("/", slash + 1)) {
    if (names.has(name.slice(0, slash))) return true;
  }
  return false;
}
