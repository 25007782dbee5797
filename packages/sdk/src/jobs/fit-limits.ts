// A program can observe its limits: they seed its random numbers, and an allocation can fail. So a result only counts
// for limits with which the program runs the same way. The first run has headroom up to the top steps, and says what it
// needed. If that doesn't settle it, the limits rise one step at a time.
import {
  equalBytes,
  FailureCause,
  fuelFor,
  MAX_OUTPUT_BYTES,
  type Package,
  ReportCode,
  type RunLimits,
} from "@quorate/core/internal";
import { dependsOnFuelLimit, type RunResult } from "@quorate/sandbox/internal";
import { getIdleRunMs, TIME_MARGIN } from "../common/run-time.ts";
import type { Headroom } from "../programs/preview-package.ts";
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

/** How much more a program's needs may vary with its seed than two runs have shown. */
const SPREAD_FACTOR = 10;

type Needs = NonNullable<Extract<RunResult, { kind: "ok" }>["needs"]>;

/** The limits that a run with headroom pointed to, and how the program ends with them. */
type Shortcut = FittedRun & {
  /** False if the result is from the run with headroom, although the program may see the difference. */
  readonly isExact: boolean;
  /** Whether the lower steps needn't be tried. */
  readonly skipsSteps: boolean;
};

/** A package with its final limits, and how it ends with them. */
export type FittedRun = {
  readonly pkg: Package;
  readonly result: RunResult;
  /** What a project's run didn't find. */
  readonly warning?: string | undefined;
};

/** Options of {@link fitLimits}. */
export type FitLimitsOptions = {
  /** If it ignores `headroom`, each step takes a run. */
  readonly run: (pkg: Package, headroom?: Headroom) => Promise<RunResult>;
  /** Called before the program runs again with higher limits. */
  readonly onRaise?: ((limits: RunLimits) => void) | undefined;
  /** Default: {@link findExceededLimit}. */
  readonly findExceeded?: ((result: RunResult) => keyof RunLimits | undefined) | undefined;
};

