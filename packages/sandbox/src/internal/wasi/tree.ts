import type { Engine } from "@quorate/core";
import { FileContent } from "../content.ts";
import { hasOrdinaryFolders, isBare } from "../engines.ts";
import { INVALID_NAME, MAX_NAME_BYTES, SCRATCH, type WrittenFile } from "../result.ts";
import { Errno } from "./abi.ts";
import { fail } from "./call-failed.ts";
import {
  buildTree,
  type Directory,
  type File,
  type Listing,
  type Location,
  list,
  MAX_PATH_BYTES,
  makeDirectory,
  makeFile,
  type Node,
} from "./files.ts";

/** What changing the tree takes of the run. */
export type TreePort = {
  /** Charges work of the host. */
  charge(fuel: number): void;
  /** Counts so many bytes in all beside the program's memory; false if both together would be more than the limit. */
  hold(bytes: number): boolean;
};

const DEVICES = "dev";
const OUT = "out";
/** Folders that are there from the start: programs on other systems know them. */
const FOLDERS = [SCRATCH, OUT, DEVICES];

/** Memory that is counted for a file or folder beside its content, bytes. */
const NODE_BYTES = 4_096;

/** Fuel of the host's work; the bench `fuel` holds it to the time of a plain loop. */
const FuelCost = {
  node: 20_000,
  /** An entry of a folder that is sorted again. */
  entry: 1_000,
  /** A folder on the way up. */
  step: 100,
  /** Making room, beside a unit for each byte of it. */
  room: 10_000,
} as const;

/** Files and folders of a program: those of its package, and what it makes of them in memory. */
export class FileTree {
  readonly root: Directory;
  readonly #port: TreePort;
  readonly #hasOrdinaryFolders: boolean;
  readonly #devices = new Map<string, File>();
  #nextInode: bigint;
  #held = 0;

  /**
   * @param files Of the package, by name.
   * @param port Of the run.
   */
  constructor(files: ReadonlyMap<string, Uint8Array>, port: TreePort, engine: Engine) {
    const { root, nextInode } = buildTree(files, isBare(engine) ? [] : FOLDERS);
    this.#hasOrdinaryFolders = hasOrdinaryFolders(engine);
    this.root = root;
    this.#nextInode = nextInode;
    this.#port = port;
  }

