import {
  type CarriedCommitment,
  commitmentSetTypes,
  type Hex,
  hashTerms,
  Outcome,
  RetryableError,
  signedCommitmentTypes,
  type Terms,
  typedDomain,
  ZERO_HASH,
} from "@quorate/core/internal";
import { getHolding, getOfferHolding } from "../capacity/holdings.ts";
import type { Run, RunQueue } from "../capacity/schedule.ts";
import { findPlace, getJobFacts, type JobState, type SignedSet } from "../journal/state.ts";
import { getOfferKeyPair } from "../offers/offer-key.ts";
import type { Effect } from "../planning/effect.ts";
import { type AnswerProgress, type ComputedAnswer, computeAnswer } from "./answer.ts";
import type { OwnMessages } from "./own-messages.ts";
import { isOwnOffer } from "./own-offer.ts";
import type { PerformPorts } from "./perform-ports.ts";
import { assertFixed, assertFixedSet, type FixedVote } from "./vote-guard.ts";

/** What all of an agent's answers share. */
type Answers = { readonly phases: Map<Hex, AnswerProgress>; readonly published: OwnMessages; readonly queue: RunQueue };

/** Computes the answer and records the vote, or recovers an earlier vote. */
export async function answer(
  ports: PerformPorts,
  job: JobState,
  effect: Extract<Effect, { type: "answer" }>,
  { phases, published, queue }: Answers,
  signal: AbortSignal,
): Promise<void> {
  const { jobId } = job;
  const facts = getJobFacts(job);
  if (facts === undefined) return;

  const fixed = ports.guard.get(jobId);
  if (fixed !== undefined) return fixVote(ports, jobId, fixed, []);

  // Only the vote's commitment survives, on a relay or on chain. A report can be recognized without running anything.
  const report = { outcome: Outcome.Report, resultHash: ZERO_HASH };
  if (ports.guard.recognizes(jobId, report, effect.seen)) return fixVote(ports, jobId, report, effect.seen);

  const seed = ports.store.getSeed(jobId);
  const keys = seed && getOfferKeyPair(ports.secret, seed, jobId);
  const { request, openedAt } = facts;
  const run = getHolding(ports, job, openedAt) ?? getOfferHolding(ports, { ...job, request }, openedAt);
  const computed = await computeAnswer({
    facts,
    place: effect.place,
    domain: ports.domain,
    privateKey: keys?.privateKey,
    relays: ports.relays,
    sandbox: ports.sandbox,
    workers: ports.workers,
    requirements: job.requirements,
    maxPackageBytes: ports.policy.limits.packageBytes,
    sharedBlocks: ports.sharedBlocks,
    enter: (inner) => enterSlot(ports, queue, job, run, inner),
    onPhase: (phase) => {
      phases.set(jobId, phase);
      ports.logger.debug("answer_phase", { jobId, phase });
    },
    onMissing: () => phases.set(jobId, "missing"),
    isOwnOffer: () => isOwnOffer(ports, job, keys?.publicKey, signal),
    signal,
  });

  signal.throwIfAborted();
  if (computed.outcome === Outcome.Report) await published.read(jobId, effect.place, "report", signal);

  // An earlier vote may have arrived from a relay while the program ran.
  fixVote(ports, jobId, computed, [...effect.seen, ...published.list(jobId, effect.place)]);
}

async function enterSlot(
  { workers, policy, places }: PerformPorts,
  queue: RunQueue,
  { requirements }: JobState,
  run: Run,
  signal: AbortSignal,
): Promise<() => void> {
  if (workers && requirements) return queue.enter(run, () => workers.slots(requirements), signal);

  const leaveQueue = await queue.enter(run, () => policy.maxConcurrentJobs, signal);
  try {
    // A keeper's run may have borrowed the slot.
    const leavePlace = await places.enter(signal);
    return () => {
      leaveQueue();
      leavePlace();
    };
  } catch (error) {
    leaveQueue();
    throw error;
  }
}

