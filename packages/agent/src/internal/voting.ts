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
} from "@quorate/core";
import { UNKNOWN_OFFER } from "./accepting.ts";
import { type AnswerPhase, type ComputedAnswer, computeAnswer } from "./answer.ts";
import type { Effect } from "./effect.ts";
import { getOfferKeyPair } from "./offer-key.ts";
import type { PerformPorts } from "./perform-ports.ts";
import { findPlace, getJobFacts, type JobState, type SignedSet } from "./state.ts";
import { assertFixed, assertFixedSet, type FixedVote } from "./vote-guard.ts";

/** Computes the answer and fixes the vote, or finds the one that was given. */
export async function answer(
  ports: PerformPorts,
  job: JobState,
  effect: Extract<Effect, { type: "answer" }>,
  phases: Map<Hex, AnswerPhase>,
  signal: AbortSignal,
): Promise<void> {
  const { jobId } = job;
  const facts = getJobFacts(job);
  if (facts === undefined) return;
  const fixed = ports.guard.get(jobId);
  if (fixed !== undefined) return fixVote(ports, jobId, fixed, []);
  // Only the commitment of a vote is left of it, at a relay or on chain. A report can be recognized without any work.
  const report = { outcome: Outcome.Report, resultHash: ZERO_HASH };
  if (ports.guard.recognizes(jobId, report, effect.seen)) return fixVote(ports, jobId, report, effect.seen);
  const seed = ports.store.getSeed(jobId);
  const computed = await computeAnswer({
    facts,
    place: effect.place,
    domain: ports.domain,
    privateKey: seed === undefined ? undefined : getOfferKeyPair(ports.secret, seed, jobId).privateKey,
    relays: ports.relays,
    sandbox: ports.sandbox,
    workers: ports.workers,
    requirements: job.requirements,
    maxPackageBytes: ports.policy.limits.packageBytes,
    sharedBlocks: ports.sharedBlocks,
    enter: (inner) => ports.places.enter(inner),
    onPhase: (phase) => {
      phases.set(jobId, phase);
      ports.logger.debug("answer_phase", { jobId, phase });
      if (phase === "locked") ports.logger.error("offer_unknown", { jobId, reason: UNKNOWN_OFFER });
    },
    signal,
  });
  signal.throwIfAborted();
  fixVote(ports, jobId, computed, effect.seen);
}

/**
 * Result first, then the vote, then the journal: a crash in between finds the vote in the guard and goes on with it.
 */
export function fixVote(ports: PerformPorts, jobId: Hex, computed: ComputedAnswer, seen: readonly Hex[]): void {
  const { guard, store, logger } = ports;
  const before = guard.get(jobId);
  // The answer and the report at the end of its time may meet: the first one stands.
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

/** The fixed vote; nothing signs, sends or opens a vote without it. */
export function fixedVote({ guard, state }: PerformPorts, jobId: Hex): FixedVote {
  const journaled = state().jobs.get(jobId)?.vote;
  // The guard's file may have been lost, or be older than the journal. Salts follow from the secret: what the journal
  // says is the very same vote again, or is refused.
  const vote =
    guard.get(jobId) ??
    (journaled === undefined
      ? undefined
      : guard.fix(jobId, { outcome: journaled.outcome, resultHash: journaled.resultHash }, [journaled.commitment]));
  if (vote === undefined)
    throw new RetryableError(
      "VOTE_MISSING",
      `job ${jobId} has no vote in its journal or in the vote guard. Restore the guard's file`,
    );
  assertFixed(vote);
  return vote;
}

/** Signed for the panel of these terms and for no other that a reorganisation may bring. */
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

/** Durable in the guard, then in the journal; nothing is signed before. */
export function fixSet(ports: PerformPorts, job: JobState, commitments: readonly Hex[]): void {
  const { jobId } = job;
  const facts = getJobFacts(job);
  const own = facts === undefined ? undefined : findPlace(facts, ports.provider);
  const seen = (own === undefined ? [] : (job.peers.sets[own] ?? [])).map((signed) => signed.commitments);
  fixedVote(ports, jobId);
  // One that was fixed before a crash, and is not in the journal, stands.
  const set = ports.guard.fixSet(jobId, ports.guard.setOf(jobId)?.commitments ?? commitments, seen);
  ports.logger.info("set_fixed", { jobId, members: set.commitments.filter((found) => found !== ZERO_HASH).length });
  ports.record({ kind: "set-fixed", jobId, commitments: set.commitments });
}

/** Signs the set that was fixed, for the panel of these terms. */
export async function signSet(
  ports: PerformPorts,
  { jobId, set: journaled, peers }: JobState,
  terms: Terms,
  own: number,
): Promise<SignedSet> {
  if (journaled === undefined)
    throw new RetryableError("VOTE_MISSING", `job ${jobId} has no set in its journal. Restore the journal`);
  fixedVote(ports, jobId);
  // The guard's file may be older than the journal: what the journal says is fixed again, or refused.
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
