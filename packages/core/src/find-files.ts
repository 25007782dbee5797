import { existsSync, readdirSync, statSync } from "node:fs";
import path, { basename, dirname, join } from "node:path";

/** Tells whether a path is a folder, or a link to one. */
export function isFolder(name: string): boolean {
  return existsSync(name) && statSync(name).isDirectory();
}

/**
 * Tells whether a path has `*` or `?` in it, and isn't the name of a file. Quotes keep such a pattern from the shell.
 */
export function isPattern(name: string): boolean {
  return /[*?]/.test(name) && !existsSync(name);
}

/**
 * Finds what a pattern names, as a shell does.
 *
 * @param pattern - `*` and `?` may stand in any part of the path, and `**` for any number of folders.
 * @returns Files and folders in the order of their names, without hidden ones.
 */
export function matching(pattern: string): readonly string[] {
  if (!isPattern(pattern)) return existsSync(pattern) ? [pattern] : [];
  const folders = matching(dirname(pattern)).filter(isFolder);
  const last = basename(pattern);
  if (last === "**")
    return folders.flatMap((folder) => [...new Set([folder, ...filesIn(folder).map((file) => dirname(file))])]);
  const source = last
    .replaceAll(/[.+^$\\{}()|[\]]/g, "\\$&")
    .replaceAll("*", ".*")
    .replaceAll("?", ".");
  const name = new RegExp(`^(?!\\.)${source}$`, "s");
  return folders
    .flatMap((folder) => readdirSync(folder).flatMap((file) => (name.test(file) ? [join(folder, file)] : [])))
    .sort();
}

/**
 * Lists the files of a folder and of those in it.
 *
 * @param folder - Links to other folders are listed, not followed.
 * @returns Their paths, without hidden files and Python's caches.
 */
export function filesIn(folder: string): readonly string[] {
  return readdirSync(folder, { withFileTypes: true })
    .filter(({ name }) => !name.startsWith(".") && name !== "__pycache__")
    .flatMap((entry) => (entry.isDirectory() ? filesIn(join(folder, entry.name)) : [join(folder, entry.name)]))
    .sort();
}

/**
 * Writes a relative local path as a name in a package, with `/` between folders.
 *
 * @param local - May have backslashes on Windows.
 */
export function toPackageName(local: string): string {
  return local.replaceAll(path.sep, "/");
}
