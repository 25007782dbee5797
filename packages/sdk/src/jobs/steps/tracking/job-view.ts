import type { CheckedJob } from "@quorate/chain/internal";
import {
  escrowOf,
  type JobFacts,
  JobStatus,
  type PlaceRole,
  roleOfPlace,
  type StatusView,
  statusAt,
  type Terms,
  tallyVotes,
  Verdict,
  type VoteCount,
} from "@quorate/core/internal";
import type { Address, Hex } from "viem";

/** The state of one place in the panel. */
export type SeatState =
  /** Has to commit before its deadline. */
  | "waiting"
  /** A spare that hasn't been needed. */
  | "standby"
  | "committed"
  | "declined"
  /** Did not commit before its deadline. */
  | "late"
  /** Its seat was given to a spare. */
  | "replaced"
  | "opened"
  /** A shadow that had not committed when revealing began. */
  | "released";

/** One place in the panel. */
export type SeatView = {
  readonly place: number;
  readonly provider: Address;
  /** In base units. */
  readonly price: bigint;
  readonly role: PlaceRole;
  /** The voting seat that it currently holds. */
  readonly seat?: number;
  readonly state: SeatState;
  /** The commit deadline in chain time (Unix seconds), if it holds a seat. */
  readonly deadline?: number;
  /** Set once revealed. */
  readonly outcome?: number;
  /** Set once revealed. */
  readonly resultHash?: Hex;
  /** Set once settled. */
  readonly verdict?: Verdict;
  /** Its payout in base units. Set once settled. */
  readonly paid?: bigint;
};

/** What the relays hold for a job, as far as it's readable without the package. */
export type MessageView = {
  readonly offers: number;
  /** Places whose commitment is on a relay. */
  readonly commitments: readonly number[];
  /** Places whose reveal is on a relay. */
  readonly openings: readonly number[];
  /** Places that claim to have delivered. */
  readonly deliveries: readonly number[];
};

/** A keeper action that the requester performed or attempted. */
export type KeeperActionView = {
  readonly action: "open" | "carry-commitments" | "promote" | "carry-openings" | "settle";
  readonly state: "sent" | "failed";
  /** Its transaction, if one was sent. */
  readonly hash?: Hex;
  /** Why it failed. */
  readonly reason?: string;
};

/** The names of job statuses, for display and JSON. */
export const statusNames = ["none", "committing", "revealing", "settleable", "accepted", "inconclusive"] as const;

/** A job as its requester sees it at one block. */
export type JobView = {
  readonly jobId: Hex;
  readonly status: JobStatus;
  readonly statusName: (typeof statusNames)[number];
  /** The block that all deadlines are compared with. */
  readonly head: { readonly number: number; readonly timestamp: number };
  /**
   * Set while a reorg has undone the transaction that opened the job. It may be mined again on its own. Calling
   * `openJob` without a selection resends it, and never pays twice.
   */
  readonly openingIsGone?: true;
  /**
   * Set if the job is settled, but the RPC endpoints have pruned its events. This is then all that the contract still
   * shows: the panel and the tally are empty, and the amounts are unknown.
   */
  readonly pruned?: Pick<CheckedJob, "outcome" | "resultHashPrefix" | "agreeing">;
  readonly terms?: Terms;
  /** In Unix seconds. */
  readonly openedAt?: number;
  /** In Unix seconds. */
  readonly revealAt?: number;
  /** In Unix seconds. */
  readonly revealDeadline?: number;
  readonly panel: readonly SeatView[];
  /** Seats that a spare could take. */
  readonly vacant: readonly number[];
  /** The places of the remaining spares. */
  readonly sparesLeft: readonly number[];
  /** Votes by seat holders, most common first. */
  readonly tally: readonly VoteCount[];
  readonly money: {
    /** In base units. */
    readonly escrow: bigint;
    /** In base units. Set once settled. */
    readonly refunded?: bigint;
    /** In base units. Set once settled. */
    readonly burnt?: bigint;
    /** The total payout in base units. Set once settled. */
    readonly paid?: bigint;
  };
  readonly messages: MessageView;
  /** The requester's keeper actions, oldest first. */
  readonly help: readonly KeeperActionView[];
};

