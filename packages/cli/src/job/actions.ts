// What the commands of `quorate job` do.
import { setImmediate } from "node:timers/promises";
import { FatalError, type Hex, isQuorateError } from "@quorate/core";
import type { Requester } from "@quorate/sdk";
import type { Context } from "../context.ts";
import { ExitCode, exitCodeOf, Interrupted, withCode } from "../exit-codes.ts";
import { findJobId, keptJob } from "../kept-jobs.ts";
import { requesterOf } from "../requester.ts";
import { chooseToken, readToken, type Token } from "../token.ts";
import { parseDuration, parseWhole } from "../units.ts";
import { describeMoney, describeOutcome, settle, watch } from "./follow.ts";
import { type MapOptions, mapProgram, resumeMap } from "./map.ts";
import {
  collect,
  confirm,
  describeSelection,
  explainMissing,
  type OfferOptions,
  type OpenOptions,
  open,
  requireTrust,
  requireYes,
} from "./panel.ts";
import { type RepeatOptions, repeat } from "./repeat.ts";
import { draftJob, type RequestOptions, request, requireFunds } from "./request.ts";
import { type CertifyOptions, certify, deliver, type ResultOptions } from "./result.ts";
import { forgetRun, takeRunNote } from "./run-note.ts";
import { requireRoom } from "./save-result.ts";

/** How long `job run` waits for a delivery, seconds. */
const RESULT_WAIT_S = 120;

/** `job request` */
export async function requestJob(context: Context, program: string, options: RequestOptions): Promise<void> {
  const { jobId, token, bound } = await request(context, await draftJob(context, program, options), options);
  context.output.result({ jobId, escrowBound: bound }, [
    `Job ${jobId}`,
    `Starting it costs at most ${token.format(bound)}, plus gas.`,
    `Next: ${context.next(`job open ${jobId.slice(0, 10)}`)}`,
  ]);
}

/** `job run` */
export async function runJob(
  context: Context,
  program: string,
  options: RequestOptions & OpenOptions & ResultOptions,
): Promise<void> {
  requireYes(context, options);
  requireTrust(context);
  // Said before the request is published.
  requireRoom(options);
  parseDuration(options.wait, "--wait");
  if (options.offers !== undefined) parseWhole(options.offers, "--offers", 1, 256);
  const draft = await draftJob(context, program, options, undefined, () =>
    confirm(
      context,
      "Lock this list and its settings on chain? A locked draw can't be changed, even if you don't open the job.",
      "This run locked nothing, and you haven't paid.",
      options,
    ),
  );
  const requester = await requesterOf(context, { signs: true, judges: true });
  const { chainId, market } = context.network().network;
  const terms = [chainId, market, context.address(), draft.wishes, draft.label, options.public];
  const note = takeRunNote(context.home, draft.pkg, terms);
  try {
    let jobId = await paidEarlier(context, requester, note.earlier);
    const resumed = jobId !== undefined;
    if (jobId === undefined) {
      const requested = await request(context, draft, options);
      jobId = requested.jobId;
      await requireFunds(context, draft.token, requested.bound, jobId);
      note.write(jobId);
    }
    await finishRun(context, requester, jobId, draft.token, { ...options, resumed });
  } finally {
    note.close();
  }
}

/** The job of a command that was stopped, if that had sent its payment. */
async function paidEarlier(context: Context, requester: Requester, jobId: Hex | undefined): Promise<Hex | undefined> {
  if (jobId === undefined || (await keptJob(context.home, jobId))?.isSent !== true) return undefined;
  const { timestamp } = await (await context.publicClient()).getBlock();
  const { stage, record } = await requester.resume(jobId, { signal: context.signal });
  // No block takes a payment any more once its request has expired.
  if (stage === "opening" && timestamp >= record.request.expiry) return undefined;
  context.output.step(`continuing with job ${jobId}: the same command was stopped before it had the result`);
  return jobId;
}

async function finishRun(
  context: Context,
  requester: Requester,
  jobId: Hex,
  token: Token,
  options: RequestOptions & OpenOptions & ResultOptions & { readonly resumed: boolean },
): Promise<void> {
  await comingBack(context, jobId, "open", () => open(context, requester, jobId, options));
  const view = await comingBack(context, jobId, "watch", () => watch(context, requester, jobId));
  context.output.step(describeMoney(view, token));
  await comingBack(context, jobId, "result", () => handOver(context, requester, jobId, options, RESULT_WAIT_S));
  if (options.public === true) context.output.step(`anybody can check it: quorate check ${jobId} --again`);
}

