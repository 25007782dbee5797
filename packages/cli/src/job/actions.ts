// Handlers for `quorate job`.

import { FatalError } from "@quorate/core";
import { findRun, gatherOffers } from "@quorate/sdk/internal/jobs";
import { describeOffersWait } from "../chain/show-waits.ts";
import type { Context } from "../framework/context.ts";
import { getJobClient } from "./client.ts";
import { mapProgram, resumeMap } from "./map/map.ts";
import type { MapOptions } from "./map/map-jobs.ts";
import { diagnose, type OfferOptions, parseWait, requireTrust, requireYes } from "./request/panel.ts";
import { describeOutcome, settle, watch, withPanel } from "./run/follow.ts";
import { describeSelection, showOffer } from "./run/progress.ts";
import { getJobToken, withResumeHint } from "./run/run.ts";
import { type RepeatOptions, repeat } from "./series/repeat.ts";
import { findJobId, hasSavedJob } from "./store/saved-jobs.ts";

/** `job offers` */
export async function showOffers(context: Context, job: string, options: OfferOptions): Promise<void> {
  const { output, signal } = context;
  const jobId = findJobId(context.home, job);
  const client = await getJobClient(context, { signs: false, judges: true, continues: jobId });
  const token = await getJobToken(context, jobId);
  output.progress(describeOffersWait(context, parseWait(options)));
  const { received, selection } = await gatherOffers(client, jobId, {
    signal,
    timeoutMs: parseWait(options),
    minOffers: Number.POSITIVE_INFINITY,
    waitForUntrusted: true,
    onOffer: (offer, selection) => showOffer(context, offer, selection, token),
  });
  const reasons = selection.complete ? [] : await diagnose(context, client.requester, jobId, received, token);
  for (const { code, message } of reasons) output.warn(`${code}: ${message}`);
  output.result({ jobId, offers: received, selection }, describeSelection(selection, token));
}

/** `job watch` */
export async function watchJob(context: Context, job: string): Promise<void> {
  const jobId = findJobId(context.home, job);
  const { view, run } = await withPanel(context, jobId, async ({ requester, runStore }) => {
    const view = await watch(context, requester, jobId).catch((error: unknown) => {
      throw withResumeHint(context, error, "watch", `job watch ${jobId}`);
    });
    return { view, run: await findRun(runStore, jobId) };
  });

  const isOurs = hasSavedJob(context.home, jobId);
  const lines = describeOutcome(context, view, await getJobToken(context, jobId), isOurs, run);
  context.output.result({ ...view, attempts: run?.attempts }, lines);
}

/** `job repeat` */
export async function repeatJob(context: Context, program: string, options: RepeatOptions): Promise<void> {
  requireYes(context, options);
  await repeat(context, program, options);
}

/** `job map` */
export async function mapJobs(
  context: Context,
  program: string | undefined,
  options: MapOptions & { readonly resume?: boolean },
): Promise<void> {
  await requireTrust(context, options);
  if (options.resume === true) await resumeMap(context, options);
  else if (program !== undefined) await mapProgram(context, program, options);
  else throw new FatalError("USAGE_TASKS", "Name the program to run, or continue the last run with --resume.");
}

/** `job settle` */
export async function settleJob(context: Context, job: string): Promise<void> {
  const jobId = findJobId(context.home, job);
  await settle(context, jobId);
}
