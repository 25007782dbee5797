import { isQuorateError, Outcome, Verdict } from "@quorate/core/internal";
import type { Address } from "viem";
import { type CheckedResult, getJobResult, waitForSettlement } from "../get-job-result.ts";
import { recordJobEnd } from "../pricing/daily-ledger.ts";
import { isPaymentLost } from "../steps/payment/lost-payment.ts";
import type { JobView } from "../steps/tracking/job-view.ts";
import { requireRecord } from "../steps/tracking/recover-job.ts";
import type { RunEvent } from "../types.ts";
import { type LocalState, verifyJob } from "../verify-job.ts";
import { resultDisputed } from "./give-up.ts";
import type { Session } from "./session.ts";
import { type Attempt, getCurrent } from "./state.ts";

/**
 * Follows an open part until it's settled. If a reorg undoes its payment for good, the planner gets to open it again.
 * It stays the same job, which the market opens only once.
 */
export async function followPart(session: Session, part: number): Promise<void> {
  try {
    await settlePart(session, part);
  } catch (error) {
    if (!isPaymentLost(error)) throw error;

    (getCurrent(session.state, part) as Attempt).isOpened = false;
    await session.save();
    if (!isQuorateError(error, "TRANSACTION_REPLACED")) throw error;
  }
}

/**
 * Waits for a part's settlement, compares it with the local run, and saves how it ended.
 *
 * @param mustRun Runs it here, unless this call has.
 */
async function settlePart(
  session: Session,
  part: number,
  mustRun: boolean = session.call.verify === true,
): Promise<void> {
  const { client, state, opener } = session;
  const attempt = getCurrent(state, part) as Attempt;
  const { jobId } = attempt;
  const call = { signal: session.call.signal, onEvent: forwardEvents(session, part) };

  const settling = waitForSettlement(client, jobId, { ...call, throwOnLostPayment: true });
  const view = await settling.finally(() => opener.release(jobId));
  await recordJobEnd(client, jobId, "settled", call.signal);

  const local = await getLocal(session, part, attempt);
  const end = await verifyJob(client, view, { ...call, local, run: mustRun });
  const { localVote } = await requireRecord(session.client, jobId);

  attempt.end = end;
  attempt.agreed = getAgreed(view);
  attempt.failsLocally = localVote?.outcome === Outcome.Failed;
  if (localVote !== undefined) attempt.check = "done";
  else if (mustRun) attempt.check = "undecided";
  else if (isDoubtful(view)) attempt.check = "due";

  // A settlement changes funds and standings.
  session.survey = undefined;
  await session.save();
  session.emit(part, { type: "settled", jobId, end });
}

/** Runs a settled part on this machine. */
export async function checkPart(session: Session, part: number): Promise<void> {
  session.emit(part, { type: "checking" });
  await settlePart(session, part, true);
  session.emit(part, { type: "checked" });
}

/** Gets a part's result. It's recomputed if nobody delivers it, which can show it to be wrong. */
export async function collectPart(session: Session, part: number): Promise<void> {
  const attempt = getCurrent(session.state, part);
  try {
    const result = await session.work.read(part, attempt, () => fetchResult(session, part, attempt as Attempt));
    session.collected.set(part, { attempt, result });
  } catch (error) {
    return rejectResult(session, part, error);
  }

  if (attempt !== undefined) attempt.isCollected = true;
  await session.save();
}

/** Runs a part here that providers couldn't finish. If some tasks are the cause, it's requested again without them. */
export async function diagnosePart(session: Session, part: number): Promise<void> {
  const { state, work, call } = session;
  const attempt = getCurrent(state, part) as Attempt;

  session.emit(part, { type: "diagnosing" });
  const poisonTasks = (await work.findPoisonTasks?.(part)) ?? new Map<number, string>();
  call.signal?.throwIfAborted();

  if (state.split !== undefined) Object.assign(state.split.leftOut, Object.fromEntries(poisonTasks));
  attempt.isDiagnosed = true;
  attempt.isReplaced = poisonTasks.size > 0;
  await session.save();

  for (const [task, reason] of poisonTasks) session.emit(part, { type: "leftOut", task, reason });
}

async function fetchResult(session: Session, part: number, attempt: Attempt): Promise<CheckedResult> {
  const local = await getLocal(session, part, attempt);
  const onEvent = forwardEvents(session, part);

  const result = await getJobResult(session.client, attempt.jobId, { ...session.call, local, onEvent });
  if (result.verified) attempt.check = "done";
  return result;
}

/** Saves that a part's result is wrong, if that's what an error shows. Any other error is thrown. */
async function rejectResult(session: Session, part: number, error: unknown): Promise<void> {
  const attempt = getCurrent(session.state, part);
  if (attempt?.end === undefined) throw error;

  if (isQuorateError(error, "RESULT_WRONG")) {
    await settlePart(session, part);
    if (attempt.end.outcome === "result") throw resultDisputed(attempt.jobId);
  } else if (isQuorateError(error, "RESULT_MALFORMED")) {
    attempt.end = { ...attempt.end, outcome: "wrong", dishonest: attempt.agreed ?? [] };
    attempt.check = "done";
    await session.save();
  } else throw error;

  session.emit(part, { type: "checked" });
}

async function getLocal({ client, work }: Session, part: number, { jobId }: Attempt): Promise<LocalState> {
  return work.getLocal(part, await requireRecord(client, jobId));
}

function forwardEvents({ emit }: Session, part: number): (event: RunEvent) => void {
  return (event) => {
    if (event.type === "status" || event.type === "localRun") emit(part, event);
  };
}

function getAgreed({ statusName, tally: [accepted], panel }: JobView): Address[] {
  if (statusName !== "accepted") return [];
  return panel
    .filter(({ outcome, resultHash }) => outcome === accepted?.outcome && resultHash === accepted?.resultHash)
    .map(({ provider }) => provider);
}

/** Someone lied if two results differ. And a claimed failure needs no delivery, so it's the cheapest lie. */
function isDoubtful({ panel, pruned }: JobView): boolean {
  // Without the votes, a dissent can't be ruled out.
  if (pruned !== undefined) return pruned.outcome === Outcome.Ok || pruned.outcome === Outcome.Failed;

  const results = panel.filter(({ outcome }) => outcome === Outcome.Ok).map(({ resultHash }) => resultHash);
  const hasDissent = panel.some(({ verdict }) => verdict === Verdict.Dissent || verdict === Verdict.Fault);
  return new Set(results).size > 1 || hasDissent || panel.some(({ outcome }) => outcome === Outcome.Failed);
}
