import { type CheckedJob, foldCheckedJob } from "@quorate/chain/internal";
import type {
  Address,
  CarriedCommitment,
  Hex,
  JobFacts,
  MarketDomain,
  Opening,
  Outcome,
  PlacedCommitment,
  ReportCode,
  Request,
  Requirements,
} from "@quorate/core/internal";
import { foldJobEvent, JobStatus, longestLock, ZERO_ADDRESS, ZERO_HASH } from "@quorate/core/internal";
import type { Reason } from "../planning/judge-panel.ts";
import type { ChainFact, OfferRecord, OrderOrigin, TransactionDuty } from "./journal-entry.ts";

/** The parts of a block that decisions need. */
export type BlockRef = {
  readonly number: number;
  /** Unix seconds. Decisions use no other clock. */
  readonly timestamp: number;
};

/** The newest block at each level of certainty. All are on the follower's chain. */
export type Horizons = {
  /** Newest block. */
  readonly head: BlockRef;
  /** Newest block with the policy's confirmations; absent while the chain is shorter. */
  readonly confirmed?: BlockRef;
  /**
   * Newest block at the policy's finality depth. Absent while the chain is shorter, or if an endpoint reports a
   * conflicting final block.
   */
  readonly deep?: BlockRef;
  /** Newest block that the policy's number of endpoints report as final. */
  readonly final?: BlockRef;
};

/** A vote without its salt: the reducer never sees secrets. */
export type VoteRecord = {
  readonly outcome: Outcome;
  readonly resultHash: Hex;
  readonly commitment: Hex;
  readonly reportCode?: ReportCode;
  readonly detail?: string;
  readonly at: number;
};

/** The last transaction of a duty. */
export type TransactionRecord = {
  readonly attempt: number;
  readonly key: string;
  readonly state: "pending" | "mined" | "reverted" | "abandoned";
  /** Time of the last change, in Unix seconds. */
  readonly at: number;
};

/** The set of commitments that the agent signed. */
export type SetRecord = {
  /** Indexed by place, with zero for non-members. */
  readonly commitments: readonly Hex[];
  /**
   * Hash of the terms that it is signed for: those on chain when it was fixed. Absent if a reorg had just removed the
   * job.
   */
  readonly termsHash?: Hex;
  readonly at: number;
};

/** A member's signature over a set. */
export type SignedSet = { readonly place: number; readonly commitments: readonly Hex[]; readonly signature: Hex };

/** Peers' messages from relays. They aren't journaled, but fetched again after a restart. */
export type PeerMessages = {
  /** Commitments with verified signatures. The first per place wins. `seenAt` is chain time. */
  readonly commitments: Readonly<Record<number, CarriedCommitment & { readonly seenAt: number }>>;
  /** Unsigned commitments for a set. The first per place wins. */
  readonly setCommitments: Readonly<Record<number, PlacedCommitment & { readonly seenAt: number }>>;
  /** Verified set signatures, in arrival order. A member may have signed more than one set. */
  readonly sets: Readonly<Record<number, readonly (SignedSet & { readonly seenAt: number })[]>>;
  /** Reveals that match their commitment, on chain or in the set that this agent signed. */
  readonly openings: Readonly<Record<number, Opening & { readonly seenAt: number }>>;
};

/** Everything the agent knows about one job. */
export type JobState = {
  readonly jobId: Hex;
  readonly request?: Request;
  readonly requirements?: Requirements;
  readonly order?: OrderOrigin;
  readonly offer?: OfferRecord & { readonly at: number };
  /** The offer that `offer` renewed. The job can be opened with it until it expires. */
  readonly previousOffer?: OfferRecord;
  readonly offerPublishedAt?: number;
  /** In chain order. */
  readonly chain: readonly ChainFact[];
  /** The contract's state after the latest gap in which the job changed. */
  readonly checked?: CheckedJob | undefined;
  readonly panel?: { readonly stays: boolean; readonly reasons: readonly Reason[]; readonly at: number };
  readonly vote?: VoteRecord;
  readonly commitmentPublishedAt?: number;
  readonly setCommitmentPublishedAt?: number;
  readonly set?: SetRecord;
  readonly setSignaturePublishedAt?: number;
  readonly transactions: Readonly<Partial<Record<TransactionDuty, TransactionRecord>>>;
  readonly openingPublishedAt?: number;
  readonly deliveredAt?: number;
  readonly redeliveries: number;
  /** Chain time of the last upload. */
  readonly lastUploadAt?: number;
  /** Time in the requester's message that asks for the result again; cleared by the upload. */
  readonly redeliveryAskedAt?: number;
  /** Time in the last such message that was served. */
  readonly servedAskedAt?: number;
  readonly keysDeletedAt?: number;
  readonly peers: PeerMessages;
};

