// A preview can move a script to another interpreter. As with raised limits, a run is still identified by the package
// that was loaded, and remembers the change. So a repeated call finds it, with or without a preview. So does
// a call that chooses the other interpreter, by the run's second identity.
import { FatalError, type Package } from "@quorate/core";
import type { RunResult } from "@quorate/sandbox";
import { type FitLimitsOptions, type FittedRun, withLimits } from "./fit-limits.ts";
import type { AutoLimits } from "./limits.ts";
import { checkProjectRun } from "./project-check.ts";

const DEFAULT_INTERPRETERS = ["python-3.11.2.wasm", "python-pandas-1.5.3.wasm"];

/** As in `@quorate/runtimes`, which the slim package doesn't have. */
export type Fallback = {
  readonly apply: (pkg: Package) => Promise<Package>;
  readonly preview: (
    pkg: Package,
    runner: {
      readonly run: (pkg: Package, options: { readonly mayRaiseLimits: boolean }) => Promise<FittedRun>;
      readonly isBatch: boolean;
    },
  ) => Promise<FittedRun>;
  readonly warning: string | undefined;
  readonly advice: string;
  /** The result of a run that the loader has made already. */
  readonly recall?: ((pkg: Package) => RunResult | undefined) | undefined;
};

/** With the members that only the loader needs. */
export type LoadedFallback = Fallback & {
  readonly moveWarning: string;
  readonly isHeaderUnmet: boolean;
  readonly isDowngrade: boolean;
  readonly hasRemovedCall: boolean;
  readonly mayMove: (run: FittedRun, isBatch: boolean) => boolean;
  readonly lacksFeature: (run: FittedRun, isBatch: boolean) => boolean;
  readonly avoidsCrash: (first: FittedRun, second: FittedRun, isBatch: boolean) => boolean;
};

/** By a loaded program's files, which its copies share. The program itself stays plain data. */
const carried = new WeakMap<object, LoadedFallback>();

/** Keeps a fallback with a loaded program, for the calls that only get its package. */
export function carryFallback({ files }: Package, fallback: LoadedFallback): void {
  carried.set(files, fallback);
}

export function getCarriedFallback({ files }: { readonly files: object }): LoadedFallback | undefined {
  return carried.get(files);
}

/** Previews a package with `fit`, on both interpreters if it has a fallback and that matters. Checks a project's run. */
export function fitWithFallback(
  pkg: Package,
  work: { readonly autoLimits: AutoLimits; readonly fallback: Fallback | undefined; readonly isBatch: boolean },
  fit: (pkg: Package, autoLimits: AutoLimits) => Promise<FittedRun>,
): Promise<FittedRun> {
  const { autoLimits, fallback, isBatch } = work;
  if (fallback === undefined) return fit(pkg, autoLimits).then(checkProjectRun);

  return fallback.preview(pkg, {
    run: (given, { mayRaiseLimits }) => fit(given, mayRaiseLimits ? autoLimits : {}),
    isBatch,
  });
}

/** Skips the runs that the loader has made already. */
export function reuseRuns(fallback: Fallback | undefined, run: FitLimitsOptions["run"]): FitLimitsOptions["run"] {
  return async (pkg, headroom) => fallback?.recall?.(pkg) ?? (await run(pkg, headroom));
}

/** Whether a preview may have moved a run to this package's interpreter. */
export function isPython({ manifest: { program, shared } }: Pick<Package, "manifest">): boolean {
  return program.startsWith("python-") && shared?.[program] !== undefined;
}

/** The file of a package's Python, unless that's the default one. */
export function getNewerInterpreter(pkg: Pick<Package, "manifest">): string | undefined {
  const { program } = pkg.manifest;
  return isPython(pkg) && !DEFAULT_INTERPRETERS.includes(program) ? program : undefined;
}

/** What a run saves as its interpreter. The default Python is left out, unless the preview moved the run there. */
export function getInterpreterToSave(loaded: Pick<Package, "manifest">, planned: Package): string | undefined {
  const { program } = planned.manifest;
  return program === loaded.manifest.program ? getNewerInterpreter(planned) : program;
}

/** If a preview has changed the interpreter, the package that choosing that one would have loaded. */
export function getMovedPackage({ manifest }: Pick<Package, "manifest">, planned: Package): Package | undefined {
  return planned.manifest.program === manifest.program ? undefined : withLimits(planned, manifest.limits);
}

/** A warning, if a package's results join earlier ones from another version of Python. */
export function describeInterpreterChange(earlier: string | undefined, pkg: Package): string | undefined {
  const wasDefault = earlier === undefined || DEFAULT_INTERPRETERS.includes(earlier);
  if (wasDefault === (getNewerInterpreter(pkg) === undefined)) return undefined;

  const [change, runtime] = wasDefault
    ? ["This runs on Python 3.13, but the earlier results aren't from it", "python-3.11"]
    : ["The earlier results are from Python 3.13, but this doesn't run on it", "python-3.13"];
  return `${change}, so they may not be comparable. To keep their version, choose the runtime ${runtime}.`;
}

/**
 * Gives a batch's remaining jobs the interpreter that its preview chose.
 *
 * @throws FatalError `BATCH_CHANGED`
 */
export async function withSavedInterpreter(
  pkg: Package,
  interpreter: string | undefined,
  fallback: Fallback | undefined,
): Promise<Package> {
  if (interpreter === undefined || interpreter === pkg.manifest.program) return pkg;

  const moved = await fallback?.apply(pkg);
  if (moved?.manifest.program === interpreter) return moved;

  throw new FatalError(
    "BATCH_CHANGED",
    `This batch began on ${interpreter}, but this call asks for ${pkg.manifest.program}. Nothing more was paid. ` +
      "Repeat the call that began it, or start a new batch with another id or output folder.",
  );
}
