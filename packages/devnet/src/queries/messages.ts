import type { Address, Hex } from "@quorate/core/internal";
import type { ConsentRequest, IdentityDocument, Statement } from "@quorate/proofs/internal";
import type { FailedEvent } from "../channel.ts";

/** How to reach the local query market. */
export type QuerySite = {
  readonly rpc: string;
  readonly chainId: number;
  /** The query market. */
  readonly market: Address;
  readonly token: Address;
  readonly fromBlock: number;
  /** Code hashes by circuit. */
  readonly verifiers: Readonly<Record<string, readonly Hex[]>>;
};

/** Settings of the lender's process. */
export type LenderConfig = QuerySite & { readonly home: string; readonly passphraseFile: string };

/** A command for the lender. Each ends with one event, and `run` also reports its steps. */
export type LenderCommand =
  | {
      readonly type: "prepare";
      readonly providerUrl: string;
      readonly statement: Statement;
      /** As presented by the applicant. */
      readonly identity: IdentityDocument;
      readonly subjectKey: readonly [bigint, bigint];
      readonly label: string;
    }
  | { readonly type: "run"; readonly queryId: Hex; readonly consent: string }
  | { readonly type: "act"; readonly queryId: Hex; readonly desk: Address; readonly applicant: Address };

/** An event from the lender. */
export type LenderEvent =
  | { readonly type: "ready" }
  | { readonly type: "prepared"; readonly queryId: Hex; readonly request: ConsentRequest; readonly secret: bigint }
  | { readonly type: "quoted"; readonly price: bigint; readonly bond: bigint }
  | { readonly type: "asked"; readonly transaction: Hex }
  | { readonly type: "answered"; readonly answer: boolean; readonly transaction: Hex }
  | { readonly type: "refunded"; readonly transaction: Hex }
  | { readonly type: "acted"; readonly transactions: readonly Hex[]; readonly approved: boolean }
  | FailedEvent;

/** Settings of an applicant's process. */
export type ApplicantConfig = QuerySite & {
  readonly name: string;
  readonly home: string;
  /** 32 bytes in hex, which stand in for the applicant's wallet. */
  readonly secretFile: string;
  readonly identity: IdentityDocument;
};

/** A data provider as a subject knows it. */
export type KnownProvider = { readonly provider: Address; readonly url: string };

/** A command for an applicant. Each is answered with one event. */
export type ApplicantCommand =
  | { readonly type: "enrol"; readonly at: KnownProvider; readonly code: string }
  | {
      readonly type: "consent";
      readonly at: KnownProvider;
      readonly request: ConsentRequest;
      /**
       * `looks`: consents if the client finds nothing wrong. `refuses`: reads the request and declines. `blindly`: a
       * cheating client that signs anything.
       */
      readonly manner: "looks" | "refuses" | "blindly";
    };

/** What an applicant's client showed before they decided. */
export type ReviewText = {
  readonly statement: string;
  readonly record: string;
  readonly learns: string;
  readonly together: string;
  readonly forever: string;
};

/** An event from an applicant. */
export type ApplicantEvent =
  | { readonly type: "ready" }
  | { readonly type: "enrolled"; readonly subjectKey: readonly [bigint, bigint] }
  | { readonly type: "consented"; readonly sealed: string; readonly words?: ReviewText }
  | { readonly type: "refused"; readonly words: ReviewText }
  | FailedEvent;

/** The settings of a data provider's process, as `runDomain` takes them. */
export type DataProviderConfig = Readonly<Record<string, unknown>>;

/** An event from a data provider's process. */
export type DataProviderEvent = { readonly type: "proved"; readonly query: bigint; readonly ms: number };
