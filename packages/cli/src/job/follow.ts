import { sleep } from "@quorate/chain";
import { FatalError, type Hex, Outcome, RetryableError } from "@quorate/core";
import { getJob, type JobView, promoteSpares, type Requester, settleJob } from "@quorate/sdk";
import type { Context } from "../context.ts";
import { keptJob } from "../kept-jobs.ts";
import { requesterOf } from "../requester.ts";
import type { Token } from "../token.ts";
import { formatDuration } from "../units.ts";
import { wordOf } from "../verdict.ts";

/**
 * Follows a job until it is settled, and tells each change.
 *
 * @param context - Of the command.
 * @param requester - Reads the job.
 * @param jobId - Job.
 * @throws FatalError `JOB_NOT_OPEN`, `JOB_UNKNOWN`; RetryableError `JOB_UNSEEN`
 */
export async function watch(context: Context, requester: Requester, jobId: Hex): Promise<JobView> {
  const { output, signal } = context;
  let last: JobView | undefined;
  const seen = new Map<number, string>();
  for await (const view of requester.watchJob(jobId, { signal })) {
    if (view.statusName === "none" && last === undefined) await requireOpen(context, jobId);
    if (view.openingIsGone === true && last?.openingIsGone !== true) {
      output.warn(
        `The chain undid the start of this job, and your payment with it. If the job doesn't come back by itself, run ${context.next(`job open ${jobId.slice(0, 10)}`)}. You only pay once.`,
      );
    }
    for (const { place, provider, role, state } of view.panel) {
      if (seen.get(place) !== state && state !== "waiting" && state !== "standby")
        output.step(`${role} ${provider}: ${state}`);
      seen.set(place, state);
    }
    output.progress(`${endOf(view)}${timeLeft(view)}`);
    last = view;
  }
  signal.throwIfAborted();
  if (last === undefined) {
    throw new RetryableError("JOB_UNSEEN", `Watching job ${jobId} stopped before the chain was read. Watch it again.`);
  }
  output.step(`settled: ${endOf(last)}`);
  return last;
}

/**
 * A job's status in words. The contract also accepts a failure that providers agree on, and nobody should take that for a result.
 *
 * @param view - The job.
 */
export function endOf({ statusName, tally }: Pick<JobView, "statusName" | "tally">): string {
  const outcome = statusName === "accepted" ? tally[0]?.outcome : undefined;
  if (outcome === Outcome.Failed) return "the program failed";
  return outcome === Outcome.Report ? "the providers couldn't run the program" : statusName;
}

/** How long the present part of a job can take, in words. */
function timeLeft({ statusName, head, panel, revealAt, revealDeadline }: JobView): string {
  const until = statusName === "committing" ? revealAt : revealDeadline;
  if (until === undefined || statusName === "accepted" || statusName === "inconclusive") return "";
  const left = `, at most ${formatDuration(until - head.timestamp)} left`;
  const due = Math.max(...panel.map(({ deadline = 0 }) => deadline));
  if (statusName !== "committing" || due <= head.timestamp || due >= until) return left;
  return `, at most ${formatDuration(due - head.timestamp)} left, or ${formatDuration(until - head.timestamp)} if a spare steps in`;
}

/** Looks at the chain before an opening that this folder sent counts as missing: the node may be some blocks behind. */
const LOOKS = 10;

/** A job that was never opened would be watched for ever. */
async function requireOpen(context: Context, jobId: Hex): Promise<void> {
  const job = await keptJob(context.home, jobId);
  for (let look = job?.isSent === true ? LOOKS : 1; look > 0; look--) {
    if ((await getJob(await context.reader(), { jobId })).phase !== "none") return;
    if (look > 1) await sleep(1_000, context.signal);
  }
  if (job === undefined) throw unknownJob(jobId);
  const next = context.next(`job open ${jobId.slice(0, 10)}`);
  throw new FatalError(
    "JOB_NOT_OPEN",
    job.isSent
      ? `Job ${jobId} isn't open on the chain, though you sent a payment for it. Continue with ${next}. You only pay once.`
      : `Job ${jobId} was requested, but hasn't started. Start it with ${next}`,
  );
}

