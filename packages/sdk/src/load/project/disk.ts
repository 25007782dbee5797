import { dirname, isAbsolute, relative, sep } from "node:path";

/** The files of a computer. */
export type Files = {
  readonly stat: (path: string) => { isFile(): boolean; isDirectory(): boolean } | undefined;
  readonly read: (path: string) => Uint8Array;
  readonly toRealPath: (path: string) => string;
};

/**
 * A project's files: those that a call gives by content, on top of this computer's. It reads each file once. Paths are
 * absolute.
 */
export class Disk {
  /** The files that were read from this computer. Together they decide the package. */
  readonly reads: Map<string, Uint8Array> = new Map();
  readonly #files: Files | undefined;
  readonly #given = new Map<string, Uint8Array>();
  readonly #givenFolders = new Set<string>();
  readonly #hidden: string[] = [];

  /** @param files Without them, the project is exactly the given files. */
  constructor(files?: Files) {
    this.#files = files;
  }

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

  /**
   * @param path Without a computer, one of the given files.
   * @throws FatalError `USAGE_FILE`
   */
  read(path: string): Uint8Array {
    const known = this.#given.get(path) ?? this.reads.get(path);
    if (known !== undefined) return known;

    const content = (this.#files as Files).read(path);
    this.reads.set(path, content);
    return content;
  }

  /** Undefined if there is no such file. */
  readText(path: string): string | undefined {
    return this.isFile(path) ? new TextDecoder().decode(this.read(path)) : undefined;
  }

  /** Follows links, except to a file that was given. */
  toRealPath(path: string): string {
    return this.#given.has(path) ? path : (this.#files?.toRealPath(path) ?? path);
  }

  #stat(path: string): ReturnType<Files["stat"]> {
    return this.#hidden.some((hidden) => isInside(hidden, path)) ? undefined : this.#files?.stat(path);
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
