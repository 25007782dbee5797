import { fuelFor, type RunLimits } from "@quorate/core/internal";

/** Limits that a caller sets. The others get their defaults. */
export type LimitOptions = { readonly [Name in keyof RunLimits]?: number | undefined };

/** The limits that nobody chose, with their defaults. A local run may raise them. */
export type AutoLimits = Partial<RunLimits>;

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

/**
 * Picks the limits that a caller left open. Time and fuel follow each other, so setting one settles both.
 *
 * @param resolved - What {@link resolveLimits} made of the given ones.
 */
export function getAutoLimits(given: LimitOptions | undefined, resolved: RunLimits): AutoLimits {
  const { fuel, wallTimeMs, memoryBytes, outputBytes } = resolved;
  return {
    ...(given?.fuel === undefined && given?.wallTimeMs === undefined && { fuel, wallTimeMs }),
    ...(given?.memoryBytes === undefined && { memoryBytes }),
    ...(given?.outputBytes === undefined && { outputBytes }),
  };
}
