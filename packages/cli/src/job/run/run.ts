// The commands that continue a job, and how every command shows a run.

import { setImmediate } from "node:timers/promises";
import {
  FatalError,
  type Hex,
  isQuorateError,
  type QuorateError,
  RetryableError,
  shellWord,
} from "@quorate/core/internal";
import {
  type CheckedResult,
  type CollectResultOptions,
  collectResult,
  findRun,
  getRunCost,
  type JobClient,
  openRequestedJob,
  type RunAttempt,
  type RunEvent,
  type RunOptions,
  type RunOutput,
  resumeRun,
} from "@quorate/sdk/internal/jobs";
import { describeOffersWait, showSending, showWaits } from "../../chain/show-waits.ts";
import { chooseToken, readToken, type Token } from "../../chain/token.ts";
import type { Context } from "../../framework/context.ts";
import { ExitCode, getExitCode, Interrupted, withErrorCode } from "../../framework/exit-codes.ts";
import { parseInteger } from "../../input/units.ts";
import { getJobClient } from "../client.ts";
import { chooseCommand, isUnpublished, RUN_LINK } from "../link/unpublished-jobs.ts";
import { confirm, nobodyTrusted, type OpenOptions, parseWait, requireTrust, requireYes } from "../request/panel.ts";
import { createOptionFormatter } from "../request/terms.ts";
import { readInputs, saveInputs } from "../result/inputs.ts";
import type { PackageSource } from "../result/print-result.ts";
import { type CertifyOptions, certify, showResult } from "../result/result.ts";
import { type OutOptions, requireDestination } from "../result/save-result.ts";
import { findJobId, isSdkJob, readSavedJob } from "../store/saved-jobs.ts";
import { offerToDeny } from "./deny.ts";
import { findContinuation } from "./follow.ts";
import { describeCost, describeProposal, shortId, showEvents, showLocalRun, showResumed } from "./progress.ts";
import { jobsUnmatched } from "./unmatched-jobs.ts";

/** `job resume` */
export async function resumeJob(context: Context, job: string, options: OpenOptions & OutOptions): Promise<void> {
  const jobId = findJobId(context.home, job);
  requireDestination({ ...options, inputs: readInputs(context.home, jobId) });
  const client = await getJobClient(context, { signs: true, judges: true, continues: jobId });

  await withLinkWarning(context, client, jobId, () => continueRun(context, client, jobId, options));
}

/** `job open` */
export async function openJob(context: Context, job: string, options: OpenOptions): Promise<void> {
  const jobId = findJobId(context.home, job);
  requireYes(context, options);
  const client = await getJobClient(context, { signs: true, judges: true, continues: jobId });
  const kept = await readSavedJob(context.home, jobId);
  if (kept?.isSent === false) await requireTrust(context, options);
  const token = await getJobToken(context, jobId);
  const isPublic = (await findRun(client.runStore, jobId))?.public === true;
  const call = getRunOptions(context, token, { ...options, public: isPublic }, "open");
  const suggest = (usual: string): string => chooseCommand(context.home, jobId, usual);

  await withLinkWarning(context, client, jobId, async () => {
    context.output.progress(describeOffersWait(context, parseWait(options)));
    const opened = await openRequestedJob(client, jobId, call).catch((error: unknown) => {
      throw withResumeHint(context, advise(context, error, "open"), "open", suggest(`job open ${jobId}`));
    });
    context.output.result(opened, [`Next: ${context.next(suggest(`job watch ${shortId(jobId)}`))}`]);
  });
}

/** Says before and after a command that it neither checks nor publishes a link's job. */
async function withLinkWarning(
  context: Context,
  client: JobClient,
  jobId: Hex,
  body: () => Promise<void>,
): Promise<void> {
  const { home, output } = context;
  const { attempts = [{ jobId }] } = (await findRun(client.runStore, jobId)) ?? {};
  if (!attempts.some((attempt) => isUnpublished(home, attempt.jobId))) return await body();

  const advice = `Its result isn't on the link until you repeat ${context.next(RUN_LINK)}. You won't pay twice.`;
  output.warn(`This job is for a link, and this command skips the link's checks and warnings. ${advice}`);
  await body();
  output.warn(`This job is for a link. ${advice}`);
}

