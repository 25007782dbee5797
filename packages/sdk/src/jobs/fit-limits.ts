// A program can observe its limits: they seed its random numbers, and an allocation can fail. So a result only counts
// for the limits that it ran with, and a run only gets extra room in those that the program can't see.
import { FailureCause, fuelFor, MAX_OUTPUT_BYTES, type Package, type RunLimits } from "@quorate/core";
import { dependsOnFuelLimit, type RunResult } from "@quorate/sandbox";
import { getIdleRunMs, TIME_MARGIN } from "../internal/run-time.ts";
import type { AutoLimits } from "./limits.ts";

const MIB = 2 ** 20;
const TIME_STEPS_MS = [60_000, 180_000, 600_000];

/** Limits are public, so the steps are coarse. Each list ends with the most that providers accept by default. */
const STEPS: Readonly<Record<keyof RunLimits, readonly number[]>> = {
  wallTimeMs: TIME_STEPS_MS,
  fuel: TIME_STEPS_MS.map(fuelFor),
  memoryBytes: [256 * MIB, 512 * MIB, 1_024 * MIB, 2_048 * MIB],
  outputBytes: [4 * MIB, 16 * MIB, MAX_OUTPUT_BYTES],
};

const LIMIT_BY_CAUSE: Readonly<Partial<Record<FailureCause, keyof RunLimits>>> = {
  [FailureCause.FuelExhausted]: "fuel",
  [FailureCause.MemoryExceeded]: "memoryBytes",
  [FailureCause.OutputExceeded]: "outputBytes",
};

/** A package with its final limits, and how it ends with them. */
export type FittedRun = {
  readonly pkg: Package;
  readonly result: RunResult;
  /** What a run on a second interpreter showed. */
  readonly warning?: string | undefined;
};

/** Options of {@link fitLimits}. */
export type FitLimitsOptions = {
  readonly run: (pkg: Package) => Promise<RunResult>;
  /** Called before the program runs again with higher limits. */
  readonly onRaise?: ((limits: RunLimits) => void) | undefined;
  /** Default: {@link findExceededLimit}. */
  readonly findExceeded?: ((result: RunResult) => keyof RunLimits | undefined) | undefined;
};

/** Runs a package, and raises its automatic limits to the lowest steps that are enough. */
export async function fitLimits(
  pkg: Package,
  auto: AutoLimits,
  { run, onRaise, findExceeded = findExceededLimit }: FitLimitsOptions,
): Promise<FittedRun> {
  let current = pkg;
  let firstResult: FittedRun | undefined;

  for (;;) {
    const result = await run(addRoom(current, auto));
    const fitted = { pkg: coverUsage(current, auto, result), result };
    const exceeded = findExceeded(result);
    if (result.kind === "ok" && exceeded === undefined) return fitted;

    // A program that copes with a limit may reach every step, so it keeps the lowest one.
    if (result.kind === "ok") firstResult ??= fitted;

    const { limits } = fitted.pkg.manifest;
    const canRaise = exceeded !== undefined && exceeded in auto && limits[exceeded] < getTopStep(exceeded);
    if (!canRaise) return firstResult ?? fitted;

    current = withLimits(pkg, raise(limits, exceeded, limits[exceeded] + 1));
    onRaise?.(current.manifest.limits);
  }
}

/** The limit that ended a run, or that its program ran into and survived. Time isn't one, because it varies. */
export function findExceededLimit(result: RunResult): keyof RunLimits | undefined {
  if (result.kind === "ok") return result.wasRefusedMemory ? "memoryBytes" : undefined;
  return result.kind === "failed" ? LIMIT_BY_CAUSE[result.cause] : undefined;
}

/** The highest value that a limit gets automatically. */
function getTopStep(name: keyof RunLimits): number {
  return Math.max(...STEPS[name]);
}

/** Returns a package with other limits. */
export function withLimits({ manifest, files }: Package, limits: Partial<RunLimits>): Package {
  return { manifest: { ...manifest, limits: { ...manifest.limits, ...limits } }, files };
}

/** Compares two sets of limits. */
export function isSameLimits(one: RunLimits, other: RunLimits): boolean {
  return (Object.keys(STEPS) as (keyof RunLimits)[]).every((name) => one[name] === other[name]);
}

/** Lifts the automatic limits that the program can't see to their top step. */
function addRoom(pkg: Package, auto: AutoLimits): Package {
  const { engine, tasks } = pkg.manifest;
  let { limits } = pkg.manifest;

  // A task that uses up its share of the fuel doesn't end the run.
  const isFuelHidden = !dependsOnFuelLimit(engine) && tasks === undefined;
  if ("fuel" in auto && isFuelHidden) limits = raise(limits, "fuel", Infinity);
  if ("wallTimeMs" in auto) limits = raise(limits, "wallTimeMs", Infinity);
  return withLimits(pkg, limits);
}

/** Raises those limits as far as a run with room needed. */
function coverUsage(pkg: Package, auto: AutoLimits, { usage }: RunResult): Package {
  let { limits } = pkg.manifest;
  if ("fuel" in auto) limits = raise(limits, "fuel", usage.fuel);

  const neededMs = Math.max(TIME_MARGIN * getIdleRunMs(usage), getTimeFor(limits.fuel));
  if ("wallTimeMs" in auto) limits = raise(limits, "wallTimeMs", neededMs);
  return withLimits(pkg, limits);
}

/** The time that goes with a fuel limit. */
function getTimeFor(fuel: number): number {
  return TIME_STEPS_MS.find((time) => fuelFor(time) >= fuel) ?? Infinity;
}

/** Raises a limit to the first step that covers a need, or else to the top one. It never lowers it. */
function raise(limits: RunLimits, name: keyof RunLimits, needed: number): RunLimits {
  if (needed <= limits[name]) return limits;

  const step = STEPS[name].find((each) => each >= needed) ?? getTopStep(name);
  return { ...limits, [name]: Math.max(limits[name], step) };
}
