import {
  type Address,
  commitmentAt,
  commitmentOf,
  commitmentSetDigest,
  type Hex,
  hashTerms,
  type JobFacts,
  type MarketDomain,
  recoverSigner,
  signedCommitmentDigest,
} from "@quorate/core/internal";
import type { Envelope } from "@quorate/wire";
import type { Message } from "../journal/reduce.ts";
import { isValidSet, votesBySet } from "../planning/set-voting.ts";
import type { ChainReader } from "../runtime/chain-reader.ts";

/** What a message is verified against, besides its job's facts. */
export type PeerPorts = {
  readonly reader: ChainReader;
  readonly domain: MarketDomain;
  /** Newest block with the policy's confirmations. */
  readonly confirmedBlock?: number | undefined;
  /** The set that this agent signed, by place. */
  readonly set?: readonly Hex[] | undefined;
};

/**
 * Verifies a relay message and converts it for the reducer. Relays and senders are untrusted, so it requires:
 *
 * - for a commitment or a set, a signature that the market would accept;
 * - for a set commitment, an authorized sender;
 * - for a reveal, a matching commitment on chain or in the set that this agent signed.
 *
 * @param envelope From the job's topic. The relay client has already verified its signature.
 * @param now The newest block's timestamp, in Unix seconds.
 * @returns Undefined if it's invalid, or `later` if later blocks or messages may make it valid.
 */
export async function checkPeerMessage(
  envelope: Envelope,
  facts: JobFacts,
  now: number,
  ports: PeerPorts,
): Promise<Message | "later" | undefined> {
  const { jobId } = facts;
  const termsHash = hashTerms(facts.terms);
  switch (envelope.kind) {
    case "commitment": {
      const { place, commitment, signature } = envelope.body;
      const provider = facts.terms.places[place]?.provider;
      if (provider === undefined || facts.committed.includes(place)) return undefined;
      const signer = await recoverSigner(
        signedCommitmentDigest({ jobId, termsHash, provider, commitment }, ports.domain),
        signature,
      );
      const isSigned = signer !== undefined && (await mayAct(signer, provider, facts, now, ports));
      return isSigned ? { type: "peer-commitment", jobId, commitment: { place, commitment, signature } } : undefined;
    }
    case "set-commitment": {
      const { place, commitment } = envelope.body;
      const provider = facts.terms.places[place]?.provider;
      if (provider === undefined || !votesBySet(facts)) return undefined;
      const isSent = await mayAct(envelope.sender, provider, facts, now, ports);
      return isSent ? { type: "peer-set-commitment", jobId, commitment: { place, commitment } } : undefined;
    }
    case "set-signature": {
      const { place, commitments, signature } = envelope.body;
      const provider = facts.terms.places[place]?.provider;
      if (provider === undefined || !votesBySet(facts) || !isValidSet(facts.terms, commitments)) return undefined;
      const signer = await recoverSigner(
        commitmentSetDigest({ jobId, termsHash, commitments }, ports.domain),
        signature,
      );
      if (signer === undefined) return undefined;
      // The market accepts an agent that was authorized after the job opened, even if revoked since. This must be
      // reorg-safe.
      if (!(await mayAct(signer, provider, facts, facts.openedAt, ports))) return undefined;
      const block = ports.confirmedBlock;
      if (block === undefined || !(await mayAct(signer, provider, facts, facts.openedAt, ports, block))) return "later";
      return { type: "peer-set", jobId, signed: { place, commitments, signature } };
    }
    case "opening": {
      const { opening } = envelope.body;
      const { place, outcome, resultHash, salt } = opening;
      const provider = facts.terms.places[place]?.provider;
      if (provider === undefined) return undefined;
      const commitment = commitmentOf({ jobId, provider, outcome, resultHash, salt }, ports.domain);
      const placed = commitmentAt(facts, place);
      const opens = commitment === placed || commitment === ports.set?.[place];
      return opens ? { type: "peer-opening", jobId, opening } : "later";
    }
    case "redelivery":
      return envelope.sender.toLowerCase() === facts.terms.requester.toLowerCase()
        ? { type: "redelivery-asked", jobId, askedAt: envelope.createdAt }
        : undefined;
    case "handover":
    case "program":
    case "request":
    case "requirements":
    case "offer":
    case "delivery":
      return undefined;
    default:
      return envelope satisfies never;
  }
}

async function mayAct(
  signer: Address,
  provider: Address,
  { terms }: JobFacts,
  at: number,
  { reader }: PeerPorts,
  block?: number,
): Promise<boolean> {
  if (signer.toLowerCase() === provider.toLowerCase()) return true;
  const { validUntil } = await reader.authorization(provider, signer, terms.token, block);
  return validUntil > at;
}
