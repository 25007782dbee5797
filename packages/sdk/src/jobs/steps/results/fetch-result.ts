import {
  deriveResultKey,
  FatalError,
  type Opening,
  Outcome,
  Pulse,
  RetryableError,
  unixSeconds,
} from "@quorate/core/internal";
import { draftRedeliveryNotice, type OpeningBody, signEnvelope } from "@quorate/wire/internal";
import { type Hex, hexToBytes } from "viem";
import { generatePrivateKey, privateKeyToAccount } from "viem/accounts";
import { getJob } from "../../../chain/actions/get-job.ts";
import { readAfterObserved } from "../../../chain/reading/observed.ts";
import { quorumRead } from "../../../chain/reading/quorum-read.ts";
import { explain, getSigner, type RequesterContext } from "../context.ts";
import { describeClockSkew } from "../request/clock-skew.ts";
import type { JobRecord } from "../storage/record.ts";
import { assertNotCanceled } from "../storage/update-record.ts";
import { requireRecord } from "../tracking/recover-job.ts";
import { agreedFailure } from "./agreed-failure.ts";
import { agreedReport } from "./agreed-report.ts";
import { type DeliveryProblem, type Expected, type JobResult, recoverSenders, tryDeliveries } from "./deliveries.ts";
import { startDeliveryTimer } from "./delivery-timer.ts";
import { readPanel } from "./read-panel.ts";
import { hashResult } from "./result-hash.ts";
import { saveEvidenceInBackground } from "./saved-evidence.ts";
import type { ChainWait } from "./wait-for-finality.ts";

/** Options of {@link fetchResult}. */
export type FetchResultOptions = {
  readonly signal?: AbortSignal;
  /** How long to wait for a delivery, in milliseconds. Default: until the settlement is final, and a minute or two. */
  readonly timeoutMs?: number | undefined;
  /** Told what the default timeout is waiting for, and about how long. */
  readonly onWait?: ((wait: ChainWait) => void) | undefined;
  /** Whether to ask providers to deliver again if the result is missing. Default true. */
  readonly redelivery?: boolean;
  /** The result of your own run. If the settled hash matches it, it's returned without waiting for a delivery. */
  readonly known?: Uint8Array | undefined;
};

// Loaded on demand, because only the workflows save results.
const loadSavedResults = () => import("./saved-result.ts");

const RESULT_DELIVERY_LIFETIME_S = 7 * 86_400;
const POLL_MS = 1_000;

/** A saved result only waits this long for the relays to confirm its settlement. */
const OPENINGS_TIMEOUT_MS = 2_000;

/** A requester's jobs share this many polls per interval, to stay within a relay's rate limit. */
const MAX_POLLS = 8;

/**
 * Fetches an accepted job's result. It collects deliveries from relays, decrypts each, and verifies it against the
 * settled hash. One valid delivery from anyone is enough. If there's none, it asks every provider that voted with the
 * quorum to deliver again.
 *
 * @throws FatalError `JOB_UNKNOWN`, `JOB_INCONCLUSIVE`, `JOB_FAILED` (`details.cause`, `details.exitCode`),
 *   `JOB_REPORTED` (`details.reasons`), `RESULT_WRONG` (a local run contradicts it); RetryableError `JOB_NOT_SETTLED`,
 *   `RESULT_NOT_DELIVERED`, `RESULT_MISMATCH`, `RESULT_DISPUTED` (a single RPC endpoint contradicts the panel).
 */