/** Writes the result, then the vote, then the journal. After a crash in between, the vote is found in the guard. */
export function fixVote(ports: PerformPorts, jobId: Hex, computed: ComputedAnswer, seen: readonly Hex[]): void {
  const { guard, store, logger } = ports;
  const before = guard.get(jobId);
  // The answer may race with the timeout report. The first one wins.
  const { outcome, resultHash } = before ?? computed;
  if (before === undefined && computed.result !== undefined) store.saveResult(jobId, computed.result);
  const vote = guard.fix(jobId, { outcome, resultHash }, seen);

  const isReport = outcome === Outcome.Report;
  const { reportCode, detail, usage } = computed;
  logger.info("vote_fixed", { jobId, outcome, reportCode, detail, usage });
  ports.record({
    kind: "vote-fixed",
    jobId,
    outcome: vote.outcome,
    resultHash: vote.resultHash,
    commitment: vote.commitment,
    ...(isReport && reportCode !== undefined ? { reportCode } : {}),
    ...(isReport && detail !== undefined ? { detail: detail.slice(0, 500) } : {}),
    ...(usage === undefined ? {} : { usage }),
  });
}

/** Returns the recorded vote, which is required to sign, send or reveal. */
export function fixedVote({ guard, state }: PerformPorts, jobId: Hex): FixedVote {
  const journaled = state().jobs.get(jobId)?.vote;
  let vote = guard.get(jobId);

  // The guard's file may be lost or older than the journal. Salts are derived from the secret, so the journal's answer
  // either gives the same vote or is refused.
  if (vote === undefined && journaled !== undefined) {
    const { outcome, resultHash, commitment } = journaled;
    vote = guard.fix(jobId, { outcome, resultHash }, [commitment]);
  }

  if (vote === undefined)
    throw new RetryableError(
      "VOTE_MISSING",
      `job ${jobId} has no vote in its journal or in the vote guard. Restore the guard's file`,
    );
  assertFixed(vote);
  return vote;
}

/** The signature is bound to these terms, so it's invalid for another panel after a reorg. */
export async function signCommitment(
  ports: PerformPorts,
  jobId: Hex,
  terms: Terms,
  place: number,
): Promise<CarriedCommitment> {
  const { commitment } = fixedVote(ports, jobId);
  const signature: Hex = await ports.signer.signTypedData({
    domain: typedDomain(ports.domain),
    types: signedCommitmentTypes,
    primaryType: "SignedCommitment",
    message: { jobId, termsHash: hashTerms(terms), provider: ports.provider, commitment },
  });
  return { place, commitment, signature };
}

/** Records the set in the guard and then in the journal, before anything is signed. */
export function fixSet(ports: PerformPorts, job: JobState, commitments: readonly Hex[]): void {
  const { jobId } = job;
  const facts = getJobFacts(job);
  const own = facts === undefined ? undefined : findPlace(facts, ports.provider);
  const seen = (own === undefined ? [] : (job.peers.sets[own] ?? [])).map((signed) => signed.commitments);

  fixedVote(ports, jobId);
  // A set that was recorded before a crash wins, even if the journal lacks it.
  const set = ports.guard.fixSet(jobId, ports.guard.setOf(jobId)?.commitments ?? commitments, seen);
  ports.logger.info("set_fixed", { jobId, members: set.commitments.filter((found) => found !== ZERO_HASH).length });
  ports.record({ kind: "set-fixed", jobId, commitments: set.commitments });
}

/** Signs the recorded set for these terms. */
export async function signSet(
  ports: PerformPorts,
  { jobId, set: journaled, peers }: JobState,
  terms: Terms,
  own: number,
): Promise<SignedSet> {
  if (journaled === undefined)
    throw new RetryableError("VOTE_MISSING", `job ${jobId} has no set in its journal. Restore the journal`);

  fixedVote(ports, jobId);
  // The guard's file may be older than the journal, so the journal's set is recorded again, or refused.
  const seen = (peers.sets[own] ?? []).map(({ commitments }) => commitments);
  const set = ports.guard.fixSet(jobId, journaled.commitments, seen);
  assertFixedSet(set);

  const signature: Hex = await ports.signer.signTypedData({
    domain: typedDomain(ports.domain),
    types: commitmentSetTypes,
    primaryType: "CommitmentSet",
    message: { jobId, termsHash: hashTerms(terms), commitments: set.commitments },
  });
  return { place: own, commitments: set.commitments, signature };
}
