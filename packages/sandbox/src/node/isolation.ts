import { execFile } from "node:child_process";
import { accessSync, constants, existsSync, readFileSync, realpathSync } from "node:fs";
import { dirname, join } from "node:path";
import { fileURLToPath } from "node:url";
import { type Engine, FatalError } from "@quorate/core/internal";
import { findVerifiedNode, getNodePin, isOwnBinaryCurrent } from "./pinned-node.ts";

/**
 * How a run is kept apart from the host.
 *
 * - `bubblewrap`: namespaces of its own for users, processes, network, mounts and the rest; an empty file system with
 *   read-only views of Node and the engine. The kernel allows no network and no other file.
 * - `process`: a process with the resource limits, Node's permission model (no file but the engine's, no child process,
 *   no worker, no addon, no network) and, where `prlimit` is installed, no right to open a further descriptor once the
 *   engine is loaded: no socket, file or pipe.
 */
export type Isolation = "bubblewrap" | "process";

const SEARCH_PATHS = ["/usr/bin", "/bin", "/usr/local/bin", "/usr/sbin", "/sbin", "/opt/homebrew/bin"];

/** Finds a system tool's absolute path without consulting `PATH`. */
export function findTool(name: string): string | undefined {
  // On Windows, these paths would be on the current drive, where any user can create them.
  if (process.platform === "win32") return undefined;
  return SEARCH_PATHS.map((directory) => join(directory, name)).find((path) => {
    try {
      accessSync(path, constants.X_OK);
      return true;
    } catch {
      return false;
    }
  });
}

/** The process's stack. The engine uses only part of it. */
const STACK_KIB = 65_520;

/** The heap size at which V8 first collects garbage. By default it's derived from the heap limit. */
const INITIAL_HEAP_MEBIBYTES = 128;

/** A process's resource limits. */
export type ProcessLimits = {
  /** Writable memory. */
  readonly dataBytes: number;
  /** CPU time in whole seconds. */
  readonly cpuSeconds: number;
  /** The program's linear memory, in 64 KiB pages. */
  readonly memoryPages: number;
  /** The JavaScript heap limit. The heap also counts toward {@link dataBytes}. */
  readonly heapMebibytes: number;
  /** The engine's share of the stack. */
  readonly stackKib: number;
  /** Whether V8 may inline functions, which makes frame sizes depend on JIT timing. */
  readonly inlines: boolean;
  /** Whether all threads share one malloc arena, which saves a few megabytes and costs a few milliseconds. */
  readonly sharesMemory: boolean;
};

/** The exit code if the system's hard limits are too low to start the child. Its stderr says which. */
export const LIMIT_REFUSED = 90;

/** A command line, to be started with an empty environment. */
export type Command = { readonly file: string; readonly args: readonly string[] };

// The child is next to this file: TypeScript in the workspace, JavaScript when packed.
const childPath = realpathSync(
  fileURLToPath(new URL(import.meta.url.endsWith(".ts") ? "./child.ts" : "./child.js", import.meta.url)),
);

/** The child's script, and the engine that it should preload. */
export function childEntry({ name, version }: Engine): readonly string[] {
  return [childPath, name, version];
}

let readable: readonly string[] | undefined;

/**
 * The folders that the child loads code from: this package and its dependencies, by both their lookup paths and their
 * symlink targets.
 */
function readablePaths(): readonly string[] {
  if (readable !== undefined) return readable;
  const own = dirname(dirname(childPath));
  const paths = [own];
  const add = (name: string, from: string): string => {
    const path = installedPath(name, from);
    // An installed child may be a single bundle.
    if (path === undefined) return from;
    paths.push(path, realpathSync(path));
    return realpathSync(path);
  };
  add("@noble/ciphers", own);
  for (const name of ["@jitl/quickjs-wasmfile-release-sync", "quickjs-emscripten-core"]) {
    add("@jitl/quickjs-ffi-types", add(name, own));
  }
  readable = [...new Set(paths)];
  return readable;
}

