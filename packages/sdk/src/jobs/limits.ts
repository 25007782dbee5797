import { fuelFor, type RunLimits } from "@quorate/core";

/** Limits that a caller sets. The others get their defaults. */
export type LimitOptions = { readonly [Name in keyof RunLimits]?: number | undefined };

/**
 * Fills in the limits that suit most programs: a minute, the fuel for that time, 256 MiB of memory and 4 MiB of output.
 *
 * @param interpreter - Runs the program, and may need more memory.
 */
export function resolveLimits(
  limits: LimitOptions = {},
  interpreter?: { readonly limits: Pick<RunLimits, "memoryBytes"> },
): RunLimits {
  const {
    wallTimeMs = 60_000,
    outputBytes = 4 * 2 ** 20,
    memoryBytes = interpreter?.limits.memoryBytes ?? 2 ** 28,
  } = limits;
  return { fuel: limits.fuel ?? fuelFor(wallTimeMs), memoryBytes, outputBytes, wallTimeMs };
}
