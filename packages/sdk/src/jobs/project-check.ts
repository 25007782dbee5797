// A project's loader knows which files stay on this computer. It leaves a check for each local run of its package.
import type { Package } from "@quorate/core";
import type { FittedRun } from "./fit-limits.ts";

type Check = (run: FittedRun) => FittedRun;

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
 * Adds a project's warnings to its run, and returns any other run as it is.
 *
 * @throws FatalError `PROJECT_INCOMPLETE` if the program looked for a file that isn't sent.
 */
export function checkProjectRun(run: FittedRun): FittedRun {
  return findCheck(run.pkg)?.(run) ?? run;
}

function findCheck({ files }: Package): Check | undefined {
  return [...files.values()].map((bytes) => checks.get(bytes)).find((check) => check !== undefined);
}
