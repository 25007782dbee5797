import {
  type CarriedCommitment,
  type Hex,
  hashTerms,
  JobStatus,
  type Opening,
  type PlacedCommitment,
} from "@quorate/core/internal";
import type { Effect } from "../planning/effect.ts";
import { wantedEffects } from "../planning/effects.ts";
import { isSameSet } from "../planning/set-voting.ts";
import type { ChainFact, JournalEntry } from "./journal-entry.ts";
import {
  type AgentState,
  emptyJob,
  getJobFacts,
  type Horizons,
  hasUnknownTerms,
  type JobState,
  noPeers,
  type ReducerSettings,
  type SignedSet,
} from "./state.ts";

/** Everything that can happen to the agent. */
export type Message =
  /** A journal entry, persisted before it's applied. */
  | { readonly type: "journaled"; readonly entry: JournalEntry }
  /** The horizons changed. */
  | { readonly type: "chain"; readonly horizons: Horizons }
  /** A commitment from a relay, with a verified signature. */
  | { readonly type: "peer-commitment"; readonly jobId: Hex; readonly commitment: CarriedCommitment }
  /** A set commitment from a relay, with a verified sender. */
  | { readonly type: "peer-set-commitment"; readonly jobId: Hex; readonly commitment: PlacedCommitment }
  /** A member's verified signature over a set, from a relay. */
  | { readonly type: "peer-set"; readonly jobId: Hex; readonly signed: SignedSet }
  /** A reveal from a relay that matches its commitment, on chain or in the set that this agent signed. */
  | { readonly type: "peer-opening"; readonly jobId: Hex; readonly opening: Opening }
  /** These jobs were archived, and need nothing until they're restored. */
  | { readonly type: "rested"; readonly jobIds: Iterable<Hex> }
  /** The requester asked for the result again, at the time in its message. */
  | { readonly type: "redelivery-asked"; readonly jobId: Hex; readonly askedAt: number };

/**
 * The agent's reducer. It's pure, so that tests can try any order of messages, crashes and rollbacks.
 *
 * It returns every effect that the new state calls for, each with a stable key. The runtime starts new ones and cancels
 * those that are no longer listed. A completed effect appends to the journal, which removes it from the list.
 */
export function reduce(
  state: AgentState,
  message: Message,
  settings: ReducerSettings,
): { readonly state: AgentState; readonly effects: readonly Effect[] } {
  const next = applyMessage(state, message);
  return { state: next, effects: wantedEffects(next, settings) };
}

/** Returns the state after a message, without computing effects. */
export function applyMessage(state: AgentState, message: Message): AgentState {
  const now = state.horizons?.head.timestamp ?? 0;
  switch (message.type) {
    case "journaled": {
      const { entry } = message;
      if (entry.kind === "job-closed") return withoutJob(state, entry.jobId);
      return updateJob(state, entry.jobId, (job) => applyEntry(job ?? emptyJob(entry.jobId), entry));
    }
    case "rested": {
      const jobs = new Map(state.jobs);
      for (const jobId of message.jobIds) jobs.delete(jobId);
      return { ...state, jobs };
    }
    case "chain":
      return { ...state, horizons: message.horizons };
    case "peer-commitment":
      return updateJob(state, message.jobId, (job) => {
        const { commitment } = message;
        if (job === undefined || job.peers.commitments[commitment.place] !== undefined) return job;
        const commitments = { ...job.peers.commitments, [commitment.place]: { ...commitment, seenAt: now } };
        return { ...job, peers: { ...job.peers, commitments } };
      });
    case "peer-set-commitment":
      return updateJob(state, message.jobId, (job) => {
        const { commitment } = message;
        if (job === undefined || job.peers.setCommitments[commitment.place] !== undefined) return job;
        const setCommitments = { ...job.peers.setCommitments, [commitment.place]: { ...commitment, seenAt: now } };
        return { ...job, peers: { ...job.peers, setCommitments } };
      });
    case "peer-set":
      return updateJob(state, message.jobId, (job) => {
        const { signed } = message;
        const before = job?.peers.sets[signed.place] ?? [];
        const isKnown = before.some(({ commitments }) => isSameSet(commitments, signed.commitments));
        if (job === undefined || isKnown || before.length >= MAX_SETS_PER_PLACE) return job;
        const sets = { ...job.peers.sets, [signed.place]: [...before, { ...signed, seenAt: now }] };
        return { ...job, peers: { ...job.peers, sets } };
      });
    case "peer-opening":
      return updateJob(state, message.jobId, (job) => {
        const { opening } = message;
        if (job === undefined || job.peers.openings[opening.place] !== undefined) return job;
        return {
          ...job,
          peers: { ...job.peers, openings: { ...job.peers.openings, [opening.place]: { ...opening, seenAt: now } } },
        };
      });
    case "redelivery-asked":
      return updateJob(state, message.jobId, (job) => {
        if (job === undefined || job.redeliveryAskedAt !== undefined) return job;
        return message.askedAt <= (job.servedAskedAt ?? 0) ? job : { ...job, redeliveryAskedAt: message.askedAt };
      });
    default:
      return message satisfies never;
  }
}

/**
 * Replays a journal in linear time, with the same result as {@link applyMessage} for each entry.
 *
 * @param entries In order within each job.
 */
export function replay(entries: Iterable<JournalEntry>): AgentState {
  const jobs = new Map<Hex, JobState>();
  for (const entry of entries) {
    const { jobId } = entry;
    if (entry.kind === "job-closed") jobs.delete(jobId);
    else jobs.set(jobId, applyEntry(jobs.get(jobId) ?? emptyJob(jobId), entry));
  }
  return { jobs };
}