/** `job result` */
export async function fetchResult(
  context: Context,
  job: string,
  typed: OutOptions & { readonly wait?: string },
): Promise<void> {
  const jobId = findJobId(context.home, job);
  const options = { ...typed, inputs: readInputs(context.home, jobId) };
  const deliveryTimeoutMs = parseWait(options);
  const client = await getJobClient(context, { signs: true, opens: jobId });
  const show = (result: CheckedResult): Promise<void> =>
    deliverResult(() => showResult(context, { ...result, jobId }, options, fetchPackage(context, client, jobId)));

  // A backend may still come back for its result, and would pay again if its run were finished.
  const finishesRun = !(await isSdkJob(context.home, jobId));
  try {
    const onResult = finishesRun ? show : undefined;
    const result = await requireResult(context, client, jobId, "result", { deliveryTimeoutMs, onResult });
    if (!finishesRun) await show(result);
  } catch (error) {
    if (!(error instanceof OutputLost)) throw withResumeHint(context, error, "result", `job result ${jobId}`);
  }
}

/** `job certify` */
export async function certifyJob(context: Context, job: string, options: CertifyOptions): Promise<void> {
  const jobId = findJobId(context.home, job);
  const client = await getJobClient(context, { signs: true, opens: jobId });
  await certify(context, client.requester, jobId, options, async () => {
    await requireResult(context, client, jobId, "certify");
  });
}

export function parseWaits({
  wait,
  offers,
}: OpenOptions): Pick<RunOptions, "offersTimeoutMs" | "waitForSpares" | "minOffers"> {
  return {
    offersTimeoutMs: parseWait({ wait }),
    waitForSpares: wait === undefined && offers === undefined ? false : undefined,
    minOffers: offers === undefined ? undefined : parseInteger(offers, "--offers", 1, 256),
  };
}

/** What continues a job: one of these commands with its ID, or a link's. */
type Again = "open" | "resume" | { readonly command: string };

function suggestAgain(context: Context, again: Again, jobId: Hex): string {
  if (typeof again !== "string") return context.next(again.command);
  return context.next(chooseCommand(context.home, jobId, `job ${again} ${shortId(jobId)}`));
}

/** @param again - The command to suggest if the user declines. */
export function getRunOptions(context: Context, token: Token, options: OpenOptions, again: Again): RunOptions {
  return {
    ...parseWaits(options),
    signal: context.signal,
    diagnose: { format: token.format, describe: createOptionFormatter(token) },
    onEvent: showEvents(context, token),
    onWait: showWaits(context),
    async confirm(proposal) {
      context.output.step(describeProposal(proposal, token, options.public === true));
      requireYes(context, options);
      const next = suggestAgain(context, again, proposal.jobId);
      const refusal = `Not opened. You haven't paid. The request stays published, so you can still open it: ${next}`;
      await confirm(context, "Open the job?", refusal, options);
      showSending(context, "paying into the contract, where the providers lock their bonds, too");
      return true;
    },
  };
}

/** What shows a run. Its `onResult` takes more members for the JSON output. */
export type RunCall = Omit<RunOptions, "onResult"> & { onResult(result: RunOutput, more?: object): Promise<void> };

/** Takes the run of an existing job to its result. */
async function continueRun(
  context: Context,
  client: JobClient,
  jobId: Hex,
  options: OpenOptions & OutOptions,
): Promise<void> {
  const run = await findRun(client.runStore, jobId);
  const token = await getJobToken(context, jobId);
  const inputs = options.inputs ?? readInputs(context.home, jobId);
  await followRun(context, client, {
    token,
    options: { ...options, inputs, public: run?.public ?? options.public ?? false },
    getPackage: fetchPackage(context, client, jobId),
    resumed: run?.attempts.at(-1)?.jobId ?? jobId,
    start: (call) => resumeRun(client, jobId, { ...call, verify: false }),
  });
}

/** Stdout isn't writable. That has been reported, and the run stays open for the next command. */
class OutputLost extends Error {}

