// A preview can move a script to a newer interpreter. As with raised limits, a run is still identified by the package
// that was loaded, and remembers the change. So a repeated call finds it, with or without a preview. So does
// a call that chooses the newer interpreter, by the run's second identity.
import { FatalError, type Package } from "@quorate/core";
import { type FittedRun, withLimits } from "./fit-limits.ts";
import type { AutoLimits } from "./limits.ts";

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
};

/** Previews a package with `fit`, on both interpreters if it has a fallback and that matters. */
export function fitWithFallback(
  pkg: Package,
  work: { readonly autoLimits: AutoLimits; readonly fallback: Fallback | undefined; readonly isBatch: boolean },
  fit: (pkg: Package, autoLimits: AutoLimits) => Promise<FittedRun>,
): Promise<FittedRun> {
  const { autoLimits, fallback, isBatch } = work;
  if (fallback === undefined) return fit(pkg, autoLimits);

  return fallback.preview(pkg, {
    run: (given, { mayRaiseLimits }) => fit(given, mayRaiseLimits ? autoLimits : {}),
    isBatch,
  });
}

/** The file of a package's Python, unless that's the default one. Releases had no other, and saved none. */
export function getNewerInterpreter({ manifest: { program, shared } }: Pick<Package, "manifest">): string | undefined {
  const isPython = program.startsWith("python-") && shared?.[program] !== undefined;
  return isPython && !DEFAULT_INTERPRETERS.includes(program) ? program : undefined;
}

/** If a preview has changed the interpreter, the package that choosing that one would have loaded. */
export function getMovedPackage({ manifest }: Pick<Package, "manifest">, planned: Package): Package | undefined {
  return planned.manifest.program === manifest.program ? undefined : withLimits(planned, manifest.limits);
}

/** A warning, if a package's results join earlier ones from another version of Python. */
export function describeInterpreterChange(earlier: string | undefined, pkg: Package): string | undefined {
  if ((earlier === undefined) === (getNewerInterpreter(pkg) === undefined)) return undefined;

  const [change, runtime] =
    earlier === undefined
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
