import type { FittedRun } from "./fit-limits.ts";
import { findDoubts, withDoubts } from "./project-check.ts";
import type { CheckResultOptions } from "./wrong-results/check-result.ts";

/**
 * Refuses a local run that misses a file, or whose result is known to be wrong. Every front end's preview ends here.
 *
 * @returns The run with its project's warnings.
 * @throws FatalError `PROJECT_INCOMPLETE`, `PREVIEW_WRONG`
 */
export async function checkPreview(fitted: FittedRun, options: CheckResultOptions): Promise<FittedRun> {
  const checked = findDoubts(fitted);

  // Like the engine, apps that never preview don't load it.
  const { checkResult, settleDoubts } = await import("./wrong-results/check-result.ts");
  const doubts = await settleDoubts(checked, options.run);
  await checkResult(checked, options);
  return withDoubts({ ...checked, doubts });
}