/** Resolves a dependency's folder as Node does, in the nearest `node_modules`. */
function installedPath(name: string, from: string): string | undefined {
  for (let folder = from; ; folder = dirname(folder)) {
    const path = join(folder, "node_modules", name);
    if (existsSync(path)) return path;
    if (folder === dirname(folder)) return undefined;
  }
}

/**
 * Finds the pinned Node version. Limits and errors that programs can observe differ between versions, and a provider
 * that disagrees with the others loses its bond.
 *
 * @throws FatalError `ISOLATION_UNAVAILABLE` naming the build.
 */
function findPinnedNode(): string {
  const { name, version } = getNodePin();
  const isPinned = process.versions.node === version;
  if (isPinned && isOwnBinaryCurrent()) return realpathSync(process.execPath);
  const folder = installedPath(name, dirname(childPath));
  if (folder !== undefined) {
    const installed = JSON.parse(readFileSync(join(folder, "package.json"), "utf8")) as { version: string };
    if (installed.version === version) return realpathSync(join(folder, "bin", "node"));
  }

  if (isPinned)
    throw new FatalError("ISOLATION_UNAVAILABLE", `${process.execPath} is no longer Node ${version}. Restart quorate.`);
  throw new FatalError(
    "ISOLATION_UNAVAILABLE",
    `Programs are run by Node ${version} alone, so that all providers get the same answer. This is ` +
      `${process.versions.node}. Start it with Node ${version}, or install it: npm install ${name}@${version}`,
  );
}

/** The `package.json` files in parent folders that Node reads while resolving. */
function listPackageJsons(): readonly string[] {
  const found = new Set<string>();
  for (const path of readablePaths()) {
    const description = join(dirname(path), "package.json");
    if (existsSync(description)) found.add(description);
  }
  return [...found];
}

/**
 * Builds the child's command line.
 *
 * @param entry The child's script within this package, and its arguments.
 * @throws FatalError `ISOLATION_UNAVAILABLE` naming what is missing.
 */
export function buildCommand(
  isolation: Isolation,
  entry: readonly string[],
  limits: ProcessLimits,
  pinnedNode?: string,
): Command {
  if (process.platform === "win32")
    throw new FatalError(
      "ISOLATION_UNAVAILABLE",
      "Other people's programs can't be isolated on Windows. " +
        "Install WSL 2 (wsl --install), and run this command there.",
    );
  const shell = findTool("sh");
  if (shell === undefined) throw unavailable(isolation, "`sh` is not installed");
  const nodePath = pinnedNode === undefined ? (findVerifiedNode() ?? findPinnedNode()) : realpathSync(pinnedNode);
  const paths = [...readablePaths(), ...listPackageJsons()];
  const node = [
    nodePath,
    "--permission",
    // SQLite bypasses the permission model.
    "--no-experimental-sqlite",
    ...paths.map((path) => `--allow-fs-read=${path}`),
    "--no-warnings",
    "--disallow-code-generation-from-strings",
    "--disable-proto=delete",
    `--max-old-space-size=${limits.heapMebibytes}`,
    `--initial-old-space-size=${INITIAL_HEAP_MEBIBYTES}`,
    `--wasm-max-mem-pages=${limits.memoryPages}`,
    `--stack-size=${limits.stackKib}`,
    ...(limits.inlines ? [] : ["--no-wasm-inlining"]),
    // Deoptimizing needs baseline code. V8 aborts if a warm-up turns that off while a function is being optimized.
    "--no-wasm-deopt",
    "--v8-pool-size=1",
    "--expose-gc",
    ...entry,
  ];
  const setting = limits.sharesMemory ? ["MALLOC_ARENA_MAX", "1"] : [];
  const inner =
    isolation === "bubblewrap"
      ? [...bubblewrapArguments(nodePath, paths, setting), ...node]
      : [...dieWithParent(), ...node];
  // The shell sets the limits and then execs the child. If one is refused, it says which.
  const limit = (option: string, value: number, what: string): string =>
    `ulimit ${option} ${value} 2>/dev/null || { echo "this system allows no ${what}" >&2; exit ${LIMIT_REFUSED}; }`;
  const dataKib = Math.ceil(limits.dataBytes / 1_024);
  const script = [
    "ulimit -c 0",
    "ulimit -f 0",
    limit("-S -s", STACK_KIB, `stack of ${STACK_KIB} KiB (ulimit -H -s)`),
    limit("-t", limits.cpuSeconds, `${limits.cpuSeconds} s of processor time (ulimit -H -t)`),
    // macOS refuses any limit below the address space that a process starts with, which is hundreds of GiB. V8's limits
    // remain.
    ...(process.platform === "darwin" ? [] : [limit("-d", dataKib, `${dataKib} KiB of memory (ulimit -H -d)`)]),
    ...(setting.length === 0 ? [] : [`export ${setting.join("=")}`]),
    'exec "$@"',
  ].join("\n");
  return { file: shell, args: ["-c", script, "sandbox", ...inner] };
}

