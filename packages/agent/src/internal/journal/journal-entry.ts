import type { CheckedJob } from "@quorate/chain/internal";
import type {
  Address,
  Hex,
  JobEvent,
  Offer,
  Outcome,
  PanelRule,
  ReportCode,
  Request,
  Requirements,
} from "@quorate/core/internal";
import type { Reason } from "../planning/judge-panel.ts";

/** A call that the agent may send for a job. */
export type TransactionDuty =
  | "decline"
  | "commit"
  | "carry-commitments"
  | "promote"
  | "reveal"
  | "carry-openings"
  | "reveal-set"
  | "settle";

/** Job events that are only informational and aren't journaled. */
export type ExplainingEventName = "CommitmentSkipped" | "OpeningSkipped" | "CallbackCalled";

/** Job events that change the job's facts. */
export type FactEventName = Exclude<JobEvent["eventName"], ExplainingEventName>;

/** A job event and its position on the chain. */
export type ChainFact = {
  readonly block: { readonly number: number; readonly hash: Hex };
  /** Position within the block. */
  readonly logIndex: number;
  readonly transactionHash: Hex;
  readonly event: Extract<JobEvent, { readonly eventName: FactEventName }>;
};

/** The terms of an offer. */
export type OfferRecord = Omit<Offer, "jobId" | "provider"> & {
  /** A stored entry may lack it. */
  readonly panelRule?: PanelRule | undefined;
};

/** The order that a request is for, and the contract that placed it. */
export type OrderOrigin = { readonly orderId: Hex; readonly consumer: Address };

type EntryOf<Kind extends string, Body> = Body & {
  readonly kind: Kind;
  readonly jobId: Hex;
  /** The newest block's timestamp when the entry was written, in Unix seconds. */
  readonly at: number;
};

/** A durable journal entry. The agent never forgets or repeats what it records. */
export type JournalEntry =
  /** An offer's terms and key seed, persisted before anything is signed. */
  | EntryOf<
      "offer-fixed",
      {
        readonly request: Request;
        readonly requirements: Requirements;
        readonly offer: OfferRecord;
        readonly order?: OrderOrigin | undefined;
      }
    >
  /** At least one relay has the offer. */
  | EntryOf<"offer-published", object>
  /** A job event and its block. */
  | EntryOf<"chain-fact", { readonly fact: ChainFact }>
  /** A reorg removed the blocks above `toBlock`. */
  | EntryOf<"chain-rolled-back", { readonly toBlock: number }>
  /** After a gap, the contract's state showed more than the journal. Its events follow, unless they're pruned. */
  | EntryOf<"job-checked", { readonly checked: CheckedJob }>
  /** The panel was checked. */
  | EntryOf<"panel-judged", { readonly stays: boolean; readonly reasons: readonly Reason[] }>
  /** The vote guard recorded a vote. `reportCode` and `detail` are informational: all reports are the same vote. */
  | EntryOf<
      "vote-fixed",
      {
        readonly outcome: Outcome;
        readonly resultHash: Hex;
        readonly commitment: Hex;
        readonly reportCode?: ReportCode;
        readonly detail?: string;
        readonly usage?: { readonly fuel: number; readonly elapsedMs: number; readonly outputBytes: number };
      }
    >
  /** At least one relay has the signed commitment. */
  | EntryOf<"commitment-published", object>
  /** At least one relay has the commitment for a set. */
  | EntryOf<"set-commitment-published", object>
  /** The vote guard recorded a set. `commitments` is indexed by place, with zero for non-members. */
  | EntryOf<"set-fixed", { readonly commitments: readonly Hex[] }>
  /** At least one relay has the signature over the set. */
  | EntryOf<"set-signature-published", object>
  /** A transaction was queued in the outbox, atomically with this entry. */
  | EntryOf<
      "transaction-handed-over",
      { readonly duty: TransactionDuty; readonly attempt: number; readonly key: string }
    >
  /** The transaction ended. */
  | EntryOf<
      "transaction-ended",
      {
        readonly duty: TransactionDuty;
        readonly attempt: number;
        readonly result: "mined" | "reverted" | "abandoned";
        readonly gasUsed?: bigint;
        readonly reason?: string;
      }
    >
  /** At least one relay has the reveal. */
  | EntryOf<"opening-published", object>
  /** At least one relay has the encrypted result and its announcement. */
  | EntryOf<"result-delivered", { readonly bytes: number }>
  /** The result was uploaded again on request. `askedAt` is the time in the requester's message. */
  | EntryOf<"result-redelivered", { readonly askedAt: number }>
  /** The offer's key seed was deleted. */
  | EntryOf<"keys-deleted", object>
  /** The job is finished, and any result was deleted. */
  | EntryOf<"job-closed", Closing>;