  /**
   * Makes a file by which programs reach a stream, such as `/dev/null`; it isn't listed in a package's own folder
   * `dev`.
   */
  makeDevice(name: string): File {
    const made = makeFile(this.#nextInode);
    this.#nextInode += 1n;
    const folder = this.root.entries.get(DEVICES);
    if (folder?.kind === "directory" && folder.isHidden) folder.entries.set(name, made);
    else if (this.#hasOrdinaryFolders) this.#devices.set(name, made);
    return made;
  }

  /** The device that a free place in the package's own folder `dev` stands for. */
  findDevice({ folder, name, isFolder }: Location): File | undefined {
    return !isFolder && folder === this.root.entries.get(DEVICES) ? this.#devices.get(name) : undefined;
  }

  /** Entries of a folder. */
  list(directory: Directory): Listing {
    if (directory.listing === undefined) {
      this.#port.charge(directory.entries.size * FuelCost.entry);
      directory.listing = list(directory);
    }
    return directory.listing;
  }

  makeFile(place: Location): File {
    const made = makeFile(this.#nextInode);
    this.#add(place, made);
    made.isWritten = true;
    return made;
  }

  makeFolder(place: Location): void {
    this.#add(place, makeDirectory(place.folder, this.#nextInode));
  }

  /** A folder that was hidden is as if it were made now. */
  show(directory: Directory): void {
    directory.isHidden = false;
    if (directory.parent !== undefined) directory.parent.listing = undefined;
  }

  remove(place: Location, node: Node): void {
    if (node.kind === "directory") {
      if (node.entries.size > 0) fail(Errno.NotEmpty);
      node.parent = undefined;
      this.#count(node, 0);
    }
    this.#take(place);
    if (node.kind === "file") this.release(node);
  }

  /** Gives a file or folder another place, where `there` gives way. */
  move(from: Location, node: Node, to: Location, there: Node | undefined): void {
    if (node === there) return;
    checkName(to.name);
    this.#requireFolder(to.folder);
    if (node.kind === "file") {
      if (there?.kind === "directory") fail(Errno.IsDirectory);
      if (to.isFolder) fail(Errno.NotDirectory);
      node.isWritten = true;
    } else {
      if (there?.kind === "file") fail(Errno.NotDirectory);
      for (let above: Directory | undefined = to.folder; above !== undefined; above = above.parent) {
        this.#port.charge(FuelCost.step);
        if (above === node) fail(Errno.Invalid);
      }
    }
    if (there !== undefined) this.remove(to, there);
    this.#take(from);
    if (node.kind === "directory") {
      node.parent = to.folder;
      node.isHidden = false;
    }
    this.#put(to, node);
  }

  /** Makes a file so long; its bytes are its own afterwards. */
  resize(file: File, length: number): void {
    const { content } = file;
    const room = FileContent.getAllocatedBytes(length);
    const more = room - (content.isUnchanged ? 0 : FileContent.getAllocatedBytes(content.length));
    this.#count(file, NODE_BYTES + room);
    if (more !== 0) this.#port.charge(FuelCost.room + Math.max(0, more));
    content.resize(length);
    file.isWritten = true;
  }

  /** Writes at a position, up to which a file that is shorter gets zeros. */
  write(file: File, position: number, parts: readonly Uint8Array[], length: number): void {
    const { content } = file;
    if (length === 0) return;
    if (content.isUnchanged || position + length > content.length) {
      this.resize(file, Math.max(content.length, position + length));
    }
    let at = position;
    for (const part of parts) {
      content.write(at, part);
      at += part.length;
    }
    file.isWritten = true;
  }

  /** A name or descriptor of the file is gone. */
  release(file: File): void {
    file.uses -= 1;
    if (file.uses === 0) this.#count(file, 0);
  }

  /**
   * What the program wrote: all but hidden files, and those in the folder for temporary ones.
   *
   * @returns Undefined if a path is too long for anybody.
   */
  written(): readonly WrittenFile[] | undefined {
    const found: WrittenFile[] = [];
    const waiting: (readonly [path: string, node: Node])[] = [["", this.root]];
    for (let next = waiting.pop(); next !== undefined; next = waiting.pop()) {
      const [path, node] = next;
      if (path.length > MAX_PATH_BYTES) return undefined;
      if (node.kind === "file") {
        if (node.isWritten) found.push({ name: path, content: node.content });
        continue;
      }
      const entries = [...node.entries].filter(([name]) => !name.startsWith("."));
      // The first by name is taken next.
      for (const [name, entry] of entries.sort(([a], [b]) => (a < b ? 1 : -1))) {
        if (node !== this.root) waiting.push([`${path}/${name}`, entry]);
        else if (name !== SCRATCH || entry.kind === "file") waiting.push([name, entry]);
      }
    }
    return found;
  }

  #add(place: Location, node: Node): void {
    checkName(place.name);
    this.#requireFolder(place.folder);
    this.#port.charge(FuelCost.node);
    this.#count(node, NODE_BYTES);
    this.#nextInode += 1n;
    this.#put(place, node);
  }

  #put({ folder, name }: Location, node: Node): void {
    folder.entries.set(name, node);
    folder.listing = undefined;
    // A program that finds it there doesn't create it, and would miss its own files when it walks the tree.
    if (this.#hasOrdinaryFolders && folder.isHidden && folder === this.root.entries.get(OUT)) this.show(folder);
  }

  #take({ folder, name }: Location): void {
    folder.entries.delete(name);
    folder.listing = undefined;
  }

  /** A folder may be removed while it is open. */
  #requireFolder(folder: Directory): void {
    if (folder !== this.root && folder.parent === undefined) fail(Errno.NoEntry);
  }

  #count(node: Node, bytes: number): void {
    const held = this.#held + bytes - node.counted;
    if (held === this.#held) return;
    if (!this.#port.hold(held) && held > this.#held) fail(Errno.NoSpace);
    this.#held = held;
    node.counted = bytes;
  }
}

/** What comes back has to have a name that every system can store. */
function checkName(name: string): void {
  if (new TextEncoder().encode(name).length > MAX_NAME_BYTES) fail(Errno.NameTooLong);
  if (INVALID_NAME.test(name)) fail(Errno.IllegalBytes);
}