/** Shows a run up to its result, what it cost, and who lied. */
export async function followRun(
  context: Context,
  client: JobClient,
  run: {
    readonly token: Token;
    readonly options: OpenOptions & OutOptions;
    readonly getPackage: PackageSource;
    /** The job that an earlier command was interrupted in. */
    readonly resumed?: Hex;
    readonly start: (call: RunCall) => Promise<RunOutput | undefined>;
    /** The command that continues a link's run. It has none to show if the link has its result already. */
    readonly command?: string;
  },
): Promise<void> {
  const { token, options, getPackage, command } = run;
  const again = command === undefined ? "resume" : { command };
  const call = getRunOptions(context, token, options, again);
  let jobId = run.resumed;
  let isResumed = jobId !== undefined;
  let part: Phase = "open";
  if (jobId !== undefined) showResumed(context, jobId);

  const onEvent: RunOptions["onEvent"] = (event) => {
    if ("jobId" in event) jobId = event.jobId;
    if (event.type === "resumed") isResumed = true;
    if (event.type === "requested" || event.type === "resumed") saveInputs(context.home, event.jobId, options.inputs);
    part = PHASE_AFTER[event.type] ?? part;
    call.onEvent?.(event);
    if (event.type === "requested") context.output.progress(describeOffersWait(context, parseWait(options)));
  };
  const onResult: RunCall["onResult"] = async (result, more) => {
    const { cost, pruned, dishonest, run } = result;
    const members = { cost, pruned, dishonest, attempts: run.attempts, ...(isResumed ? { resumed: true } : {}) };
    await deliverResult(() => showResult(context, result, options, getPackage, { ...members, ...more }));
  };

  try {
    const result = await run.start({ ...call, onEvent, onResult });
    if (result === undefined) return;

    context.output.step(describeEnd(result, token));
    if (options.public === true) context.output.step(`anybody can check it: quorate check ${result.jobId} --again`);
    await reportDishonestProviders(context, result.run.attempts, options);
  } catch (error) {
    if (error instanceof OutputLost) return;
    if (jobId === undefined) {
      const next = command && context.next(command);
      throw context.signal.aborted ? stoppedEarly(next) : advise(context, error, again);
    }

    const saved = context.signal.aborted ? undefined : await findRun(client.runStore, jobId);
    if (saved !== undefined && isFinalError(error)) {
      const pruned = saved.attempts.some(({ end }) => end?.pruned);
      context.output.step(`You paid ${describeCost({ cost: getRunCost(saved), pruned }, token)}.`);
    }
    await reportDishonestProviders(context, saved?.attempts ?? [], options);

    const out = options.out === undefined ? "" : ` --out ${shellWord(options.out)}`;
    throw withResumeHint(
      context,
      advise(context, error, again),
      part,
      command ?? chooseCommand(context.home, jobId, `job resume ${jobId}${out}`),
    );
  }
}

function describeEnd({ jobId, verified, cost, pruned, run }: RunOutput, token: Token): string {
  const check = verified
    ? "matches the chain and your own run"
    : "matches the chain, and wasn't compared with a run of your own";
  return (
    `The result of job ${shortId(jobId)} ${check}. ` +
    `You paid ${describeCost({ cost, pruned }, token)}${run.attempts.length > 1 ? " for both panels" : ""}.` +
    (pruned ? " Your RPC endpoints have pruned the exact cost, and any refund is in your balance." : "")
  );
}

/** Names the providers that lied. A run on another engine isn't enough for that, unless a quorum agreed with it. */
async function reportDishonestProviders(
  context: Context,
  attempts: readonly RunAttempt[],
  { yes }: { yes?: boolean },
): Promise<void> {
  const canAsk = yes !== true && process.stdin.isTTY && context.output.isLive;
  const terminal = canAsk ? { input: process.stdin, output: process.stderr } : undefined;
  const hasResult = attempts.at(-1)?.end?.outcome === "result";
  for (const { jobId, end } of attempts)
    if (end !== undefined && (hasResult || !end.unconfirmed))
      await offerToDeny(context, jobId, end.dishonest, terminal);
}

/** Gets one job's result. If it has no correct one, the error says where its run continues. */
async function requireResult(
  context: Context,
  client: JobClient,
  jobId: Hex,
  command: "result" | "certify",
  options: CollectResultOptions = {},
): Promise<CheckedResult> {
  context.output.progress("fetching the result");
  try {
    const onEvent = (event: RunEvent): void => void (event.type === "localRun" && showLocalRun(context, event.purpose));
    return await collectResult(client, jobId, {
      ...options,
      signal: context.signal,
      onEvent,
      onWait: showWaits(context),
    });
  } catch (error) {
    if (!isFinalError(error)) throw error;
    const run = await findRun(client.runStore, jobId);
    await reportDishonestProviders(context, run?.attempts ?? [], { yes: true });
    const way = findContinuation(context, run, jobId, command);
    throw way === undefined ? error : reword(error, `${error.message} ${way.text}`, { next: way.next });
  }
}