function unknownJob(jobId: Hex): FatalError {
  return new FatalError("JOB_UNKNOWN", `There's no job ${jobId} on this market. Check the ID and the network.`);
}

/**
 * How a job ended, and where the money went.
 *
 * @param context - Of the command.
 * @param view - The settled job.
 * @param token - Of its amounts.
 * @param isOurs - Whether this state folder can open the result.
 */
export function describeOutcome(context: Context, view: JobView, token: Token, isOurs: boolean): string[] {
  const { jobId, panel, statusName } = view;
  const next = context.next(`job result ${jobId.slice(0, 10)}`);
  const ending = (): string => {
    if (statusName !== "accepted") return "Too few providers agreed, so there's no result.";
    if (endOf(view) !== statusName) return `There's no result: ${endOf(view)}.${isOurs ? ` See why with ${next}` : ""}`;
    return isOurs ? `Next: ${next}` : "You can get the result where you requested the job.";
  };
  return [
    ...panel.map(
      ({ provider, role, state, verdict, paid: share = 0n }) =>
        `${role.padEnd(7)} ${provider}  ${(verdict === undefined ? state : wordOf(verdict)).padEnd(10)} ${token.format(share)}`,
    ),
    describeMoney(view, token),
    ending(),
  ];
}

/**
 * Where the money of a settled job went.
 *
 * @param view - The job.
 * @param token - Of its amounts.
 */
export function describeMoney({ money }: JobView, token: Token): string {
  const { escrow, paid = 0n, refunded = 0n } = money;
  return `You paid ${token.format(escrow - refunded)}: ${token.format(paid)} to providers and ${token.format(escrow - paid - refunded)} settlement fee. ${token.format(refunded)} came back.`;
}

/**
 * Does what is left to do on chain for a job.
 *
 * @param context - Of the command.
 * @param jobId - Job.
 * @throws FatalError `JOB_UNKNOWN`; RetryableError `JOB_NOT_SETTLEABLE`
 */
export async function settle(context: Context, jobId: Hex): Promise<void> {
  const { output, signal } = context;
  const requester = await requesterOf(context, { signs: false, watches: jobId });
  const view = await viewNow(requester, jobId, signal);
  if (view?.terms === undefined) throw unknownJob(jobId);
  const { terms, statusName } = view;
  if (statusName === "accepted" || statusName === "inconclusive") {
    output.result({ jobId, status: statusName }, [`Settled already: ${endOf(view)}.`]);
    return;
  }
  if (statusName === "settleable") {
    const client = await context.signer();
    const { hash } = await context.sending(() => settleJob(client, { jobId, terms, signal }));
    output.result({ jobId, action: "settle", hash }, [
      `Settled, transaction ${hash}. You get this job's settlement fee.`,
    ]);
    return;
  }
  if (statusName === "committing" && view.vacant.length > 0 && view.sparesLeft.length > 0) {
    const client = await context.signer();
    const { hash } = await context.sending(() => promoteSpares(client, { jobId, terms, signal }));
    output.result({ jobId, action: "promote", hash }, [
      `Called in spare providers for seats ${view.vacant.join(", ")}, transaction ${hash}.`,
    ]);
    return;
  }
  const until = statusName === "committing" ? view.revealAt : view.revealDeadline;
  throw new RetryableError(
    "JOB_NOT_SETTLEABLE",
    `There's nothing to finish yet. The job is ${statusName}. It moves on by itself within ${formatDuration((until ?? 0) - view.head.timestamp)} at most. Try again then.`,
  );
}

/** The first view of a watch is the state of now. */
async function viewNow(requester: Requester, jobId: Hex, signal: AbortSignal): Promise<JobView | undefined> {
  for await (const view of requester.watchJob(jobId, { signal, selfHelp: "off" })) return view;
  signal.throwIfAborted();
  return undefined;
}