export async function fetchResult(
  context: RequesterContext,
  jobId: Hex,
  options: FetchResultOptions & { readonly needsFinality?: boolean } = {},
): Promise<JobResult> {
  const record = await requireRecord(context, jobId);
  const { signal } = options;
  const { value: job, sure } = await readAfterObserved(
    context,
    `settled ${jobId}`,
    () => quorumRead(context.client, (reader) => getJob(reader, { jobId })),
    ({ value }) => value.phase !== "none" && value.phase !== "open",
    { chainId: context.client.chainId, pauseMs: context.pollIntervalMs, signal },
  );

  if (job.phase === "none") assertNotCanceled(record);
  if (job.phase === "none" || job.phase === "open") {
    throw new RetryableError(
      "JOB_NOT_SETTLED",
      `Job ${jobId} is ${job.phase === "none" ? "not open" : "still open"}. ` +
        "You get the result when the job is finished. Watch the job and come back.",
    );
  }
  if (job.phase === "inconclusive") {
    throw new FatalError(
      "JOB_INCONCLUSIVE",
      `Too few providers agreed on job ${jobId}, so there's no result. Unspent money is back in your balance. ` +
        "`watchJob` (`quorate job watch`) shows each provider's vote. Try other providers, or more of them.",
      { docsPath: "protocol/lifecycle.md#money" },
    );
  }

  const senders = await recoverSenders(context, record);
  const resultKey = deriveResultKey(hexToBytes(record.packageKey), jobId);
  const settled = { panel: undefined, senders, resultKey, hashPrefix: job.resultHashPrefix };
  const saved = context.runStore && (await (await loadSavedResults()).readSavedResult(context, record, settled));

  const openingsSignal = saved === undefined ? signal : AbortSignal.timeout(OPENINGS_TIMEOUT_MS);
  const isReport = job.outcome === Outcome.Report;
  const openings = sure && !isReport ? [] : await readOpenings(context, record, senders, openingsSignal);
  const signed = sure ? undefined : findQuorumVote(openings, record.request.quorum);
  const differsFromChain = (vote: { readonly outcome: number; readonly resultHash: Hex }): boolean =>
    vote.outcome !== job.outcome || !vote.resultHash.startsWith(job.resultHashPrefix);
  if (signed !== undefined && differsFromChain(signed)) {
    throw new RetryableError(
      "RESULT_DISPUTED",
      `Your RPC endpoint says that job ${jobId} ended with a different result from the one its providers signed. ` +
        "Don't rely on either. Ask another one.",
      { details: { jobId } },
    );
  }

  if (isReport) {
    const codes = new Map(openings.map(({ opening, reportCode }) => [opening.place, reportCode]));
    const reported = [...codes.values()].filter((code) => code !== undefined);
    throw agreedReport(jobId, reported);
  }

  const { localVote } = record;
  if (localVote && differsFromChain(localVote)) {
    throw new FatalError(
      "RESULT_WRONG",
      `The providers of job ${jobId} agreed on something other than what the program gives on this machine, ` +
        "so their result isn't used or certified. The contract has paid them. Run the job again with other providers.",
      { details: { jobId } },
    );
  }

  if (job.outcome === Outcome.Failed) throw agreedFailure(jobId, resultKey, job.resultHashPrefix);

  const panel = await readPanel(context, record, job.resultHashPrefix);
  // A certificate fetches its own evidence, if it wants any.
  if (panel !== undefined && !panel.isSaved && !options.needsFinality)
    saveEvidenceInBackground(context, record, { opened: panel.openedAt, settled: panel.settledAt });

  const expected = { ...settled, panel };
  const atHand = options.needsFinality ? undefined : (matchKnown(options.known, expected) ?? saved);
  const result = atHand ?? (await awaitDelivery(context, record, expected, panel?.settledAt, { ...options, saved }));

  const confirmed = sure || signed?.resultHash === result.resultHash;
  if (!confirmed) context.logger.warn("result.by-one-node", { jobId });
  return { ...result, confirmed };
}

function matchKnown(bytes: Uint8Array | undefined, { panel, resultKey, hashPrefix }: Expected): JobResult | undefined {
  const from = panel?.providers[panel.aligned.indexOf(true)];
  if (bytes === undefined || from === undefined) return undefined;

  const resultHash = hashResult(resultKey, bytes);
  const isSettled = resultHash.startsWith(hashPrefix) && resultHash === panel?.resultHash;
  return isSettled ? { outcome: "ok", bytes, resultHash, from } : undefined;
}

/** Polls the relays until a delivery matches the settled hash. It asks for redelivery once, if one is bad or overdue. */
async function awaitDelivery(
  context: RequesterContext,
  record: JobRecord,
  expected: Expected,
  settledAt: number | undefined,
  { saved, ...options }: FetchResultOptions & { readonly saved: JobResult | undefined },
): Promise<JobResult> {
  const { jobId } = record;
  const { signal } = options;
  const done = new AbortController();
  const { deadline, isOverdue } = startDeliveryTimer(context, record, {
    settledAt,
    timeoutMs: options.timeoutMs,
    onWait: options.onWait,
    signal: done.signal,
  });

  const limit = signal === undefined ? deadline : AbortSignal.any([signal, deadline]);
  const tried = new Map<string, DeliveryProblem>();
  let hasAsked = options.redelivery === false;
  let wasRedeliveryRequested = false;
  const reach = { isReached: false };
  const delivered = new Pulse();
  void listenForDeliveries(context, jobId, expected.senders, delivered, done.signal);

  context.steps.waitingJobs += 1;
  try {
    for (;;) {
      const result = await tryDeliveries(context, record, expected, tried, limit, reach);
      if (result !== undefined) return result;

      signal?.throwIfAborted();
      // Not any sooner, because a certificate relies on this wait for the settlement to be final.
      const isLate = deadline.aborted || isOverdue();
      if (isLate && saved !== undefined) return saved;

      if (!hasAsked && (tried.size > 0 || isLate)) {
        hasAsked = true;
        wasRedeliveryRequested = await requestRedelivery(context, record, signal);
      }

      if (isLate && deadline.aborted) {
        const clock = describeClockSkew(context.relays);
        if (clock !== undefined) throw new RetryableError("CLOCK_WRONG", clock);
        throw reach.isReached
          ? undelivered(jobId, [...tried.values()], wasRedeliveryRequested)
          : relaysUnreachable(jobId);
      }

      await delivered.wait(limit, POLL_MS * Math.ceil(context.steps.waitingJobs / MAX_POLLS));
      signal?.throwIfAborted();
    }
  } finally {
    context.steps.waitingJobs -= 1;
    done.abort();
  }
}