/** Whether an error means that a job will never have a correct result. */
function isFinalError(error: unknown): error is FatalError {
  return error instanceof FatalError && getExitCode(error) === ExitCode.NoResult;
}

/** Shows a result. Once it's delivered, the same `job run` starts a new job. */
async function deliverResult(print: () => Promise<void>): Promise<void> {
  let isLost = false;
  const onLost = (): void => {
    isLost = true;
  };
  process.stdout.on("error", onLost);
  try {
    await print();
    // Stdout reports a failed write asynchronously.
    await setImmediate();
    if (isLost) throw new OutputLost();
  } finally {
    process.stdout.off("error", onLost);
  }
}

export function fetchPackage({ signal }: Context, { requester }: JobClient, jobId: Hex): PackageSource {
  return () => requester.fetchPackage(jobId, { signal }).catch(() => undefined);
}

/** The token that a job is paid in. */
export async function getJobToken(context: Context, jobId: Hex): Promise<Token> {
  const job = await readSavedJob(context.home, jobId);
  return job === undefined ? chooseToken(context, undefined) : readToken(context, job.token);
}

/** Formats the amounts in an SDK error, and adds the command that resumes. */
export function advise(context: Context, error: unknown, again: Again): unknown {
  if (isQuorateError(error, "BUDGET_TOO_LOW") && !error.message.includes("--max-total"))
    return reword(error, `${error.message} See --max-total and --price.`);
  if (isQuorateError(error, "RUN_UNMATCHED"))
    return jobsUnmatched(context, String(error.details?.jobIds).split(" "), error.details?.isSame === true);
  if (isQuorateError(error, "TRUST_MISSING")) return nobodyTrusted(context);
  if (isQuorateError(error, "PRICE_UNKNOWN"))
    return reword(error, `${error.message} Add --price, or see who's online: ${context.next("provider list")}`);
  if (!isQuorateError(error, "TOO_FEW_OFFERS") && !isQuorateError(error, "FUNDS_MISSING")) return error;

  const { jobId } = error.details;
  if (jobId === undefined) return error;

  const next = suggestAgain(context, again, jobId as Hex);
  return reword(error, `${error.message} ${error.code === "TOO_FEW_OFFERS" ? "Look again" : "Continue"} with ${next}`);
}

function reword(error: QuorateError, message: string, details: Readonly<Record<string, string>> = {}): QuorateError {
  const { code, docsPath } = error;
  const Class = error instanceof RetryableError ? RetryableError : FatalError;
  return new Class(code, message, { details: { ...error.details, ...details }, ...(docsPath && { docsPath }) });
}

/** @param next - The command that continues a link's job, whose list may be locked by now. */
export function stoppedEarly(next?: string): Interrupted {
  const advice = next === undefined ? "Request the job again." : `Come back with: ${next}`;
  return new Interrupted(`Stopped before the request was published. You haven't paid. ${advice}`, next);
}

const RESUME_HINTS = {
  open: "The request stays published, and resuming won't pay twice",
  watch: "The job keeps running without this command",
  result: "The job is finished, and the relays keep its result for a while",
} as const;

type Phase = keyof typeof RESUME_HINTS;

const PHASE_AFTER: Partial<Record<RunEvent["type"], Phase>> = { requested: "open", opened: "watch", settled: "result" };

/** Adds the command that resumes to the error of a step that Ctrl-C can end while the job continues. */
export function withResumeHint(context: Context, error: unknown, part: Phase, command: string): unknown {
  const next = context.next(command);
  if (context.signal.aborted || error instanceof Interrupted)
    return new Interrupted(`Stopped. ${RESUME_HINTS[part]}. Come back with: ${next}`, next);
  const known = withErrorCode(error);
  // A file that can't be written is no reason to request the job again.
  if (isQuorateError(known, "FILE_UNUSABLE") || isQuorateError(known, "FILE_EXISTS"))
    context.output.warn(`${RESUME_HINTS[part]}. Continue with: ${next}`);
  return known;
}
