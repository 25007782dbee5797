// A project's loader knows which files stay on this computer. It leaves a check for each local run of its package.
import type { Package } from "@quorate/core";
import type { FittedRun } from "./fit-limits.ts";

/** Something that a run lacked, and that only another run can show to matter. */
export type Doubt = {
  /** The package with it, for this computer alone. */
  readonly supply: (pkg: Package) => Package;
  /** What to compare that with, if the first run would differ in a way that is no fault. */
  readonly control?: ((pkg: Package) => Package) | undefined;
  /** What is lacking, and what to do. */
  readonly message: string;
};

/** A run with its project's warnings. */
export type CheckedRun = FittedRun & { readonly doubts?: readonly Doubt[] | undefined };

type Check = (run: FittedRun) => CheckedRun;

/** The warning for a project that no local run has checked. */
export const NOT_CHECKED: string =
  "Without a complete run here, nothing shows whether the program looks for files that aren't sent. " +
  "If it does, its result may differ from a run in the project's folder.";

/** By the bytes of the project's program, which all copies of its package share. */
const checks = new WeakMap<Uint8Array, Check>();

export function carryProjectCheck(program: Uint8Array, check: Check): void {
  checks.set(program, check);
}

/**
 * Adds a project's warnings and doubts to its run, and returns any other run as it is.
 *
 * @throws FatalError `PROJECT_INCOMPLETE` if the program looked for a file that isn't sent.
 */
export function findDoubts(run: FittedRun): CheckedRun {
  const check = [...run.pkg.files.values()].map((bytes) => checks.get(bytes)).find((each) => each !== undefined);
  return check?.(run) ?? run;
}

/** Makes warnings of the doubts that no run has settled. */
export function withDoubts({ doubts = [], ...run }: CheckedRun): FittedRun {
  if (doubts.length === 0) return run;
  return { ...run, warning: [run.warning ?? [], doubts.map(({ message }) => message)].flat().join("\n") };
}

/**
 * Checks a run after which nothing runs again.
 *
 * @throws FatalError `PROJECT_INCOMPLETE`
 */
export function checkProjectRun(run: FittedRun): FittedRun {
  return withDoubts(findDoubts(run));
}
