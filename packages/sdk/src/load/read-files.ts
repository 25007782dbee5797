import { existsSync, readFileSync, statSync } from "node:fs";
import { basename, join, relative, resolve } from "node:path";
import { FatalError, isQuorateError, isSafeFileName, MAX_PACKAGE_BYTES, safeFileNames } from "@quorate/core/internal";
import { filesIn, isFolder, isPattern, matching, toPackageName } from "@quorate/core/internal/node";
import { describeLeftOut, splitSecrets } from "./secrets.ts";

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

/**
 * Expands the entries of `data` like {@link expandData}, but a file that may hold a secret is only sent if it's named
 * itself. There's a note for each that is left out.
 *
 * @throws FatalError `USAGE_FILE` if that leaves nothing of an entry.
 */
export function expandSentData(entries: readonly string[]): { data: string[]; notes: string[] } {
  const toPath = (text: string): string => parseNamedFile(text).path;
  const named = new Set(entries.map((text) => resolve(toPath(text))));
  const notes = new Set<string>();

  const data = entries.flatMap((text) => {
    const found = expandData(text);
    if (found[0] === text) return found;

    const { sent, secret } = splitSecrets(toPath(text), found.map(toPath));
    const leftOut = secret.filter((path) => !named.has(resolve(path))).map(describeLeftOut);
    if (leftOut.length === found.length) throw new FatalError("USAGE_FILE", leftOut.join("\n"));

    for (const note of leftOut) notes.add(note);
    const kept = new Set(sent);
    return found.filter((each) => kept.has(toPath(each)));
  });
  return { data, notes: [...notes] };
}

/**
 * Expands one entry of `data`, secrets included. A folder's files stay in a folder of that name, which Python packages
 * need. What is sent comes from {@link expandSentData}.
 */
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
export function requirePackageSize(
  paths: readonly string[],
  inMemory: ReadonlyMap<string, Uint8Array> = new Map(),
): void {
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
