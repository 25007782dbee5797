import { type Package, ReportCode } from "@quorate/core/internal";
import type { JobClient } from "../client.ts";
import { type FitLimitsOptions, type FittedRun, fitLimits, isSameLimits } from "../fit-limits.ts";
import type { AutoLimits } from "../limits.ts";
import { requireFit, requireSuccess, runLocally } from "../local-run.ts";
import { checkProjectRun } from "../project-check.ts";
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
  { localRun = true, autoLimits = {}, hooks }: Pick<JobDraft, "localRun" | "autoLimits" | "hooks">,
  { signal, onEvent }: Pick<RunOptions, "signal" | "onEvent">,
): Promise<SizedWork> {
  if (localRun === false) return { pkg, jobs: 1 };

  if (localRun !== true) {
    requireSuccess(checkProjectRun({ pkg, result: localRun }).result);
    requireOutput(localRun);
    return { pkg, jobs: 1, result: localRun };
  }

  const findLimits = async (hasHeadroom: boolean, onRaise?: FitLimitsOptions["onRaise"]): Promise<FittedRun> => {
    const run: FitLimitsOptions["run"] = (raised, headroom) =>
      runLocally(client, raised, signal, hasHeadroom ? headroom : undefined);
    return checkProjectRun(await fitLimits(pkg, autoLimits, { run, onRaise }));
  };
  let fitting: Promise<FittedRun> | undefined;
  const fit: FitPackage = (onRaise) => {
    fitting ??= findLimits(true, onRaise);
    return fitting;
  };

  onEvent?.({ type: "localRun", purpose: "preview" });
  await hooks?.showPreview?.(pkg, fit);
  const first = await fit();
  const fitted = mayHideNeeds(pkg, autoLimits, first) ? await findLimits(false) : first;
  signal?.throwIfAborted();

  requireFit(pkg, fitted);
  requireOutput(fitted.result);
  return { ...fitted, jobs: 1 };
}

/** Whether a job would be paid for after a timeout, which doesn't show if the program had gone past other limits. */
function mayHideNeeds(pkg: Package, auto: AutoLimits, { pkg: sized, result }: FittedRun): boolean {
  const hasTimedOut = result.kind === "report" && result.code === ReportCode.WallTime;
  const hadHeadroom = "memoryBytes" in auto || "outputBytes" in auto;
  return hasTimedOut && hadHeadroom && isSameLimits(pkg.manifest.limits, sized.manifest.limits);
}
