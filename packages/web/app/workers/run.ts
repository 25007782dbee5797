import { type Package, ReportCode } from "@quorate/core/internal";
import type { RunOptions, RunResult } from "@quorate/sandbox";
import { askWorker } from "./ask-worker.ts";

/** A preview's outcome: one that a provider would get too, or one specific to this browser. */
export type TriedRun = RunResult | { readonly kind: "out-of-time" } | { readonly kind: "stopped" };

/** What the worker is asked to run. */
export type RunTask = { readonly pkg: Package } & Omit<RunOptions, "signal">;

/** An idle worker, kept because compiling its interpreters again would take seconds. */
let resting: { readonly worker: Worker; readonly timer: ReturnType<typeof setTimeout> } | undefined;
/** How long an idle worker is kept before its memory is freed. */
const REST_MS = 300_000;

/**
 * Runs a package with the providers' engine, off the page's thread: a program cannot reach the page.
 *
 * @param pkg - Its manifest may name a script as the program, and its wall time limits the run.
 * @param onStart - Called when everything is loaded and the run begins.
 * @throws FatalError `WORKER_FAILED`, `RUNTIME_DAMAGED`.
 */
export async function run(
  pkg: Package,
  signal: AbortSignal,
  onStart: () => void = () => {},
  options: Omit<RunOptions, "signal"> = {},
): Promise<TriedRun> {
  const worker = takeWorker();
  const timeout = new AbortController();
  let timer: ReturnType<typeof setTimeout> | undefined;
  try {
    const result = await askWorker<RunTask, RunResult>(
      worker,
      { pkg, ...options },
      {
        signal: AbortSignal.any([signal, timeout.signal]),
        onStart() {
          timer = setTimeout(() => timeout.abort(), pkg.manifest.limits.wallTimeMs);
          onStart();
        },
        stays: true,
      },
    );
    rest(worker);
    return result;
  } catch (error) {
    if (signal.aborted) return { kind: "stopped" };
    if (timeout.signal.aborted) return { kind: "out-of-time" };
    throw error;
  } finally {
    clearTimeout(timer);
  }
}

/** {@link run} for the SDK's workflows. A timeout is a report, so it says nothing about the providers' result. */
export async function runInWorker(
  pkg: Package,
  {
    signal = new AbortController().signal,
    onStart,
    headroom,
    timeShift,
  }: RunOptions & { readonly onStart?: () => void } = {},
): Promise<RunResult> {
  const result = await run(pkg, signal, onStart, { headroom, timeShift });
  if (result.kind === "stopped") throw signal.reason;
  if (result.kind !== "out-of-time") return result;
  const usage = { fuel: 0, memoryBytes: 0, outputBytes: 0, elapsedMs: pkg.manifest.limits.wallTimeMs };
  return { kind: "report", code: ReportCode.WallTime, detail: "it ran out of time in this browser", usage };
}

function takeWorker(): Worker {
  if (resting === undefined)
    return new Worker(new URL("./run.worker.ts", import.meta.url), { type: "module", name: "run" });
  const { worker, timer } = resting;
  clearTimeout(timer);
  resting = undefined;
  return worker;
}

function rest(worker: Worker): void {
  if (resting !== undefined) {
    worker.terminate();
    return;
  }
  const timer = setTimeout(() => {
    worker.terminate();
    resting = undefined;
  }, REST_MS);
  resting = { worker, timer };
}