/** The agent's whole state, reduced from the journal, the horizons and relay messages. */
export type AgentState = {
  readonly horizons?: Horizons;
  readonly jobs: ReadonlyMap<Hex, JobState>;
};

/** The part of the configuration that decisions depend on. */
export type ReducerSettings = {
  readonly provider: Address;
  readonly domain: MarketDomain;
  readonly carrying: { readonly mode: "rotate" | "never"; readonly patienceSeconds: number };
  readonly retentionSeconds: number;
};

/** State before the first message. */
export const emptyState: AgentState = { jobs: new Map() };

/** The initial peer messages of a job. */
export const noPeers: PeerMessages = { commitments: {}, setCommitments: {}, sets: {}, openings: {} };

/** State of a job before its first entry. */
export function emptyJob(jobId: Hex): JobState {
  return { jobId, chain: [], transactions: {}, redeliveries: 0, peers: noPeers };
}

const folds = new WeakMap<readonly ChainFact[], Map<string, JobFacts | undefined>>();

/**
 * Folds a job's on-chain events into its facts, with what the contract's state showed after a gap. Returns undefined if
 * the job wasn't open yet, or its terms are unknown.
 *
 * @param upTo The last block to include. All by default.
 */
export function getJobFacts(
  job: Pick<JobState, "chain" | "checked">,
  upTo: number = Number.MAX_SAFE_INTEGER,
): JobFacts | undefined {
  const counted = job.chain.filter(({ block }) => block.number <= upTo);
  const checked = job.checked !== undefined && job.checked.block <= upTo ? job.checked : undefined;
  const key = `${counted.length}/${checked?.block}`;

  const known = folds.get(job.chain) ?? new Map<string, JobFacts | undefined>();
  folds.set(job.chain, known);
  if (!known.has(key))
    known.set(key, checked === undefined ? foldChainFacts(counted) : foldAroundGap(counted, checked));
  return known.get(key);
}

/** Folds events alone. Those before a job's opening are ignored. */
export function foldChainFacts(chain: readonly ChainFact[], before?: JobFacts): JobFacts | undefined {
  return chain.reduce<JobFacts | undefined>((facts, { event }) => {
    return facts === undefined && event.eventName !== "JobOpened" ? undefined : foldJobEvent(facts, event);
  }, before);
}

function foldAroundGap(chain: readonly ChainFact[], checked: CheckedJob): JobFacts | undefined {
  const seen = foldChainFacts(chain.filter(({ block }) => block.number <= checked.block));
  const later = chain.filter(({ block }) => block.number > checked.block);

  const isSettled = checked.phase === "accepted" || checked.phase === "inconclusive";
  if (seen === undefined || seen.settled !== undefined || !isSettled)
    return foldChainFacts(later, foldCheckedJob(seen, checked));

  // The verdicts and amounts were only in the event, so `results` stays empty. The time is the latest deadline.
  const settled = {
    status: checked.phase === "accepted" ? JobStatus.Accepted : JobStatus.Inconclusive,
    outcome: checked.outcome,
    resultHash: ZERO_HASH,
    carrier: ZERO_ADDRESS,
    refunded: 0n,
    burnt: 0n,
    results: [],
    settledAt: seen.openedAt + longestLock(seen.terms),
  };
  return { ...seen, settled };
}

/** Whether a job was opened, but the event with its panel hasn't been read, or is pruned. */
export function hasUnknownTerms(job: Pick<JobState, "chain" | "checked">): boolean {
  return job.checked !== undefined && job.checked.phase !== "none" && getJobFacts(job) === undefined;
}

/** Whether a job is settled, but its event is pruned. It's then unknown what this provider was paid. */
export function isPaymentUnknown(job: Pick<JobState, "chain" | "checked">): boolean {
  return hasUnknownTerms(job) ? job.checked?.phase !== "open" : getJobFacts(job)?.settled?.results.length === 0;
}

/** Returns a provider's index on an open job's panel, or undefined if it isn't on it. */
export function findPlace(
  facts: { readonly terms: Pick<JobFacts["terms"], "places"> },
  provider: Address,
): number | undefined {
  const own = provider.toLowerCase();
  const place = facts.terms.places.findIndex((candidate) => candidate.provider.toLowerCase() === own);
  return place < 0 ? undefined : place;
}

/** Whether a job was opened without this provider. An idle agent is in no hurry to close it. */
export function wentToOthers(job: JobState, provider: Address): boolean {
  const facts = getJobFacts(job);
  return facts !== undefined && findPlace(facts, provider) === undefined;
}
