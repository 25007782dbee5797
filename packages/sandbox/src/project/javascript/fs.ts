import { once } from "../../internal/quickjs/compat/context.ts";
import { type Call, define } from "./engine.ts";
import type { FileTree } from "./file-tree.ts";
import { createFsCalls, Dirent, FS_CONSTANTS, type FsCalls, Stats } from "./fs-calls.ts";
import { createStreamClasses, type StreamClasses } from "./fs-streams.ts";
import { withUnsupported } from "./unsupported.ts";

const UNSUPPORTED = "chown cp fchmod fchown fdatasync ftruncate futimes glob link opendir readv statfs symlink writev";

/** Builds `node:fs`, with its callbacks, promises and streams. */
export function createFs(tree: FileTree): { readonly promises: object } {
  const calls = withUnsupported("fs", { ...createFsCalls(tree) }, UNSUPPORTED);
  const promises: Record<string, unknown> = { constants: FS_CONSTANTS };
  // Loading streams costs more than most scripts do.
  const getStreams = once(() => createStreamClasses(calls));
  const fs: Record<string, unknown> = {
    ...{ constants: FS_CONSTANTS, Stats, Dirent },
    createReadStream: (path: unknown, options?: unknown) => new (getStreams().ReadStream)(path, options),
    createWriteStream: (path: unknown, options?: unknown) => new (getStreams().WriteStream)(path, options),
  };
  for (const name of ["ReadStream", "WriteStream"] as const)
    Object.defineProperty(fs, name, { get: () => getStreams()[name], configurable: true });

  for (const [name, call] of Object.entries(calls)) {
    fs[`${name}Sync`] = call;
    fs[name] = withCallback(call);
    promises[name] = withPromise(call);
  }
  for (const name of ["realpath", "realpathSync"]) define(fs[name] as object, "native", fs[name]);
  promises.open = withPromise((...values) => createHandle(calls, getStreams, calls.open?.(...values) as number));

  function existsSync(given: unknown): boolean {
    try {
      calls.access?.(given);
      return true;
    } catch {
      return false;
    }
  }
  const exists = (given: unknown, callback: Call): unknown => setImmediate(callback, existsSync(given));

  return Object.assign(withUnsupported("fs", fs, "watch watchFile"), { existsSync, exists, promises });
}

function withCallback(call: Call): Call {
  return (...values) => {
    const callback = (typeof values.at(-1) === "function" ? values.pop() : () => {}) as Call;
    try {
      const result = call(...values);
      // `read` and `write` also pass their buffer.
      const more = typeof values[0] === "number" && typeof result === "number" ? [values[1]] : [];
      setImmediate(callback, null, ...(result === undefined ? [] : [result, ...more]));
    } catch (error) {
      setImmediate(callback, error);
    }
  };
}

/** As with a disk, the program's other promises settle first. */
function withPromise(call: Call): Call {
  return (...values) =>
    new Promise((resolve, reject) => {
      withCallback(call)(...values, (error: unknown, result: unknown) => (error ? reject(error) : resolve(result)));
    });
}

function createHandle(calls: FsCalls, getStreams: () => StreamClasses, fd: number): object {
  const bind = (name: string, toResult: (result: unknown, buffer: unknown) => unknown = (result) => result): Call =>
    withPromise((...values) => toResult(calls[name]?.(fd, ...values), values[0]));

  const handle = {
    fd,
    ...Object.fromEntries(
      ["close", "readFile", "writeFile", "appendFile", "truncate"].map((name) => [name, bind(name)]),
    ),
    stat: bind("fstat"),
    sync: bind("fsync"),
    read: bind("read", (bytesRead, buffer) => ({ bytesRead, buffer })),
    write: bind("write", (bytesWritten, buffer) => ({ bytesWritten, buffer })),
    createReadStream: (options?: object) => new (getStreams().ReadStream)(undefined, { ...options, fd }),
    createWriteStream: (options?: object) => new (getStreams().WriteStream)(undefined, { ...options, fd }),
  };
  return withUnsupported("FileHandle", handle, "readLines");
}
