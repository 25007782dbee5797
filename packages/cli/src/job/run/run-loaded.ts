// Takes the loaded job of `job run` to its result.
import type { Package } from "@quorate/core";
import type { FrontEnd } from "@quorate/sdk/internal/node";
import type { RunOptions, RunOutput } from "@quorate/sdk/jobs";
import { chooseToken } from "../../chain/token.ts";
import type { Context } from "../../framework/context.ts";
import { checkStartup } from "../../package/preview.ts";
import { connectForJobs } from "../client.ts";
import { explainCap, getDefaultCap } from "../request/default-cap.ts";
import { type LoadedJob, toJobRequest } from "../request/job-request.ts";
import { confirm, type OpenOptions } from "../request/panel.ts";
import type { RequestOptions } from "../request/request.ts";
import { parseSecondPanel, type SecondPanelOptions } from "../request/second-panel.ts";
import { followRun, type Publication } from "./run.ts";
import { stopForNotedJobs } from "./unmatched-jobs.ts";

export type RunFlags = RequestOptions & OpenOptions & SecondPanelOptions & { readonly show?: "program" | "everything" };

/** @param link Its `onPlan` gets the local result before anything is locked or paid, and may throw. */
export async function runLoadedJob(
  context: Context,
  job: LoadedJob,
  options: RunFlags,
  link?: Publication & { onPlan(result: Uint8Array | undefined): Promise<void> },
): Promise<void> {
  const token = await chooseToken(context, options.token).catch((error: unknown) =>
    failAfterStartup(context, job, error),
  );
  const request = toJobRequest(context, job, token, () => confirmLock(context, options));
  const { maxTotal = getDefaultCap(options, token), ...repair } = parseSecondPanel(options, token);

  const quorate = await connectForJobs(context, token);

  let pkg: Package = job.work.pkg;
  const frontEnd: FrontEnd = {
    ...request.frontEnd,
    async confirmPlan(plan, providers) {
      await stopForNotedJobs(context, quorate.client);
      await link?.onPlan(plan.result?.kind === "ok" ? plan.result.output : undefined);
      await request.frontEnd.confirmPlan?.(plan, providers);
      if (request.draw === undefined) context.output.progress("uploading the package");
    },
    onSeed(source, seeded) {
      request.frontEnd.onSeed?.(source, seeded);
      pkg = seeded;
    },
  };

  const getPackage = async (): Promise<Package> => pkg;
  const start = (call: RunOptions): Promise<RunOutput> =>
    quorate.runJob({ ...request, ...repair, maxTotal, frontEnd }, call).catch((error: unknown) => {
      throw explainCap(error, options, token) ?? error;
    });
  const flags = { ...options, inputs: job.options.inputs };
  await followRun(context, quorate.client, { token, options: flags, getPackage, start, publication: link });
}

function confirmLock(context: Context, options: RunFlags): Promise<void> {
  return confirm(
    context,
    "Lock this list and its settings on chain? A locked draw can't be changed, even if you don't open the job.",
    "This run locked nothing, and you haven't paid.",
    options,
  );
}

/** A program that can't start is the first thing to fix, even without a network. */
async function failAfterStartup({ signal }: Context, { work }: LoadedJob, error: unknown): Promise<never> {
  if (!signal.aborted) await checkStartup(work.pkg, signal);
  throw error;
}