/** Kills the child when its parent dies, where the system supports it. */
function dieWithParent(): string[] {
  const setpriv = findTool("setpriv");
  return setpriv === undefined ? [] : [setpriv, "--pdeathsig", "KILL", "--no-new-privs", "--"];
}

function bubblewrapArguments(nodePath: string, paths: readonly string[], setting: readonly string[]): string[] {
  const bubblewrap = findTool("bwrap");
  if (bubblewrap === undefined) throw unavailable("bubblewrap", "`bwrap` is not installed (package `bubblewrap`)");
  const bind = (path: string): string[] => {
    const real = realpathSync(path);
    // Keep symlinks, since their targets resolve their own dependencies from there.
    return real === path ? ["--ro-bind", path, path] : ["--symlink", real, path];
  };
  return [
    bubblewrap,
    "--unshare-all",
    "--unshare-user",
    "--uid",
    "65534",
    "--gid",
    "65534",
    "--die-with-parent",
    "--new-session",
    "--clearenv",
    ...(setting.length === 0 ? [] : ["--setenv", ...setting]),
    "--cap-drop",
    "ALL",
    ...["/lib", "/lib64", "/usr/lib", "/usr/lib64", "/etc/ld.so.cache"].flatMap((path) => [
      "--ro-bind-try",
      path,
      path,
    ]),
    ...bind(nodePath),
    ...paths.flatMap(bind),
    "--remount-ro",
    "/",
    "--chdir",
    "/",
    "--",
  ];
}

/** Creates the error for an unavailable isolation mode. */
export function unavailable(isolation: Isolation, why: string): FatalError {
  return new FatalError(
    "ISOLATION_UNAVAILABLE",
    `Programs can't run with isolation "${isolation}": ${why}. Fix that, or choose another isolation.`,
  );
}

/** Whether bubblewrap can create namespaces here. */
function canUseBubblewrap(): Promise<boolean> {
  const bubblewrap = findTool("bwrap");
  if (bubblewrap === undefined) return Promise.resolve(false);
  const probe = findTool("true") ?? "/bin/true";
  const args = ["--unshare-all", "--unshare-user", "--ro-bind", "/", "/", "--", probe];
  return new Promise((resolve) => {
    execFile(bubblewrap, args, { env: {}, timeout: 10_000 }, (error) => resolve(error === null));
  });
}

/** Lists this host's isolation modes, strongest first. The list may be empty, for example on Windows. */
export async function availableIsolations(): Promise<readonly Isolation[]> {
  if (findTool("sh") === undefined) return [];
  return (await canUseBubblewrap()) ? ["bubblewrap", "process"] : ["process"];
}
