// Takes the loaded job of `job run` to its result.
import type { Package } from "@quorate/core";
import type { FrontEnd } from "@quorate/sdk/internal/node";
import { chooseToken, type Token } from "../../chain/token.ts";
import type { Context } from "../../framework/context.ts";
import { checkStartup } from "../../package/preview.ts";
import { connectForJobs } from "../client.ts";
import { explainCap, getDefaultCap } from "../request/default-cap.ts";
import { type LoadedJob, toJobRequest } from "../request/job-request.ts";
import { confirm, type OpenOptions } from "../request/panel.ts";
import type { RequestOptions } from "../request/request.ts";
import { parseSecondPanel, type SecondPanelOptions } from "../request/second-panel.ts";
import { followRun } from "./run.ts";
import { stopForNotedJobs } from "./unmatched-jobs.ts";

export type RunFlags = RequestOptions & OpenOptions & SecondPanelOptions & { readonly show?: "program" | "everything" };

/** A loaded job as the connection takes it, and what `followRun` needs to show it. */
export type PreparedRequest = {
  readonly quorate: Awaited<ReturnType<typeof connectForJobs>>;
  readonly request: ReturnType<typeof toJobRequest>;
  readonly token: Token;
  readonly options: RunFlags;
  getPackage(): Promise<Package>;
  /** Throws a run's error in the words of the flags. */
  explain(error: unknown): never;
};

export async function runLoadedJob(context: Context, job: LoadedJob, options: RunFlags): Promise<void> {
  const { quorate, request, explain, ...run } = await prepareRequest(context, job, options);
  await followRun(context, quorate.client, { ...run, start: (call) => quorate.runJob(request, call).catch(explain) });
}

export async function prepareRequest(context: Context, job: LoadedJob, options: RunFlags): Promise<PreparedRequest> {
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
      await request.frontEnd.confirmPlan?.(plan, providers);
      if (request.draw === undefined) context.output.progress("uploading the package");
    },
    onSeed(source, seeded) {
      request.frontEnd.onSeed?.(source, seeded);
      pkg = seeded;
    },
  };

  return {
    quorate,
    request: { ...request, ...repair, maxTotal, frontEnd },
    token,
    options: { ...options, inputs: job.options.inputs },
    getPackage: async () => pkg,
    explain(error) {
      throw explainCap(error, options, token) ?? error;
    },
  };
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
