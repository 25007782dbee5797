import type { Engine } from "@quorate/core/internal";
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

/** The resources that changing the tree uses. */
export type TreePort = {
  /** Charges fuel for host work. */
  charge(fuel: number): void;
  /** Sets the total bytes held outside the program's memory. Returns false if both together would exceed the limit. */
  hold(bytes: number): boolean;
};

const DEVICES = "dev";
const OUT = "out";
/** Conventional directories that exist from the start. */
const FOLDERS = [SCRATCH, OUT, DEVICES];

/** Memory charged per file or directory, besides its content. */
const NODE_BYTES = 4_096;

/** Fuel cost of host work. The `fuel` benchmark compares it with a plain loop. */
const FuelCost = {
  node: 20_000,
  /** Per entry when a directory is sorted. */
  entry: 1_000,
  /** Per ancestor visited. */
  step: 100,
  /** Per allocation, plus one unit per byte. */
  room: 10_000,
} as const;

/** A program's in-memory file system, initialized from its package. */
export class FileTree {
  readonly root: Directory;
  readonly #port: TreePort;
  readonly #hasOrdinaryFolders: boolean;
  readonly #devices = new Map<string, File>();
  #nextInode: bigint;
  #held = 0;

  constructor(files: ReadonlyMap<string, Uint8Array>, port: TreePort, engine: Engine) {
    const { root, nextInode } = buildTree(files, isBare(engine) ? [] : FOLDERS);
    this.#hasOrdinaryFolders = hasOrdinaryFolders(engine);
    this.root = root;
    this.#nextInode = nextInode;
    this.#port = port;
  }

  /** Creates a device file, such as `/dev/null`. It isn't listed if the package has its own `dev` folder. */
  makeDevice(name: string): File {
    const made = makeFile(this.#nextInode);
    this.#nextInode += 1n;
    const folder = this.root.entries.get(DEVICES);
    if (folder?.kind === "directory" && folder.isHidden) folder.entries.set(name, made);
    else if (this.#hasOrdinaryFolders) this.#devices.set(name, made);
    return made;
  }

  /** Finds the device for an unused name in the package's own `dev` folder. */
  findDevice({ folder, name, isFolder }: Location): File | undefined {
    return !isFolder && folder === this.root.entries.get(DEVICES) ? this.#devices.get(name) : undefined;
  }

  /** Lists a directory. */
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

  /** Unhides a directory, as if it had just been created. */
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

  /** Moves a file or directory, replacing `there`. */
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

  /** Resizes a file. Afterward it owns its bytes. */
  resize(file: File, length: number): void {
    const { content } = file;
    const room = FileContent.getAllocatedBytes(length);
    const more = room - (content.isUnchanged ? 0 : FileContent.getAllocatedBytes(content.length));
    this.#count(file, NODE_BYTES + room);
    if (more !== 0) this.#port.charge(FuelCost.room + Math.max(0, more));
    content.resize(length);
    file.isWritten = true;
  }

  /** Writes at a position, filling any gap with zeros. */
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

  /** Drops one reference to the file. */
  release(file: File): void {
    file.uses -= 1;
    if (file.uses === 0) this.#count(file, 0);
  }

  /** Lists the written files, except hidden and temporary ones. Returns undefined if a path is too long. */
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
      // Keep name order when popping.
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
    // A program that finds the directory won't create it, and would miss its own files when walking the tree.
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

/** Returned files need names that every system can store. */
function checkName(name: string): void {
  if (new TextEncoder().encode(name).length > MAX_NAME_BYTES) fail(Errno.NameTooLong);
  if (INVALID_NAME.test(name)) fail(Errno.IllegalBytes);
}
