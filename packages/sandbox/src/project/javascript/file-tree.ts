import { decodeName, STDIN_NAME } from "../file-names.ts";
import type { Content, JavaScriptProject } from "../types.ts";
import { path, quorate, trace } from "./engine.ts";

const ROOT = "/project/";

/** A file's bytes, which are fetched on first use. */
export class File {
  isWritten = false;
  #load: (() => Uint8Array) | undefined;
  #buffer: Uint8Array = new Uint8Array(0);
  #size = 0;

  constructor(load?: () => Uint8Array) {
    this.#load = load;
  }

  /** Don't change the result. */
  read(): Uint8Array {
    return this.#load?.() ?? this.#buffer.subarray(0, this.#size);
  }

  /** Like `read`, for a file that is read in pieces. */
  hold(): Uint8Array {
    if (this.#load !== undefined) {
      this.#buffer = this.#load();
      this.#size = this.#buffer.length;
      this.#load = undefined;
    }
    return this.read();
  }

  resize(size: number): void {
    if (size === 0) this.#load = undefined;
    const kept = this.hold();
    if (size > this.#buffer.length) {
      this.#buffer = new Uint8Array(Math.max(size, 2 * kept.length));
      this.#buffer.set(kept);
    }

    this.#buffer.fill(0, size, kept.length);
    this.#size = size;
    this.isWritten = true;
  }

  write(position: number, bytes: Uint8Array): void {
    this.resize(Math.max(this.hold().length, position + bytes.length));
    this.#buffer.set(bytes, position);
  }
}

export type Folder = Map<string, File | Folder>;

/** The project's files in memory. All paths are absolute and normalized. */
export class FileTree {
  readonly #root: Folder = new Map();

  constructor({ cwd, folders, files }: JavaScriptProject) {
    for (const folder of ["/tmp", "/home/user", cwd, ...folders]) this.#makeFolders(folder);

    for (const name of quorate.files.names().filter((each) => !each.startsWith(STDIN_NAME)))
      this.#add(path.resolve(cwd, decodeName(name)), () => quorate.files.bytes(name));
    for (const { path: file, source } of files) if (source !== undefined) this.#add(file, () => toBytes(source));
  }

  /** Reports a miss, since the requester's disk may have that file. */
  find(file: string): File | Folder | undefined {
    const found = this.peek(file);
    if (found === undefined) trace("missed", file);
    return found;
  }

  peek(file: string): File | Folder | undefined {
    let node: File | Folder | undefined = this.#root;
    for (const name of split(file)) node = node instanceof Map ? node.get(name) : undefined;
    return node;
  }

  /** Returns false if its folder is missing. */
  put(file: string, node: File | Folder): boolean {
    const folder = this.find(path.dirname(file));
    if (!(folder instanceof Map)) return false;

    if (node instanceof Map || file.startsWith(`${ROOT}tmp/`)) trace("created", file);
    folder.set(path.basename(file), node);
    return true;
  }

  remove(file: string): void {
    (this.peek(path.dirname(file)) as Folder).delete(path.basename(file));
  }

  /** Hands the written files to the engine. Those above the project keep their place from the root. */
  returnFiles(): void {
    const written = listFiles("", this.#root).filter(([file, node]) => node.isWritten && !file.startsWith("/tmp/"));
    const names = new Set<string>();

    for (const [file, node] of written) {
      const name = file.slice(file.startsWith(ROOT) ? ROOT.length : 1);
      if (names.has(name)) {
        process.stderr.write(`${name} is in the project, and written above it too. Run this in the folder above.\n`);
        quorate.exit(1);
      }

      names.add(name);
      quorate.files.write(name, node.read());
    }
  }

  #add(file: string, load: () => Uint8Array): void {
    this.#makeFolders(path.dirname(file)).set(path.basename(file), new File(load));
  }

  #makeFolders(file: string): Folder {
    let folder = this.#root;
    for (const name of split(file)) {
      if (!folder.has(name)) folder.set(name, new Map());
      folder = folder.get(name) as Folder;
    }
    return folder;
  }
}

/** Lists the files in and below a node. */
export function listFiles(file: string, node: File | Folder): (readonly [path: string, file: File])[] {
  return node instanceof File
    ? [[file, node]]
    : [...node].flatMap(([name, each]) => listFiles(`${file}/${name}`, each));
}

export function decodeText(bytes: Uint8Array): string {
  return new TextDecoder("utf-8", { ignoreBOM: true }).decode(bytes);
}

function split(file: string): string[] {
  return file.split("/").filter((name) => name !== "");
}

function toBytes(content: Content): Uint8Array {
  if (typeof content === "object" && "base64" in content) return Buffer.from(content.base64, "base64");
  return new TextEncoder().encode(typeof content === "string" ? content : content.join("\n"));
}
