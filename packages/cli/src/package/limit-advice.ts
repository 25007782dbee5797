import { FailureCause, fuelFor, type RunLimits } from "@quorate/core/internal";
import { hitLimit, type MeasuredLimits } from "@quorate/sdk/internal/steps";
import { toDurationFlag, toSizeFlag } from "../input/units.ts";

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

/** Lists the limits that were raised automatically, as in `1G of memory and 16M of output`. */
export function describeRaise(from: RunLimits, to: RunLimits): string {
  const parts = [
    to.wallTimeMs > from.wallTimeMs && `${toDurationFlag(to.wallTimeMs / 1_000)} of time`,
    to.fuel > from.fuel && describeFuel(to.fuel),
    to.memoryBytes > from.memoryBytes && `${toSizeFlag(to.memoryBytes)} of memory`,
    to.outputBytes > from.outputBytes && `${toSizeFlag(to.outputBytes)} of output`,
  ];
  return new Intl.ListFormat("en-GB").format(parts.filter((part) => part !== false));
}

/** An amount of fuel in words, as in `100 billion units of fuel`. */
export function describeFuel(fuel: number): string {
  return `${fuel.toLocaleString("en", { notation: "compact", compactDisplay: "long" })} units of fuel`;
}

/** What to do about a program that needs more than the highest step of an automatic limit. */
export function adviseOnTopStep(name: keyof RunLimits): string {
  if (name === "outputBytes") return "No job can return more. Write less, or split the work with quorate job map.";

  const [check, flag] = name === "memoryBytes" ? ["Use less", "--memory"] : ["Look for an endless loop", "--wall-time"];
  return (
    `That's the most that providers accept by default. ${check}, or split the work with quorate job map. ` +
    `If your providers accept more, set a higher ${flag}.`
  );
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