/** Runs a package, and raises its automatic limits to the lowest steps that are enough. */
export async function fitLimits(pkg: Package, auto: AutoLimits, options: FitLimitsOptions): Promise<FittedRun> {
  const { run, onRaise, findExceeded = findExceededLimit } = options;
  let current = pkg;
  let headroom = getHeadroom(pkg, auto);
  let known: Shortcut | undefined;
  let firstResult: FittedRun | undefined;

  for (;;) {
    // An inexact result may end the search, but mustn't be the one that is kept.
    const isUsable = known?.isExact || known?.result.kind !== "ok" || firstResult !== undefined;
    const isAtKnown = known !== undefined && isSameRun(known.pkg, current, auto);
    let result = (isUsable && isAtKnown && known?.result) || (await run(liftHidden(current, auto), headroom));

    if (headroom !== undefined && mayHaveUsedHeadroom(current, auto, result)) {
      headroom = undefined;
      known = await findShortcut(current, auto, result, { run, onRaise, findExceeded });
      if (!known?.skipsSteps) continue;
      ({ pkg: current, result } = known);
    }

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

/** Follows up a run that went past its limits. Returns undefined if it didn't say what it needs. */
async function findShortcut(
  pkg: Package,
  auto: AutoLimits,
  first: RunResult,
  { run, onRaise, findExceeded = findExceededLimit }: FitLimitsOptions,
): Promise<Shortcut | undefined> {
  if (first.kind === "report" || first.needs === undefined) return undefined;

  const { needs } = first;
  const sized = coverNeeds(pkg, auto, needs);
  const hasHitLimit = findExceeded(first) !== undefined;
  const hasMoreMemory = sized.manifest.limits.memoryBytes > pkg.manifest.limits.memoryBytes;
  // With lower limits, it may catch a refused allocation or lose only some tasks, and so still give a result.
  const mayCopeBelow = first.kind === "ok" ? hasHitLimit : hasMoreMemory;

  // A runaway program isn't run to the top step twice.
  const isExact = !needs.dependsOnLimits;
  if (isExact || hasHitLimit) return { pkg: sized, result: first, isExact, skipsSteps: !mayCopeBelow };

  onRaise?.(coverUsage(sized, auto, first).manifest.limits);
  const second = await run(liftHidden(sized, auto), {});
  const isSteady =
    second.kind === "report" ||
    isNextStep(pkg, auto, sized) ||
    (hasSameOutput(first, second) && hasSteadyNeeds(pkg, auto, needs, second.needs ?? needs));
  return { pkg: sized, result: second, isExact: true, skipsSteps: isSteady && !mayCopeBelow };
}

/** Whether only one limit has risen, and by one step, so that nothing lies in between. */
function isNextStep(pkg: Package, auto: AutoLimits, sized: Package): boolean {
  const { limits } = pkg.manifest;
  return listVisible(pkg, auto).some((name) =>
    isSameLimits(raise(limits, name, limits[name] + 1), sized.manifest.limits),
  );
}

/** If two seeds give different outputs, their needs may be alike by chance. */
function hasSameOutput(first: RunResult, second: RunResult): boolean {
  return first.kind === "ok" && second.kind === "ok"
    ? equalBytes(first.output, second.output)
    : first.kind === second.kind;
}

/** Whether the needs with two seeds are so alike that the seeds of the steps in between won't lead elsewhere. */
function hasSteadyNeeds(pkg: Package, auto: AutoLimits, first: Needs, second: Needs): boolean {
  if (!second.dependsOnLimits) return true;

  const { limits } = pkg.manifest;
  return listVisible(pkg, auto).every((name) => {
    const margin = SPREAD_FACTOR * Math.abs(first[name] - second[name]);
    return raise(limits, name, first[name] - margin)[name] === raise(limits, name, first[name] + margin)[name];
  });
}

/** Whether a run with headroom may have ended differently without it. */
function mayHaveUsedHeadroom(pkg: Package, auto: AutoLimits, result: RunResult): boolean {
  // A report doesn't say what was used. But an endless loop isn't waited for twice.
  if (result.kind === "report") return result.code !== ReportCode.WallTime;

  // A runner that doesn't know the option leaves them out.
  const { needs } = result;
  return needs !== undefined && !isSameLimits(coverNeeds(pkg, auto, needs).manifest.limits, pkg.manifest.limits);
}

/** The limit that ended a run, or that its program ran into and survived. Time isn't one, because it varies. */
export function findExceededLimit(result: RunResult): keyof RunLimits | undefined {
  if (result.kind === "ok") return result.wasRefusedMemory ? "memoryBytes" : undefined;
  return result.kind === "failed" ? LIMIT_BY_CAUSE[result.cause] : undefined;
}

/** The highest value that a limit gets automatically. */
export function getTopStep(name: keyof RunLimits): number {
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

/** Whether a program can't tell two sets of limits apart. */
function isSameRun(one: Package, other: Package, auto: AutoLimits): boolean {
  return isSameLimits(liftHidden(one, auto).manifest.limits, liftHidden(other, auto).manifest.limits);
}

/** The automatic limits that a program can see, and that can end its run. */
function listVisible({ manifest: { engine, tasks } }: Package, auto: AutoLimits): readonly (keyof Headroom)[] {
  const isFuelVisible = dependsOnFuelLimit(engine) && tasks === undefined;
  const names = ["memoryBytes", "outputBytes", ...(isFuelVisible ? (["fuel"] as const) : [])] as const;
  return names.filter((name) => name in auto);
}

/** The top steps of those limits, if there are any. */
function getHeadroom(pkg: Package, auto: AutoLimits): Headroom | undefined {
  const names = listVisible(pkg, auto);
  return names.length === 0 ? undefined : Object.fromEntries(names.map((name) => [name, getTopStep(name)]));
}

/** Raises those limits as far as a run with headroom needed. */
function coverNeeds(pkg: Package, auto: AutoLimits, needs: Needs): Package {
  let { limits } = pkg.manifest;
  for (const name of listVisible(pkg, auto)) limits = raise(limits, name, needs[name]);
  return withLimits(pkg, limits);
}

/** Lifts the automatic limits that the program can't see to their top step. */
function liftHidden(pkg: Package, auto: AutoLimits): Package {
  const { engine, tasks } = pkg.manifest;
  let { limits } = pkg.manifest;

  // A task that uses up its share of the fuel doesn't end the run.
  const isFuelHidden = !dependsOnFuelLimit(engine) && tasks === undefined;
  if ("fuel" in auto && isFuelHidden) limits = raise(limits, "fuel", Infinity);
  if ("wallTimeMs" in auto) limits = raise(limits, "wallTimeMs", Infinity);
  return withLimits(pkg, limits);
}

/** Raises those limits as far as a run used them. */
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
