import { DIAGNOSTICS_BYTES, type EngineInput } from "../engine.ts";
import { hasOwnDataPath, isBare, isEarlier } from "../engines.ts";
import { OutputBuffer, TailBuffer } from "../output.ts";
import { DeterministicRandom } from "../random.ts";
import type { WrittenFile } from "../result.ts";
import { ProgramExit, RunEnded } from "../stops.ts";
import { DescriptorFlag, Errno, FileType, OpenFlag, Right, signatures } from "./abi.ts";
import { CallFailed, fail } from "./call-failed.ts";
import {
  type Directory,
  type File,
  type Listing,
  type Lookup,
  lookUp,
  MAX_PATH_BYTES,
  makeFile,
  type Node,
} from "./files.ts";
import { FileTree, type TreePort } from "./tree.ts";

/** What the host needs from the running instance. */
export type HostPort = TreePort & {
  /** The program's memory. The buffer is replaced whenever memory grows. */
  memory(): ArrayBuffer;
};

/** A host function as the program imports it. */
type HostFunction = (...args: never[]) => number;

/** The virtual clock starts at 2000-01-01T00:00:00Z. */
const CLOCK_START_NS = 946_684_800_000_000_000n;
/** Each read advances the clock, so that busy-waiting programs make progress. */
const CLOCK_STEP_NS = 1_000n;
const CLOCKS = 4;

/**
 * Preopened directories. libc resolves every path that starts with `data`, even a relative one, against the first.
 * Interpreters have this list in their memory snapshots, so it can't change.
 */
const PREOPENED = ["/data", "/"].map((name) => new TextEncoder().encode(name));
const DATA = new TextEncoder().encode("data");
const DOT = 0x2e;
const SLASH = 0x2f;
const FIRST_FREE_DESCRIPTOR = 3;
const MAX_DESCRIPTORS = 1_024;
const MAX_IO_VECTORS = 1_024;
const MAX_SUBSCRIPTIONS = 1_024;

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

/**
 * Fuel cost of host calls. Copying also costs one unit per 8 bytes, like bulk memory instructions. The `fuel` benchmark
 * compares each call's time with a plain loop that uses the same fuel.
 */
const Price = {
  call: 2_000,
  /** Per I/O vector, argument or environment variable. */
  item: 200,
  /** Per directory entry. */
  entry: 1_000,
  /** Per path byte, since each may be a separate segment. */
  pathByte: 32,
  subscription: 1_000,
  randomByte: 16,
} as const;

type FileDescriptor = {
  readonly kind: "file";
  readonly node: File;
  /** Byte position; any non-negative 64-bit integer. */
  position: bigint;
  readonly canWrite: boolean;
  /** Each write goes to the end. */
  appends: boolean;
};
type Descriptor =
  | FileDescriptor
  | {
      readonly kind: "directory";
      readonly node: Directory;
      /** The name of a preopened directory. */
      readonly preopened?: Uint8Array;
      /** A snapshot of the entries, since the program may remove some while it reads them. */
      listing?: Listing;
    }
  | { readonly kind: "output"; readonly write: (bytes: Uint8Array) => void };

function fileDescriptor(node: File, canWrite: boolean, appends: boolean): FileDescriptor {
  return { kind: "file", node, position: 0n, canWrite, appends };
}

/** Pointers and sizes arrive as signed 32-bit integers. */
function unsigned(value: number): number {
  return value >>> 0;
}

/**
 * An in-memory implementation of WASI preview 1 for one program. The program can read stdin and its files, and write
 * files within its memory limit. Stdout is collected up to a limit, and stderr is kept for diagnostics. The clock and
 * random bytes depend only on the package and earlier calls. The real file system, clock and network are unreachable.
 */
export class WasiHost {
  readonly output: OutputBuffer;
  readonly diagnostics: TailBuffer = new TailBuffer(DIAGNOSTICS_BYTES);
  readonly #args: readonly Uint8Array[];
  readonly #environment: readonly Uint8Array[];
  readonly #random: DeterministicRandom;
  readonly #descriptors = new Map<number, Descriptor>();
  /** Descriptors for device files that are opened for writing. */
  readonly #devices = new Map<Node, Descriptor>();
  #noneFreeBelow = FIRST_FREE_DESCRIPTOR;
  #now = CLOCK_START_NS;
  #port: HostPort | undefined;
  readonly #isEarlier: boolean;
  readonly #canWrite: boolean;
  readonly #hasOwnDataPath: boolean;
  readonly #tree: FileTree;
  /** An internal host error. If set, the run ends in a report, however the program reacted. */
  failure: unknown;

