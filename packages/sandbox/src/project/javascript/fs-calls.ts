// The synchronous calls of `node:fs`, without their suffix. The other forms are derived from these.
import { path, quorate, trace } from "./engine.ts";
import { decodeText, File, type FileTree, type Folder, listFiles } from "./file-tree.ts";

type Options = {
  readonly encoding?: BufferEncoding | "buffer" | null;
  readonly flag?: string | number;
  readonly recursive?: boolean;
  readonly force?: boolean;
  readonly withFileTypes?: boolean;
  readonly throwIfNoEntry?: boolean;
};

type Descriptor = { readonly file: File; readonly appends: boolean; position: number };

// biome-ignore lint/suspicious/noExplicitAny: each call has its own parameters.
export type FsCalls = Readonly<Record<string, (...values: any[]) => unknown>>;

export const FS_CONSTANTS: Readonly<Record<string, number>> = {
  ...{ F_OK: 0, X_OK: 1, W_OK: 2, R_OK: 4, COPYFILE_EXCL: 1 },
  ...{ O_RDONLY: 0, O_WRONLY: 1, O_RDWR: 2, O_CREAT: 64, O_EXCL: 128, O_TRUNC: 512, O_APPEND: 1024 },
};

const ERRORS = {
  EBADF: [-9, "bad file descriptor"],
  EEXIST: [-17, "file already exists"],
  EINVAL: [-22, "invalid argument"],
  EISDIR: [-21, "illegal operation on a directory"],
  ENOENT: [-2, "no such file or directory"],
  ENOTDIR: [-20, "not a directory"],
  ENOTEMPTY: [-39, "directory not empty"],
} as const;

const DEVICES: Readonly<Record<string, number>> = { "/dev/stdin": 0, "/dev/stdout": 1, "/dev/stderr": 2 };
/** The sandbox's clock starts then. */
const FILE_TIME_MS = 946_684_800_000;

