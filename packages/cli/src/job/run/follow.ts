import { getChainTimeouts, getPollIntervalMs } from "@quorate/chain/internal";
import { FatalError, type Hex, isQuorateError, pauseUnlessAborted, RetryableError } from "@quorate/core/internal";
import { judgeJob, needsSecondPanel } from "@quorate/sdk/internal";
import { getJob, promoteSpares, settleJob } from "@quorate/sdk/internal/actions";
import { getVerdictName, type JobClient, type Run } from "@quorate/sdk/internal/jobs";
import type { JobView, Requester } from "@quorate/sdk/internal/steps";
import type { Token } from "../../chain/token.ts";
import type { Context } from "../../framework/context.ts";
import { formatDuration } from "../../input/units.ts";
import { formatTable } from "../../output/output.ts";
import { getJobClient } from "../client.ts";
import { chooseCommand } from "../link/unpublished-jobs.ts";
import { hasSavedJob, readSavedJob } from "../store/saved-jobs.ts";
import { describeMoney, describeStatus, isQuiet, nameProviders, shortId, showViews } from "./progress.ts";

/**
 * Follows a job until it's settled, and reports each change.
 *
 * @throws FatalError `JOB_NOT_OPEN`, `JOB_CANCELED`, `JOB_UNKNOWN`; RetryableError `JOB_UNSEEN`
 */
export async function watch(context: Context, requester: Requester, jobId: Hex): Promise<JobView> {
  const { signal } = context;
  let last: JobView | undefined;
  const showView = showViews(context);
  const saved = await readSavedJob(context.home, jobId);
  for await (const view of requester.watchJob(jobId, { signal, requestedIn: saved?.createdAtBlock })) {
    if (view.statusName === "none" && last === undefined) await requireOpen(context, jobId);
    showView(view);
    last = view;
  }
  signal.throwIfAborted();
  if (last === undefined) {
    throw new RetryableError("JOB_UNSEEN", `Watching job ${jobId} stopped before the chain was read. Watch it again.`);
  }
  return last;
}

/** Reads a job without a passphrase, unless its events are pruned: then only its encrypted record has the panel. */
export async function withPanel<T>(context: Context, jobId: Hex, read: (client: JobClient) => Promise<T>): Promise<T> {
  try {
    return await read(await getJobClient(context, { signs: false, watches: jobId }));
  } catch (error) {
    if (!isQuorateError(error, "SEARCH_INCOMPLETE") || !hasSavedJob(context.home, jobId)) throw error;
    return await read(await getJobClient(context, { signs: false, continues: jobId }));
  }
}

/** How often to poll before a sent opening counts as missing. The RPC endpoint may be a few blocks behind. */
const MAX_POLLS = 10;

/** A job that was never opened would be watched forever. */
async function requireOpen(context: Context, jobId: Hex): Promise<void> {
  const job = await readSavedJob(context.home, jobId);
  const { blockMs } = getChainTimeouts(context.network().network.chainId);
  for (let look = job?.isSent === true ? MAX_POLLS : 1; look > 0; look--) {
    if ((await getJob(await context.reader(), { jobId })).phase !== "none") return;
    if (look > 1) await pauseUnlessAborted(getPollIntervalMs({ blockMs }), context.signal);
  }
  if (job === undefined) throw unknownJob(jobId);
  if (job.canceledAt !== undefined)
    throw new FatalError("JOB_CANCELED", `Job ${jobId} was canceled, and you haven't paid for it. Request a new job.`);

  const next = context.next(chooseCommand(context.home, jobId, `job open ${shortId(jobId)}`));
  throw new FatalError(
    "JOB_NOT_OPEN",
    job.isSent
      ? `Job ${jobId} isn't open on the chain, though you sent a payment for it. Continue with ${next}. ` +
          "You only pay once."
      : `Job ${jobId} was requested, but hasn't started. Start it with ${next}`,
  );
}

function unknownJob(jobId: Hex): FatalError {
  return new FatalError("JOB_UNKNOWN", `There's no job ${jobId} on this market. Check the ID and the network.`);
}

/**
 * How a job ended, where the money went, and what to do next.
 *
 * @param isOurs - Whether this state folder can decrypt the result.
 */
