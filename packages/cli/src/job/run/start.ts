// The commands that start one job. Each turns its flags into a request, and calls the connection.
import { randomUUID } from "node:crypto";
import type { Hex, Package } from "@quorate/core";
import type { FrontEnd } from "@quorate/sdk/internal/node";
import type { RunOptions, RunOutput } from "@quorate/sdk/jobs";
import { chooseToken } from "../../chain/token.ts";
import type { Context } from "../../framework/context.ts";
import { openRunNotes } from "../../legacy/noted-run.ts";
import { checkStartup } from "../../package/preview.ts";
import { connectForJobs } from "../client.ts";
import { explainCap, getDefaultCap } from "../request/default-cap.ts";
import { type LoadedJob, loadJob, toJobRequest } from "../request/job-request.ts";
import { confirm, type OpenOptions, requireTrust, requireYes } from "../request/panel.ts";
import type { RequestOptions } from "../request/request.ts";
import { parseSecondPanel, type SecondPanelOptions } from "../request/second-panel.ts";
import { requireDestination } from "../result/save-result.ts";
import { shortId, showEvents } from "./progress.ts";
import { fetchPackage, followRun, parseWaits, stoppedEarly } from "./run.ts";

type RunFlags = RequestOptions & OpenOptions & SecondPanelOptions;

/** `job request` */
export async function requestJob(context: Context, program: string, options: RequestOptions): Promise<void> {
  const { output, signal } = context;
  const job = await loadJob(context, program, options);
  const token = await chooseToken(context, options.token);
  // Each request is a separate job, and the follow-up commands never pay for another one.
  const request = { ...toJobRequest(context, job, token), id: randomUUID(), secondPanel: false };

  const quorate = await connectForJobs(context, token);
  output.progress("uploading the package and publishing the request");
  const call = { signal, diagnose: { format: token.format }, onEvent: showEvents(context, token) };
  const { attempts, maxTotal: escrowBound } = await quorate.startJob(request, call).catch((error: unknown) => {
    throw signal.aborted && request.draw === undefined ? stoppedEarly() : error;
  });

  const jobId = attempts[0]?.jobId as Hex;
  output.result({ jobId, escrowBound }, [
    `Job ${jobId}`,
    `Starting it costs at most ${token.format(escrowBound)}, plus gas.`,
    `Next: ${context.next(`job open ${shortId(jobId)}`)}`,
  ]);
}

/** `job run` */
export async function runProgram(context: Context, program: string, options: RunFlags): Promise<void> {
  requireYes(context, options);
  await requireTrust(context, options);
  requireDestination(options);
  parseWaits(options);
  parseSecondPanel(options, { parse: () => 0n });

  const job = await loadJob(context, program, options);
  const token = await chooseToken(context, options.token).catch((error: unknown) =>
    failAfterStartup(context, job, error),
  );
  const request = toJobRequest(context, job, token, () => confirmLock(context, options));
  const { maxTotal = getDefaultCap(options, token), ...repair } = parseSecondPanel(options, token);

  const quorate = await connectForJobs(context, token);
  const notes = openRunNotes(context, quorate.client, job, token);

  let pkg: Package = job.work.pkg;
  const frontEnd: FrontEnd = {
    ...request.frontEnd,
    findEarlierJob: notes.take,
    async confirmPlan(plan, providers) {
      await request.frontEnd.confirmPlan?.(plan, providers);
      if (request.draw === undefined) context.output.progress("uploading the package");
    },
    onSeed(source, seeded) {
      request.frontEnd.onSeed?.(source, seeded);
      pkg = seeded;
    },
  };

  const getPackage = async (): Promise<Package | undefined> =>
    notes.jobId === undefined ? pkg : fetchPackage(context, quorate.client, notes.jobId)();
  const start = (call: RunOptions): Promise<RunOutput> =>
    quorate.runJob({ ...request, ...repair, maxTotal, frontEnd }, call).catch((error: unknown) => {
      throw explainCap(error, options, token) ?? error;
    });
  await followRun(context, quorate.client, { token, options, getPackage, start }).finally(notes.release);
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
