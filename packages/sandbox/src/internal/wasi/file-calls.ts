import { DescriptorFlag, Errno, FileType, Right } from "./abi.ts";
import { CLOCK_START_NS, SECOND_NS } from "./clock.ts";
import type { Descriptor, DescriptorTable } from "./descriptors.ts";
import type { File, Node } from "./files.ts";
import { FuelCost, type Guest, unsigned } from "./guest.ts";
import type { FileTree } from "./tree.ts";

const FILE_RIGHTS = Right.FdRead | Right.FdSeek | Right.FdTell | Right.FdAdvise | Right.FdFilestatGet;

const WRITING_RIGHTS =
  Right.FdWrite |
  Right.FdDatasync |
  Right.FdSync |
  Right.FdAllocate |
  Right.FdFdstatSetFlags |
  Right.FdFilestatSetSize |
  Right.FdFilestatSetTimes;

const OUTPUT_RIGHTS = Right.FdWrite | Right.FdFilestatGet | Right.PollFdReadwrite;
const DIRECTORY_RIGHTS =
  Right.PathOpen | Right.FdReaddir | Right.PathFilestatGet | Right.PathReadlink | Right.FdFilestatGet;

const CHANGING_RIGHTS =
  Right.PathCreateDirectory |
  Right.PathCreateFile |
  Right.PathRenameSource |
  Right.PathRenameTarget |
  Right.PathFilestatSetSize |
  Right.PathFilestatSetTimes |
  Right.PathRemoveDirectory |
  Right.PathUnlinkFile;

/**
 * Rights that files inherit from a directory. It includes writing even on read-only engines: libc only requests rights
 * listed here, and would otherwise silently open the file for reading.
 */
const INHERITED_RIGHTS = DIRECTORY_RIGHTS | FILE_RIGHTS | Right.FdWrite;

/** The `fd_*` calls, which work on open descriptors. */
export class FileCalls {
  readonly #guest: Guest;
  readonly #descriptors: DescriptorTable;
  readonly #tree: FileTree;
  readonly #canWrite: boolean;
  readonly #timeStep: bigint;

  constructor(guest: Guest, descriptors: DescriptorTable, tree: FileTree, canWrite: boolean, timeStep = 0) {
    this.#guest = guest;
    this.#descriptors = descriptors;
    this.#tree = tree;
    this.#canWrite = canWrite;
    this.#timeStep = BigInt(timeStep) * SECOND_NS;
  }

  statDescriptor(fd: number, result: number): number {
    const descriptor = this.#descriptors.get(fd);
    const view = this.#guest.view(result, 24);
    const [type, rights, inheriting] = this.#getRights(descriptor);
    view.setBigUint64(0, 0n, true);
    view.setUint8(0, type);
    if (descriptor.kind === "file" && descriptor.appends) view.setUint16(2, DescriptorFlag.Append, true);
    view.setBigUint64(8, rights, true);
    view.setBigUint64(16, inheriting, true);
    return Errno.Success;
  }

  #getRights(descriptor: Descriptor): readonly [type: number, rights: bigint, inheriting: bigint] {
    if (descriptor.kind === "file")
      return [FileType.RegularFile, descriptor.canWrite ? FILE_RIGHTS | WRITING_RIGHTS : FILE_RIGHTS, 0n];
    if (descriptor.kind !== "directory") return [FileType.Unknown, OUTPUT_RIGHTS, 0n];

    const changing = this.#canWrite ? CHANGING_RIGHTS : 0n;
    const inheriting = INHERITED_RIGHTS | (this.#canWrite ? WRITING_RIGHTS | changing : 0n);
    return [FileType.Directory, DIRECTORY_RIGHTS | changing, inheriting];
  }

