import { FailureCause, fuelFor, type RunLimits } from "@quorate/core";
import { hitLimit, type MeasuredLimits } from "@quorate/sdk";

const MIB = 2 ** 20;

/**
 * Suggests the options that let a program finish, or says that higher limits didn't help.
 *
 * @param limits - The limits that it hit.
 */
export function adviseOnLimits(limits: RunLimits, { tried, result, needed }: MeasuredLimits): string {
  if (needed !== undefined) {
    const options = formatOptions(limits, needed);
    return options === "" ? "A second run finished in time, so try again." : `It finishes with ${options}`;
  }
  if (!hitLimit(result)) {
    const last = result.kind === "failed" ? result.diagnostics.trimEnd() : result.kind === "report" && result.detail;
    return `With higher limits it fails for another reason${last ? `:\n${last}` : "."}`;
  }
  const cause = result.kind === "failed" ? result.cause : FailureCause.FuelExhausted;
  if (cause === FailureCause.FuelExhausted) {
    const options = formatOptions(limits, { ...limits, fuel: tried.fuel, wallTimeMs: tried.wallTimeMs });
    return `It doesn't finish with ${options} either, so it may never end. Change the program, or try a higher limit.`;
  }
  const [option, bytes] =
    cause === FailureCause.MemoryExceeded ? ["--memory", tried.memoryBytes] : ["--output", tried.outputBytes];
  return `${option} ${bytes / MIB}M isn't enough either. Change the program, or split its data.`;
}

function formatOptions(limits: RunLimits, needed: RunLimits): string {
  // Without --fuel, the fuel is derived from --wall-time.
  const hasOwnFuel = limits.fuel !== fuelFor(limits.wallTimeMs);
  const secondsForFuel = hasOwnFuel || needed.fuel === limits.fuel ? 0 : needed.fuel / fuelFor(1_000);
  const seconds = Math.ceil(Math.max(needed.wallTimeMs / 1_000, secondsForFuel));
  return [
    seconds * 1_000 > limits.wallTimeMs && `--wall-time ${seconds}s`,
    hasOwnFuel && needed.fuel > limits.fuel && `--fuel ${needed.fuel}`,
    needed.memoryBytes > limits.memoryBytes && `--memory ${Math.ceil(needed.memoryBytes / MIB)}M`,
    needed.outputBytes > limits.outputBytes && `--output ${Math.ceil(needed.outputBytes / MIB)}M`,
  ]
    .filter(Boolean)
    .join(" ");
}
