import { readdirSync, realpathSync, type Stats, statSync } from "node:fs";
import { dirname, isAbsolute, relative, sep } from "node:path";
import { readInput } from "../read-files.ts";

/** A project's files, with those that a call gives by content on top. It reads each file once. Paths are absolute. */
export class Disk {
  /** The files that were read from disk. Together they decide the package. */
  readonly reads: Map<string, Uint8Array> = new Map();
  readonly #given = new Map<string, Uint8Array>();
  readonly #givenFolders = new Set<string>();
  readonly #hidden: string[] = [];

  give(path: string, content: Uint8Array): void {
    this.#given.set(path, content);
    for (const folder of listAncestors(dirname(path))) this.#givenFolders.add(folder);
  }

  /** From now on, there's nothing at or below this path. */
  hide(path: string): void {
    this.#hidden.push(path);
  }

  isFile(path: string): boolean {
    return this.#given.has(path) || this.#stat(path)?.isFile() === true;
  }

  isFolder(path: string): boolean {
    return this.#givenFolders.has(path) || this.#stat(path)?.isDirectory() === true;
  }

  /** @throws FatalError `USAGE_FILE` */
  read(path: string): Uint8Array {
    const known = this.#given.get(path) ?? this.reads.get(path);
    if (known !== undefined) return known;

    const content = readInput(path);
    this.reads.set(path, content);
    return content;
  }

  /** Undefined if there is no such file. */
  readText(path: string): string | undefined {
    return this.isFile(path) ? new TextDecoder().decode(this.read(path)) : undefined;
  }

  /** Follows links, except to a file that was given. */
  toRealPath(path: string): string {
    return this.#given.has(path) || stat(path) === undefined ? path : realpathSync(path);
  }

  #stat(path: string): Stats | undefined {
    return this.#hidden.some((hidden) => isInside(hidden, path)) ? undefined : stat(path);
  }
}

/** Undefined for any path that can't be examined. */
export function stat(path: string): Stats | undefined {
  try {
    return statSync(path, { throwIfNoEntry: false });
  } catch {
    return undefined;
  }
}

/** A folder's names in order, or none if it can't be listed. */
export function listNames(folder: string): readonly string[] {
  try {
    return readdirSync(folder).sort();
  } catch {
    return [];
  }
}

/** A folder, and then each one above it. */
export function listAncestors(folder: string): readonly string[] {
  return folder === dirname(folder) ? [folder] : [folder, ...listAncestors(dirname(folder))];
}

/** Whether a path is a folder or lies below it. */
export function isInside(folder: string, path: string): boolean {
  const way = relative(folder, path);
  return way !== ".." && !way.startsWith(`..${sep}`) && !isAbsolute(way);
}

/** The way from a folder to a path, with forward slashes. */
export function toRelative(folder: string, path: string): string {
  return relative(folder, path).replaceAll(sep, "/");
}
