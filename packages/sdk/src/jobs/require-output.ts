import { FatalError } from "@quorate/core";
import type { RunResult } from "@quorate/sandbox";

/** Why a result can be empty. */
export const EMPTY_RESULT =
  "The program's result is empty. Standard error doesn't count. Write to standard output or a file.";

/**
 * Refuses a program that gives nothing to pay for.
 *
 * @param override How the caller skips the local run.
 * @throws FatalError `RESULT_EMPTY`
 */
export function requireOutput(result: RunResult, override = "pass localRun: false"): void {
  if (result.kind !== "ok" || result.output.length > 0) return;
  throw new FatalError(
    "RESULT_EMPTY",
    `${EMPTY_RESULT} Nothing was requested or paid. To pay for it anyway, ${override}.`,
  );
}
