import { escrowOf, Outcome, type Package, termsOf, Verdict, ZERO_HASH } from "@quorate/core/internal";
import type { RunResult } from "@quorate/sandbox";
import type { Hex } from "viem";
import type { JobClient } from "./client.ts";
import { fetchWholePackage, runLocally, saveLocalVote } from "./local-run.ts";
import { getMaxJobCost } from "./pricing/budget.ts";
import { getRequestOptions, needsSecondPanel } from "./second-panel.ts";
import { explain } from "./steps/context.ts";
import type { JobRecord } from "./steps/storage/record.ts";
import type { JobView, SeatView } from "./steps/tracking/job-view.ts";
import { requireRecord } from "./steps/tracking/recover-job.ts";
import type { AttemptOutcome, RunAttempt, RunOptions } from "./types.ts";

/**
 * What a workflow has in memory about a job's program. Whatever is missing is fetched or computed when needed, and
 * added.
 */
export type LocalState = { package?: Package | undefined; result?: RunResult | undefined };

/** Options of {@link verifyJob}. */
export type VerifyJobOptions = Pick<RunOptions, "signal" | "onEvent"> & {
  readonly local?: LocalState | undefined;
  /** Runs the program here if it hasn't been yet. Default: only a local vote in the job's record is compared. */
  readonly run?: boolean | undefined;
};

/**
 * Compares a settled job with a local run, and says how it ended. Before it names anyone as dishonest, it runs the
 * program again on the providers' engine, and that run decides.
 */
export async function verifyJob(
  client: JobClient,
  view: JobView,
  { local = {}, run = false, signal, onEvent }: VerifyJobOptions = {},
): Promise<NonNullable<RunAttempt["end"]>> {
  const { jobId } = view;
  const settledHash = getAcceptedVote(view)?.hashPrefix ?? view.tally[0]?.resultHash;
  let record = await requireRecord(client, jobId);

  const compute = async (runner: JobClient["run"]): Promise<boolean> => {
    const result = await tryRun({ ...client, run: runner }, jobId, local, signal);
    if (result === undefined) return false;

    const saved = await saveLocalVote(client, record, result, settledHash);
    if (saved === record) return false;

    local.result = result;
    record = saved;
    return true;
  };

  if (run && (local.result === undefined || local.result.kind === "report")) await compute(client.run);
  else if (local.result !== undefined) record = await saveLocalVote(client, record, local.result, settledHash);

  const { outcome, dishonest } = judgeJob(view, record.localVote);
  // A quorum that agrees with the local run has confirmed it already.
  if ((dishonest.length > 0 || outcome === "wrong") && needsSecondPanel(outcome)) {
    onEvent?.({ type: "localRun", purpose: "verify" });
    const hasRun = await compute(client.referenceRun ?? client.run);
    if (!hasRun) return { ...judgeRecord(view, record), unconfirmed: true };
  }
  return judgeRecord(view, record);
}

/** Without a job's events, its saved panel stands in, and its whole escrow counts as spent. */
function judgeRecord(view: JobView, { localVote, request, selection }: JobRecord): NonNullable<RunAttempt["end"]> {
  const end = judgeJob(view, localVote);
  if (view.pruned === undefined) return end;

  const { spares = request.spares, offers = [] } = selection ?? {};
  const cost =
    selection === undefined ? getMaxJobCost(getRequestOptions(request)) : escrowOf(termsOf(request, spares, offers));
  return { ...end, cost, panel: offers.slice(0, request.seats).map(({ provider }) => provider), pruned: true };
}

type AcceptedVote = { readonly outcome: number; readonly hashPrefix: Hex };

/** A job's accepted vote. Its hash is whole, unless the job's events are pruned. */
export function getAcceptedVote({ statusName, pruned, tally: [first] }: JobView): AcceptedVote | undefined {
  if (statusName !== "accepted") return undefined;
  if (pruned !== undefined) return { outcome: pruned.outcome, hashPrefix: pruned.resultHashPrefix };
  return first && { outcome: first.outcome, hashPrefix: first.resultHash };
}

/** Undefined if this machine can't tell, for example because the package is gone or memory is short. */
async function tryRun(
  client: JobClient,
  jobId: Hex,
  local: LocalState,
  signal: AbortSignal | undefined,
): Promise<RunResult | undefined> {
  try {
    local.package ??= await fetchWholePackage(client, jobId, signal);
    const result = await runLocally(client, local.package, signal);
    signal?.throwIfAborted();
    return result.kind === "report" ? undefined : result;
  } catch (error) {
    signal?.throwIfAborted();
    client.logger?.warn("run.local-run-failed", { jobId, ...explain(error) });
    return undefined;
  }
}

/** How a settled job ended, given what an honest provider votes, if that's known. */
export function judgeJob(view: JobView, localVote: JobRecord["localVote"]): NonNullable<RunAttempt["end"]> {
  const isComputed = (outcome: number | undefined): boolean => outcome === Outcome.Ok || outcome === Outcome.Failed;
  const isWrong = ({ outcome, resultHash, verdict }: SeatView): boolean => {
    if (localVote === undefined || !isComputed(outcome)) return false;

    // A vote whose event is pruned has no hash. One that really had none is malformed, and counts as a report.
    const isHashUnknown = resultHash === ZERO_HASH && verdict !== Verdict.Reported;
    return outcome !== localVote.outcome || (!isHashUnknown && resultHash !== localVote.resultHash);
  };

  const getOutcome = (): AttemptOutcome => {
    const accepted = getAcceptedVote(view);
    if (accepted === undefined) return "inconclusive";
    if (accepted.outcome === Outcome.Report) return "reported";

    const isLocalVote = accepted.outcome === localVote?.outcome && localVote.resultHash.startsWith(accepted.hashPrefix);
    if (localVote !== undefined && !isLocalVote) return "wrong";
    return accepted.outcome === Outcome.Ok ? "result" : "failed";
  };

  const seated = view.panel.filter(({ role, state }) => role !== "shadow" && state !== "standby");
  return {
    outcome: getOutcome(),
    cost: view.money.escrow - (view.money.refunded ?? 0n),
    panel: seated.map(({ provider }) => provider),
    dishonest: view.panel.filter(isWrong).map(({ provider }) => provider),
    unable: seated.filter(({ outcome }) => !isComputed(outcome)).map(({ provider }) => provider),
  };
}
