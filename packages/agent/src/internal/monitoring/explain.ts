import {
  type Address,
  JobStatus,
  Outcome,
  ReportCode,
  settlementOf,
  statusAt,
  Verdict,
  ZERO_HASH,
} from "@quorate/core/internal";
import type { ChainFact, JournalEntry, TransactionDuty } from "../journal/journal-entry.ts";
import { applyMessage } from "../journal/reduce.ts";
import {
  type AgentState,
  emptyState,
  findPlace,
  getJobFacts,
  hasUnknownTerms,
  type JobState,
} from "../journal/state.ts";

/** Formats an amount of the job's token. */
type Format = (amount: bigint) => string;

/** A job's history in plain words. */
export type Explanation = {
  readonly jobId: string;
  /** The token of all amounts. Absent if the journal no longer has the offer. */
  readonly token?: Address;
  /** One sentence on how the job ended for this provider, or its current state. */
  readonly summary: string;
  /** What happened, in order. */
  readonly lines: readonly { readonly at: number; readonly text: string }[];
};

const dutyLabels: Readonly<Record<TransactionDuty, string>> = {
  decline: "decline the job",
  commit: "lock in its own answer",
  "carry-commitments": "submit everyone's locked-in answers",
  promote: "call in spare providers",
  reveal: "reveal its own answer",
  "carry-openings": "reveal everyone's answers",
  "reveal-set": "submit the jointly signed answers and reveal them",
  settle: "settle",
};

const verdictLabels: Readonly<Record<Verdict, string>> = {
  [Verdict.None]: "had no part in the result",
  [Verdict.Aligned]: "gave the accepted answer and was paid its price",
  [Verdict.Reported]:
    "reported a problem instead of answering, which earns the no-result fee only if a report is accepted",
  [Verdict.Overruled]: "answered, but the others agreed on a problem report, so it got the no-result fee",
  [Verdict.Undecided]: "answered, but too few providers agreed, so it got the no-result fee",
  [Verdict.Dissent]: "gave a different answer from the accepted one, but kept its bond",
  [Verdict.Fault]: "disagreed with more than half of all seats, so its bond is on hold and it's on probation",
  [Verdict.Declined]: "declined, and got its bond back right away",
  [Verdict.Late]: "didn't lock in or reveal its answer in time, so it loses its bond unless nobody revealed one",
  [Verdict.Standby]: "was an unused spare and got the standby fee",
};

const outcomeLabels: Readonly<Record<number, string>> = {
  [Outcome.Ok]: "the program returned",
  [Outcome.Failed]: "the program failed",
  [Outcome.Report]: "a report",
};

/** Providers can also agree on a failure or a report, which must not be mistaken for a result. */
const endingLabels: Readonly<Record<number, string>> = {
  [Outcome.Ok]: "The job is accepted",
  [Outcome.Failed]: "The job has no result: providers agreed that the program failed",
  [Outcome.Report]: "The job has no result: providers agreed that they couldn't run the program",
};

const UNKNOWN_PAYMENT =
  "It was settled while the agent was away, and that event couldn't be read, so this provider's verdict and payment " +
  "are unknown. Your balance in the market includes any payment.";
const UNKNOWN_OPEN_JOB =
  "The job was opened while the agent was away, and that event couldn't be read, so its panel is unknown. " +
  "If this provider is on it, its bond is locked until the requester or another provider settles the job.";
const UNKNOWN_SETTLED_JOB =
  "The job was opened and settled while the agent was away, and those events couldn't be read. " +
  "It's unknown whether this provider was on its panel. If it was, it didn't vote, and may have lost its bond.";

/**
 * Explains what happened in a job, and why it was or wasn't paid.
 *
 * @param entries The job's journal, in order.
 * @param format Formats amounts. Base units by default.
 */
