import { FatalError, isQuorateError, RetryableError, readProgramResult, systemClock } from "@quorate/core";
import type { Hex } from "viem";
import { getFunds } from "../actions/get-funds.ts";
import { getBlockHead } from "../internal/head.ts";
import { completeJobOptions, getMaxEscrow } from "../requester/build-request.ts";
import { makePackage, type PreparedPackage } from "../requester/make-package.ts";
import type { JobClient } from "./client.ts";
import { type GatheredOffers, getCandidates, hasAddress, uniqueAddresses } from "./gather-offers.ts";
import { getJobResult, waitForSettlement } from "./get-job-result.ts";
import { fetchWholePackage, runLocally, saveLocalVote } from "./local-run.ts";
import { openJobOfRun } from "./open-requested-job.ts";
import type { JobOptions } from "./options.ts";
import { getRunCost, replaceAttempts, saveRun } from "./run-record.ts";
import {
  filterSeatable,
  findCandidates,
  getRequestOptions,
  needsSecondPanel,
  planSecondPanel,
} from "./second-panel.ts";
import type { Run, RunAttempt, RunOptions, RunOutput, SecondPanelPlan } from "./types.ts";
import { type LocalState, verifyJob } from "./verify-job.ts";

type End = NonNullable<RunAttempt["end"]>;

/**
 * Takes a run from its saved state to its result. The caller holds its lock. A job is saved in the run before it's paid
 * for, and replaced only while no payment for it can reach the chain, so each step can be repeated after a crash.
 */
export async function finishRun(
  client: JobClient,
  saved: Run,
  local: LocalState,
  options: RunOptions,
): Promise<RunOutput> {
  const { runStore, clock = systemClock } = client;
  const { signal, onEvent } = options;
  let run = saved;
  /** Trusted providers that offered for a second panel, if they were too few for the planned size. */
  let offered: GatheredOffers | undefined;
  const finish = async (): Promise<void> => {
    run = await saveRun(runStore, { ...run, finishedAt: run.finishedAt ?? clock.now() });
  };
  const settle = async (jobId: Hex): Promise<void> => {
    const view = await waitForSettlement(client, jobId, options);
    const end = await verifyJob(client, view, { signal, onEvent, local, run: options.verify });
    run = await saveRun(runStore, { ...run, attempts: run.attempts.with(-1, { jobId, end }) });
    onEvent?.({ type: "settled", jobId, end, run });
  };
  // Offers for a second panel that was never paid for may have lapsed, so it's planned again.
  const second = run.attempts[1];
  if (second !== undefined && (await isUnpaid(client, second, signal))) run = replaceAttempts(run, 1);
  // An earlier call may have saved how the job ended without comparing it with anything.
  const last = run.attempts.at(-1) as RunAttempt;
  const canCompare = options.verify === true || (local.result !== undefined && local.result.kind !== "report");
  if (last.end !== undefined && canCompare && (await client.keyStore.get(last.jobId))?.localVote === undefined)
    await settle(last.jobId);

  for (;;) {
    const { jobId, end } = run.attempts.at(-1) as RunAttempt;
    const isFirst = run.attempts.length === 1;
    if (end === undefined) {
      const wasResized = offered !== undefined;
      const onOffers = async (offers: GatheredOffers): Promise<void> => {
        if (isFirst) run = await saveRun(runStore, { ...run, candidates: getCandidates(offers.received) });
        else offered = offers;
      };
      try {
        // The total that was confirmed covers the second panel.
        await openJobOfRun(client, jobId, run, { ...options, onOffers, ...(isFirst ? {} : { confirm: undefined }) });
      } catch (error) {
        if (
          isFirst ||
          wasResized ||
          !isQuorateError(error, "TOO_FEW_OFFERS") ||
          !(await isUnpaid(client, { jobId }, signal))
        )
          throw error;
        const seated = offered?.selection.chosen.map(({ offer }) => offer.provider) ?? [];
        const smaller = replaceAttempts(run, 1);
        const plan = await planRepair(client, smaller, seated);
        if (plan.options === undefined) throw error;
        run = await requestSecondPanel(client, smaller, plan.options, local, options);
        continue;
      }
      await settle(jobId);
    } else if (end.outcome === "result") {
      const result = await getJobResult(client, jobId, { ...options, local }).catch((error: unknown) => {
        if (!isQuorateError(error, "RESULT_WRONG")) throw error;
      });
      if (result === undefined) {
        // The first local run was the one that recomputed a withheld result, and it contradicts the panel.
        await settle(jobId);
        if (run.attempts.at(-1)?.end?.outcome !== "result") continue;
        throw disputed(jobId);
      }
      const { bytes, resultHash, from, confirmed = true, verified, recomputed } = result;
      const output: RunOutput = {
        jobId,
        bytes,
        text: new TextDecoder().decode(readProgramResult(bytes).output),
        resultHash,
        from,
        confirmed,
        verified,
        recomputed,
        cost: getRunCost(run),
        dishonest: uniqueAddresses(run.attempts.flatMap((attempt) => attempt.end?.dishonest ?? [])),
        run,
      };
      await options.onResult?.(output);
      await finish();
      return { ...output, run };
    } else {
      const mayRepair = isFirst && run.secondPanel && run.finishedAt === undefined && needsSecondPanel(end.outcome);
      const plan = mayRepair
        ? await planRepair(client, run, await findCandidates(client, run.candidates, signal))
        : undefined;
      if (plan !== undefined && (await options.confirmSecondPanel?.(plan)) === false) {
        throw new FatalError("RUN_DECLINED", "No second panel was requested, and you haven't paid for one.", {
          details: { jobId },
        });
      }
      if (plan?.options === undefined) {
        const error = await explainEnd(client, run, plan?.obstacle, signal);
        await finish();
        throw error;
      }
      run = await requestSecondPanel(client, run, plan.options, local, options);
    }
  }
}

