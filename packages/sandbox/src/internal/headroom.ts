// A preview can let a program go past its limits, to see in one run what it needs. Up to those limits, the program runs
// exactly as it does at a provider. Only the caller of a run can give it headroom, never a package.
import type { Package } from "@quorate/core";
import type { Headroom, Needs } from "../result.ts";
import type { EngineInput, EngineResult } from "./engine.ts";

/** A package whose manifest has the limits to enforce. */
export type PackageWithHeadroom = Package & Pick<EngineInput, "statedLimits" | "traces" | "timeShift">;

/** Raises a package's limits to `headroom`, and keeps its own as `statedLimits`. */
export function withHeadroom({ manifest, files }: Package, headroom: Headroom | undefined): PackageWithHeadroom {
  if (headroom === undefined) return { manifest, files };

  const limits = { ...manifest.limits };
  for (const name of ["fuel", "memoryBytes", "outputBytes"] as const) {
    limits[name] = Math.max(limits[name], headroom[name] ?? 0);
  }
  return { manifest: { ...manifest, limits }, files, statedLimits: manifest.limits };
}

/**
 * Adds `needs` to the result of a run that was given headroom.
 *
 * @param peak What the result's usage doesn't show.
 */
export function withNeeds(
  { manifest: { limits }, statedLimits }: EngineInput,
  result: EngineResult,
  peak: Omit<Needs, "fuel">,
): EngineResult {
  if (statedLimits === undefined || result.kind === "report") return result;

  const { fuel, outputBytes } = result.usage;
  const cause = result.kind === "failed" ? result.cause : undefined;
  const needs = {
    fuel,
    memoryBytes: cause === "MemoryExceeded" ? limits.memoryBytes : peak.memoryBytes,
    outputBytes: cause === "OutputExceeded" ? limits.outputBytes : Math.max(outputBytes, peak.outputBytes),
    dependsOnLimits: peak.dependsOnLimits,
  };
  return { ...result, needs };
}
