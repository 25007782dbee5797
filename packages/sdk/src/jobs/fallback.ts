// A preview can move a script to a newer interpreter. As with raised limits, a run is still identified by the package
// that was loaded, and remembers the change. So a repeated call finds it, with or without a preview.
import { FatalError, type Package } from "@quorate/core";
import type { FittedRun } from "./fit-limits.ts";
import type { AutoLimits } from "./limits.ts";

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

/** The interpreter's file name, if a preview has changed it. */
export function getChangedInterpreter(loaded: Pick<Package, "manifest">, { manifest }: Package): string | undefined {
  return manifest.program === loaded.manifest.program ? undefined : manifest.program;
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