export function explainJob(
  provider: Address,
  entries: readonly JournalEntry[],
  format: Format = String,
): Explanation | undefined {
  const jobId = entries[0]?.jobId;
  if (jobId === undefined) return undefined;

  let state: AgentState = emptyState;
  let job: JobState | undefined;
  let at = 0;
  const lines = entries.flatMap((entry) => {
    const before = job;
    if (entry.kind !== "job-closed") {
      state = applyMessage(state, { type: "journaled", entry });
      job = state.jobs.get(jobId);
    }
    at = entry.at;
    const text = describe(entry, provider, before, format);
    return text === undefined ? [] : [{ at: entry.at, text }];
  });

  const closed = entries.at(-1);
  const why = closed?.kind === "job-closed" ? closed.why : undefined;
  const fixed = entries.find((entry) => entry.kind === "offer-fixed");
  const token = fixed === undefined ? {} : { token: fixed.request.token };
  return {
    jobId,
    ...token,
    summary: job === undefined ? "nothing is known" : summarize(job, provider, at, why, format),
    lines,
  };
}

function summarize(job: JobState, provider: Address, at: number, closed: string | undefined, format: Format): string {
  if (hasUnknownTerms(job)) return closed === undefined ? UNKNOWN_OPEN_JOB : UNKNOWN_SETTLED_JOB;

  const facts = getJobFacts(job);
  if (facts === undefined)
    return closed === "offer-expired"
      ? "The offer expired before the requester used it. No money was locked, and none is owed."
      : "The offer was sent, but the requester hasn't opened the job.";

  const own = findPlace(facts, provider);
  if (own === undefined)
    return "The requester opened the job with other providers. No money was locked, and none is owed.";

  const { terms, settled } = facts;
  if (settled !== undefined) {
    const result = settled.results[own];
    const ending = settled.status === JobStatus.Accepted ? endingLabels[settled.outcome] : "The job is inconclusive";
    if (result === undefined) return `${ending}. ${UNKNOWN_PAYMENT}`;

    const detail = job.vote?.detail === undefined ? "" : ` (${job.vote.detail})`;
    return (
      `${ending}. This provider, at place ${own}, ${verdictLabels[result.verdict]}${detail}. It was paid ` +
      `${format(result.paid)} of its price of ${format(terms.places[own]?.price ?? 0n)}. ` +
      `The bond was ${format(terms.bond)}.`
    );
  }

  const view = statusAt(facts, at);
  const name = Object.entries(JobStatus).find(([, value]) => value === view.status)?.[0] ?? "unknown";
  const outlook = settlementOf(facts).results[own];
  const openings = `${facts.openings.length} of ${facts.committed.length} revealed`;
  return (
    `The job is ${name}: ${facts.committed.length} answers locked in, ${openings}. ` +
    `If it ended now, this provider would get ${format(outlook?.paid ?? 0n)}.`
  );
}

function describe(
  entry: JournalEntry,
  provider: Address,
  before: JobState | undefined,
  format: Format,
): string | undefined {
  switch (entry.kind) {
    case "offer-fixed":
      return (
        `Offered at ${format(entry.offer.price)}, bond ${format(entry.request.bond)}, valid until ` +
        `${new Date(entry.offer.expiry * 1_000).toISOString()}, to requester ${entry.request.requester}.`
      );
    case "offer-published":
      return "Sent the encrypted offer to a relay.";
    case "chain-fact":
      return describeFact(entry.fact, provider, before, format);
    case "chain-rolled-back":
      return `The chain rolled back everything after block ${entry.toBlock}.`;
    case "job-checked": {
      const { block, phase } = entry.checked;
      return `After a gap, the contract's state at block ${block} showed the job as ${phase === "none" ? "not opened" : phase}.`;
    }
    case "panel-judged":
      return entry.stays
        ? "The panel fits the policy."
        : `The panel is against the policy: ${entry.reasons.map(({ message }) => message).join("; ")}.`;
    case "vote-fixed":
      return describeVote(entry);
    case "commitment-published":
      return "Sent the signed, locked-in answer to a relay.";
    case "set-commitment-published":
      return "Sent the locked-in answer to a relay, for joint signing. Nobody can submit it to the chain alone.";
    case "set-fixed": {
      const members = entry.commitments.flatMap((commitment, place) => (commitment === ZERO_HASH ? [] : [place]));
      return `Signs one set of answers with places ${members.join(", ")}, and won't sign another.`;
    }
    case "set-signature-published":
      return "Sent its signature of the set to a relay.";
    case "transaction-handed-over":
      return `Sends a transaction to ${dutyLabels[entry.duty]} (attempt ${entry.attempt}).`;
    case "transaction-ended": {
      const gas = entry.gasUsed === undefined ? "" : `, ${entry.gasUsed} gas`;
      const reason = entry.reason === undefined ? "" : `: ${entry.reason}`;
      return `The transaction to ${dutyLabels[entry.duty]} was ${entry.result}${gas}${reason}.`;
    }
    case "opening-published":
      return before?.set !== undefined && getJobFacts(before)?.bySet === false
        ? "Everyone has signed the set, or the start of the reveal phase is final. Revealed the answer on a relay."
        : "The start of the reveal phase is final. Revealed the answer on a relay.";
    case "result-delivered":
      return `Enough matching answers are final. Sent the encrypted result (${entry.bytes} bytes) to a relay.`;
    case "result-redelivered":
      return "Uploaded the encrypted result again, as the requester asked.";
    case "keys-deleted":
      return "Deleted the offer's key.";
    case "job-closed":
      return "Closed the job and deleted the stored result.";
    default:
      return entry satisfies never;
  }
}

