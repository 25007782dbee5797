import {
  commitmentAt,
  commitmentOf,
  hashTerms,
  type JobFacts,
  type MarketDomain,
  recoverSigner,
  signedCommitmentDigest,
} from "@quorate/core/internal";
import type { CommitmentBody, DeliveryBody, Envelope, EnvelopeBodies, OpeningBody } from "@quorate/wire/internal";
import { type Address, isAddressEqual } from "viem";
import type { MessageView } from "./job-view.ts";

/** The limit per place and kind of message. Anyone can post, and only a few can be real. */
const MAX_PER_PLACE = 8;

/** A job's messages as they came from relays. They're untrusted until they're checked against the chain. */
export type JobMessages = {
  readonly offers: number;
  readonly commitments: ReadonlyMap<number, readonly CommitmentBody[]>;
  /** These show progress, but can't be submitted on chain. */
  readonly setCommitments: ReadonlyMap<number, readonly EnvelopeBodies["set-commitment"][]>;
  readonly openings: ReadonlyMap<number, readonly OpeningBody[]>;
  readonly deliveries: ReadonlyMap<number, readonly DeliveryBody[]>;
};

/** The empty state. */
export const noMessages: JobMessages = {
  offers: 0,
  commitments: new Map(),
  setCommitments: new Map(),
  openings: new Map(),
  deliveries: new Map(),
};

/** Adds a verified message from the job's topic. Returns the same object if nothing changed. */
export function addMessage(messages: JobMessages, envelope: Envelope): JobMessages {
  switch (envelope.kind) {
    case "offer":
      return { ...messages, offers: messages.offers + 1 };
    case "commitment": {
      const commitments = addTo(messages.commitments, envelope.body.place, envelope.body);
      return commitments === messages.commitments ? messages : { ...messages, commitments };
    }
    case "set-commitment": {
      const setCommitments = addTo(messages.setCommitments, envelope.body.place, envelope.body);
      return setCommitments === messages.setCommitments ? messages : { ...messages, setCommitments };
    }
    case "opening": {
      const openings = addTo(messages.openings, envelope.body.opening.place, envelope.body);
      return openings === messages.openings ? messages : { ...messages, openings };
    }
    case "delivery": {
      const deliveries = addTo(messages.deliveries, envelope.body.place, envelope.body);
      return deliveries === messages.deliveries ? messages : { ...messages, deliveries };
    }
    case "request":
    case "requirements":
    case "set-signature":
    case "redelivery":
    case "handover":
    case "program":
      return messages;
    default:
      return envelope satisfies never;
  }
}

function addTo<Body>(
  places: ReadonlyMap<number, readonly Body[]>,
  place: number,
  body: Body,
): ReadonlyMap<number, readonly Body[]> {
  const before = places.get(place) ?? [];
  if (before.length >= MAX_PER_PLACE || before.some((item) => JSON.stringify(item) === JSON.stringify(body)))
    return places;
  return new Map(places).set(place, [...before, body]);
}

/**
 * Summarizes the messages that agree with the chain: reveals that match a commitment, and messages that name the right
 * provider for their place.
 */
export function buildMessageView(
  messages: JobMessages,
  facts: JobFacts | undefined,
  domain: MarketDomain,
): MessageView {
  const named = <Body extends { readonly provider: Address }>(
    places: ReadonlyMap<number, readonly Body[]>,
  ): readonly number[] =>
    [...places]
      .filter(([place, bodies]) => bodies.some(({ provider }) => holdsPlace(facts, place, provider)))
      .map(([place]) => place)
      .sort((a, b) => a - b);
  return {
    offers: messages.offers,
    commitments: [...new Set([...named(messages.commitments), ...named(messages.setCommitments)])].sort(
      (a, b) => a - b,
    ),
    openings: facts === undefined ? [] : getValidReveals(messages, facts, domain).map(({ opening }) => opening.place),
    deliveries: named(messages.deliveries),
  };
}

function holdsPlace(facts: JobFacts | undefined, place: number, provider: Address): boolean {
  const expected = facts?.terms.places[place]?.provider;
  return expected !== undefined && isAddressEqual(expected, provider);
}

/** The reveals that match an on-chain commitment, one per place, in place order. */
export function getValidReveals(messages: JobMessages, facts: JobFacts, domain: MarketDomain): readonly OpeningBody[] {
  return facts.committed
    .flatMap((place) => {
      const commitment = commitmentAt(facts, place);
      const provider = facts.terms.places[place]?.provider;
      if (provider === undefined) return [];
      const found = (messages.openings.get(place) ?? []).find(
        ({ opening: { outcome, resultHash, salt } }) =>
          commitmentOf({ jobId: facts.jobId, provider, outcome, resultHash, salt }, domain) === commitment,
      );
      return found === undefined ? [] : [found];
    })
    .sort((a, b) => a.opening.place - b.opening.place);
}

/**
 * The commitments on relays that could still be submitted, one per place, in place order. Each is signed by the place's
 * provider or its agent.
 *
 * @param mayAct Whether a key is a provider's currently authorized agent.
 */
export async function getSubmittableCommitments(
  messages: JobMessages,
  facts: JobFacts,
  domain: MarketDomain,
  mayAct: (provider: Address, agent: Address) => Promise<boolean>,
): Promise<readonly CommitmentBody[]> {
  const found: CommitmentBody[] = [];
  const termsHash = hashTerms(facts.terms);
  for (const [place, bodies] of [...messages.commitments].sort(([a], [b]) => a - b)) {
    if (facts.committed.includes(place) || facts.declined.includes(place)) continue;
    for (const body of bodies) {
      if (!holdsPlace(facts, place, body.provider)) continue;
      const { provider, commitment, signature } = body;
      const hash = signedCommitmentDigest({ jobId: facts.jobId, termsHash, provider, commitment }, domain);
      const signer = await recoverSigner(hash, signature);
      if (signer === undefined) continue;
      if (isAddressEqual(signer, provider) || (await mayAct(provider, signer))) {
        found.push(body);
        break;
      }
    }
  }
  return found;
}