export function describeOutcome(context: Context, view: JobView, token: Token, isOurs: boolean, run?: Run): string[] {
  const { jobId, panel, statusName } = view;
  const next = context.next(`job result ${shortId(jobId)}`);

  const ending = (): string => {
    if (statusName !== "accepted") return "Too few providers agreed, so there's no result.";
    if (run?.attempts.find((attempt) => attempt.jobId === jobId)?.end?.outcome === "wrong")
      return "Your own run contradicts this result, so it isn't used.";
    if (describeStatus(view) !== statusName)
      return `There's no result: ${describeStatus(view)}.${isOurs ? ` See why with ${next}` : ""}`;
    const command = context.next(chooseCommand(context.home, jobId, `job result ${shortId(jobId)}`));
    return isOurs ? `Next: ${command}` : "You can get the result where you requested the job.";
  };

  const rows = panel.map(({ provider, role, state, verdict, paid = 0n }) => ({
    role,
    provider,
    word: verdict === undefined ? state : getVerdictName(verdict),
    paid: token.format(paid),
  }));
  const lines =
    isQuiet(context) && context.output.isLive && context.output.isTerminal
      ? formatTable(
          rows.map(({ role, provider, word, paid }) => [role, nameProviders(context, [provider]), word, paid]),
        )
      : rows.map(({ role, provider, word, paid }) => `${role.padEnd(7)} ${provider}  ${word.padEnd(10)} ${paid}`);

  const { outcome } = run?.attempts[0]?.end ?? judgeJob(view, undefined);
  const way = needsSecondPanel(outcome) ? findContinuation(context, run, jobId, "result") : undefined;
  // Without events there's no table of providers, which would show how the job ended.
  if (view.pruned !== undefined) lines.push(`Settled: ${describeStatus(view)}.`);

  return [...lines, describeMoney(view, token), ending(), ...(way === undefined ? [] : [way.text])];
}

/** Where a run continues after `jobId` had no correct result: its second panel, which may not be requested yet. */
export function findContinuation(
  context: Context,
  run: Run | undefined,
  jobId: Hex,
  command: "result" | "certify",
): { readonly text: string; readonly next: string } | undefined {
  const [first, second] = run?.attempts ?? [];
  if (run === undefined || first?.jobId !== jobId) return undefined;
  if (second?.end !== undefined) {
    const next = context.next(`job ${command} ${shortId(second.jobId)}`);
    return { text: `A second panel ran it again: ${next}`, next };
  }
  if (!run.secondPanel || run.finishedAt !== undefined) return undefined;
  const next = context.next(chooseCommand(context.home, jobId, `job resume ${shortId(jobId)}`));
  return { text: `Its run may go to a second panel. Continue it with ${next}`, next };
}

/**
 * Sends the transactions that a job still needs to settle.
 *
 * @throws FatalError `JOB_UNKNOWN`; RetryableError `JOB_NOT_SETTLEABLE`
 */
export async function settle(context: Context, jobId: Hex): Promise<void> {
  const { output, signal } = context;
  const view = await withPanel(context, jobId, ({ requester }) => readCurrentView(context, requester, jobId));
  if (view?.statusName === "accepted" || view?.statusName === "inconclusive") {
    output.result({ jobId, status: view.statusName }, [`Settled already: ${describeStatus(view)}.`]);
    return;
  }

  if (view?.terms === undefined) throw unknownJob(jobId);
  const { terms, statusName } = view;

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
    `There's nothing to finish yet. The job is ${statusName}. It moves on by itself within ` +
      `${formatDuration((until ?? 0) - view.head.timestamp)} at most. Try again then.`,
  );
}

/** The current state, which is the first view that a watch yields. */
async function readCurrentView(context: Context, requester: Requester, jobId: Hex): Promise<JobView | undefined> {
  const { home, signal } = context;
  const requestedIn = (await readSavedJob(home, jobId))?.createdAtBlock;

  for await (const view of requester.watchJob(jobId, { signal, requestedIn, selfHelp: "off" })) return view;
  signal.throwIfAborted();
  return undefined;
}