/** `job offers` */
export async function showOffers(context: Context, job: string, options: OfferOptions): Promise<void> {
  const jobId = findJobId(context.home, job);
  const requester = await requesterOf(context, { signs: false, judges: true });
  const token = await tokenOfJob(context, jobId);
  const { received, selection } = await collect(
    context,
    requester,
    jobId,
    token,
    options.wait,
    Number.POSITIVE_INFINITY,
  );
  await explainMissing(context, requester, jobId, received, selection, token);
  context.output.result({ jobId, offers: received, selection }, describeSelection(selection, token));
}

/** `job open` */
export async function openJob(context: Context, job: string, options: OpenOptions): Promise<void> {
  const jobId = findJobId(context.home, job);
  requireYes(context, options);
  const requester = await requesterOf(context, { signs: true, judges: true });
  const opened = await comingBack(context, jobId, "open", () => open(context, requester, jobId, options));
  context.output.result(opened, [`Next: ${context.next(`job watch ${jobId.slice(0, 10)}`)}`]);
}

/** `job watch` */
export async function watchJob(context: Context, job: string): Promise<void> {
  const jobId = findJobId(context.home, job);
  const requester = await requesterOf(context, { signs: false, watches: jobId });
  const view = await comingBack(context, jobId, "watch", () => watch(context, requester, jobId));
  const isOurs = (await keptJob(context.home, jobId)) !== undefined;
  context.output.result(view, describeOutcome(context, view, await tokenOfJob(context, jobId), isOurs));
}

/** `job result` */
export async function fetchResult(context: Context, job: string, options: ResultOptions): Promise<void> {
  const jobId = findJobId(context.home, job);
  const waitSeconds = parseDuration(options.wait, "--wait");
  const requester = await requesterOf(context, { signs: true });
  await comingBack(context, jobId, "result", () => handOver(context, requester, jobId, options, waitSeconds));
}

/** Delivers a result. Once it has arrived, or the job is known to have none, the same `job run` means a new job. */
async function handOver(...parameters: Parameters<typeof deliver>): Promise<void> {
  const [{ home }, , jobId] = parameters;
  let isLost = false;
  const onLost = (): void => {
    isLost = true;
  };
  process.stdout.on("error", onLost);
  try {
    await deliver(...parameters);
    // Standard output tells of a failed write a moment later.
    await setImmediate();
    if (!isLost) forgetRun(home, jobId);
  } catch (error) {
    if (error instanceof FatalError && exitCodeOf(error) === ExitCode.NoResult) forgetRun(home, jobId);
    throw error;
  } finally {
    process.stdout.off("error", onLost);
  }
}

/** `job certify` */
export async function certifyJob(context: Context, job: string, options: CertifyOptions): Promise<void> {
  await certify(context, await requesterOf(context, { signs: true }), findJobId(context.home, job), options);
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
  requireTrust(context);
  if (options.resume === true) await resumeMap(context, options);
  else if (program !== undefined) await mapProgram(context, program, options);
  else throw new FatalError("USAGE_TASKS", "Name the program to run, or continue the last run with --resume.");
}

/** `job settle` */
export async function settleJob(context: Context, job: string): Promise<void> {
  const jobId = findJobId(context.home, job);
  await settle(context, jobId);
}

async function tokenOfJob(context: Context, jobId: Hex): Promise<Token> {
  const job = await keptJob(context.home, jobId);
  return job === undefined ? chooseToken(context, undefined) : readToken(context, job.token);
}

const goesOn = {
  open: "The request stays published, and whatever was sent is found again",
  watch: "The job keeps running without this command",
  result: "The job is finished, and the relays keep its result for a while",
} as const;

/** Runs a part that Ctrl-C may end while the job goes on, and says how to come back. */
async function comingBack<T>(
  context: Context,
  jobId: Hex,
  part: keyof typeof goesOn,
  body: () => Promise<T>,
): Promise<T> {
  try {
    return await body();
  } catch (error) {
    const next = context.next(`job ${part} ${jobId}`);
    if (!context.signal.aborted && !(error instanceof Interrupted)) {
      const known = withCode(error);
      // A file that can't be written is no reason to request the job again.
      if (isQuorateError(known, "FILE_UNUSABLE") || isQuorateError(known, "FILE_EXISTS"))
        context.output.warn(`${goesOn[part]}. Continue with: ${next}`);
      throw known;
    }
    throw new Interrupted(`Stopped. ${goesOn[part]}. Come back with: ${next}`, next);
  }
}
