// The commands that start one job. Each turns its flags into a request, and calls the connection.
import { randomUUID } from "node:crypto";
import { FatalError, type Hex } from "@quorate/core/internal";
import { chooseToken } from "../../chain/token.ts";
import type { Context } from "../../framework/context.ts";
import { connectForJobs } from "../client.ts";
import { findLinkSource } from "../link/link-source.ts";
import { loadJob, toJobRequest } from "../request/job-request.ts";
import { requireTrust, requireYes } from "../request/panel.ts";
import type { RequestOptions } from "../request/request.ts";
import { parseSecondPanel } from "../request/second-panel.ts";
import { saveInputs } from "../result/inputs.ts";
import { requireDestination } from "../result/save-result.ts";
import { shortId, showEvents } from "./progress.ts";
import { parseWaits, stoppedEarly } from "./run.ts";
import { type RunFlags, runLoadedJob } from "./run-loaded.ts";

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
  const { attempts, maxTotal: escrowBound } = await quorate.publishJob(request, call).catch((error: unknown) => {
    throw signal.aborted && request.draw === undefined ? stoppedEarly() : error;
  });

  const jobId = attempts[0]?.jobId as Hex;
  saveInputs(context.home, jobId, job.options.inputs);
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

  const source = await findLinkSource(program);
  if (source !== undefined)
    return await (await import("../link/run-link.ts")).runLink(context, program, source, options);

  if (options.show !== undefined)
    throw new FatalError("USAGE_PROGRAM", "--show is for a link. For any other job, pass it to job certify.");
  await runLoadedJob(context, await loadJob(context, program, options), options);
}