/** Builds a job's view from its on-chain facts, the chain time, and relay messages. */
export function buildJobView(input: {
  readonly jobId: Hex;
  readonly facts: JobFacts | undefined;
  readonly head: JobView["head"];
  readonly messages: MessageView;
  readonly help: readonly KeeperActionView[];
  /** Whether an earlier block had the job. */
  readonly wasOpen?: boolean;
}): JobView {
  const { jobId, facts, head, messages, help, wasOpen = false } = input;
  const status = statusAt(facts, head.timestamp);

  const common = {
    jobId,
    status: status.status,
    statusName: statusNames[status.status],
    head,
    vacant: status.vacant,
    sparesLeft: status.sparesLeft,
    messages,
    help,
  };
  if (facts === undefined) {
    const gone = wasOpen ? { openingIsGone: true as const } : {};
    return { ...common, ...gone, panel: [], tally: [], money: { escrow: 0n } };
  }

  const { settled } = facts;
  const payouts = settled && {
    refunded: settled.refunded,
    burnt: settled.burnt,
    paid: settled.results.reduce((sum, { paid }) => sum + paid, 0n),
  };
  return {
    ...common,
    terms: facts.terms,
    openedAt: facts.openedAt,
    revealAt: status.revealAt,
    revealDeadline: status.revealDeadline,
    panel: facts.terms.places.map((_, place) => buildSeatView(place, facts, status, head.timestamp)),
    tally: tallyVotes(facts),
    money: { escrow: escrowOf(facts.terms), ...payouts },
  };
}

/** Adds what contract state shows to the view of a job without facts. */
export function addSettledState(view: JobView, { phase, outcome, resultHashPrefix, agreeing }: CheckedJob): JobView {
  const { openingIsGone: _, ...rest } = view;
  const status = phase === "accepted" ? JobStatus.Accepted : JobStatus.Inconclusive;
  return { ...rest, status, statusName: statusNames[status], pruned: { outcome, resultHashPrefix, agreeing } };
}

function buildSeatView(place: number, facts: JobFacts, status: StatusView, now: number): SeatView {
  const { provider, price } = facts.terms.places[place] as Terms["places"][number];
  const role = roleOfPlace(facts.terms, place);
  const seat = status.occupants.indexOf(place);
  const opening = facts.openings.find((item) => item.place === place);
  const result = facts.settled?.results[place];
  const deadline = status.deadlines[seat];

  return {
    place,
    provider,
    price,
    role,
    state: getSeatState({ place, role, seat, deadline }, facts, status, now),
    ...(seat === -1 ? {} : { seat }),
    ...(deadline === undefined ? {} : { deadline }),
    ...(opening === undefined ? {} : { outcome: opening.outcome, resultHash: opening.resultHash }),
    ...(result === undefined ? {} : { verdict: result.verdict, paid: result.paid }),
  };
}

const REVEALED: readonly Verdict[] = [
  Verdict.Reported,
  Verdict.Overruled,
  Verdict.Undecided,
  Verdict.Dissent,
  Verdict.Fault,
];

function getSeatState(
  at: {
    readonly place: number;
    readonly role: PlaceRole;
    readonly seat: number;
    readonly deadline: number | undefined;
  },
  facts: JobFacts,
  status: StatusView,
  now: number,
): SeatState {
  const { place, role, seat, deadline } = at;
  // The verdict says the same as the events, which may be pruned.
  const verdict = facts.settled?.results[place]?.verdict ?? Verdict.None;
  if (facts.declined.includes(place) || verdict === Verdict.Declined) return "declined";
  if (facts.openings.some((opening) => opening.place === place) || REVEALED.includes(verdict)) return "opened";
  if (facts.committed.includes(place)) return "committed";
  if (role === "shadow") return status.status === JobStatus.Committing ? "waiting" : "released";
  if (seat === -1) return role === "spare" && !wasPromoted(place, facts) ? "standby" : "replaced";
  // Deadlines no longer matter after settlement: anyone who hadn't committed by then was late.
  if (facts.settled !== undefined || (deadline !== undefined && now >= deadline)) return "late";
  return "waiting";
}

function wasPromoted(place: number, facts: JobFacts): boolean {
  return facts.promotions.some(({ spare }) => spare === place);
}

/** Whether two views are equal, ignoring the block. */
export function isSameView(a: JobView, b: JobView): boolean {
  const text = ({ head: _head, ...view }: JobView): string =>
    JSON.stringify(view, (_, value: unknown) => (typeof value === "bigint" ? `${value}n` : value));
  return text(a) === text(b);
}