/** Whether nothing was paid for a job, and nothing that was sent can still pay for it. */
export async function isUnpaid(
  client: JobClient,
  { jobId, end }: RunAttempt,
  signal: AbortSignal | undefined,
  marginS = 0,
): Promise<boolean> {
  if (end !== undefined) return false;
  // Read first: a job that's still absent after a block past its request's expiry can never be opened.
  const { timestamp } = await getBlockHead(client.client);
  const { stage, record } = await client.requester.resume(jobId, signal && { signal });
  return (
    stage === "drafted" ||
    stage === "published" ||
    (stage === "opening" && timestamp >= record.request.expiry + marginS)
  );
}

/** Requests a job under a fresh key, and saves it as the run's next one. */
export async function publishJob(
  client: JobClient,
  before: Run,
  job: { readonly prepared: PreparedPackage; readonly wishes: JobOptions; readonly label: string | undefined },
  local: LocalState,
  { signal, onEvent }: RunOptions,
): Promise<Run> {
  const { requester, sending = (send) => send() } = client;
  const { prepared, wishes, label } = job;
  const parameters = {
    prepared,
    wishes,
    via: before.via,
    public: before.public,
    ...(label === undefined ? {} : { label }),
  };
  const publish = (): ReturnType<typeof requester.requestJob> => requester.requestJob(parameters, signal && { signal });
  const { jobId, request, record, missingRelays = [] } = await (before.via === "relays" ? publish() : sending(publish));
  if (local.result !== undefined) await saveLocalVote(client, record, local.result);
  const run = await saveRun(client.runStore, { ...before, attempts: [...before.attempts, { jobId }] });
  onEvent?.({ type: "requested", jobId, request, run, missingRelays });
  return run;
}

/**
 * Providers don't answer a requester who can't pay, so there's no point in waiting for offers.
 *
 * @throws RetryableError `FUNDS_MISSING`
 */
export async function requireFunds(client: JobClient, jobId: Hex): Promise<void> {
  const { request } = (await client.requester.resume(jobId)).record;
  const needed = getMaxEscrow(request);
  const available = await getAvailable(client, request);
  if (available < needed) throw fundsMissing(jobId, needed, available);
}

async function getAvailable(
  { client }: JobClient,
  { token, requester }: { token: Hex; requester: Hex },
): Promise<bigint> {
  const { free, wallet } = await getFunds(client, { token, account: requester });
  return free + wallet;
}

