import { type Address, canonicalJson, envelopeTypes, type Hex, type MarketDomain, typedDomain } from "@quorate/core";
import { hashTypedData, isAddressEqual, keccak256, stringToBytes, type TypedDataDomain } from "viem";
import { isSignedBy } from "../envelope.ts";

/**
 * What a provider, or an agent of its profile, says of the provider. Signed like a message, and kept beside the
 * profile.
 */
type Statement = {
  readonly provider: Address;
  readonly sender: Address;
  /** Unix s. */
  readonly createdAt: number;
  /** Unix s. */
  readonly expiry: number;
};

/** The part of a profile that says who may speak for its provider. */
type AuthorizedSigners = { readonly provider: Address; readonly body: { readonly agents: readonly Address[] } };

type StatementTypedData = {
  domain: TypedDataDomain;
  types: typeof envelopeTypes;
  primaryType: "Envelope";
  message: { kind: string; topic: Hex; sender: Address; bodyHash: Hex; createdAt: number; expiry: number };
};

type Kind = "presence" | "terms";

/** Topic inside the signature of every statement of a kind. */
export function statementTopic(kind: Kind): Hex {
  return keccak256(stringToBytes(`quorate/${kind}/v1`));
}

/**
 * What is signed of a statement.
 *
 * @param kind - Kind of the envelope.
 * @param statement - Who says it of whom, and when.
 * @param more - What it says, beside the provider.
 * @param domain - Market.
 * @throws FatalError `NOT_CANONICAL_JSON`
 */
export function typedStatement(
  kind: Kind,
  { provider, sender, createdAt, expiry }: Statement,
  more: Readonly<Record<string, unknown>>,
  domain: MarketDomain,
): StatementTypedData {
  const bodyHash = keccak256(stringToBytes(canonicalJson({ provider: provider.toLowerCase(), ...more })));
  return {
    domain: typedDomain(domain),
    types: envelopeTypes,
    primaryType: "Envelope",
    message: { kind, topic: statementTopic(kind), sender, bodyHash, createdAt, expiry },
  };
}

/**
 * Tells whether a statement was signed by the provider of a profile or by one of the profile's agents.
 *
 * @param kind - As it was signed.
 * @param statement - Parsed statement.
 * @param more - What it says, beside the provider.
 * @param profile - Verified profile.
 * @param domain - Market.
 */
export async function verifyStatement(
  kind: Kind,
  statement: Statement & { readonly signature: Hex },
  more: Readonly<Record<string, unknown>>,
  profile: AuthorizedSigners,
  domain: MarketDomain,
): Promise<boolean> {
  const { provider, sender, createdAt, expiry, signature } = statement;
  if (expiry <= createdAt || !isAddressEqual(provider, profile.provider)) return false;
  const maySpeak = [profile.provider, ...profile.body.agents].some((key) => isAddressEqual(key, sender));
  if (!maySpeak) return false;
  let digest: Hex;
  try {
    digest = hashTypedData(typedStatement(kind, statement, more, domain));
  } catch {
    // JSON that has no canonical form: nobody can have signed it.
    return false;
  }
  return isSignedBy(digest, signature, sender);
}
