import { once } from "node:events";
import { Worker } from "node:worker_threads";
import { checkOptions, isQuorateError, type Package, ReportCode } from "@quorate/core/internal";
import type { RunResult } from "@quorate/sandbox";
import { availableIsolations, ENGINE_STACK_KIB, runIsolated } from "@quorate/sandbox/internal/node";
import type { PreviewOptions } from "../programs/preview-package.ts";
import { cacheFolder } from "./cache-folder.ts";

/** A thread has to load the engine and compile the interpreter, which providers have ready. */
const THREAD_START_MS = 5_000;
/**
 * Space for the thread's compiled JavaScript. V8 would reserve 512 MiB, and end the whole process if the system's
 * limits don't allow that. WebAssembly has its own space.
 */
const THREAD_CODE_MIB = 32;

let hasBubblewrap = false;

/**
 * Runs a package in an isolated process, as providers do. Use this for untrusted programs.
 *
 * @param isolated Replaces the isolated process, for tests.
 * @returns What an honest provider would vote.
 * @throws FatalError `ISOLATION_UNAVAILABLE` on a machine that couldn't run a provider.
 */
export async function previewIsolated(
  pkg: Package,
  signal: AbortSignal,
  isolated: typeof runIsolated = runIsolated,
): Promise<RunResult> {
  // The check starts processes, so it isn't repeated once it has passed.
  if (!hasBubblewrap && (await availableIsolations()).includes("bubblewrap")) hasBubblewrap = true;

  const isolation = hasBubblewrap ? "bubblewrap" : "process";
  const folder = cacheFolder();
  const keep = folder === undefined ? {} : { keep: folder };
  return await isolated(pkg, { isolation, ...keep, signal, trace: true });
}

/**
 * Runs your own package like {@link previewIsolated}, but falls back to a worker thread if isolation is unavailable, as
 * on Windows or before the providers' Node.js version is installed.
 *
 * @param isolated Replaces the isolated process, for tests.
 * @returns What an honest provider would vote.
 */
export async function previewOwn(
  pkg: Package,
  signal: AbortSignal,
  isolated: typeof runIsolated = runIsolated,
  preview: PreviewOptions = {},
): Promise<RunResult> {
  checkOptions("previewOwn", preview, { headroom: true, timeShift: true });
  try {
    return await previewIsolated(pkg, signal, (given, options) => isolated(given, { ...options, ...preview }));
  } catch (error) {
    if (!isQuorateError(error, "ISOLATION_UNAVAILABLE")) throw error;
    return await inThread(pkg, signal, preview);
  }
}

/** A worker thread can have as much stack as a provider's process, and can be terminated. */
async function inThread(
  { manifest, files }: Package,
  signal: AbortSignal,
  preview: PreviewOptions,
): Promise<RunResult> {
  const entry = new URL("./preview-thread.ts", import.meta.url);
  const { engine, limits } = manifest;
  const stackSizeMb = Math.ceil(ENGINE_STACK_KIB[engine.name] / 1_024);
  const resourceLimits = { stackSizeMb, codeRangeSizeMb: THREAD_CODE_MIB };
  // The caller's own flags, such as --input-type, may be invalid for a thread.
  const thread = new Worker(entry, {
    workerData: { pkg: { manifest, files }, preview },
    execArgv: [],
    resourceLimits,
  });
  const elapsedMs = Math.min(limits.wallTimeMs + THREAD_START_MS, 2 ** 31 - 1);
  const overdue = AbortSignal.timeout(elapsedMs);
  const cpuBefore = process.cpuUsage();

  try {
    const result = (await once(thread, "message", { signal: AbortSignal.any([signal, overdue]) }))[0] as RunResult;
    const { user, system } = process.cpuUsage(cpuBefore);
    return { ...result, usage: { ...result.usage, cpuMs: (user + system) / 1_000 } };
  } catch (error) {
    signal.throwIfAborted();
    if (!overdue.aborted) throw error;
    const detail = `The run took longer than its ${limits.wallTimeMs} ms.`;
    const usage = { fuel: 0, memoryBytes: 0, outputBytes: 0, elapsedMs };
    return { kind: "report", code: ReportCode.WallTime, detail, usage };
  } finally {
    await thread.terminate();
  }
}
