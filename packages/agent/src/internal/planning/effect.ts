import type { CarriedCommitment, Hex, Opening, PlacedCommitment, Terms } from "@quorate/core/internal";
import type { Closing, TransactionDuty } from "../journal/journal-entry.ts";
import type { Answer } from "../performing/vote-guard.ts";

/** A side effect that the state calls for. */
export type Effect =
  /** Sign and publish the recorded offer. */
  | EffectOf<"publish-offer", { readonly validUntil: number }>
  /** Check the panel of an opened job. */
  | EffectOf<"judge-panel", { readonly place: number }>
  /** Subscribe to the job's messages on relays. */
  | EffectOf<"follow-messages">
  /** Get a computed answer; any failure becomes a report. */
  | EffectOf<"answer", { readonly place: number; readonly seen: readonly Hex[] }>
  /** This provider has published a vote that the journal lacks. Match it against the known answers. */
  | EffectOf<"recall-vote", { readonly answers: readonly Answer[]; readonly seen: readonly Hex[] }>
  /** Time is nearly up and there is no answer, so vote with a report. */
  | EffectOf<"report", { readonly place: number; readonly seen: readonly Hex[] }>
  /** Sign the commitment and publish it. */
  | EffectOf<"publish-commitment", { readonly place: number; readonly validUntil: number }>
  /** Publish the unsigned commitment for a set. */
  | EffectOf<"publish-set-commitment", { readonly place: number; readonly validUntil: number }>
  /** Record the set that this agent votes with. */
  | EffectOf<"fix-set", { readonly commitments: readonly Hex[] }>
  /** Sign the recorded set and publish the signature. */
  | EffectOf<"publish-set-signature", { readonly place: number; readonly validUntil: number }>
  /** Queue a call in the outbox. */
  | EffectOf<
      "transact",
      {
        readonly duty: TransactionDuty;
        readonly attempt: number;
        readonly validUntil: number;
        readonly call: MarketCall;
      }
    >
  /** Wait for a queued call to end. */
  | EffectOf<
      "watch-transaction",
      { readonly duty: TransactionDuty; readonly attempt: number; readonly transactionKey: string }
    >
  /** Drop a call that someone else made redundant, unless it's already signed. */
  | EffectOf<"drop-transaction", { readonly transactionKey: string }>
  /** Publish the reveal, once the reveal phase is final or all members have signed the set. */
  | EffectOf<"publish-opening", { readonly place: number; readonly validUntil: number }>
  /** Encrypt the result for the requester, upload it and announce it. */
  | EffectOf<"deliver", { readonly place: number; readonly askedAt?: number }>
  /** Delete the seed of the offer's key. */
  | EffectOf<"delete-keys">
  /** Delete the result and forget the job. */
  | EffectOf<"close", Closing>;

type EffectOf<Type extends string, Body = object> = Body & {
  readonly type: Type;
  readonly jobId: Hex;
  /** Identifies the effect. It runs once at a time, and is retried until the journal records it as done. */
  readonly key: string;
};

/** A call to the market. The agent's own signatures, reveals and salts are only added when the call is encoded. */
export type MarketCall = { readonly terms: Terms } & (
  | { readonly name: "decline"; readonly place: number }
  | {
      readonly name: "commit";
      readonly place: number;
      /** This provider's commitment as found on a relay, if the journal lacks the vote. */
      readonly published?: Hex;
    }
  | { readonly name: "commitBySig"; readonly others: readonly CarriedCommitment[]; readonly ownPlace?: number }
  | { readonly name: "promote" }
  | {
      readonly name: "reveal";
      readonly commitments: readonly PlacedCommitment[];
      readonly others: readonly Opening[];
      readonly ownPlace?: number;
    }
  | {
      readonly name: "revealSet";
      readonly landed: readonly PlacedCommitment[];
      /** Indexed by place, with zero for non-members. */
      readonly commitments: readonly Hex[];
      /** The other members' reveals. */
      readonly openings: readonly Opening[];
      /** The signatures of all other members. */
      readonly signatures: readonly { readonly place: number; readonly signature: Hex }[];
      readonly ownPlace: number;
      /** Whether this provider's reveal is already published. */
      readonly opensOwn: boolean;
    }
  | { readonly name: "settle" }
);
