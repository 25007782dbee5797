import {
  type Address,
  canonicalJson,
  type Hex,
  type MarketDomain,
  profileTypes,
  typedDomain,
} from "@quorate/core/internal";
import { hashTypedData, keccak256, stringToBytes } from "viem";
import * as z from "zod";
import { type EnvelopeSigner, isSignedBy } from "./envelope.ts";
import { parseWire, relayError } from "./errors.ts";
import { address, ecdsaSignature, httpUrl, line, uint96, unixTime } from "./internal/primitives.ts";
import { typedStatement, verifyStatement } from "./internal/statement.ts";
import { MAX_PRESENCE_LIFETIME_S } from "./limits.ts";

/** What a provider says about itself. Claims, except for what is proved elsewhere: see `verifyProfileUrl`. */
export type ProfileBody = {
  /** Display name, 1 to 80 characters. */
  readonly name: string;
  /** The organization's website. Its `/.well-known/quorate.json` lists the provider. */
  readonly url?: string | undefined;
  /** Hot keys that sign for the provider. The chain decides whether they're authorized. */
  readonly agents: readonly Address[];
  /** Installed sandbox engines. */
  readonly engines: readonly { readonly name: string; readonly version: string }[];
  /** Relays that the provider listens on. */
  readonly endpoints: readonly string[];
  /** The provider's lowest price per token, in base units. Not binding. */
  readonly prices?: readonly { readonly token: Address; readonly from: bigint }[] | undefined;
};

/** A profile signed by its provider, or by the agent of a contract account. */
export type Profile = {
  /** The provider's account. */
  readonly provider: Address;
  readonly body: ProfileBody;
  /** Creation time, in Unix seconds. A provider's newest profile counts. */
  readonly createdAt: number;
  /** When it expires, in Unix seconds. */
  readonly expiry: number;
  /** The signer's ECDSA signature of the EIP-712 `Profile`. */
  readonly signature: Hex;
};

/**
 * Sign of life of a provider, signed by one of its agents, so that the provider's own key can stay cold.
 * `createdAt` is when it was last seen, `expiry` until when it means to be online.
 */
export type Presence = {
  /** The provider's account. */
  readonly provider: Address;
  /** The provider, or an agent that its profile lists. */
  readonly sender: Address;
  /** Creation time, in Unix seconds. */
  readonly createdAt: number;
  /** When it expires, in Unix seconds. */
  readonly expiry: number;
  /** The sender's ECDSA signature of the EIP-712 `Envelope` of kind `presence`. */
  readonly signature: Hex;
};

/** A profile with the newest sign of life, as relays list it. */
export type ProfileRecord = {
  readonly profile: Profile;
  readonly presence?: Presence | undefined;
};

const bodySchema: z.ZodType<ProfileBody, unknown> = z.strictObject({
  name: line(80),
  url: httpUrl.optional(),
  agents: z.array(address).max(16),
  engines: z.array(z.strictObject({ name: line(32), version: line(64) })).max(16),
  endpoints: z.array(httpUrl).max(8),
  prices: z
    .array(z.strictObject({ token: address, from: uint96 }))
    .max(16)
    .optional(),
});

/** Schema of a profile: JSON outside, {@link Profile} inside. */
export const profileSchema: z.ZodType<Profile, unknown> = z.strictObject({
  provider: address,
  body: bodySchema,
  createdAt: unixTime,
  expiry: unixTime,
  signature: ecdsaSignature,
});

/** Schema of a sign of life. */
export const presenceSchema: z.ZodType<Presence, unknown> = z.strictObject({
  provider: address,
  sender: address,
  createdAt: unixTime,
  expiry: unixTime,
  signature: ecdsaSignature,
});

/** Schema of a record. */
export const profileRecordSchema: z.ZodType<ProfileRecord, unknown> = z.strictObject({
  profile: profileSchema,
  presence: presenceSchema.optional(),
});

/** Converts a profile to its JSON value. */
export function encodeProfile(profile: Profile): Record<string, unknown> {
  return z.encode(profileSchema, profile) as Record<string, unknown>;
}

/** Converts a presence to its JSON value. */
export function encodePresence(presence: Presence): Record<string, unknown> {
  return z.encode(presenceSchema, presence) as Record<string, unknown>;
}

/** Computes a profile's EIP-712 digest. */
export function profileDigest(profile: Omit<Profile, "signature">, domain: MarketDomain): Hex {
  return hashTypedData(typedProfile(profile, domain));
}

