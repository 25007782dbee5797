import {
  type Address,
  canonicalJson,
  envelopeTypes,
  FatalError,
  type Hex,
  hashRequirements,
  type MarketDomain,
  recoverSigner,
  typedDigest,
  typedDomain,
} from "@quorate/core/internal";
import { isAddressEqual, keccak256, stringToBytes } from "viem";
import * as z from "zod";
import { bodySchemas, type EnvelopeBodies, type EnvelopeKind } from "./bodies.ts";
import { parseWire, relayError } from "./errors.ts";
import { belongsToRequests } from "./internal/kinds.ts";
import { address, bytes32, ecdsaSignature, unixTime } from "./internal/primitives.ts";
import { MAX_CLOCK_SKEW_S } from "./limits.ts";

/** The topic for requests and announced requests' requirements. Every other message uses its job ID as the topic. */
export const REQUESTS_TOPIC: Hex = keccak256(stringToBytes("quorate/requests/v1"));

/** A signed message on a relay. A union with the tag `kind`. */
export type Envelope<K extends EnvelopeKind = EnvelopeKind> = {
  [P in K]: {
    readonly kind: P;
    /** The job ID, or {@link REQUESTS_TOPIC} for requests and requirements. */
    readonly topic: Hex;
    /** The externally owned account that signed it. */
    readonly sender: Address;
    readonly body: EnvelopeBodies[P];
    /** Creation time, in Unix seconds. */
    readonly createdAt: number;
    /** When it expires, in Unix seconds. */
    readonly expiry: number;
    /** ECDSA signature of the EIP-712 `Envelope`. */
    readonly signature: Hex;
  };
}[K];

/** An envelope before it is signed. */
export type EnvelopeDraft<K extends EnvelopeKind = EnvelopeKind> = {
  [P in K]: Omit<Envelope<P>, "sender" | "signature">;
}[K];

/** A viem account, or any object with these two members. */
export type EnvelopeSigner = {
  readonly address: Address;
  // biome-ignore lint/suspicious/noExplicitAny: viem's accounts take a generic typed data definition, which only `any` accepts for both
  signTypedData(typedData: any): Promise<Hex>;
};

function createEnvelopeSchema<K extends EnvelopeKind>(kind: K): z.ZodObject {
  return z.strictObject({
    kind: z.literal(kind),
    topic: bytes32,
    sender: address,
    body: bodySchemas[kind],
    createdAt: unixTime,
    expiry: unixTime,
    signature: ecdsaSignature,
  });
}

/** Schema of an envelope: JSON outside, {@link Envelope} inside. */
export const envelopeSchema: z.ZodType<Envelope, unknown> = z.discriminatedUnion("kind", [
  createEnvelopeSchema("request"),
  createEnvelopeSchema("requirements"),
  createEnvelopeSchema("offer"),
  createEnvelopeSchema("commitment"),
  createEnvelopeSchema("set-commitment"),
  createEnvelopeSchema("set-signature"),
  createEnvelopeSchema("opening"),
  createEnvelopeSchema("delivery"),
  createEnvelopeSchema("redelivery"),
  createEnvelopeSchema("handover"),
  createEnvelopeSchema("program"),
]) as unknown as z.ZodType<Envelope, unknown>;

/**
 * Parses an envelope from untrusted JSON. {@link verifyEnvelope} checks its signature and consistency.
 *
 * @throws FatalError `INVALID_MESSAGE`
 */
export function parseEnvelope(json: unknown): Envelope {
  return parseWire(envelopeSchema, json, "INVALID_MESSAGE", "The message");
}

/**
 * Converts an envelope to its canonical JSON value, with lowercase hex and decimal strings for amounts.
 *
 * @throws ZodError if the envelope violates its types.
 */
export function encodeEnvelope(envelope: Envelope): Record<string, unknown> {
  return z.encode(envelopeSchema, envelope) as Record<string, unknown>;
}

/** Computes a body's signed hash: `keccak256` of its canonical JSON (RFC 8785). */
export function hashBody<K extends EnvelopeKind>(kind: K, body: EnvelopeBodies[K]): Hex {
  return keccak256(
    stringToBytes(canonicalJson(z.encode(bodySchemas[kind] as z.ZodType<EnvelopeBodies[K], unknown>, body))),
  );
}

function typedEnvelope(envelope: EnvelopeDraft & { sender: Address }, domain: MarketDomain): EnvelopeTypedData {
  return {
    domain: typedDomain(domain),
    types: envelopeTypes,
    primaryType: "Envelope",
    message: {
      kind: envelope.kind,
      topic: envelope.topic,
      sender: envelope.sender,
      bodyHash: hashBody(envelope.kind, envelope.body),
      createdAt: envelope.createdAt,
      expiry: envelope.expiry,
    },
  };
}

type EnvelopeTypedData = {
  domain: ReturnType<typeof typedDomain>;
  types: typeof envelopeTypes;
  primaryType: "Envelope";
  message: { kind: string; topic: Hex; sender: Address; bodyHash: Hex; createdAt: number; expiry: number };
};

/**
 * Computes an envelope's EIP-712 digest. Envelopes with the same digest are the same message, even if their signatures
 * differ.
 */