/** Honest members sign only one set. */
const MAX_SETS_PER_PLACE = 4;

function updateJob(
  state: AgentState,
  jobId: Hex,
  update: (job: JobState | undefined) => JobState | undefined,
): AgentState {
  const before = state.jobs.get(jobId);
  const after = update(before);
  if (after === before || after === undefined) return state;
  return { ...state, jobs: new Map(state.jobs).set(jobId, after) };
}

/** A closed job stays in the journal, but is dropped from memory. */
function withoutJob(state: AgentState, jobId: Hex): AgentState {
  const jobs = new Map(state.jobs);
  return jobs.delete(jobId) ? { ...state, jobs } : state;
}

/** Idempotent: applying an entry twice changes nothing. */
function applyEntry(job: JobState, entry: Exclude<JournalEntry, { kind: "job-closed" }>): JobState {
  const { at } = entry;
  switch (entry.kind) {
    case "offer-fixed": {
      if (job.offer !== undefined && entry.offer.expiry <= job.offer.expiry) return job;
      // A renewed offer has the same key, so the job may be opened with either.
      const { offerPublishedAt: _earlier, ...rest } = job;
      const { request, requirements, offer, order } = entry;
      return {
        ...rest,
        request,
        requirements,
        offer: { ...offer, at },
        ...(order && { order }),
        ...(job.offer && { previousOffer: job.offer }),
      };
    }
    case "offer-published":
      return { ...job, offerPublishedAt: at };
    case "chain-fact":
      return { ...job, chain: insertFact(job.chain, entry.fact), ...settleUnknown(job, entry.fact) };
    case "job-checked":
      // Facts are cached by the list of events.
      return { ...job, chain: [...job.chain], checked: entry.checked };
    case "chain-rolled-back":
      return rollBack(entry.toBlock < (job.checked?.block ?? 0) ? { ...job, checked: undefined } : job, entry.toBlock);
    case "panel-judged":
      return { ...job, panel: { stays: entry.stays, reasons: entry.reasons, at } };
    case "vote-fixed": {
      if (job.vote !== undefined) return job;
      const { outcome, resultHash, commitment, reportCode, detail } = entry;
      return {
        ...job,
        vote: {
          outcome,
          resultHash,
          commitment,
          ...(reportCode === undefined ? {} : { reportCode }),
          ...(detail === undefined ? {} : { detail }),
          at,
        },
      };
    }
    case "commitment-published":
      return { ...job, commitmentPublishedAt: at };
    case "set-commitment-published":
      return { ...job, setCommitmentPublishedAt: at };
    case "set-fixed": {
      if (job.set !== undefined) return job;
      const terms = getJobFacts(job)?.terms;
      return { ...job, set: { commitments: entry.commitments, ...(terms && { termsHash: hashTerms(terms) }), at } };
    }
    case "set-signature-published":
      return { ...job, setSignaturePublishedAt: at };
    case "transaction-handed-over": {
      const { duty, attempt, key } = entry;
      return { ...job, transactions: { ...job.transactions, [duty]: { attempt, key, state: "pending", at } } };
    }
    case "transaction-ended": {
      const { duty, attempt, result } = entry;
      const record = job.transactions[duty];
      if (record === undefined || record.attempt !== attempt) return job;
      return { ...job, transactions: { ...job.transactions, [duty]: { ...record, state: result, at } } };
    }
    case "opening-published":
      return { ...job, openingPublishedAt: at };
    case "result-delivered":
      return { ...job, deliveredAt: at, lastUploadAt: at };
    case "result-redelivered": {
      const { redeliveryAskedAt: _, ...rest } = job;
      return { ...rest, redeliveries: job.redeliveries + 1, lastUploadAt: at, servedAskedAt: entry.askedAt };
    }
    case "keys-deleted":
      return { ...job, keysDeletedAt: at };
    default:
      return entry satisfies never;
  }
}

/** A job whose terms are unknown has no facts that its settlement could end. */
function settleUnknown(job: JobState, { event, block }: ChainFact): Pick<JobState, "checked"> {
  if (event.eventName !== "JobSettled" || job.checked === undefined || !hasUnknownTerms(job)) return {};

  const { progress: _, ...checked } = job.checked;
  const phase = event.args.status === JobStatus.Accepted ? "accepted" : "inconclusive";
  return { checked: { ...checked, phase, block: Math.max(checked.block, block.number) } };
}

function insertFact(chain: readonly ChainFact[], fact: ChainFact): readonly ChainFact[] {
  const { eventName } = fact.event;
  const isKnown = chain.some(({ block, logIndex }) => block.hash === fact.block.hash && logIndex === fact.logIndex);
  // A job's history must start with its opening, so ignore other events until then.
  if (isKnown || (chain.length === 0 && eventName !== "JobOpened")) return chain;
  return [...chain, fact].sort((a, b) => a.block.number - b.block.number || a.logIndex - b.logIndex);
}

/**
 * Removes the facts of reorged blocks. The agent's own actions still stand, especially its vote. If the job's opening
 * is removed, it may reopen with another panel, so the panel is checked again and messages that name a place are
 * republished.
 */
function rollBack(job: JobState, toBlock: number): JobState {
  const chain = job.chain.filter(({ block }) => block.number <= toBlock);
  if (chain.length === job.chain.length) return job;
  if (chain.length > 0) return { ...job, chain };
  const {
    panel: _panel,
    commitmentPublishedAt: _commitment,
    setCommitmentPublishedAt: _setCommitment,
    setSignaturePublishedAt: _signature,
    openingPublishedAt: _opening,
    ...rest
  } = job;
  return { ...rest, chain, peers: noPeers };
}