function typedProfile(profile: Omit<Profile, "signature">, domain: MarketDomain): ProfileTypedData {
  return {
    domain: typedDomain(domain),
    types: profileTypes,
    primaryType: "Profile",
    message: {
      provider: profile.provider,
      bodyHash: keccak256(stringToBytes(canonicalJson(z.encode(bodySchema, profile.body)))),
      createdAt: profile.createdAt,
      expiry: profile.expiry,
    },
  };
}

type ProfileTypedData = {
  domain: ReturnType<typeof typedDomain>;
  types: typeof profileTypes;
  primaryType: "Profile";
  message: { provider: Address; bodyHash: Hex; createdAt: number; expiry: number };
};

/**
 * Signs a profile with the provider's externally owned account.
 *
 * @throws FatalError `INVALID_PROFILE`
 */
export async function signProfile(
  draft: Pick<Profile, "body" | "createdAt" | "expiry">,
  signer: EnvelopeSigner,
  domain: MarketDomain,
): Promise<Profile> {
  return await sign({ ...draft, provider: signer.address }, signer, domain);
}

/**
 * Signs a contract account's profile with its agent's key. It lists only that agent, and lasts as long as terms do.
 *
 * @throws FatalError `INVALID_PROFILE`
 */
export async function signAgentProfile(
  {
    provider,
    body,
    createdAt,
  }: Pick<Profile, "provider" | "createdAt"> & { readonly body: Omit<ProfileBody, "agents"> },
  agent: EnvelopeSigner,
  domain: MarketDomain,
): Promise<Profile> {
  const expiry = createdAt + MAX_PRESENCE_LIFETIME_S;
  return await sign({ provider, body: { ...body, agents: [agent.address] }, createdAt, expiry }, agent, domain);
}

async function sign(
  unsigned: Omit<Profile, "signature">,
  signer: EnvelopeSigner,
  domain: MarketDomain,
): Promise<Profile> {
  if (unsigned.expiry <= unsigned.createdAt) {
    throw relayError("INVALID_PROFILE", "The profile expires before it was created.");
  }
  parseWire(bodySchema, encodeOrExplain(unsigned.body), "INVALID_PROFILE", "The profile");
  const signature = await signer.signTypedData(typedProfile(unsigned, domain));
  return parseWire(profileSchema, encodeProfile({ ...unsigned, signature }), "INVALID_PROFILE", "The signed profile");
}

function encodeOrExplain(body: ProfileBody): unknown {
  const result = z.safeEncode(bodySchema, body);
  if (result.success) return result.data;
  throw relayError("INVALID_PROFILE", `The profile cannot be encoded: ${result.error.message.slice(0, 300)}`);
}

/** Checks whether a profile was signed by its provider. For a contract account, see {@link verifyAgentProfile}. */
export async function verifyProfile(profile: Profile, domain: MarketDomain): Promise<boolean> {
  if (profile.expiry <= profile.createdAt) return false;
  return isSignedBy(profileDigest(profile, domain), profile.signature, profile.provider);
}

/**
 * Checks whether a profile is as {@link signAgentProfile} makes it. Anyone can sign such a profile for any account, so
 * it only counts while the chain shows that the provider is a contract account that authorizes this agent.
 */
export async function verifyAgentProfile(profile: Profile, domain: MarketDomain): Promise<boolean> {
  const [agent, ...others] = profile.body.agents;
  const lifetimeS = profile.expiry - profile.createdAt;
  if (agent === undefined || others.length > 0 || lifetimeS <= 0 || lifetimeS > MAX_PRESENCE_LIFETIME_S) return false;
  return isSignedBy(profileDigest(profile, domain), profile.signature, agent);
}

/**
 * Signs a presence heartbeat.
 *
 * @param signer The provider, or an agent in its profile.
 * @throws FatalError `INVALID_PROFILE`
 */
export async function signPresence(
  draft: Pick<Presence, "provider" | "createdAt" | "expiry">,
  signer: EnvelopeSigner,
  domain: MarketDomain,
): Promise<Presence> {
  const unsigned = { ...draft, sender: signer.address };
  if (unsigned.expiry <= unsigned.createdAt) {
    throw relayError("INVALID_PROFILE", "The sign of life expires before it was created.");
  }
  const signature = await signer.signTypedData(typedStatement("presence", unsigned, {}, domain));
  return parseWire(presenceSchema, { ...unsigned, signature }, "INVALID_PROFILE", "The sign of life");
}

/** Checks whether a verified profile's provider or one of its agents signed a presence. */
export async function verifyPresence(presence: Presence, profile: Profile, domain: MarketDomain): Promise<boolean> {
  return verifyStatement("presence", presence, {}, profile, domain);
}