/**
 * Ends the pause between polls when a provider of the panel first delivers. Polling still finds every other delivery.
 */
async function listenForDeliveries(
  context: RequesterContext,
  jobId: Hex,
  senders: Expected["senders"],
  delivered: Pulse,
  signal: AbortSignal,
): Promise<void> {
  const awaited = new Set([...senders.values()].flatMap((accounts) => [...accounts]));
  try {
    for await (const { kind, sender } of context.relays.subscribe(jobId, { signal })) {
      if (kind === "delivery" && awaited.delete(sender.toLowerCase())) delivered.fire();
    }
  } catch (error) {
    context.logger.debug("result.subscription-failed", { jobId, ...explain(error) });
  }
}

/**
 * Reads the reveals that were signed by the offers' signers. The panel comes from the key store, so no RPC endpoint can
 * influence it. Relays keep reveals until the reveal window ends.
 */
async function readOpenings(
  context: RequesterContext,
  { jobId, request, selection }: JobRecord,
  senders: Expected["senders"],
  signal: AbortSignal | undefined,
): Promise<readonly OpeningBody[]> {
  if (selection === undefined) return [];
  const voting = selection.offers.slice(0, request.seats + selection.spares);
  const envelopes = await context.relays.list(jobId, signal === undefined ? {} : { signal }).catch(() => []);
  return envelopes.flatMap(({ kind, sender, body }) => {
    if (kind !== "opening") return [];
    const provider = voting[body.opening.place]?.provider.toLowerCase();
    return provider !== undefined && senders.get(provider)?.has(sender.toLowerCase()) === true ? [body] : [];
  });
}

/** The vote that a quorum of seats revealed. */
function findQuorumVote(openings: readonly OpeningBody[], quorum: number): Opening | undefined {
  const places = new Map<string, Set<number>>();
  for (const { opening } of openings) {
    const key = `${opening.outcome} ${opening.resultHash}`;
    const agreed = (places.get(key) ?? new Set()).add(opening.place);
    places.set(key, agreed);
    if (agreed.size >= quorum) return opening;
  }
  return undefined;
}

/** Requests redelivery, and returns whether a relay accepted the request. */
async function requestRedelivery(
  context: RequesterContext,
  record: JobRecord,
  signal: AbortSignal | undefined,
): Promise<boolean> {
  const signer = getSigner(context);
  if (signer === undefined) return false;
  const now = unixSeconds(context.clock);
  try {
    const envelope = await signEnvelope<"redelivery">(
      {
        kind: "redelivery",
        topic: record.jobId,
        body: { reason: "no delivery that matches the settled result was found" },
        createdAt: now,
        expiry: now + RESULT_DELIVERY_LIFETIME_S,
      },
      signer,
      context.domain,
    );
    await context.relays.publish(envelope, signal === undefined ? {} : { signal });

    // A throwaway key saves a second wallet prompt. Without the notice, agents find the request within the hour.
    const sender = privateKeyToAccount(generatePrivateKey());
    const notice = await signEnvelope(draftRedeliveryNotice(record.jobId, now), sender, context.domain);
    await context.relays.publish(notice, signal === undefined ? {} : { signal }).catch(() => signal?.throwIfAborted());

    context.logger.info("result.redelivery-asked", { jobId: record.jobId });
    return true;
  } catch (error) {
    signal?.throwIfAborted();
    context.logger.warn("result.redelivery-failed", { jobId: record.jobId, ...explain(error) });
    return false;
  }
}

function relaysUnreachable(jobId: Hex): RetryableError {
  return new RetryableError(
    "RELAYS_UNREACHABLE",
    `No relay could be reached, so the result of job ${jobId} can't be fetched now. Your payment isn't affected. ` +
      "Check your connection and try again.",
  );
}

function undelivered(jobId: Hex, problems: readonly DeliveryProblem[], asked: boolean): RetryableError {
  const outlook = asked ? "They were asked again and keep results for a while. Try again later" : "Come back";
  if (problems.length === 0) {
    return new RetryableError(
      "RESULT_NOT_DELIVERED",
      `No provider of job ${jobId} has delivered its result to the relays yet. ` +
        `${outlook}, or add the relays that they use.`,
    );
  }

  const list = problems.map(({ provider, place, code }) => `${provider} (place ${place}): ${code}`).join("; ");
  const mismatch = problems.some(({ code }) => code === "RESULT_MISMATCH" || code === "SEAL_DOES_NOT_OPEN");
  return new RetryableError(
    mismatch ? "RESULT_MISMATCH" : "RESULT_NOT_DELIVERED",
    mismatch
      ? `What was delivered for job ${jobId} is not the result that the chain accepted. ${list}. ` +
          `${asked ? "The other providers that agreed were asked to deliver. Try again later" : "Come back"}, ` +
          "and deny these providers."
      : `The deliveries of job ${jobId} could not be fetched. ${list}. Try again later, or add relays.`,
    { details: { deliveries: problems.length } },
  );
}
