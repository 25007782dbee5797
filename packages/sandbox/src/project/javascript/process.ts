import type { JavaScriptProject } from "../types.ts";
import { define, path, quorate, requireEngine, withCode } from "./engine.ts";
import { type EventLoop, startEventLoop } from "./event-loop.ts";
import type { FileTree } from "./file-tree.ts";
import { createUnsupported, withUnsupported } from "./unsupported.ts";

/** Libraries choose their code for Node by it. */
const NODE_VERSION = "24.0.0";
/** Node's exit code for a top-level `await` that never settles. */
const EXIT_UNSETTLED = 13;

type Parts = {
  readonly tree: FileTree;
  readonly openStdin: () => object;
  /** Whether the program's module is still waiting. */
  readonly isUnsettled: () => boolean;
};

/** Completes the engine's `process`, which then ends as Node's does, and returns the files that were written. */
export function installProcess({ entry, cwd }: JavaScriptProject, { tree, openStdin, isUnsettled }: Parts): EventLoop {
  const own = process as NodeJS.Process;
  let folder = cwd;
  let isExiting = false;

  function finish(): void {
    if (!isExiting) {
      isExiting = true;
      own.emit("exit", Number(own.exitCode ?? 0));
    }
    tree.returnFiles();
  }

  function exit(code?: number | null): never {
    own.exitCode = code ?? own.exitCode;
    finish();
    return quorate.exit(own.exitCode ?? 0);
  }

  function chdir(name: string): void {
    const target = path.resolve(name);
    if (!(tree.find(target) instanceof Map))
      throw withCode(new Error(`ENOENT: no such directory, chdir '${name}'`), "ENOENT");
    folder = target;
  }

  const loop = startEventLoop({
    onError(error) {
      if (!own.emit("uncaughtException", error as Error)) throw error;
    },
    onDrain: () => own.emit("beforeExit", Number(own.exitCode ?? 0)),
    // The engine ends the run, because only it knows of rejected promises that nobody handled.
    onEnd() {
      if (isUnsettled()) own.exitCode ??= EXIT_UNSETTLED;
      finish();
    },
  });

  for (const name of ["on", "once"]) Reflect.deleteProperty(own, name);
  Object.setPrototypeOf(own, new (requireEngine<typeof import("node:events")>("events").EventEmitter)());
  define(own, Symbol.toStringTag, "process");
  withUnsupported("process", own, "abort dlopen kill loadEnvFile");

  Object.assign(own, {
    ...{ exit, chdir, cwd: () => folder, nextTick: loop.nextTick, hrtime: createClock() },
    ...{ argv: ["node", entry, ...quorate.args], argv0: "node", execPath: "node", execArgv: [] },
    ...{ version: `v${NODE_VERSION}`, versions: { node: NODE_VERSION }, release: { name: "node" } },
    ...{ arch: "wasm32", pid: 1, title: "node", umask: () => 0o22, uptime: () => performance.now() / 1_000 },
    binding: (name: string) => createUnsupported(`process.binding("${name}")`),
    memoryUsage: () => ({ rss: 0, heapTotal: 0, heapUsed: 0, external: 0, arrayBuffers: 0 }),
  });
  installStandardStreams(own, openStdin);
  return loop;
}

function createClock(): object {
  const hrtime = ([seconds = 0, nanoseconds = 0]: readonly number[] = []): number[] => {
    const elapsed = performance.now() * 1e6 - seconds * 1e9 - nanoseconds;
    return [Math.floor(elapsed / 1e9), elapsed % 1e9];
  };
  return Object.assign(hrtime, { bigint: () => BigInt(Math.round(performance.now())) * 1_000_000n });
}

function installStandardStreams(own: NodeJS.Process, openStdin: () => object): void {
  let stdin: object | undefined;
  Object.defineProperty(own, "stdin", { get: () => (stdin ??= openStdin()), configurable: true });

  // The engine makes them streams when it loads that module, which costs more than most scripts do.
  const loadOnUse: ProxyHandler<object> = {
    get(plain, key, output) {
      if (typeof key === "symbol" || key in plain || key === "columns") return Reflect.get(plain, key);
      requireEngine("stream");
      return output[key];
    },
  };
  for (const [index, output] of [own.stdout, own.stderr].entries())
    Object.setPrototypeOf(Object.assign(output, { fd: index + 1, isTTY: undefined }), new Proxy({}, loadOnUse));
}
