import { checkOptions, FailureCause, type Package, ReportCode } from "@quorate/core/internal";
import { type EngineInput, type EngineResult, hostFailure, NO_USAGE } from "./internal/engine.ts";
import { withHeadroom } from "./internal/headroom.ts";
import { runEngine } from "./internal/run-engine.ts";
import type { RunOptions, RunResult, Usage } from "./result.ts";

/**
 * Runs a package in this process, protected only by the engine, and stopped only by fuel. For untrusted programs on a
 * server, use `runIsolated` from `@quorate/sandbox/node`. It only rejects with the signal's reason.
 *
 * @param pkg From `decodePackage`.
 */
export async function runPackage(pkg: Package, options: RunOptions = {}): Promise<RunResult> {
  checkOptions("runPackage", options, { signal: true, headroom: true, timeShift: true });
  return runInProcess({ ...withHeadroom(pkg, options.headroom), timeShift: options.timeShift }, options);
}

/** {@link runPackage} with the engine's own options. */
export async function runInProcess(input: EngineInput, options: Pick<RunOptions, "signal"> = {}): Promise<RunResult> {
  const startedAt = performance.now();
  options.signal?.throwIfAborted();
  let result: EngineResult;
  try {
    result = await runEngine({ ...input, traces: true });
  } catch (error) {
    result = hostFailure(error, NO_USAGE);
  }
  // This process has less stack and memory than a provider gives to a run.
  if (result.kind === "report" && result.code === "HostFailure")
    result = { ...result, detail: `${result.detail} Providers may still get a result: this run can't tell.` };
  options.signal?.throwIfAborted();
  return publishResult(result, { elapsedMs: performance.now() - startedAt });
}

/** Converts the engine's names to protocol codes, and adds the host's measurements. */
export function publishResult(
  result: EngineResult,
  measured: Pick<Usage, "elapsedMs" | "cpuMs" | "peakProcessBytes">,
): RunResult {
  const usage = { ...result.usage, ...measured };
  switch (result.kind) {
    case "ok":
      return { ...result, usage };
    case "failed":
      return { ...result, cause: FailureCause[result.cause], usage };
    case "report":
      return { ...result, code: ReportCode[result.code], usage };
    default:
      return result satisfies never;
  }
}