/** Why a job was closed. */
export type CloseReason = "offer-expired" | "not-chosen" | "settled";

/** How a job ended for the agent. */
export type Closing = {
  readonly why: CloseReason;
  /** Set if it was opened and settled unseen, with or without this provider. */
  readonly pruned?: true;
};

/** Kind of a journal entry. */
export type EntryKind = JournalEntry["kind"];

/** Returns a record's keys. A missing or extra key is a compile error. */
function every<Name extends string>(names: Readonly<Record<Name, true>>): readonly Name[] {
  return Object.keys(names) as Name[];
}

/** Every event that changes facts. */
export const factEvents: readonly FactEventName[] = every<FactEventName>({
  JobOpened: true,
  CommitmentPlaced: true,
  CommitmentSetPlaced: true,
  SeatDeclined: true,
  SparePromoted: true,
  CommitmentOpened: true,
  JobSettled: true,
});

/** Every transaction duty. */
const duties: readonly TransactionDuty[] = every<TransactionDuty>({
  decline: true,
  commit: true,
  "carry-commitments": true,
  promote: true,
  reveal: true,
  "carry-openings": true,
  "reveal-set": true,
  settle: true,
});

const entryKinds: readonly EntryKind[] = every<EntryKind>({
  "offer-fixed": true,
  "offer-published": true,
  "chain-fact": true,
  "chain-rolled-back": true,
  "job-checked": true,
  "panel-judged": true,
  "vote-fixed": true,
  "commitment-published": true,
  "set-commitment-published": true,
  "set-fixed": true,
  "set-signature-published": true,
  "transaction-handed-over": true,
  "transaction-ended": true,
  "opening-published": true,
  "result-delivered": true,
  "result-redelivered": true,
  "keys-deleted": true,
  "job-closed": true,
});

/**
 * All journal steps. A step is an entry kind, plus the event for chain facts or the duty for transactions. The crash
 * test iterates over this list, and fails for a step that it doesn't cover.
 */
export const journalSteps: readonly string[] = entryKinds.flatMap((kind) => {
  if (kind === "chain-fact") return factEvents.map((name) => `${kind}/${name}`);
  if (kind === "transaction-handed-over" || kind === "transaction-ended")
    return duties.map((duty) => `${kind}/${duty}`);
  return [kind];
});

/** Returns the one of {@link journalSteps} that an entry belongs to. */
export function getJournalStep(entry: JournalEntry): string {
  switch (entry.kind) {
    case "chain-fact":
      return `${entry.kind}/${entry.fact.event.eventName}`;
    case "transaction-handed-over":
    case "transaction-ended":
      return `${entry.kind}/${entry.duty}`;
    case "offer-fixed":
    case "offer-published":
    case "chain-rolled-back":
    case "job-checked":
    case "panel-judged":
    case "vote-fixed":
    case "commitment-published":
    case "set-commitment-published":
    case "set-fixed":
    case "set-signature-published":
    case "opening-published":
    case "result-delivered":
    case "result-redelivered":
    case "keys-deleted":
    case "job-closed":
      return entry.kind;
    default:
      return entry satisfies never;
  }
}

/** Serializes an entry as JSON. Amounts become `{"$bigint": "…"}`. */
export function encodeEntry(entry: JournalEntry): string {
  return JSON.stringify(entry, (_, value: unknown) =>
    typeof value === "bigint" ? { $bigint: value.toString() } : value,
  );
}

/** Parses the output of {@link encodeEntry}. */
export function decodeEntry(text: string): JournalEntry {
  return reviveAmounts(JSON.parse(text)) as JournalEntry;
}

/** Several times faster than a reviver. */
function reviveAmounts(value: unknown): unknown {
  if (typeof value !== "object" || value === null) return value;
  if ("$bigint" in value) return BigInt(value.$bigint as string);

  const members = value as Record<string, unknown>;
  for (const key in members) members[key] = reviveAmounts(members[key]);
  return members;
}