  constructor({ manifest, files }: EngineInput, seed: Uint8Array) {
    this.#isEarlier = isEarlier(manifest.engine);
    this.#canWrite = !isBare(manifest.engine);
    const encoder = new TextEncoder();
    const terminated = (text: string): Uint8Array => encoder.encode(`${text}\0`);
    this.#args = [manifest.program, ...manifest.args].map(terminated);
    this.#environment = Object.entries(manifest.env)
      .sort(([a], [b]) => (a < b ? -1 : 1))
      .map(([name, value]) => terminated(`${name}=${value}`));
    this.#random = new DeterministicRandom(seed);
    this.output = new OutputBuffer(manifest.limits.outputBytes);
    const data = new Map(files);
    data.delete(manifest.program);
    this.#hasOwnDataPath = hasOwnDataPath(manifest.engine, data.keys());
    const port: TreePort = {
      charge: (fuel) => this.#charge(fuel),
      hold: (bytes) => this.#port?.hold(bytes) === true,
    };
    this.#tree = new FileTree(data, port, manifest.engine);
    const { root } = this.#tree;
    const input = manifest.stdin === undefined ? new Uint8Array(0) : (files.get(manifest.stdin) as Uint8Array);
    this.#descriptors.set(0, fileDescriptor(makeFile(0n, input), false, false));
    const streams = {
      null: () => {},
      stdout: (bytes: Uint8Array) => this.output.write(bytes),
      stderr: (bytes: Uint8Array) => this.diagnostics.write(bytes),
    };
    this.#descriptors.set(1, { kind: "output", write: streams.stdout });
    this.#descriptors.set(2, { kind: "output", write: streams.stderr });
    for (const [name, write] of Object.entries(streams)) {
      this.#devices.set(this.#tree.makeDevice(name), { kind: "output", write });
    }
    const dataNode = this.#hasOwnDataPath ? root.entries.get("data") : undefined;
    for (const [index, preopened] of PREOPENED.entries()) {
      const node = index === 0 && dataNode?.kind === "directory" ? dataNode : root;
      this.#descriptors.set(FIRST_FREE_DESCRIPTOR + index, { kind: "directory", node, preopened });
    }
  }

  /** Attaches the instance. No call works before that. */
  connect(port: HostPort): void {
    this.#port = port;
  }

  /** The files to return with the output, or undefined if a path is too long. */
  written(): readonly WrittenFile[] | undefined {
    return this.#canWrite ? this.#tree.written() : [];
  }