export function createFsCalls(tree: FileTree): FsCalls {
  const input = { file: new File(quorate.input.bytes), appends: false, position: 0 };
  const descriptors = new Map<number, Descriptor>([[0, input]]);
  let lastDescriptor = 2;

  function getNode(given: unknown, syscall: string): File | Folder {
    return tree.find(resolve(given)) ?? fail("ENOENT", syscall, given);
  }

  function put(given: unknown, node: File | Folder, syscall: string): void {
    if (!tree.put(resolve(given), node)) fail("ENOENT", syscall, given);
  }

  function getDescriptor(fd: number, syscall: string): Descriptor {
    return descriptors.get(fd) ?? fail("EBADF", syscall);
  }

  function open(given: unknown, flags: string | number | null = "r"): number {
    const name = resolve(given);
    if (Object.hasOwn(DEVICES, name)) return DEVICES[name] as number;

    const { creates, truncates, appends, isExclusive } = parseFlags(flags ?? "r");
    // What a file held makes no difference once it's replaced.
    let file = truncates && creates && !isExclusive ? tree.peek(name) : tree.find(name);
    if (name === "/dev/null") file = new File();
    else if (file === undefined && !creates) fail("ENOENT", "open", given);
    else if (file !== undefined && isExclusive) fail("EEXIST", "open", given);
    if (file instanceof Map) fail("EISDIR", "open", given);

    if (file === undefined) {
      file = new File();
      file.resize(0);
      put(given, file, "open");
    }
    if (truncates) file.resize(0);

    lastDescriptor += 1;
    descriptors.set(lastDescriptor, { file, appends, position: 0 });
    return lastDescriptor;
  }

  function close(fd: number): void {
    if (fd > 2 && !descriptors.delete(fd)) fail("EBADF", "close");
  }

  function withOpen<Result>(given: unknown, flag: string | number, use: (fd: number) => Result): Result {
    if (typeof given === "number") return use(given);

    const fd = open(given, flag);
    try {
      return use(fd);
    } finally {
      close(fd);
    }
  }

  function read(fd: number, buffer: Uint8Array, ...rest: unknown[]): number {
    const { target, position } = parseRange(buffer, rest);
    const descriptor = getDescriptor(fd, "read");
    const start = position ?? descriptor.position;
    const bytes = descriptor.file.hold().subarray(start, start + target.length);

    target.set(bytes);
    if (position === undefined) descriptor.position += bytes.length;
    return bytes.length;
  }

  function write(fd: number, data: unknown, ...rest: unknown[]): number {
    const { target, position } =
      typeof data === "string"
        ? parseRange(toBytes(data, rest[1]), [0, undefined, rest[0]])
        : parseRange(toBytes(data), rest);

    if (fd === 1 || fd === 2) {
      (fd === 1 ? process.stdout : process.stderr).write(target);
      return target.length;
    }

    const descriptor = getDescriptor(fd, "write");
    const start = descriptor.appends ? descriptor.file.hold().length : (position ?? descriptor.position);
    descriptor.file.write(start, target);
    if (position === undefined) descriptor.position = start + target.length;
    return target.length;
  }

  function readFile(given: unknown, options?: unknown): unknown {
    const { encoding, flag = "r" } = toOptions(options);
    const bytes = withOpen(given, flag, (fd) => {
      const descriptor = getDescriptor(fd, "read");
      const rest = descriptor.file.read().subarray(descriptor.position);
      descriptor.position += rest.length;
      return rest;
    });

    if (isUtf8(encoding)) return decodeText(bytes);
    const buffer = Buffer.from(bytes.slice().buffer);
    return encoding ? buffer.toString(encoding as BufferEncoding) : buffer;
  }

  const writing = (defaultFlag: string) => (given: unknown, data: unknown, options?: unknown) => {
    const { encoding, flag = defaultFlag } = toOptions(options);
    const bytes = toBytes(data, encoding);
    withOpen(given, flag, (fd) => write(fd, bytes));
  };

  function stat(given: unknown, options?: unknown): object | undefined {
    const isOptional = toOptions(options).throwIfNoEntry === false;
    const node = isOptional ? tree.find(resolve(given)) : getNode(given, "stat");
    return node && describe(node);
  }

  function readdir(given: unknown, options?: unknown): unknown[] {
    const { recursive, withFileTypes } = toOptions(options);
    if (!(getNode(given, "scandir") instanceof Map)) fail("ENOTDIR", "scandir", given);

    // Breadth first, as in Node.
    const entries: unknown[] = [];
    const folders = [""];
    for (const folder of folders) {
      const parentPath = folder === "" ? toPath(given) : path.join(toPath(given), folder);
      trace("listed", resolve(parentPath));

      const nodes = tree.peek(resolve(parentPath)) as Folder;
      for (const name of [...nodes.keys()].sort()) {
        const node = nodes.get(name) as File | Folder;
        entries.push(withFileTypes ? new Dirent(node, name, parentPath) : path.join(folder, name));
        if (recursive && node instanceof Map) folders.push(path.join(folder, name));
      }
    }
    return entries;
  }

  function mkdir(given: unknown, options?: unknown): string | undefined {
    const { recursive } = toOptions(options);
    const name = resolve(given);
    // Only a recursive call succeeds whether or not the project has that folder.
    const found = recursive ? tree.peek(name) : tree.find(name);
    if (found !== undefined) return recursive && found instanceof Map ? undefined : fail("EEXIST", "mkdir", given);

    const first = recursive ? (mkdir(path.dirname(name), options) ?? name) : undefined;
    put(given, new Map(), "mkdir");
    return first;
  }

  function mkdtemp(prefix: string): string {
    const name = prefix + Math.random().toString(36).slice(2, 8);
    mkdir(name);
    return name;
  }

  function rm(given: unknown, options?: unknown): void {
    const { force, recursive } = toOptions(options);
    const node = force ? tree.peek(resolve(given)) : getNode(given, "unlink");
    if (node instanceof Map && !recursive) fail("EISDIR", "unlink", given);
    if (node !== undefined) tree.remove(resolve(given));
  }

  function rmdir(given: unknown, options?: unknown): void {
    if (!toOptions(options).recursive && readdir(given).length > 0) fail("ENOTEMPTY", "rmdir", given);
    rm(given, { recursive: true });
  }

  function rename(from: unknown, to: unknown): void {
    const node = getNode(from, "rename");
    if (resolve(from) === resolve(to)) return;
    if (node instanceof Map) trace("listed", resolve(from));

    put(to, node, "rename");
    tree.remove(resolve(from));
    for (const [, file] of listFiles("", node)) file.isWritten = true;
  }

  const accept = (syscall: string) => (given: unknown) => void getNode(given, syscall);

  return {
    ...{ open, close, read, write, readFile, stat, lstat: stat, readdir, mkdir, mkdtemp, rm, rmdir, rename },
    writeFile: writing("w"),
    appendFile: writing("a"),
    copyFile: (from: unknown, to: unknown, mode = 0) => writing(mode & 1 ? "wx" : "w")(to, readFile(from)),
    unlink: (given: unknown) => rm(given),
    truncate: (given: unknown, size = 0) => withOpen(given, "r+", (fd) => getDescriptor(fd, "open").file.resize(size)),
    fstat: (fd: number) => describe(fd === 1 || fd === 2 ? new File() : getDescriptor(fd, "fstat").file),
    realpath: (given: unknown) => getNode(given, "lstat") && resolve(given),
    readlink: (given: unknown) => getNode(given, "readlink") && fail("EINVAL", "readlink", given),
    access: accept("access"),
    chmod: accept("chmod"),
    utimes: accept("utime"),
    fsync() {},
  };
}

