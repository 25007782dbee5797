import { DIAGNOSTICS_BYTES, type EngineInput } from "../engine.ts";
import { hasOwnDataPath, isBare, isEarlier } from "../engines.ts";
import { OutputBuffer, TailBuffer } from "../output.ts";
import { DeterministicRandom } from "../random.ts";
import { SCRATCH, type WrittenFile } from "../result.ts";
import { ProgramExit, RunEnded } from "../stops.ts";
import { DescriptorFlag, Errno, Right, signatures } from "./abi.ts";
import { CallFailed } from "./call-failed.ts";
import { VirtualClock } from "./clock.ts";
import { DescriptorTable, FIRST_FREE_DESCRIPTOR, fileDescriptor } from "./descriptors.ts";
import { FileCalls } from "./file-calls.ts";
import { makeFile } from "./files.ts";
import { FuelCost, Guest, type HostPort, unsigned } from "./guest.ts";
import { PathCalls, PREOPENED } from "./path-calls.ts";
import { FileTree } from "./tree.ts";

const INTERPRETER = /^(lua|python|ruby|sqlite)-.*\d\.wasm$/;

/** A host function as the program imports it. */
type HostFunction = (...args: never[]) => number;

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
  readonly #isEarlier: boolean;
  readonly #canWrite: boolean;
  readonly #tree: FileTree;
  readonly #guest = new Guest();
  readonly #descriptors: DescriptorTable;
  readonly #files: FileCalls;
  readonly #paths: PathCalls;
  readonly #clock: VirtualClock;
  readonly #onObserve: EngineInput["onObserve"];
  /** An internal host error. If set, the run ends in a report, however the program reacted. */
  failure: unknown;

  constructor({ manifest, files, onOpen, onTrace, onObserve, timeShift }: EngineInput, seed: Uint8Array) {
    this.#onObserve = onObserve;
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
    const ownsDataPath = hasOwnDataPath(manifest.engine, data.keys());
    this.#tree = new FileTree(data, this.#guest, manifest.engine);
    this.#descriptors = new DescriptorTable(this.#tree);
    this.#files = new FileCalls(this.#guest, this.#descriptors, this.#tree, this.#canWrite, timeShift?.files);
    const features = { canWrite: this.#canWrite, hasOwnDataPath: ownsDataPath };
    this.#clock = new VirtualClock(this.#guest, this.#descriptors);
    // Before it opens its script, an interpreter only seeds itself from the clock.
    if (!INTERPRETER.test(manifest.program)) this.#clock.watch({ onObserve, timeShift });
    const open = (name: string): void => {
      this.#clock.watch({ onObserve, timeShift });
      onOpen?.(name);
    };
    const listeners = { onOpen: open, onTrace, onObserve, files };
    this.#paths = new PathCalls(this.#guest, this.#descriptors, this.#tree, this.#files, features, listeners);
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
    for (const [name, write] of Object.entries(streams)) this.#paths.addDevice(name, write);
    const dataNode = ownsDataPath ? root.entries.get("data") : undefined;
    for (const [index, preopened] of PREOPENED.entries()) {
      const node = index === 0 && dataNode?.kind === "directory" ? dataNode : root;
      this.#descriptors.set(FIRST_FREE_DESCRIPTOR + index, { kind: "directory", node, preopened });
    }
  }

  /** Whether the program has read random bytes. */
  get hasUsedRandom(): boolean {
    return this.#random.wasUsed;
  }

  /** Attaches the instance. No call works before that. */
  connect(port: HostPort): void {
    this.#guest.connect(port);
  }

  /** The files to return with the output, or undefined if a path is too long. */
  written(): readonly WrittenFile[] | undefined {
    const scratch = this.#tree.root.entries.get(SCRATCH);
    if (scratch?.kind === "directory" && scratch.entries.size > 0) this.#onObserve?.("scratchFiles");

    return this.#canWrite ? this.#tree.written() : [];
  }

  /** All preview 1 functions. Unsupported ones return an error number. */
  imports(): Record<string, (...args: never[]) => number | undefined> {
    const socket = (fd: number): number => this.#descriptors.require(fd, Errno.NotSocket);
    const served: Record<string, HostFunction> = {
      args_get: (pointers: number, buffer: number) => this.#writeStrings(this.#args, pointers, buffer),
      args_sizes_get: (count: number, size: number) => this.#writeSizes(this.#args, count, size),
      environ_get: (pointers: number, buffer: number) => this.#writeStrings(this.#environment, pointers, buffer),
      environ_sizes_get: (count: number, size: number) => this.#writeSizes(this.#environment, count, size),
      clock_res_get: (clock: number, result: number) => this.#clock.getResolution(clock, result),
      clock_time_get: (clock: number, _precision: bigint, result: number) => this.#clock.getTime(clock, result),
      fd_advise: (fd: number) => this.#descriptors.require(fd, Errno.Success, "file"),
      fd_allocate: (fd: number, offset: bigint, length: bigint) =>
        this.#files.allocate(fd, BigInt.asUintN(64, offset), BigInt.asUintN(64, length)),
      fd_close: (fd: number) => this.#descriptors.close(fd),
      fd_datasync: (fd: number) => this.#descriptors.require(fd, Errno.Success),
      fd_fdstat_get: (fd: number, result: number) => this.#files.statDescriptor(fd, result),
      fd_fdstat_set_flags: (fd: number, flags: number) => this.#files.setFlags(fd, flags),
      fd_fdstat_set_rights: (fd: number) => this.#descriptors.require(fd, Errno.NotCapable),
      fd_filestat_get: (fd: number, result: number) => this.#files.statFile(this.#descriptors.get(fd), result),
      fd_filestat_set_size: (fd: number, size: bigint) => this.#files.setSize(fd, size),
      // Timestamps are constant. Setting them is a no-op, so that programs that copy them keep working.
      fd_filestat_set_times: (fd: number) =>
        this.#descriptors.require(fd, this.#canWrite ? Errno.Success : Errno.NotCapable),
      fd_pread: (fd: number, vectors: number, count: number, offset: bigint, result: number) =>
        this.#files.readAt(fd, vectors, count, BigInt.asUintN(64, offset), result),
      fd_prestat_get: (fd: number, result: number) => this.#files.statPreopen(fd, result),
      fd_prestat_dir_name: (fd: number, buffer: number, length: number) =>
        this.#files.readPreopenName(fd, buffer, length),
      fd_pwrite: (fd: number, vectors: number, count: number, offset: bigint, result: number) =>
        this.#files.writeAt(fd, vectors, count, offset, result),
      fd_read: (fd: number, vectors: number, count: number, result: number) =>
        this.#files.read(fd, vectors, count, result),
      fd_readdir: (fd: number, buffer: number, length: number, cookie: bigint, result: number) =>
        this.#paths.readDirectory(fd, buffer, length, BigInt.asUintN(64, cookie), result),
      fd_renumber: (from: number, to: number) => this.#descriptors.renumber(from, to),
      fd_seek: (fd: number, offset: bigint, whence: number, result: number) =>
        this.#files.seek(fd, offset, whence, result),
      fd_sync: (fd: number) => this.#descriptors.require(fd, Errno.Success),
      fd_tell: (fd: number, result: number) => this.#files.seek(fd, 0n, 1, result),
      fd_write: (fd: number, vectors: number, count: number, result: number) =>
        this.#files.write(fd, vectors, count, result),
      path_create_directory: (fd: number, path: number, length: number) =>
        this.#paths.createDirectory(fd, path, length),
      path_filestat_get: (fd: number, _flags: number, path: number, length: number, result: number) =>
        this.#paths.stat(fd, path, length, result),
      path_filestat_set_times: (fd: number, _flags: number, path: number, length: number) =>
        this.#paths.setTimes(fd, path, length),
      path_link: (fd: number) => this.#paths.rejectLink(fd),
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
        const errno = this.#paths.open(fd, path, length, flags, { writes, appends }, result);
        if (errno === Errno.NoEntry && this.#isRandomDevice(path, length)) this.#clock.expectSeed();
        return errno;
      },
      path_readlink: (fd: number, path: number, length: number) => this.#paths.readLink(fd, path, length),
      path_remove_directory: (fd: number, path: number, length: number) =>
        this.#paths.remove(fd, path, length, "directory"),
      path_rename: (fd: number, path: number, length: number, toFd: number, toPath: number, toLength: number) =>
        this.#paths.rename(fd, path, length, toFd, toPath, toLength),
      path_symlink: (_target: number, _length: number, fd: number) => this.#paths.rejectLink(fd),
      path_unlink_file: (fd: number, path: number, length: number) => this.#paths.remove(fd, path, length, "file"),
      poll_oneoff: (subscriptions: number, events: number, count: number, result: number) =>
        this.#clock.poll(subscriptions, events, count, result),
      random_get: (buffer: number, length: number) => this.#fillRandom(buffer, length),
      sched_yield: () => Errno.Success,
      ...(this.#isEarlier ? {} : { sock_accept: socket, sock_recv: socket, sock_send: socket, sock_shutdown: socket }),
    };
    const imports: Record<string, (...args: never[]) => number | undefined> = {};
    for (const name of Object.keys(signatures)) {
      const serve = served[name] ?? (() => Errno.NotSupported);
      imports[name] = (...args: never[]) => {
        try {
          this.#guest.charge(FuelCost.call);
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

  #isRandomDevice(path: number, length: number): boolean {
    return this.#onObserve !== undefined && new TextDecoder().decode(this.#guest.bytes(path, length)) === "dev/urandom";
  }

  #writeSizes(strings: readonly Uint8Array[], count: number, size: number): number {
    this.#guest.charge(strings.length * FuelCost.item);
    this.#guest.view(count, 4).setUint32(0, strings.length, true);
    const total = strings.reduce((sum, bytes) => sum + bytes.length, 0);
    this.#guest.view(size, 4).setUint32(0, total, true);
    return Errno.Success;
  }

  #writeStrings(strings: readonly Uint8Array[], pointers: number, buffer: number): number {
    const total = strings.reduce((sum, bytes) => sum + bytes.length, 0);
    this.#guest.charge(strings.length * FuelCost.item);
    this.#guest.chargeCopy(total);
    const target = this.#guest.bytes(buffer, total);
    const view = this.#guest.view(pointers, strings.length * 4);
    let offset = 0;
    for (const [index, bytes] of strings.entries()) {
      target.set(bytes, offset);
      view.setUint32(index * 4, unsigned(buffer) + offset, true);
      offset += bytes.length;
    }
    return Errno.Success;
  }

  #fillRandom(buffer: number, length: number): number {
    const target = this.#guest.bytes(buffer, length);
    this.#guest.charge(target.length * FuelCost.randomByte);
    this.#random.fill(target);
    return Errno.Success;
  }
}
