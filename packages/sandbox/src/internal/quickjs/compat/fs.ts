import type { Context } from "./context.ts";
import { requireSupported } from "./options.ts";

type Options = Readonly<Record<string, unknown>>;
type Call = (...values: unknown[]) => unknown;
type Paths = { resolve(...parts: readonly string[]): string; join(...parts: readonly string[]): string };

/** The platform's `fs`, which ignores most options. */
type PlatformFs = {
  readFileSync(path: unknown, encoding: unknown): unknown;
  writeFileSync(path: unknown, data: unknown, encoding: unknown): void;
  appendFileSync(path: unknown, data: unknown, encoding: unknown): void;
  existsSync(path: unknown): boolean;
  readdirSync(path: unknown): readonly string[];
  statSync(path: unknown): object;
};

const STREAMS = new Map<unknown, number>([
  [1, 1],
  [2, 2],
  ["/dev/stdout", 1],
  ["/dev/stderr", 2],
]);
const WRITE_FLAGS = ["w", "w+", "wx", "wx+", "a", "a+", "ax", "ax+"];

/** Builds `node:fs`, in which each option works or throws. */
export function createFs({ requireBase, send }: Context): { readonly promises: object } {
  const base = requireBase("fs") as PlatformFs;
  const paths = requireBase("path") as Paths;
  /** The platform knows a folder only once it has a file. */
  const madeFolders = new Set<string>();

  const toPath = (path: unknown): string => {
    if (typeof path === "number" && path !== 0) throw fail("EBADF", "bad file descriptor", path);
    const url = path as { readonly protocol?: string; readonly pathname: string } | undefined;
    return url?.protocol === "file:" ? decodeURIComponent(url.pathname) : String(path);
  };
  const resolve = (path: unknown): string => paths.resolve("/", toPath(path));
  const existsSync = (path: unknown): boolean => madeFolders.has(resolve(path)) || base.existsSync(toPath(path));

  function readFileSync(path: unknown, options?: unknown): unknown {
    requireSupported("readFile", options, { flag: ["r", "r+", "rs"], signal: [] });
    return base.readFileSync(toPath(path), toOptions(options).encoding);
  }

  const writing = (caller: string, defaultFlag: string) => (path: unknown, data: unknown, options?: unknown) => {
    requireSupported(caller, options, { flag: WRITE_FLAGS, mode: [0o666, 0o644], signal: [] });
    const { encoding, flag = defaultFlag } = toOptions(options);

    const stream = STREAMS.get(path);
    if (stream !== undefined) return send(stream, encodeData(data, encoding));

    if (String(flag).includes("x") && existsSync(path)) throw fail("EEXIST", "file already exists", path);
    const write = String(flag).startsWith("a") ? base.appendFileSync : base.writeFileSync;
    write(toPath(path), data, encoding);
  };

  function mkdirSync(path: unknown, options?: unknown): void {
    requireSupported("mkdir", typeof options === "object" ? options : { mode: options }, { mode: [0o777, 0o755] });
    for (let folder = resolve(path); folder !== "/"; folder = paths.resolve(folder, "..")) madeFolders.add(folder);
  }

  /** Returns the names in a folder, and none for a file. */
  function list(path: string): readonly string[] {
    const folder = resolve(path);
    const made = [...madeFolders].filter((other) => paths.resolve(other, "..") === folder);
    const names = made.map((other) => other.slice(other.lastIndexOf("/") + 1));
    try {
      names.push(...base.readdirSync(path));
    } catch (error) {
      if ((error as { readonly code?: string }).code !== "ENOENT") throw error;
    }
    return [...new Set(names)].sort();
  }
  const isFolder = (path: string): boolean =>
    resolve(path) === "/" || madeFolders.has(resolve(path)) || list(path).length > 0;

  function readdirSync(path: unknown, options?: unknown): readonly unknown[] {
    requireSupported("readdir", toOptions(options), { encoding: ["utf8", "utf-8", null] });
    const { recursive, withFileTypes } = toOptions(options);
    const root = toPath(path);
    if (!existsSync(root) && !isFolder(root)) throw fail("ENOENT", "no such file or directory", root);
    if (!isFolder(root)) throw fail("ENOTDIR", "not a directory", root);
    if (!recursive && !withFileTypes) return list(root);

    // Breadth first, as in Node.
    const entries: unknown[] = [];
    const folders = [""];
    for (const folder of folders) {
      const parentPath = folder === "" ? root : paths.join(root, folder);
      for (const name of list(parentPath)) {
        const isDirectory = isFolder(paths.join(parentPath, name));
        entries.push(withFileTypes ? { name, parentPath, ...describeType(isDirectory) } : paths.join(folder, name));
        if (recursive && isDirectory) folders.push(paths.join(folder, name));
      }
    }
    return entries;
  }

  function statSync(path: unknown, options?: unknown): object | undefined {
    requireSupported("stat", options, { bigint: [false] });
    if (madeFolders.has(resolve(path))) return { ...describeType(true), size: 0 };
    return toOptions(options).throwIfNoEntry === false && !existsSync(path) ? undefined : base.statSync(toPath(path));
  }

  const calls = {
    readFile: readFileSync,
    writeFile: writing("writeFile", "w"),
    appendFile: writing("appendFile", "a"),
    readdir: readdirSync,
    mkdir: mkdirSync,
  };
  const fs = { existsSync, statSync, promises: {} };
  for (const [name, call] of Object.entries(calls as Record<string, Call>)) {
    const promised = async (...values: unknown[]): Promise<unknown> => call(...values);
    Object.assign(fs, { [`${name}Sync`]: call, [name]: withCallback(promised) });
    Object.assign(fs.promises, { [name]: promised });
  }
  return fs;
}

/** Returns what `process.stdout.write` and its relatives send for a text in an encoding. */
export function encodeData(data: unknown, encoding: unknown): unknown {
  const isEncoded = typeof data === "string" && typeof encoding === "string" && !/^utf-?8$/i.test(encoding);
  return isEncoded ? Buffer.from(data, encoding as BufferEncoding) : data;
}

function toOptions(options: unknown): Options {
  return typeof options === "string" ? { encoding: options } : ((options ?? {}) as Options);
}

function describeType(isDirectory: boolean): object {
  return { isFile: () => !isDirectory, isDirectory: () => isDirectory, isSymbolicLink: () => false };
}

function withCallback(call: (...values: unknown[]) => Promise<unknown>): Call {
  return (...values) => {
    const callback = values.pop() as (error: unknown, result?: unknown) => void;
    call(...values).then(
      (result) => setTimeout(callback, 0, null, result),
      (error: unknown) => setTimeout(callback, 0, error),
    );
  };
}

function fail(errno: string, reason: string, path: unknown): Error {
  return Object.assign(new Error(`${errno}: ${reason}, '${String(path)}'`), { code: errno, path: String(path) });
}
