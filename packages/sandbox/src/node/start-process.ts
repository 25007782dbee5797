import { type ChildProcessByStdio, spawn } from "node:child_process";
import type { Readable, Writable } from "node:stream";
import type { Engine, Manifest } from "@quorate/core";
import { PAGE_BYTES } from "../internal/engine.ts";
import { buildCommand, type Isolation, type ProcessLimits } from "./isolation.ts";

/** Reads a package, and answers. */
export type Child = ChildProcessByStdio<Writable, Readable, Readable>;

/** Longest time for the engine to load, before the program's own time begins. */
export const START_TIMEOUT_MS = 20_000;
/**
 * Writable memory beside what the job states. Node maps 567 MiB before any program, of which it touches 45 MiB; the
 * rest is for the heap and the compiler.
 */
const BASE_DATA_BYTES = 2 ** 30;
/**
 * Compiling takes more of it for a large program, up to as much again: 30 MiB of arithmetic need over 20 times their
 * size.
 */
const DATA_PER_PROGRAM_BYTE = 32;
/** JavaScript heap of the engine, MiB. */
const HEAP_MEBIBYTES = 256;
/**
 * Stack of each engine, KiB. JavaScript ends its own recursion earlier, and its memory limit pays for a part
 * (`roomOf`). WebAssembly can use all of it on top of its memory.
 */
export const ENGINE_STACK_KIB: Readonly<Record<Engine["name"], number>> = { quickjs: 62_000, "wasi-p1": 32_768 };

/**
 * What decides how deep a program gets. JavaScript's own limit comes first only as long as the frames of its parser
 * keep their size.
 *
 * @param engine Its name.
 */
export function getStackLimits(engine: Engine["name"]): Pick<ProcessLimits, "stackKib" | "inlines"> {
  return { stackKib: ENGINE_STACK_KIB[engine], inlines: engine !== "quickjs" };
}

/**
 * What a process may use that runs a package.
 *
 * @param manifest Its engine and limits.
 * @param packageBytes All files.
 */
export function processLimits(
  { engine, limits }: Pick<Manifest, "engine" | "limits">,
  packageBytes: number,
  programBytes: number,
): ProcessLimits {
  const statedBytes = limits.memoryBytes + limits.outputBytes + packageBytes;
  return {
    dataBytes: statedBytes + BASE_DATA_BYTES + Math.min(BASE_DATA_BYTES, DATA_PER_PROGRAM_BYTE * programBytes),
    // Twice the wall time: the compiler's threads count too.
    cpuSeconds: Math.ceil((limits.wallTimeMs + START_TIMEOUT_MS) / 500),
    memoryPages: Math.max(256, Math.ceil(limits.memoryBytes / PAGE_BYTES)),
    // V8 collects all garbage at each growth of memory once what lies beside the heap is half of the heap's limit.
    heapMebibytes: HEAP_MEBIBYTES + Math.ceil((2 * statedBytes) / 2 ** 20),
    ...getStackLimits(engine.name),
    // Its parser's stack leaves the compiler's thread little room.
    sharesMemory: engine.name === "quickjs",
  };
}

/**
 * Starts a process that loads the engine, says that it is ready, and waits for its package.
 *
 * @param isolation Mode.
 * @param entry Script of the child and its arguments.
 * @param limits Resource limits.
 * @param kept Descriptor of a program with its metering, which the process makes ready too.
 * @throws FatalError `ISOLATION_UNAVAILABLE` naming what is missing.
 */
export function startProcess(
  isolation: Isolation,
  entry: readonly string[],
  limits: ProcessLimits,
  kept: number | undefined,
  pinnedNode?: string,
): Child {
  const command = buildCommand(isolation, kept === undefined ? entry : [...entry, "kept"], limits, pinnedNode);
  return spawn(command.file, command.args, {
    // The last is `KEPT_DESCRIPTOR`.
    stdio: ["pipe", "pipe", "pipe", ...(kept === undefined ? [] : [kept])],
    env: {},
    cwd: "/",
    // A group of its own, so that nothing the child might start outlives it.
    detached: true,
  }) as Child;
}

/** Ends a process with its group. */
export function killProcess(child: Child): void {
  if (child.pid === undefined) return;
  try {
    process.kill(-child.pid, "SIGKILL");
  } catch {
    child.kill("SIGKILL");
  }
}