function fundsMissing(jobId: Hex, needed: bigint, available: bigint): RetryableError {
  return new RetryableError(
    "FUNDS_MISSING",
    `The job can need ${needed} base units, and you have ${available}, so no provider will answer. ` +
      "You haven't paid for it. Add funds and try again, or ask for less.",
    { details: { jobId, needed: String(needed), available: String(available) } },
  );
}

/** The second panel that the run's budget allows, smaller if the requester's funds only cover that. */
async function planRepair(client: JobClient, run: Run, candidates: Run["candidates"]): Promise<SecondPanelPlan> {
  const { jobId, end } = run.attempts[0] as RunAttempt;
  const { request } = (await client.requester.resume(jobId)).record;
  const options = getRequestOptions(request);
  const allowed = candidates.filter((provider) => !hasAddress(run.excluded ?? [], provider));
  const parameters = { options, end: end as End, candidates: await filterSeatable(client, allowed, options) };
  const budget = run.maxTotal - getRunCost(run);
  const plan = planSecondPanel({ ...parameters, budget });
  if (plan.options === undefined) return plan;
  const needed = getMaxEscrow(completeJobOptions(plan.options));
  const available = await getAvailable(client, request);
  if (available >= needed) return plan;
  const affordable = planSecondPanel({ ...parameters, budget: available });
  if (affordable.options === undefined) throw fundsMissing(jobId, needed, available);
  return affordable;
}

async function requestSecondPanel(
  client: JobClient,
  run: Run,
  wishes: JobOptions,
  local: LocalState,
  options: RunOptions,
): Promise<Run> {
  const { signal, onEvent } = options;
  const { jobId, end } = run.attempts[0] as RunAttempt;
  const { record } = await client.requester.resume(jobId, signal && { signal });
  onEvent?.({ type: "secondPanel", jobId, reason: (end as End).outcome, seats: completeJobOptions(wishes).seats });
  local.package ??= await fetchWholePackage(client, jobId, signal);
  // A result's hash depends on its job, and only the hash was saved.
  if (record.localVote !== undefined && (local.result === undefined || local.result.kind === "report")) {
    onEvent?.({ type: "localRun", purpose: "verify" });
    local.result = await runLocally(client, local.package, signal);
    signal?.throwIfAborted();
    if (local.result.kind === "report") {
      throw new RetryableError(
        "LOCAL_RUN_UNFINISHED",
        "This machine ran the program before, but can't finish it now, so nothing would check a second panel. " +
          "You haven't paid for one. Try again when the machine is less busy.",
        { details: { jobId } },
      );
    }
  }
  const prepared = await (client.makePackage ?? makePackage)(local.package);
  return publishJob(client, run, { prepared, wishes, label: record.label }, local, options);
}

const OBSTACLES = {
  providers: " There was no second panel, because too few other providers that you trust are online.",
  budget: " There was no second panel, because it doesn't fit within the maximum total.",
} as const;

/** The error of a run that ends without a result. */
async function explainEnd(
  { requester }: JobClient,
  run: Run,
  obstacle: SecondPanelPlan["obstacle"],
  signal: AbortSignal | undefined,
): Promise<FatalError> {
  const { jobId, end } = run.attempts.at(-1) as RunAttempt;
  const cause = await requester.fetchResult(jobId, { ...(signal && { signal }), timeoutMs: 0, redelivery: false }).then(
    () => disputed(jobId),
    (error: unknown) => error,
  );
  if (!(cause instanceof FatalError)) throw cause;
  const dishonest = end?.unconfirmed ? "" : (end?.dishonest.join(", ") ?? "");
  const who = dishonest === "" ? "" : ` These providers revealed a wrong result: ${dishonest}.`;
  const caveat = end?.unconfirmed ? " The providers' exact engine couldn't run here, so either side may be wrong." : "";
  const repair = obstacle ? OBSTACLES[obstacle] : run.attempts.length > 1 ? " This was already the second panel." : "";
  return new FatalError(cause.code, `${cause.message}${who}${caveat}${repair}`, {
    details: { ...cause.details, jobId, cost: String(getRunCost(run)), dishonest },
    ...(cause.docsPath === undefined ? {} : { docsPath: cause.docsPath }),
  });
}

function disputed(jobId: Hex): RetryableError {
  return new RetryableError(
    "RESULT_DISPUTED",
    `Your RPC endpoints report different results for job ${jobId}. Don't rely on either. Ask another one.`,
  );
}
