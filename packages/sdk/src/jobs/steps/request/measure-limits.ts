import {
  FailureCause,
  fuelFor,
  MAX_MEMORY_BYTES,
  MAX_OUTPUT_BYTES,
  MAX_WALL_TIME_MS,
  type Package,
  ReportCode,
  type RunLimits,
} from "@quorate/core/internal";
import type { RunResult } from "@quorate/sandbox";
import { type PackageRunner, previewPackage } from "../../../programs/preview-package.ts";

/** What {@link measureLimits} found. */
export type MeasuredLimits = {
  /** The raised limits that the program ran with. */
  readonly tried: RunLimits;
  readonly result: RunResult;
  /**
   * Limits that are enough, with a margin; those that already were enough are unchanged. Undefined if it still gave no
   * result.
   */
  readonly needed: RunLimits | undefined;
};

const MIB = 2 ** 20;
/** Bounds the wait for a program that never ends. */
const TIME_FACTOR = 5;
const MIN_TRIED_MS = 30_000;
const MIN_TRIED_MEMORY_BYTES = 2_048 * MIB;
const MARGIN = 1.25;

/**
 * Whether a run ended at its time, fuel, memory or output limit, so that a higher one may help.
 *
 * @param result From `previewPackage`.
 */
export function hitLimit(result: RunResult): boolean {
  if (result.kind === "report") return result.code === ReportCode.WallTime;
  const causes: readonly FailureCause[] = [
    FailureCause.FuelExhausted,
    FailureCause.MemoryExceeded,
    FailureCause.OutputExceeded,
  ];
  return result.kind === "failed" && causes.includes(result.cause);
}

/**
 * Finds out which limits a program needs, by running it here with five times its time and fuel, and at least 2 GiB of
 * memory.
 *
 * @param pkg A package without tasks that hit one of its limits.
 * @param options As for `previewPackage`.
 */
export async function measureLimits(
  pkg: Package,
  options: { readonly signal?: AbortSignal; readonly run?: PackageRunner } = {},
): Promise<MeasuredLimits> {
  const { engine, limits } = pkg.manifest;
  const runWith = (changed: RunLimits): Promise<RunResult> =>
    previewPackage({ ...pkg, manifest: { ...pkg.manifest, limits: changed } }, options);
  const tried = {
    fuel: Math.min(Number.MAX_SAFE_INTEGER, Math.max(TIME_FACTOR * limits.fuel, fuelFor(MIN_TRIED_MS))),
    wallTimeMs: Math.min(MAX_WALL_TIME_MS, Math.max(TIME_FACTOR * limits.wallTimeMs, MIN_TRIED_MS)),
    memoryBytes: limits.memoryBytes < MIN_TRIED_MEMORY_BYTES ? MIN_TRIED_MEMORY_BYTES : MAX_MEMORY_BYTES,
    outputBytes: MAX_OUTPUT_BYTES,
  };
  const result = await runWith(tried);
  if (result.kind !== "ok") return { tried, result, needed: undefined };

  const { usage } = result;
  const enough = (name: keyof RunLimits, used: number, step: number): number =>
    used <= limits[name] ? limits[name] : Math.min(tried[name], Math.ceil((used * MARGIN) / step) * step);
  const fuel = enough("fuel", usage.fuel, 1_000_000);
  // QuickJS takes up to an eighth of the limit for its stack.
  const memoryUsed = engine.name === "quickjs" ? (usage.memoryBytes * 8) / 7 : usage.memoryBytes;
  const needed = {
    fuel,
    // Providers may be slower than this computer.
    wallTimeMs: enough("wallTimeMs", 2 * usage.elapsedMs, 1_000),
    memoryBytes: enough("memoryBytes", memoryUsed, 64 * MIB),
    outputBytes: enough("outputBytes", result.output.length, MIB),
  };
  if (engine.name === "quickjs") return { tried, result, needed };
  // The files that a WASI program writes count toward its memory, and its usage leaves them out.
  for (let { memoryBytes } = needed; ; memoryBytes *= 2) {
    if (memoryBytes >= tried.memoryBytes)
      return { tried, result, needed: { ...needed, memoryBytes: tried.memoryBytes } };
    const check = await runWith({ ...tried, memoryBytes });
    if (check.kind === "ok") return { tried, result, needed: { ...needed, memoryBytes } };
  }
}
