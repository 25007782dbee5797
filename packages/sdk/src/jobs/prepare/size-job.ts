import { type Package, ReportCode } from "@quorate/core/internal";
import { checkPreview } from "../check-preview.ts";
import type { JobClient } from "../client.ts";
import { type FitLimitsOptions, type FittedRun, fitLimits, isSameLimits } from "../fit-limits.ts";
import type { AutoLimits } from "../limits.ts";
import { requireFit, requireSuccess, runLocally } from "../local-run.ts";
import { requireOutput } from "../require-output.ts";
import type { RunOptions } from "../types.ts";
import type { Rerun } from "../wrong-results/types.ts";
import type { FitPackage, JobDraft, SizedWork } from "./types.ts";

/**
 * Runs a job's program here, with its automatic limits raised as far as it needs.
 *
 * @throws FatalError `PREVIEW_FAILED`, `PREVIEW_WRONG`, `RESULT_EMPTY`
 */
export async function sizeJob(
  client: Pick<JobClient, "run">,
  pkg: Package,
  { localRun = true, autoLimits = {}, hooks }: Pick<JobDraft, "localRun" | "autoLimits" | "hooks">,
  { signal, onEvent }: Pick<RunOptions, "signal" | "onEvent">,
): Promise<SizedWork> {
  if (localRun === false) return { pkg, jobs: 1 };

  const run: Rerun = (given, options) => runLocally(client, given, signal, options);
  const check = (fitted: FittedRun): Promise<FittedRun> =>
    checkPreview(fitted, { run, spellOption: hooks?.spellOption });

  if (localRun !== true) {
    requireSuccess((await check({ pkg, result: localRun })).result);
    requireOutput(localRun);
    return { pkg, jobs: 1, result: localRun };
  }

  const findLimits = async (hasHeadroom: boolean, onRaise?: FitLimitsOptions["onRaise"]): Promise<FittedRun> => {
    const runRaised: FitLimitsOptions["run"] = (raised, headroom) => run(raised, hasHeadroom ? { headroom } : {});
    return await check(await fitLimits(pkg, autoLimits, { run: runRaised, onRaise }));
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