function describeVote(entry: Extract<JournalEntry, { kind: "vote-fixed" }>): string {
  const usage =
    entry.usage === undefined
      ? ""
      : `, ${entry.usage.fuel} fuel, ${entry.usage.elapsedMs} ms, ${entry.usage.outputBytes} bytes of output`;
  if (entry.outcome !== Outcome.Report)
    return `Voted: ${outcomeLabels[entry.outcome]}, result hash ${entry.resultHash}${usage}.`;
  const code = Object.entries(ReportCode).find(([, value]) => value === entry.reportCode)?.[0] ?? "no code";
  return `Voted with a report (${code}): ${entry.detail?.replace(/\.$/, "") ?? "no detail"}${usage}.`;
}

function describeFact(
  { event, block }: ChainFact,
  provider: Address,
  before: JobState | undefined,
  format: Format,
): string | undefined {
  const facts = before === undefined ? undefined : getJobFacts(before);
  const own = facts === undefined ? undefined : findPlace(facts, provider);
  const who = (place: number): string => (place === own ? `place ${place} (this provider)` : `place ${place}`);

  switch (event.eventName) {
    case "JobOpened": {
      const { request, places, spares } = event.args;
      const place = places.findIndex((candidate) => candidate.provider.toLowerCase() === provider.toLowerCase());
      const role = place < 0 ? "and this provider wasn't chosen" : `and this provider has place ${place}`;
      return (
        `Opened in block ${block.number}: ${request.seats} seats, quorum ${request.quorum}, ${spares} ` +
        `${spares === 1 ? "spare" : "spares"}, ${role}.`
      );
    }
    case "CommitmentPlaced":
      return `On chain: ${who(event.args.place)} locked in an answer.`;
    case "CommitmentSetPlaced": {
      const places = event.args.commitments.flatMap((commitment, place) => (commitment === ZERO_HASH ? [] : [place]));
      const isVoid = own !== undefined && ((event.args.voided >> own) & 1) === 1;
      const note = isVoid ? ". This provider had locked in something else on chain, so it has no vote" : "";
      return `On chain: a signed set with the locked-in answers of ${places.map(who).join(", ")}${note}.`;
    }
    case "SeatDeclined":
      return `On chain: ${who(event.args.place)} declined.`;
    case "SparePromoted":
      return `On chain: spare ${who(event.args.spare)} took seat ${event.args.seat}.`;
    case "CommitmentOpened":
      return (
        `On chain: ${who(event.args.place)} revealed its vote: ` +
        `${outcomeLabels[event.args.outcome] ?? "a malformed vote"}.`
      );
    case "JobSettled": {
      const result = own === undefined ? undefined : event.args.results[own];
      const accepted =
        event.args.status === JobStatus.Accepted ? `accepted (${outcomeLabels[event.args.outcome]})` : "no decision";
      return `Settled by ${event.args.carrier}: ${accepted}. Paid to this provider: ${format(result?.paid ?? 0n)}.`;
    }
    default:
      return event satisfies never;
  }
}