  statFile(target: Descriptor | Node, result: number): number {
    const view = this.#guest.view(result, 64);
    new Uint8Array(view.buffer, view.byteOffset, 64).fill(0);
    const node = "node" in target ? target.node : target;
    if (node.kind === "output") {
      view.setUint8(16, FileType.Unknown);
      view.setBigUint64(24, 1n, true);
      return Errno.Success;
    }
    view.setBigUint64(8, node.inode, true);
    view.setUint8(16, node.kind === "directory" ? FileType.Directory : FileType.RegularFile);
    view.setBigUint64(24, 1n, true);
    view.setBigUint64(32, node.kind === "file" ? BigInt(node.content.length) : 0n, true);
    for (const offset of [40, 48, 56]) view.setBigUint64(offset, CLOCK_START_NS + node.inode * this.#timeStep, true);
    return Errno.Success;
  }

  read(fd: number, pointer: number, count: number, result: number): number {
    const file = this.#descriptors.getFile(fd);
    const vectors = this.#guest.vectors(pointer, count);
    const view = this.#guest.view(result, 4);
    const length = this.#fill(vectors, file.node, file.position);
    file.position += BigInt(length);
    view.setUint32(0, length, true);
    return Errno.Success;
  }

  readAt(fd: number, pointer: number, count: number, offset: bigint, result: number): number {
    const file = this.#descriptors.getFile(fd);
    const vectors = this.#guest.vectors(pointer, count);
    const view = this.#guest.view(result, 4);
    view.setUint32(0, this.#fill(vectors, file.node, offset), true);
    return Errno.Success;
  }

  write(fd: number, pointer: number, count: number, result: number): number {
    const descriptor = this.#descriptors.get(fd);
    if (descriptor.kind === "output") {
      return this.#writeVectors(pointer, count, result, (vectors) => {
        for (const vector of vectors) {
          this.#guest.chargeCopy(vector.length);
          descriptor.write(vector);
        }
      });
    }
    const file = this.#descriptors.getWritable(fd);
    return this.#writeVectors(pointer, count, result, (vectors, length) => {
      const start = file.appends ? BigInt(file.node.content.length) : file.position;
      this.#guest.chargeCopy(length);
      this.#tree.write(file.node, Number(start), vectors, length);
      file.position = start + BigInt(length);
    });
  }

  allocate(fd: number, offset: bigint, length: bigint): number {
    const { node } = this.#descriptors.getWritable(fd);
    if (length === 0n) return Errno.Invalid;
    const end = Number(offset + length);
    if (end > node.content.length) this.#tree.resize(node, end);
    return Errno.Success;
  }

  setFlags(fd: number, flags: number): number {
    const descriptor = this.#descriptors.get(fd);
    if (descriptor.kind !== "file" || !descriptor.canWrite) return flags === 0 ? Errno.Success : Errno.NotSupported;
    if ((unsigned(flags) & ~DescriptorFlag.Append) !== 0) return Errno.NotSupported;
    descriptor.appends = unsigned(flags) === DescriptorFlag.Append;
    return Errno.Success;
  }

  seek(fd: number, offset: bigint, whence: number, result: number): number {
    const descriptor = this.#descriptors.get(fd);
    if (descriptor.kind === "output") return Errno.IllegalSeek;
    if (descriptor.kind === "directory") return Errno.IsDirectory;
    const view = this.#guest.view(result, 8);
    const bases = [0n, descriptor.position, BigInt(descriptor.node.content.length)];
    const base = bases[unsigned(whence)];
    if (base === undefined) return Errno.Invalid;
    const position = base + offset;
    if (position < 0n) return Errno.Invalid;
    if (position >= 2n ** 63n) return Errno.Overflow;
    descriptor.position = position;
    view.setBigUint64(0, position, true);
    return Errno.Success;
  }

  statPreopen(fd: number, result: number): number {
    const descriptor = this.#descriptors.get(fd);
    if (descriptor.kind !== "directory" || descriptor.preopened === undefined) return Errno.BadFileDescriptor;
    const view = this.#guest.view(result, 8);
    view.setUint32(0, 0, true);
    view.setUint32(4, descriptor.preopened.length, true);
    return Errno.Success;
  }

  readPreopenName(fd: number, buffer: number, length: number): number {
    const descriptor = this.#descriptors.get(fd);
    if (descriptor.kind !== "directory" || descriptor.preopened === undefined) return Errno.BadFileDescriptor;
    if (unsigned(length) < descriptor.preopened.length) return Errno.NameTooLong;
    this.#guest.bytes(buffer, descriptor.preopened.length).set(descriptor.preopened);
    return Errno.Success;
  }

  /** Lists entries by name, with `.` and `..` first. The cookie is the index of the next entry. */
  readDirectory(fd: number, buffer: number, length: number, cookie: bigint, result: number): number {
    const directory = this.#descriptors.getDirectory(fd);
    const target = this.#guest.bytes(buffer, length);
    const view = this.#guest.view(result, 4);
    if (cookie === 0n) directory.listing = this.#tree.list(directory.node);
    const listing = directory.listing ?? this.#tree.list(directory.node);
    let used = 0;
    for (let index = cookie < BigInt(listing.length) ? Number(cookie) : listing.length; ; index += 1) {
      const entry = listing[index];
      if (entry === undefined || used === target.length) break;
      this.#guest.charge(FuelCost.entry);
      const { name } = entry;
      const record = new Uint8Array(24 + name.length);
      const fields = new DataView(record.buffer);
      fields.setBigUint64(0, BigInt(index + 1), true);
      fields.setBigUint64(8, entry.node.inode, true);
      fields.setUint32(16, name.length, true);
      fields.setUint8(20, entry.node.kind === "directory" ? FileType.Directory : FileType.RegularFile);
      record.set(name, 24);
      // A record that doesn't fit is truncated. The full buffer tells the program to retry with a larger one.
      const part = record.subarray(0, target.length - used);
      target.set(part, used);
      used += part.length;
    }
    view.setUint32(0, used, true);
    return Errno.Success;
  }

  /** Copies from the file into the buffers; returns the count. */
  #fill(vectors: readonly Uint8Array[], { content }: File, position: bigint): number {
    if (position >= BigInt(content.length)) return 0;
    let count = 0;
    for (const vector of vectors) count += content.read(Number(position) + count, vector);
    this.#guest.chargeCopy(count);
    return count;
  }

  /** Passes the I/O vectors to `write`, and stores the byte count for the program. */
  #writeVectors(
    pointer: number,
    count: number,
    result: number,
    write: (vectors: readonly Uint8Array[], length: number) => void,
  ): number {
    const vectors = this.#guest.vectors(pointer, count);
    const view = this.#guest.view(result, 4);
    const length = vectors.reduce((sum, vector) => sum + vector.length, 0);
    // The count returned has 32 bits; overlapping buffers could add up to more.
    if (length > 0xffff_ffff) return Errno.Invalid;
    write(vectors, length);
    view.setUint32(0, length, true);
    return Errno.Success;
  }

  writeAt(fd: number, vectors: number, count: number, offset: bigint, result: number): number {
    if (this.#descriptors.get(fd).kind === "output") return Errno.IllegalSeek;
    const { node } = this.#descriptors.getWritable(fd);
    return this.#writeVectors(vectors, count, result, (parts, length) => {
      this.#guest.chargeCopy(length);
      this.#tree.write(node, Number(BigInt.asUintN(64, offset)), parts, length);
    });
  }

  setSize(fd: number, size: bigint): number {
    this.#tree.resize(this.#descriptors.getWritable(fd).node, Number(BigInt.asUintN(64, size)));
    return Errno.Success;
  }
}