  /** All preview 1 functions. Unsupported ones return an error number. */
  imports(): Record<string, (...args: never[]) => number | undefined> {
    const socket = (fd: number): number => this.#require(fd, Errno.NotSocket);
    const served: Record<string, HostFunction> = {
      args_get: (pointers: number, buffer: number) => this.#writeStrings(this.#args, pointers, buffer),
      args_sizes_get: (count: number, size: number) => this.#writeSizes(this.#args, count, size),
      environ_get: (pointers: number, buffer: number) => this.#writeStrings(this.#environment, pointers, buffer),
      environ_sizes_get: (count: number, size: number) => this.#writeSizes(this.#environment, count, size),
      clock_res_get: (clock: number, result: number) => this.#clockResolution(clock, result),
      clock_time_get: (clock: number, _precision: bigint, result: number) => this.#clockTime(clock, result),
      fd_advise: (fd: number) => this.#require(fd, Errno.Success, "file"),
      fd_allocate: (fd: number, offset: bigint, length: bigint) =>
        this.#allocate(fd, BigInt.asUintN(64, offset), BigInt.asUintN(64, length)),
      fd_close: (fd: number) => this.#close(fd),
      fd_datasync: (fd: number) => this.#require(fd, Errno.Success),
      fd_fdstat_get: (fd: number, result: number) => this.#descriptorStatus(fd, result),
      fd_fdstat_set_flags: (fd: number, flags: number) => this.#setFlags(fd, flags),
      fd_fdstat_set_rights: (fd: number) => this.#require(fd, Errno.NotCapable),
      fd_filestat_get: (fd: number, result: number) => this.#fileStatus(this.#descriptor(fd), result),
      fd_filestat_set_size: (fd: number, size: bigint) => {
        this.#tree.resize(this.#writable(fd).node, Number(BigInt.asUintN(64, size)));
        return Errno.Success;
      },
      // Timestamps are constant. Setting them is a no-op, so that programs that copy them keep working.
      fd_filestat_set_times: (fd: number) => this.#require(fd, this.#canWrite ? Errno.Success : Errno.NotCapable),
      fd_pread: (fd: number, vectors: number, count: number, offset: bigint, result: number) =>
        this.#readAt(fd, vectors, count, BigInt.asUintN(64, offset), result),
      fd_prestat_get: (fd: number, result: number) => this.#preopen(fd, result),
      fd_prestat_dir_name: (fd: number, buffer: number, length: number) => this.#preopenName(fd, buffer, length),
      fd_pwrite: (fd: number, vectors: number, count: number, offset: bigint, result: number) => {
        if (this.#descriptor(fd).kind === "output") return Errno.IllegalSeek;
        const { node } = this.#writable(fd);
        return this.#writeVectors(vectors, count, result, (parts, length) => {
          this.#chargeCopy(length);
          this.#tree.write(node, Number(BigInt.asUintN(64, offset)), parts, length);
        });
      },
      fd_read: (fd: number, vectors: number, count: number, result: number) => this.#read(fd, vectors, count, result),
      fd_readdir: (fd: number, buffer: number, length: number, cookie: bigint, result: number) =>
        this.#readDirectory(fd, buffer, length, BigInt.asUintN(64, cookie), result),
      fd_renumber: (from: number, to: number) => this.#renumber(from, to),
      fd_seek: (fd: number, offset: bigint, whence: number, result: number) => this.#seek(fd, offset, whence, result),
      fd_sync: (fd: number) => this.#require(fd, Errno.Success),
      fd_tell: (fd: number, result: number) => this.#seek(fd, 0n, 1, result),
      fd_write: (fd: number, vectors: number, count: number, result: number) => this.#write(fd, vectors, count, result),
      path_create_directory: (fd: number, path: number, length: number) => this.#createDirectory(fd, path, length),
      path_filestat_get: (fd: number, _flags: number, path: number, length: number, result: number) =>
        this.#fileStatusAt(fd, path, length, result),
      path_filestat_set_times: (fd: number, _flags: number, path: number, length: number) => {
        this.#refuseReadOnly(fd);
        this.#existing(fd, path, length);
        return Errno.Success;
      },
      path_link: (fd: number) => this.#refuseLink(fd),
      path_open: (
        fd: number,
        _lookup: number,
        path: number,
        length: number,
        flags: number,
        rights: bigint,
        _inheriting: bigint,
        descriptorFlags: number,
        result: number,
      ) => {
        const appends = (unsigned(descriptorFlags) & DescriptorFlag.Append) !== 0;
        const writes = appends || (BigInt.asUintN(64, rights) & Right.FdWrite) !== 0n;
        return this.#open(fd, path, length, flags, { writes, appends }, result);
      },
      path_readlink: (fd: number, path: number, length: number) => this.#readLink(fd, path, length),
      path_remove_directory: (fd: number, path: number, length: number) => this.#remove(fd, path, length, "directory"),
      path_rename: (fd: number, path: number, length: number, toFd: number, toPath: number, toLength: number) =>
        this.#rename(fd, path, length, toFd, toPath, toLength),
      path_symlink: (_target: number, _length: number, fd: number) => this.#refuseLink(fd),
      path_unlink_file: (fd: number, path: number, length: number) => this.#remove(fd, path, length, "file"),
      poll_oneoff: (subscriptions: number, events: number, count: number, result: number) =>
        this.#poll(subscriptions, events, count, result),
      random_get: (buffer: number, length: number) => this.#fillRandom(buffer, length),
      sched_yield: () => Errno.Success,
      ...(this.#isEarlier ? {} : { sock_accept: socket, sock_recv: socket, sock_send: socket, sock_shutdown: socket }),
    };
    const imports: Record<string, (...args: never[]) => number | undefined> = {};
    for (const name of Object.keys(signatures)) {
      const serve = served[name] ?? (() => Errno.NotSupported);
      imports[name] = (...args: never[]) => {
        try {
          this.#charge(Price.call);
          return serve(...args);
        } catch (error) {
          if (error instanceof CallFailed) return error.errno;
          if (!(error instanceof RunEnded)) this.failure ??= error;
          throw error;
        }
      };
    }
    imports.proc_exit = (exitCode: number) => {
      throw new ProgramExit(unsigned(exitCode));
    };
    return imports;
  }

