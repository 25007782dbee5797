import { NODE_MODULES } from "../node-modules.ts";
import { type Call, globals, path, requireEngine } from "./engine.ts";
import type { FileTree } from "./file-tree.ts";
import { createFs } from "./fs.ts";
import { FS_CONSTANTS } from "./fs-calls.ts";
import { parseArgs } from "./parse-args.ts";
import { createUnsupported, withUnsupported } from "./unsupported.ts";

type Members = Record<string, unknown>;

/** The engine's, as they are. */
const UNCHANGED = "assert assert/strict events readline readline/promises stream/promises string_decoder";
const HASHES = "md5 ripemd160 sha1 sha224 sha256 sha384 sha512 sha512-256 sha3-224 sha3-256 sha3-384 sha3-512";

/**
 * Returns the function that gives a program Node's own modules. It has a stand-in for each one that the sandbox lacks.
 *
 * @param createRequire For `node:module`.
 */
export function createBuiltins(tree: FileTree, createRequire: (file: string) => unknown): (name: string) => object {
  const loaded = new Map<string, object>();
  const copy = (name: string): Members => ({ ...requireEngine<Members>(name) });
  const pickGlobals = (names: string): Members =>
    Object.fromEntries(names.split(" ").map((name) => [name, globals[name]]));

  const factories: Readonly<Record<string, () => object>> = {
    ...Object.fromEntries(UNCHANGED.split(" ").map((name) => [name, () => requireEngine<object>(name)])),
    buffer: () => ({ Buffer, atob, btoa, kMaxLength: 2 ** 31 - 1, constants: { MAX_LENGTH: 2 ** 31 - 1 } }),
    console: () => console,
    constants: () => ({ ...FS_CONSTANTS }),
    crypto: () => createCrypto(copy("crypto")),
    diagnostics_channel: createChannels,
    fs: () => createFs(tree),
    "fs/promises": () => (get("fs") as { readonly promises: object }).promises,
    module: () => ({
      builtinModules: [...NODE_MODULES],
      createRequire: (file: unknown) => createRequire(decodeURI(String(file)).replace(/^file:\/\//, "")),
    }),
    os: createOs,
    path: () => Object.assign(path, { win32: get("path/win32"), toNamespacedPath: String }),
    "path/posix": () => get("path"),
    perf_hooks: () => ({ performance }),
    process: () => process,
    // The engine's is `Readable`, which would set up its own state in a library's older streams.
    stream: () => requireEngine<{ readonly Stream: object }>("stream").Stream,
    timers: () => pickGlobals("setTimeout setInterval setImmediate clearTimeout clearInterval clearImmediate"),
    "timers/promises": () => ({ setTimeout: wait, setImmediate: waitForTurn }),
    tty: () => createUnsupported("tty", { isatty: () => false }),
    url: () => createUrl(copy("url")),
    util: () => createUtil(copy("util")),
    "util/types": () => copy("util").types as object,
    worker_threads: () =>
      createUnsupported("worker_threads", { isMainThread: true, parentPort: null, workerData: null }),
  };

  function get(specifier: string): object {
    const name = specifier.replace(/^node:/, "");
    if (!loaded.has(name))
      loaded.set(name, Object.hasOwn(factories, name) ? (factories[name] as () => object)() : createUnsupported(name));
    return loaded.get(name) as object;
  }
  return get;
}

function wait(ms: number, value?: unknown): Promise<unknown> {
  return new Promise((resolve) => setTimeout(resolve, ms, value));
}

function waitForTurn(value?: unknown): Promise<unknown> {
  return new Promise((resolve) => setImmediate(resolve, value));
}

/** It has no stand-ins, because libraries test for its functions, and have their own where one is missing. */
function createCrypto(crypto: Members): object {
  function randomInt(...values: number[]): number {
    const [min, max] = (values.length > 1 ? values : [0, ...values]) as [number, number];
    if (!Number.isSafeInteger(min) || !(max > min)) throw new RangeError("randomInt takes a range, and no callback.");
    return min + Math.floor(Math.random() * (max - min));
  }
  const timingSafeEqual = (one: Uint8Array, other: Uint8Array): boolean => Buffer.compare(one, other) === 0;

  return { ...crypto, randomInt, timingSafeEqual, getHashes: () => HASHES.split(" ") };
}

/** Libraries ask these whether anyone is listening. */
function createChannels(): object {
  const channel = (): object => createUnsupported("diagnostics_channel", { hasSubscribers: false, publish() {} });
  return createUnsupported("diagnostics_channel", { channel, tracingChannel: channel });
}

function createOs(): object {
  const facts = { platform: "linux", type: "Linux", release: "0.0.0", arch: "wasm32", hostname: "sandbox" };
  const more = {
    endianness: "LE",
    homedir: "/home/user",
    tmpdir: "/tmp",
    availableParallelism: 1,
    cpus: [{ model: "", speed: 0 }],
  };
  const calls = Object.entries({ ...facts, ...more }).map(([name, value]) => [name, () => value]);

  const os = { EOL: "\n", constants: { errno: {}, signals: {} }, ...Object.fromEntries(calls) };
  return withUnsupported("os", os, "freemem loadavg networkInterfaces totalmem uptime userInfo");
}

function createUrl(url: Members): object {
  // The engine's resolves from the root.
  const pathToFileURL = (file: string): unknown =>
    (url.pathToFileURL as Call)(path.resolve(file) + (file.endsWith("/") ? "/" : ""));
  return withUnsupported("url", { ...url, pathToFileURL }, "format parse resolve");
}

function createUtil(util: Members): object {
  // Standard output isn't a terminal.
  const styleText = (_: unknown, text: string): string => text;
  return { ...util, parseArgs, styleText };
}
