import { type ChildProcessByStdio, spawn } from "node:child_process";
import type { Readable, Writable } from "node:stream";
import type { Engine, Manifest } from "@quorate/core/internal";
import { PAGE_BYTES } from "../internal/engine.ts";
import { buildCommand, type Isolation, type ProcessLimits } from "./isolation.ts";

/** A process that reads a package and returns a result. */
export type Child = ChildProcessByStdio<Writable, Readable, Readable>;

/** The time allowed for loading the engine, before the program's wall time starts. */
export const START_TIMEOUT_MS = 20_000;
/**
 * Writable memory on top of the job's limit. Node maps 567 MiB at startup and touches 45 MiB of it. The rest is for the
 * heap and the compiler.
 */
const BASE_DATA_BYTES = 2 ** 30;
/**
 * Compiling a large program takes more, up to the base amount again. 30 MiB of arithmetic needs over 20 times its size.
 */
const DATA_PER_PROGRAM_BYTE = 32;
/** The engine's JavaScript heap. */
const HEAP_MEBIBYTES = 256;
/**
 * Each engine's native stack. JavaScript stops its own recursion earlier, and its memory limit pays for part of the
 * stack (`splitMemoryLimit`). WebAssembly can use all of it on top of its memory.
 */
export const ENGINE_STACK_KIB: Readonly<Record<Engine["name"], number>> = { quickjs: 62_000, "wasi-p1": 32_768 };

/**
 * The settings that determine an engine's recursion depth. JavaScript's own limit only triggers first if its parser's
 * frame sizes stay constant.
 */
export function getStackLimits(engine: Engine["name"]): Pick<ProcessLimits, "stackKib" | "inlines"> {
  return { stackKib: ENGINE_STACK_KIB[engine], inlines: engine !== "quickjs" };
}

/** Computes the resource limits for a package's process. */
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
    // V8 runs a full collection on every memory growth once external memory reaches half of the heap limit.
    heapMebibytes: HEAP_MEBIBYTES + Math.ceil((2 * statedBytes) / 2 ** 20),
    ...getStackLimits(engine.name),
    // Its parser's stack leaves the compiler's thread little room.
    sharesMemory: engine.name === "quickjs",
  };
}

/**
 * Starts a process that loads the engine, reports ready and waits for its package.
 *
 * @param kept The descriptor of a cached program to preload.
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
    // The last one is `CACHE_DESCRIPTOR`.
    stdio: ["pipe", "pipe", "pipe", ...(kept === undefined ? [] : [kept])],
    env: {},
    cwd: "/",
    // Use a new process group, so that nothing the child starts can outlive it.
    detached: true,
  }) as Child;
}

/** Kills a process and its group. */
export function killProcess(child: Child): void {
  if (child.pid === undefined) return;
  try {
    process.kill(-child.pid, "SIGKILL");
  } catch {
    child.kill("SIGKILL");
  }
}
