import { entryBytes } from "../archive.ts";
import { FileContent } from "../content.ts";
import { isFileName, isReturned, type WrittenFile } from "../result.ts";
import { OutputExceeded } from "../stops.ts";

/** Files that a program writes. */
export class WrittenFiles {
  /** The most that has counted toward the limit at once. */
  peakBytes = 0;
  readonly #limit: number;
  readonly #given: ReadonlyMap<string, Uint8Array>;
  readonly #numbers = new Map<string, number>();
  readonly #contents: FileContent[] = [];
  readonly #folders = new Set<string>();
  #size = 0;

  /**
   * @param given The package's files by name.
   * @param limit Maximum total bytes.
   */
  constructor(given: ReadonlyMap<string, Uint8Array>, limit: number) {
    this.#given = given;
    this.#limit = limit;
    for (const name of given.keys()) this.#addFolders(name);
  }

  /** Opens a file for writing. Returns its number, or undefined if the name isn't allowed. */
  open(name: string, appends: boolean): number | undefined {
    const parts = name.split("/");
    const above = parts.map((_, count) => parts.slice(0, count).join("/"));
    const isBelowFile = above.some((folder) => this.#numbers.has(folder) || this.#given.has(folder));
    if (!isFileName(name) || this.#folders.has(name) || isBelowFile) return undefined;
    const known = this.#numbers.get(name);
    const number = known ?? this.#contents.length;
    if (known === undefined) {
      this.#grow(entryBytes(name, 0));
      this.#numbers.set(name, number);
      this.#addFolders(name);
      this.#contents.push(new FileContent((appends ? this.#given.get(name) : undefined) ?? new Uint8Array(0)));
      this.#grow(this.#content(number).length);
    } else if (!appends) this.#resize(number, 0);
    return number;
  }

  /** Appends bytes to a file. */
  write(number: number, bytes: Uint8Array): void {
    const { length } = this.#content(number);
    this.#resize(number, length + bytes.length);
    this.#content(number).write(length, bytes);
  }

  /** Returns a file's content. */
  bytes(number: number): Uint8Array {
    return this.#content(number).bytes();
  }

  /** The files to return, sorted by name. */
  written(): readonly WrittenFile[] {
    return [...this.#numbers]
      .filter(([name]) => isReturned(name))
      .sort(([a], [b]) => (a < b ? -1 : 1))
      .map(([name, number]) => ({ name, content: this.#content(number) }));
  }

  #content(number: number): FileContent {
    return this.#contents[number] as FileContent;
  }

  #resize(number: number, length: number): void {
    const content = this.#content(number);
    this.#grow(length - content.length);
    content.resize(length);
  }

  #grow(bytes: number): void {
    this.#size += bytes;
    this.peakBytes = Math.max(this.peakBytes, this.#size);
    if (this.#size > this.#limit) throw new OutputExceeded();
  }

  #addFolders(name: string): void {
    for (let slash = name.indexOf("/"); slash !== -1; slash = name.indexOf("/", slash + 1)) {
      this.#folders.add(name.slice(0, slash));
    }
  }
}
