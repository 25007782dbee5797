import type { EngineInput } from "../engine.ts";
import { hasLauncher } from "../launcher-files.ts";
import { Errno, OpenFlag } from "./abi.ts";
import { fail } from "./call-failed.ts";
import { type Descriptor, type DescriptorTable, fileDescriptor } from "./descriptors.ts";
import type { FileCalls } from "./file-calls.ts";
import { type Lookup, lookUp, MAX_PATH_BYTES, type Node } from "./files.ts";
import { FuelCost, type Guest, unsigned } from "./guest.ts";
import { PathTracer } from "./path-tracer.ts";
import type { FileTree } from "./tree.ts";

/**
 * Preopened directories. libc resolves every path that starts with `data`, even a relative one, against the first.
 * Interpreters have this list in their memory snapshots, so it can't change.
 */
export const PREOPENED: readonly Uint8Array[] = ["/data", "/"].map((name) => new TextEncoder().encode(name));

const DATA = new TextEncoder().encode("data");
const DOT = 0x2e;
const SLASH = 0x2f;

/** What depends on the engine version. */
type Features = { readonly canWrite: boolean; readonly hasOwnDataPath: boolean };

/** The `path_*` calls, which resolve a path against an open directory. */
export class PathCalls {
  readonly #guest: Guest;
  readonly #descriptors: DescriptorTable;
  readonly #tree: FileTree;
  readonly #files: FileCalls;
  readonly #features: Features;
  readonly #onOpen: EngineInput["onOpen"];
  readonly #onObserve: EngineInput["onObserve"];
  readonly #tracer: PathTracer | undefined;
  /** Descriptors for device files that are opened for writing. */
  readonly #devices = new Map<Node, Descriptor>();

  constructor(
    guest: Guest,
    descriptors: DescriptorTable,
    tree: FileTree,
    files: FileCalls,
    features: Features,
    { onOpen, onTrace, onObserve, files: given }: Pick<EngineInput, "onOpen" | "onTrace" | "onObserve" | "files">,
  ) {
    this.#guest = guest;
    this.#descriptors = descriptors;
    this.#tree = tree;
    this.#files = files;
    this.#features = features;
    this.#onOpen = onOpen;
    this.#onObserve = onObserve;
    this.#tracer = onTrace && new PathTracer(guest, descriptors, onTrace, hasLauncher(given));
  }

  addDevice(name: string, write: (bytes: Uint8Array) => void): void {
    this.#devices.set(this.#tree.makeDevice(name), { kind: "output", write });
  }

  /** Lists a folder. Only this class knows its path. */
  readDirectory(fd: number, buffer: number, length: number, cookie: bigint, result: number): number {
    const errno = this.#files.readDirectory(fd, buffer, length, cookie, result);
    if (cookie === 0n) this.#tracer?.reportListing(fd);
    return errno;
  }

  rejectLink(fd: number): number {
    this.#assertWritable(fd);
    return Errno.NotPermitted;
  }

  stat(fd: number, path: number, length: number, result: number): number {
    const found = this.#lookUp(fd, path, length);
    if ("errno" in found) this.#tracer?.report("missed", fd, path, length);
    return "node" in found ? this.#files.statFile(found.node, result) : found.errno;
  }

  createDirectory(fd: number, path: number, length: number): number {
    this.#assertWritable(fd);
    const found = this.#lookUp(fd, path, length);
    if ("node" in found) {
      if (found.node.kind !== "directory" || !found.node.isHidden) return Errno.Exists;
      this.#tree.show(found.node);
    } else if (found.place === undefined) {
      this.#tracer?.reportMissingFolder(fd, path, length);
      return found.errno;
    } else this.#tree.makeFolder(found.place);

    this.#tracer?.report("created", fd, path, length);
    return Errno.Success;
  }

  remove(fd: number, path: number, length: number, kind: Node["kind"]): number {
    this.#assertWritable(fd);
    const { node, place } = this.#existing(fd, path, length);
    if (node.kind !== kind) return kind === "file" ? Errno.IsDirectory : Errno.NotDirectory;
    if (place === undefined) return Errno.Busy;
    this.#tree.remove(place, node);
    return Errno.Success;
  }

  rename(fd: number, path: number, length: number, toFd: number, toPath: number, toLength: number): number {
    this.#assertWritable(fd);
    const from = this.#existing(fd, path, length);
    const to = this.#lookUp(toFd, toPath, toLength);
    if (from.place === undefined || ("node" in to && to.place === undefined)) return Errno.Busy;
    if (to.place === undefined) {
      this.#tracer?.reportMissingFolder(toFd, toPath, toLength);
      return (to as Extract<Lookup, { errno: number }>).errno;
    }
    if (from.node.kind === "directory") this.#tracer?.report("listed", fd, path, length);
    this.#tree.move(from.place, from.node, to.place, "node" in to ? to.node : undefined);
    return Errno.Success;
  }

