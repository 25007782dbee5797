import { existsSync, readdirSync, statSync } from "node:fs";
import path, { basename, dirname, join } from "node:path";

/** Checks whether a path is a directory, or a symlink to one. */
export function isFolder(name: string): boolean {
  return existsSync(name) && statSync(name).isDirectory();
}

/**
 * Checks whether a path is a glob: it contains `*` or `?`, and no file has that name. A quoted glob reaches us
 * unexpanded.
 */
export function isPattern(name: string): boolean {
  return /[*?]/.test(name) && !existsSync(name);
}

/**
 * Expands a glob like a shell. `*` and `?` may appear in any segment, and `**` matches any number of directories.
 *
 * @returns Files and directories sorted by name, without hidden ones.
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
 * Lists a directory's files recursively, without hidden files and Python caches. Symlinks to directories are listed,
 * not followed.
 */
export function filesIn(folder: string): readonly string[] {
  return readdirSync(folder, { withFileTypes: true })
    .filter(({ name }) => !name.startsWith(".") && name !== "__pycache__")
    .flatMap((entry) => (entry.isDirectory() ? filesIn(join(folder, entry.name)) : [join(folder, entry.name)]))
    .sort();
}

/** Converts a relative local path to a file name in a package, with `/` as the separator. */
export function toPackageName(local: string): string {
  return local.replaceAll(path.sep, "/");
}
