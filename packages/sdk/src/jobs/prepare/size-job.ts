import type { Package } from "@quorate/core";
import type { JobClient } from "../client.ts";
import { fitWithFallback, reuseRuns } from "../fallback.ts";
import { type FittedRun, fitLimits } from "../fit-limits.ts";
import { requireFit, requireSuccess, runLocally } from "../local-run.ts";
import { requireOutput } from "../require-output.ts";
import type { RunOptions } from "../types.ts";
import type { FitPackage, JobDraft, SizedWork } from "./types.ts";

/**
 * Runs a job's program here, with its automatic limits raised as far as it needs.
 *
 * @throws FatalError `PREVIEW_FAILED`, `RESULT_EMPTY`
 */
export async function sizeJob(
  client: Pick<JobClient, "run">,
  pkg: Package,
  {
    localRun = true,
    autoLimits = {},
    fallback,
    hooks,
  }: Pick<JobDraft, "localRun" | "autoLimits" | "fallback" | "hooks">,
  { signal, onEvent }: Pick<RunOptions, "signal" | "onEvent">,
): Promise<SizedWork> {
  if (localRun === false) return { pkg, jobs: 1 };

  if (localRun !== true) {
    requireSuccess(localRun);
    requireOutput(localRun);
    return { pkg, jobs: 1, result: localRun };
  }

  const run = reuseRuns(fallback, (raised) => runLocally(client, raised, signal));
  let fitting: Promise<FittedRun> | undefined;
  const fit: FitPackage = (onRaise) => {
    fitting ??= fitWithFallback(pkg, { autoLimits, fallback, isBatch: false }, (given, auto) =>
      fitLimits(given, auto, { run, onRaise }),
    );
    return fitting;
  };

  onEvent?.({ type: "localRun", purpose: "preview" });
  await hooks?.showPreview?.(pkg, fit);
  const fitted = await fit();
  signal?.throwIfAborted();

  requireFit(pkg, fitted);
  requireOutput(fitted.result);
  return { ...fitted, jobs: 1 };
}