/** Nothing in the sandbox is a link or a device. */
class Entry {
  readonly #node: File | Folder;

  constructor(node: File | Folder) {
    this.#node = node;
  }

  isFile(): boolean {
    return this.#node instanceof File;
  }

  isDirectory(): boolean {
    return !this.isFile();
  }
}

for (const kind of ["SymbolicLink", "BlockDevice", "CharacterDevice", "FIFO", "Socket"])
  Object.assign(Entry.prototype, { [`is${kind}`]: () => false });

export class Stats extends Entry {}

export class Dirent extends Entry {
  readonly name: string;
  readonly parentPath: string;

  constructor(node: File | Folder, name: string, parentPath: string) {
    super(node);
    this.name = name;
    this.parentPath = parentPath;
  }
}

function describe(node: File | Folder): Stats {
  const size = node instanceof File ? { size: node.hold().length, mode: 0o100644 } : { size: 4_096, mode: 0o40755 };
  const times = ["atime", "mtime", "ctime", "birthtime"].flatMap((name) => [
    [name, new Date(FILE_TIME_MS)],
    [`${name}Ms`, FILE_TIME_MS],
  ]);
  return Object.assign(new Stats(node), size, Object.fromEntries(times));
}

function parseFlags(flags: string | number): Record<"creates" | "truncates" | "appends" | "isExclusive", boolean> {
  const has = (letters: RegExp, name: string): boolean =>
    typeof flags === "string" ? letters.test(flags) : (flags & (FS_CONSTANTS[name] as number)) !== 0;
  return {
    creates: has(/[wa]/, "O_CREAT"),
    truncates: has(/w/, "O_TRUNC"),
    appends: has(/a/, "O_APPEND"),
    isExclusive: has(/x/, "O_EXCL"),
  };
}

/** @param rest An offset, a length and a position, or an object with them. */
function parseRange(
  view: Uint8Array,
  rest: unknown[],
): { readonly target: Uint8Array; readonly position: number | undefined } {
  const [first, second, third] = rest;
  const given =
    typeof first === "object" && first !== null ? first : { offset: first, length: second, position: third };
  const { offset, length, position } = given as Record<string, number | undefined>;

  const start = offset ?? 0;
  const target = new Uint8Array(view.buffer, view.byteOffset + start, length ?? view.byteLength - start);
  return { target, position: (position ?? -1) < 0 ? undefined : Number(position) };
}

export function toOptions(options: unknown): Options {
  return typeof options === "string" ? { encoding: options as BufferEncoding } : ((options ?? {}) as Options);
}

function toBytes(data: unknown, encoding?: unknown): Uint8Array {
  if (ArrayBuffer.isView(data)) return new Uint8Array(data.buffer, data.byteOffset, data.byteLength);
  if (typeof data !== "string") throw invalidType("data", "a string, a Buffer or a typed array");
  return isUtf8(encoding ?? "utf8") ? new TextEncoder().encode(data) : Buffer.from(data, encoding as BufferEncoding);
}

function isUtf8(encoding: unknown): boolean {
  return /^utf-?8$/i.test(String(encoding));
}

function toPath(given: unknown): string {
  if (typeof given === "string") return given;
  if (given instanceof Uint8Array) return decodeText(given);

  const url = given as Partial<URL> | null | undefined;
  if (url?.protocol !== "file:") throw invalidType("path", "a string, a Buffer or a file URL");
  return decodeURIComponent(url.pathname as string);
}

function resolve(given: unknown): string {
  const name = toPath(given);
  return name === "" ? fail("ENOENT", "open", name) : path.resolve(name);
}

function invalidType(name: string, wanted: string): TypeError {
  return Object.assign(new TypeError(`The "${name}" argument must be ${wanted}.`), { code: "ERR_INVALID_ARG_TYPE" });
}

function fail(code: keyof typeof ERRORS, syscall: string, given?: unknown): never {
  const [errno, reason] = ERRORS[code];
  const file = given === undefined ? undefined : toPath(given);
  const message = `${code}: ${reason}, ${syscall}${file === undefined ? "" : ` '${file}'`}`;
  throw Object.assign(new Error(message), { errno, code, syscall, path: file });
}
