import {
  type Address,
  canonicalJson,
  envelopeTypes,
  type Hex,
  type MarketDomain,
  typedDomain,
} from "@quorate/core/internal";
import { hashTypedData, isAddressEqual, keccak256, stringToBytes, type TypedDataDomain } from "viem";
import { isSignedBy } from "../envelope.ts";

/**
 * A statement about a provider, by the provider or an agent in its profile. It's signed like a message and stored with
 * the profile.
 */
type Statement = {
  readonly provider: Address;
  readonly sender: Address;
  /** Unix seconds. */
  readonly createdAt: number;
  /** Unix seconds. */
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

/** The topic that statements of a kind are signed with. */
function statementTopic(kind: Kind): Hex {
  return keccak256(stringToBytes(`quorate/${kind}/v1`));
}

/**
 * Builds a statement's EIP-712 typed data.
 *
 * @param more The body's fields besides the provider.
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
 * Checks whether a verified profile's provider or one of its agents signed a statement.
 *
 * @param more The body's fields besides the provider.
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
    // Nobody can have signed JSON that has no canonical form.
    return false;
  }
  return isSignedBy(digest, signature, sender);
}
