import { type Clock, FatalError, isQuorateError, type MarketDomain } from "@quorate/core/internal";
import type { IdentityDocument, KnownVerifiers, Subject } from "@quorate/proofs/internal";
import type { SubjectReply } from "@quorate/wire/internal";
import type { Hex } from "viem";
import type { MarketClient } from "../../chain/clients/market-client.ts";
import type { SubjectState } from "../storage/subject-store.ts";
import type { SubjectChannel } from "./subject-channel.ts";

/** What the calls for one of a subject's keys share. */
export type SubjectContext = {
  readonly client: MarketClient;
  readonly domain: MarketDomain;
  readonly subject: Subject;
  readonly channel: SubjectChannel;
  readonly verifiers: KnownVerifiers;
  readonly clock: Clock;
  /** The stored state, or an empty one. */
  loadState(): Promise<SubjectState>;
  /** Updates are serialized, because a lost consent would be missing from later reviews. */
  changeState(change: (state: SubjectState) => SubjectState): Promise<void>;
};

/** Stores the identity hash that a dataset's records have, and the document behind it. */
export function withPerson(
  state: SubjectState,
  dataset: Hex,
  person: bigint,
  document: IdentityDocument | undefined,
): SubjectState {
  const { [dataset]: _, ...others } = state.papers ?? {};
  return {
    ...state,
    persons: { ...state.persons, [dataset]: person },
    papers: document === undefined ? others : { ...others, [dataset]: document },
  };
}

/** Only the subject's own key is used here, so the provider doesn't know that key. */
export function unknownKey(cause: unknown): never {
  if (!isQuorateError(cause, "CANNOT_ANSWER")) throw cause;
  throw new FatalError(
    "CANNOT_ANSWER",
    "The provider has nobody with your key. If you replaced the key, use your newest recovery key. " +
      "Otherwise, ask the provider whether it changed your ID details, or for a new code.",
    { cause, docsPath: "use/queries.md#give-consent" },
  );
}

/** The error for a reply of another kind than the request. */
export function unexpected({ kind }: SubjectReply): FatalError {
  return new FatalError("DOMAIN_BAD_RESPONSE", `The data provider answered with "${kind}", which was not asked for.`);
}