export function envelopeDigest(envelope: EnvelopeDraft & { sender: Address }, domain: MarketDomain): Hex {
  return typedDigest("Envelope", envelopeTypes.Envelope, typedEnvelope(envelope, domain).message, domain);
}

/**
 * Signs a message.
 *
 * @param signer An externally owned account, since relays and readers recover the signer offline.
 * @throws FatalError `INVALID_MESSAGE` if the draft is malformed or inconsistent.
 */
export async function signEnvelope<K extends EnvelopeKind>(
  draft: EnvelopeDraft<K>,
  signer: EnvelopeSigner,
  domain: MarketDomain,
): Promise<Envelope<K>> {
  const unsigned = { ...(draft as EnvelopeDraft), sender: signer.address };
  const problem = bindingProblem(unsigned, domain);
  if (problem !== undefined) throw relayError("INVALID_MESSAGE", problem);
  let typedData: EnvelopeTypedData;
  try {
    typedData = typedEnvelope(unsigned, domain);
  } catch (cause) {
    throw relayError("INVALID_MESSAGE", `The ${draft.kind} message cannot be encoded: ${String(cause)}`, cause);
  }
  const signature = await signer.signTypedData(typedData);
  const encoded = z.safeEncode(envelopeSchema, { ...unsigned, signature } as Envelope);
  if (encoded.success) return parseEnvelope(encoded.data) as Envelope<K>;
  throw new FatalError(
    "UNSUPPORTED_SIGNER",
    `The signer ${signer.address} did not give a 65-byte ECDSA signature. Messages on relays need an EOA: ` +
      "sign with the agent's or a session key.",
  );
}

/** Why an envelope contradicts itself or its market, or undefined. */
function bindingProblem(envelope: EnvelopeDraft & { sender: Address }, domain: MarketDomain): string | undefined {
  if (envelope.expiry <= envelope.createdAt) return "The message expires before it was created.";
  if (!belongsToRequests(envelope)) {
    return envelope.topic === REQUESTS_TOPIC
      ? `A message of kind ${envelope.kind} belongs to the topic of its job, not to the topic of requests.`
      : undefined;
  }
  const { requirements, chainId, market } = envelope.body;
  if (envelope.topic !== REQUESTS_TOPIC) return `A message of kind ${envelope.kind} belongs to the topic of requests.`;
  if (chainId !== domain.chainId || !isAddressEqual(market, domain.market)) {
    return (
      `The ${envelope.kind} message is for the market ${market} on chain ${chainId}, not ${domain.market} ` +
      `on chain ${domain.chainId}.`
    );
  }
  if (envelope.kind === "requirements") return undefined;
  const { request } = envelope.body;
  if (!isAddressEqual(request.requester, envelope.sender)) {
    return "Only the requester can send its request. A smart account announces it on chain instead.";
  }
  if (hashRequirements(requirements) !== request.requirementsHash) {
    return "The requirements don't match the hash in the request.";
  }
  return undefined;
}

/**
 * Verifies that an envelope is signed by its sender for this market and is consistent: a request must come from its
 * requester, with matching requirements. Use {@link assertFresh} to check its times. Smart account signatures
 * (ERC-1271) aren't accepted.
 *
 * @returns The {@link envelopeDigest}, or undefined if the envelope is invalid or for another market.
 */
export async function verifiedDigest(envelope: Envelope, domain: MarketDomain): Promise<Hex | undefined> {
  if (bindingProblem(envelope, domain) !== undefined) return undefined;
  const digest = envelopeDigest(envelope, domain);
  return (await isSignedBy(digest, envelope.signature, envelope.sender)) ? digest : undefined;
}

/** Checks whether an envelope is valid. See {@link verifiedDigest}. */
export async function verifyEnvelope(envelope: Envelope, domain: MarketDomain): Promise<boolean> {
  return (await verifiedDigest(envelope, domain)) !== undefined;
}

/** Checks whether an externally owned account made a 65-byte signature of a digest. */
export async function isSignedBy(digest: Hex, signature: Hex, signer: Address): Promise<boolean> {
  const found = await recoverSigner(digest, signature);
  return found?.toLowerCase() === signer.toLowerCase();
}

/**
 * Rejects a message that is expired, from the future, or too long-lived. All times are in seconds.
 *
 * @throws FatalError `MESSAGE_EXPIRED`, `MESSAGE_FROM_FUTURE`, `LIFETIME_TOO_LONG`
 */
export function assertFresh(
  times: { readonly createdAt: number; readonly expiry: number },
  nowS: number,
  maxLifetimeS: number,
): void {
  if (times.expiry <= nowS) {
    throw relayError("MESSAGE_EXPIRED", `It expired at ${times.expiry}, and it's now ${nowS}. Sign a new one.`);
  }
  if (times.createdAt > nowS + MAX_CLOCK_SKEW_S) {
    throw relayError(
      "MESSAGE_FROM_FUTURE",
      `It was created at ${times.createdAt}, which is more than ${MAX_CLOCK_SKEW_S} s after ${nowS}, the time ` +
        "here. One of the two clocks is wrong. Correct it.",
    );
  }
  if (times.expiry - times.createdAt > maxLifetimeS) {
    throw relayError(
      "LIFETIME_TOO_LONG",
      `It would be valid for ${times.expiry - times.createdAt} s, but the limit is ${maxLifetimeS} s. ` +
        "Choose an earlier expiry.",
    );
  }
}