  readLink(fd: number, path: number, length: number): number {
    // Links aren't supported, so an existing path is never one.
    const found = this.#lookUp(fd, path, length);
    return "node" in found ? Errno.Invalid : found.errno;
  }

  open(
    fd: number,
    path: number,
    length: number,
    flags: number,
    { writes, appends }: { readonly writes: boolean; readonly appends: boolean },
    result: number,
  ): number {
    const entry = this.#lookUp(fd, path, length);
    const unlisted = "errno" in entry && entry.place !== undefined ? this.#tree.findDevice(entry.place) : undefined;
    const found: Lookup = unlisted === undefined ? entry : { node: unlisted, place: undefined };
    const view = this.#guest.view(result, 4);
    const wants = (flag: number): boolean => (unsigned(flags) & flag) !== 0;
    let node: Node;
    if ("node" in found) {
      node = found.node;
      if (wants(OpenFlag.Create) && wants(OpenFlag.Exclusive)) return Errno.Exists;
      if (wants(OpenFlag.Directory) && node.kind !== "directory") return Errno.NotDirectory;
      if (wants(OpenFlag.Truncate) || writes) {
        if (node.kind === "directory") return Errno.IsDirectory;
        if (!this.#features.canWrite) return Errno.ReadOnlyFileSystem;
      }
    } else {
      const { place, errno } = found;
      // What a file held makes no difference once it's replaced.
      const replaces = wants(OpenFlag.Create) && wants(OpenFlag.Truncate) && !wants(OpenFlag.Exclusive);
      if (!replaces) this.#tracer?.report("missed", fd, path, length);
      if (wants(OpenFlag.Create) && place === undefined) this.#tracer?.reportMissingFolder(fd, path, length);

      if (!wants(OpenFlag.Create) || place === undefined || place.isFolder) return errno;
      if (!this.#features.canWrite) return Errno.ReadOnlyFileSystem;
      if (wants(OpenFlag.Directory)) return errno;
      this.#descriptors.findFree();
      node = this.#tree.makeFile(place);
    }
    const free = this.#descriptors.findFree();
    const device = writes ? this.#devices.get(node) : undefined;
    if (device !== undefined) this.#descriptors.set(free, device);
    else if (node.kind === "directory") {
      this.#descriptors.set(free, { kind: "directory", node });
      this.#tracer?.rememberFolder(free, fd, path, length);
    } else {
      if (wants(OpenFlag.Truncate) && !this.#devices.has(node)) this.#tree.resize(node, 0);
      if (node.packageName !== undefined) this.#onOpen?.(node.packageName);
      node.uses += 1;
      this.#descriptors.set(free, fileDescriptor(node, writes, appends));
    }
    view.setUint32(0, free, true);
    return Errno.Success;
  }

  /** Fails the call if the file system is read-only. */
  #assertWritable(fd: number): void {
    this.#descriptors.getDirectory(fd);
    if (!this.#features.canWrite) fail(Errno.ReadOnlyFileSystem);
  }

  #lookUp(fd: number, path: number, length: number): Lookup {
    const found = this.#resolve(fd, path, length);
    if (this.#onObserve === undefined) return found;

    const isAlias = !this.#features.hasOwnDataPath && this.#descriptors.getDirectory(fd).preopened === PREOPENED[0];
    if (isAlias && !("node" in found && found.place !== undefined)) this.#onObserve("dataAlias");
    if ("errno" in found && found.errno === Errno.NotCapable) this.#onObserve("parentFolder");
    return found;
  }

  #resolve(fd: number, path: number, length: number): Lookup {
    const { node, preopened } = this.#descriptors.getDirectory(fd);
    const bytes = this.#guest.bytes(path, length);
    this.#guest.charge(bytes.length * FuelCost.pathByte);
    if (!this.#features.hasOwnDataPath || preopened !== PREOPENED[0]) return lookUp(node, bytes);
    if (bytes.length === 0 || bytes.length > MAX_PATH_BYTES || bytes[0] === SLASH) return lookUp(node, bytes);
    // From the root, so that `data/../x` works, and `data` itself can be a file or be renamed.
    const isItself = bytes.length === 1 && bytes[0] === DOT;
    return lookUp(this.#tree.root, isItself ? DATA : Uint8Array.of(...DATA, SLASH, ...bytes));
  }

  /** Looks up a path that must exist. The descriptor's own directory has no `place`. */
  #existing(fd: number, path: number, length: number): Extract<Lookup, { node: Node }> {
    const found = this.#lookUp(fd, path, length);
    if ("node" in found) return found;

    this.#tracer?.report("missed", fd, path, length);
    return fail(found.errno);
  }

  setTimes(fd: number, path: number, length: number): number {
    this.#assertWritable(fd);
    this.#existing(fd, path, length);
    return Errno.Success;
  }
}