  #charge(fuel: number): void {
    this.#port?.charge(fuel);
  }

  #chargeCopy(bytes: number): void {
    this.#port?.charge(Math.ceil(bytes / 8));
  }

  /** A bounds-checked slice of the program's memory. */
  #bytes(pointer: number, length: number): Uint8Array {
    const memory = this.#port?.memory();
    const start = unsigned(pointer);
    const count = unsigned(length);
    if (memory === undefined || start + count > memory.byteLength) fail(Errno.Fault);
    return new Uint8Array(memory, start, count);
  }

  #view(pointer: number, length: number): DataView {
    const bytes = this.#bytes(pointer, length);
    return new DataView(bytes.buffer, bytes.byteOffset, bytes.byteLength);
  }

  #descriptor(fd: number): Descriptor {
    const descriptor = this.#descriptors.get(unsigned(fd));
    if (descriptor === undefined) fail(Errno.BadFileDescriptor);
    return descriptor;
  }

  #file(fd: number): FileDescriptor {
    const descriptor = this.#descriptor(fd);
    if (descriptor.kind === "directory") fail(Errno.IsDirectory);
    if (descriptor.kind === "output") fail(Errno.NotCapable);
    return descriptor;
  }

  #directory(fd: number): Extract<Descriptor, { kind: "directory" }> {
    const descriptor = this.#descriptor(fd);
    if (descriptor.kind !== "directory") fail(Errno.NotDirectory);
    return descriptor;
  }

  #require(fd: number, errno: number, kind?: Descriptor["kind"]): number {
    const descriptor = this.#descriptor(fd);
    return kind === undefined || descriptor.kind === kind ? errno : Errno.NotCapable;
  }

  #writable(fd: number): FileDescriptor {
    const descriptor = this.#descriptor(fd);
    if (descriptor.kind !== "file" || !descriptor.canWrite) fail(Errno.NotCapable);
    return descriptor;
  }

  /** Fails the call if the file system is read-only. */
  #refuseReadOnly(fd: number): void {
    this.#directory(fd);
    if (!this.#canWrite) fail(Errno.ReadOnlyFileSystem);
  }

  #refuseLink(fd: number): number {
    this.#refuseReadOnly(fd);
    return Errno.NotPermitted;
  }

  #writeSizes(strings: readonly Uint8Array[], count: number, size: number): number {
    this.#charge(strings.length * Price.item);
    this.#view(count, 4).setUint32(0, strings.length, true);
    const total = strings.reduce((sum, bytes) => sum + bytes.length, 0);
    this.#view(size, 4).setUint32(0, total, true);
    return Errno.Success;
  }

  #writeStrings(strings: readonly Uint8Array[], pointers: number, buffer: number): number {
    const total = strings.reduce((sum, bytes) => sum + bytes.length, 0);
    this.#charge(strings.length * Price.item);
    this.#chargeCopy(total);
    const target = this.#bytes(buffer, total);
    const view = this.#view(pointers, strings.length * 4);
    let offset = 0;
    for (const [index, bytes] of strings.entries()) {
      target.set(bytes, offset);
      view.setUint32(index * 4, unsigned(buffer) + offset, true);
      offset += bytes.length;
    }
    return Errno.Success;
  }

  #clockResolution(clock: number, result: number): number {
    if (unsigned(clock) >= CLOCKS) return Errno.Invalid;
    this.#view(result, 8).setBigUint64(0, CLOCK_STEP_NS, true);
    return Errno.Success;
  }

  #clockTime(clock: number, result: number): number {
    if (unsigned(clock) >= CLOCKS) return Errno.Invalid;
    this.#now += CLOCK_STEP_NS;
    const time = unsigned(clock) === 0 ? this.#now : this.#now - CLOCK_START_NS;
    this.#view(result, 8).setBigUint64(0, time, true);
    return Errno.Success;
  }

  #close(fd: number): number {
    this.#closed(this.#descriptor(fd));
    this.#forget(unsigned(fd));
    return Errno.Success;
  }

  #renumber(from: number, to: number): number {
    const descriptor = this.#descriptor(from);
    this.#descriptor(to);
    if (unsigned(from) === unsigned(to)) return Errno.Success;
    this.#closed(this.#descriptors.get(unsigned(to)));
    this.#descriptors.set(unsigned(to), descriptor);
    this.#forget(unsigned(from));
    return Errno.Success;
  }

  /** Returns the lowest unused descriptor number. */
  #freeDescriptor(): number {
    while (this.#descriptors.has(this.#noneFreeBelow)) this.#noneFreeBelow += 1;
    return this.#noneFreeBelow < MAX_DESCRIPTORS ? this.#noneFreeBelow : fail(Errno.TooManyFiles);
  }

  #closed(descriptor: Descriptor | undefined): void {
    if (descriptor?.kind === "file") this.#tree.release(descriptor.node);
  }

  #forget(fd: number): void {
    this.#descriptors.delete(fd);
    if (fd >= FIRST_FREE_DESCRIPTOR) this.#noneFreeBelow = Math.min(this.#noneFreeBelow, fd);
  }

  #descriptorStatus(fd: number, result: number): number {
    const descriptor = this.#descriptor(fd);
    const view = this.#view(result, 24);
    const changing = this.#canWrite ? CHANGING_RIGHTS : 0n;
    const [type, rights, inheriting] =
      descriptor.kind === "directory"
        ? [
            FileType.Directory,
            DIRECTORY_RIGHTS | changing,
            INHERITED_RIGHTS | (this.#canWrite ? WRITING_RIGHTS | changing : 0n),
          ]
        : descriptor.kind === "file"
          ? [FileType.RegularFile, descriptor.canWrite ? FILE_RIGHTS | WRITING_RIGHTS : FILE_RIGHTS, 0n]
          : [FileType.Unknown, OUTPUT_RIGHTS, 0n];
    view.setBigUint64(0, 0n, true);
    view.setUint8(0, type);
    if (descriptor.kind === "file" && descriptor.appends) view.setUint16(2, DescriptorFlag.Append, true);
    view.setBigUint64(8, rights, true);
    view.setBigUint64(16, inheriting, true);
    return Errno.Success;
  }

  #fileStatus(target: Descriptor | Node, result: number): number {
    const view = this.#view(result, 64);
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
    for (const offset of [40, 48, 56]) view.setBigUint64(offset, CLOCK_START_NS, true);
    return Errno.Success;
  }

  /** Reads an I/O vector list. All buffers are validated before any is used. */
  #vectors(pointer: number, count: number): Uint8Array[] {
    const length = unsigned(count);
    if (length > MAX_IO_VECTORS) fail(Errno.Invalid);
    this.#charge(length * Price.item);
    const view = this.#view(pointer, length * 8);
    const vectors: Uint8Array[] = [];
    for (let index = 0; index < length; index += 1) {
      vectors.push(this.#bytes(view.getUint32(index * 8, true), view.getUint32(index * 8 + 4, true)));
    }
    return vectors;
  }

  /** Copies from the file into the buffers; returns the count. */
  #fill(vectors: readonly Uint8Array[], { content }: File, position: bigint): number {
    if (position >= BigInt(content.length)) return 0;
    let count = 0;
    for (const vector of vectors) count += content.read(Number(position) + count, vector);
    this.#chargeCopy(count);
    return count;
  }

  #read(fd: number, pointer: number, count: number, result: number): number {
    const file = this.#file(fd);
    const vectors = this.#vectors(pointer, count);
    const view = this.#view(result, 4);
    const length = this.#fill(vectors, file.node, file.position);
    file.position += BigInt(length);
    view.setUint32(0, length, true);
    return Errno.Success;
  }

  #readAt(fd: number, pointer: number, count: number, offset: bigint, result: number): number {
    const file = this.#file(fd);
    const vectors = this.#vectors(pointer, count);
    const view = this.#view(result, 4);
    view.setUint32(0, this.#fill(vectors, file.node, offset), true);
    return Errno.Success;
  }

  #write(fd: number, pointer: number, count: number, result: number): number {
    const descriptor = this.#descriptor(fd);
    if (descriptor.kind === "output") {
      return this.#writeVectors(pointer, count, result, (vectors) => {
        for (const vector of vectors) {
          this.#chargeCopy(vector.length);
          descriptor.write(vector);
        }
      });
    }
    const file = this.#writable(fd);
    return this.#writeVectors(pointer, count, result, (vectors, length) => {
      const start = file.appends ? BigInt(file.node.content.length) : file.position;
      this.#chargeCopy(length);
      this.#tree.write(file.node, Number(start), vectors, length);
      file.position = start + BigInt(length);
    });
  }

  /** Passes the I/O vectors to `write`, and stores the byte count for the program. */
  #writeVectors(
    pointer: number,
    count: number,
    result: number,
    write: (vectors: readonly Uint8Array[], length: number) => void,
  ): number {
    const vectors = this.#vectors(pointer, count);
    const view = this.#view(result, 4);
    const length = vectors.reduce((sum, vector) => sum + vector.length, 0);
    // The count returned has 32 bits; overlapping buffers could add up to more.
    if (length > 0xffff_ffff) return Errno.Invalid;
    write(vectors, length);
    view.setUint32(0, length, true);
    return Errno.Success;
  }

  #allocate(fd: number, offset: bigint, length: bigint): number {
    const { node } = this.#writable(fd);
    if (length === 0n) return Errno.Invalid;
    const end = Number(offset + length);
    if (end > node.content.length) this.#tree.resize(node, end);
    return Errno.Success;
  }

  #setFlags(fd: number, flags: number): number {
    const descriptor = this.#descriptor(fd);
    if (descriptor.kind !== "file" || !descriptor.canWrite) return flags === 0 ? Errno.Success : Errno.NotSupported;
    if ((unsigned(flags) & ~DescriptorFlag.Append) !== 0) return Errno.NotSupported;
    descriptor.appends = unsigned(flags) === DescriptorFlag.Append;
    return Errno.Success;
  }

  #seek(fd: number, offset: bigint, whence: number, result: number): number {
    const descriptor = this.#descriptor(fd);
    if (descriptor.kind === "output") return Errno.IllegalSeek;
    if (descriptor.kind === "directory") return Errno.IsDirectory;
    const view = this.#view(result, 8);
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

  #preopen(fd: number, result: number): number {
    const descriptor = this.#descriptor(fd);
    if (descriptor.kind !== "directory" || descriptor.preopened === undefined) return Errno.BadFileDescriptor;
    const view = this.#view(result, 8);
    view.setUint32(0, 0, true);
    view.setUint32(4, descriptor.preopened.length, true);
    return Errno.Success;
  }

  #preopenName(fd: number, buffer: number, length: number): number {
    const descriptor = this.#descriptor(fd);
    if (descriptor.kind !== "directory" || descriptor.preopened === undefined) return Errno.BadFileDescriptor;
    if (unsigned(length) < descriptor.preopened.length) return Errno.NameTooLong;
    this.#bytes(buffer, descriptor.preopened.length).set(descriptor.preopened);
    return Errno.Success;
  }

  /** Lists entries by name, with `.` and `..` first. The cookie is the index of the next entry. */
  #readDirectory(fd: number, buffer: number, length: number, cookie: bigint, result: number): number {
    const directory = this.#directory(fd);
    const target = this.#bytes(buffer, length);
    const view = this.#view(result, 4);
    if (cookie === 0n) directory.listing = this.#tree.listingOf(directory.node);
    const listing = directory.listing ?? this.#tree.listingOf(directory.node);
    let used = 0;
    for (let index = cookie < BigInt(listing.length) ? Number(cookie) : listing.length; ; index += 1) {
      const entry = listing[index];
      if (entry === undefined || used === target.length) break;
      this.#charge(Price.entry);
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

  #lookUp(fd: number, path: number, length: number): Lookup {
    const { node, preopened } = this.#directory(fd);
    const bytes = this.#bytes(path, length);
    this.#charge(bytes.length * Price.pathByte);
    if (!this.#hasOwnDataPath || preopened !== PREOPENED[0]) return lookUp(node, bytes);
    if (bytes.length === 0 || bytes.length > MAX_PATH_BYTES || bytes[0] === SLASH) return lookUp(node, bytes);
    // From the root, so that `data/../x` works, and `data` itself can be a file or be renamed.
    const isItself = bytes.length === 1 && bytes[0] === DOT;
    return lookUp(this.#tree.root, isItself ? DATA : Uint8Array.of(...DATA, SLASH, ...bytes));
  }

  #fileStatusAt(fd: number, path: number, length: number, result: number): number {
    const found = this.#lookUp(fd, path, length);
    return "node" in found ? this.#fileStatus(found.node, result) : found.errno;
  }

  /** Looks up a path that must exist. The descriptor's own directory has no `place`. */
  #existing(fd: number, path: number, length: number): Extract<Lookup, { node: Node }> {
    const found = this.#lookUp(fd, path, length);
    return "node" in found ? found : fail(found.errno);
  }

  #createDirectory(fd: number, path: number, length: number): number {
    this.#refuseReadOnly(fd);
    const found = this.#lookUp(fd, path, length);
    if ("node" in found) {
      if (found.node.kind !== "directory" || !found.node.isHidden) return Errno.Exists;
      this.#tree.show(found.node);
    } else if (found.place === undefined) return found.errno;
    else this.#tree.makeFolder(found.place);
    return Errno.Success;
  }

  #remove(fd: number, path: number, length: number, kind: Node["kind"]): number {
    this.#refuseReadOnly(fd);
    const { node, place } = this.#existing(fd, path, length);
    if (node.kind !== kind) return kind === "file" ? Errno.IsDirectory : Errno.NotDirectory;
    if (place === undefined) return Errno.Busy;
    this.#tree.remove(place, node);
    return Errno.Success;
  }

  #rename(fd: number, path: number, length: number, toFd: number, toPath: number, toLength: number): number {
    this.#refuseReadOnly(fd);
    const from = this.#existing(fd, path, length);
    const to = this.#lookUp(toFd, toPath, toLength);
    if (from.place === undefined || ("node" in to && to.place === undefined)) return Errno.Busy;
    if (to.place === undefined) return (to as Extract<Lookup, { errno: number }>).errno;
    this.#tree.move(from.place, from.node, to.place, "node" in to ? to.node : undefined);
    return Errno.Success;
  }

  #readLink(fd: number, path: number, length: number): number {
    // Links aren't supported, so an existing path is never one.
    const found = this.#lookUp(fd, path, length);
    return "node" in found ? Errno.Invalid : found.errno;
  }

  #open(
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
    const view = this.#view(result, 4);
    const wants = (flag: number): boolean => (unsigned(flags) & flag) !== 0;
    let node: Node;
    if ("node" in found) {
      node = found.node;
      if (wants(OpenFlag.Create) && wants(OpenFlag.Exclusive)) return Errno.Exists;
      if (wants(OpenFlag.Directory) && node.kind !== "directory") return Errno.NotDirectory;
      if (wants(OpenFlag.Truncate) || writes) {
        if (node.kind === "directory") return Errno.IsDirectory;
        if (!this.#canWrite) return Errno.ReadOnlyFileSystem;
      }
    } else {
      const { place, errno } = found;
      if (!wants(OpenFlag.Create) || place === undefined || place.isFolder) return errno;
      if (!this.#canWrite) return Errno.ReadOnlyFileSystem;
      if (wants(OpenFlag.Directory)) return errno;
      this.#freeDescriptor();
      node = this.#tree.makeFile(place);
    }
    const free = this.#freeDescriptor();
    const device = writes ? this.#devices.get(node) : undefined;
    if (device !== undefined) this.#descriptors.set(free, device);
    else if (node.kind === "directory") this.#descriptors.set(free, { kind: "directory", node });
    else {
      if (wants(OpenFlag.Truncate) && !this.#devices.has(node)) this.#tree.resize(node, 0);
      node.uses += 1;
      this.#descriptors.set(free, fileDescriptor(node, writes, appends));
    }
    view.setUint32(0, free, true);
    return Errno.Success;
  }

  /** Never blocks. Files and streams are always ready, and a timer advances the virtual clock instead of waiting. */
  #poll(subscriptions: number, events: number, count: number, result: number): number {
    const length = unsigned(count);
    if (length === 0 || length > MAX_SUBSCRIPTIONS) return Errno.Invalid;
    const source = this.#view(subscriptions, length * 48);
    const target = this.#view(events, length * 32);
    const view = this.#view(result, 4);
    this.#charge(length * Price.subscription);
    // Subscriptions and events may overlap in memory: read all before the first is written.
    const parsed = Array.from({ length }, (_, index) => this.#subscription(source, index * 48));
    const streams = parsed.filter(({ kind }) => kind !== "clock");
    // If a stream is ready, no timer fires.
    const fired = streams.length > 0 ? streams : parsed.toSorted(byTime).slice(0, 1);
    const [first] = fired;
    if (first?.kind === "clock" && first.time > this.#now) this.#now = first.time;
    for (const [index, event] of fired.entries()) {
      const offset = index * 32;
      for (let word = 0; word < 32; word += 8) target.setBigUint64(offset + word, 0n, true);
      target.setBigUint64(offset, event.userdata, true);
      target.setUint16(offset + 8, event.errno, true);
      target.setUint8(offset + 10, event.type);
      target.setBigUint64(offset + 16, event.available, true);
    }
    view.setUint32(0, fired.length, true);
    return Errno.Success;
  }

  #subscription(source: DataView, offset: number): PollEvent {
    const userdata = source.getBigUint64(offset, true);
    const type = source.getUint8(offset + 8);
    const base = { userdata, type, errno: 0, available: 0n, time: 0n };
    if (type === 0) {
      const clock = source.getUint32(offset + 16, true);
      const timeout = source.getBigUint64(offset + 24, true);
      const absolute = (source.getUint16(offset + 40, true) & 1) !== 0;
      if (clock >= CLOCKS) return { ...base, kind: "failed", errno: Errno.Invalid };
      const zero = clock === 0 ? 0n : CLOCK_START_NS;
      const time = absolute ? zero + timeout : this.#now + timeout;
      // The clock itself stays within 64 bits.
      return { ...base, kind: "clock", time: time < 2n ** 63n ? time : 2n ** 63n };
    }
    const descriptor = this.#descriptors.get(source.getUint32(offset + 16, true));
    const fits = type === 1 ? descriptor?.kind === "file" : type === 2 ? descriptor?.kind === "output" : false;
    if (!fits) {
      const errno = type > 2 ? Errno.Invalid : descriptor === undefined ? Errno.BadFileDescriptor : Errno.NotCapable;
      return { ...base, kind: "failed", errno };
    }
    const left =
      descriptor?.kind === "file" ? BigInt(descriptor.node.content.length) - descriptor.position : BigInt(PIPE_BYTES);
    return { ...base, kind: "stream", available: left > 0n ? left : 0n };
  }

  #fillRandom(buffer: number, length: number): number {
    const target = this.#bytes(buffer, length);
    this.#charge(target.length * Price.randomByte);
    this.#random.fill(target);
    return Errno.Success;
  }
}

/** The sort is stable in every engine, so equal times keep their order. */
function byTime(a: PollEvent, b: PollEvent): number {
  return a.time < b.time ? -1 : a.time > b.time ? 1 : 0;
}

/** The write capacity that output streams report. */
const PIPE_BYTES = 65_536;

type PollEvent = {
  readonly kind: "clock" | "stream" | "failed";
  readonly userdata: bigint;
  readonly type: number;
  readonly errno: number;
  readonly available: bigint;
  /** Real-time clock value in nanoseconds. */
  readonly time: bigint;
};
