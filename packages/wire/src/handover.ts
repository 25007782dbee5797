// Passes data between two people through a short link. The data is stored encrypted on relays, and the link's secret
// locates and decrypts it.
import {
  concatBytes,
  encryptionPublicKey,
  FatalError,
  type Hex,
  openSealed,
  readJson,
  sealAad,
  sealTo,
  utf8,
} from "@quorate/core/internal";
import { isAddressEqual, keccak256 } from "viem";
import { type PrivateKeyAccount, privateKeyToAccount } from "viem/accounts";
import { MAX_HANDOVER_BYTES } from "./bodies.ts";
import type { CallOptions, RelayClient } from "./client/types.ts";
import { type Envelope, signEnvelope } from "./envelope.ts";
import { fromBase64, toBase64 } from "./internal/base64.ts";

/** Long enough to be unguessable, and short enough for a link. */
const SECRET_BYTES = 16;
const SECRET = /^[A-Za-z0-9_-]{22}$/;

/**
 * Derives a short link's secret, as 22 URL-safe characters.
 *
 * @param seed Secret bytes, such as an answer key. The same seed gives the same link, and the link doesn't reveal the
 *   seed.
 */
export function handoverSecret(seed: Uint8Array): string {
  const digest = keccak256(concatBytes(utf8("quorate/handover/v1/secret"), seed), "bytes").slice(0, SECRET_BYTES);
  return toBase64(digest).replaceAll("+", "-").replaceAll("/", "_").replaceAll("=", "");
}

/** Checks whether text has the form of a short link's secret. */
export function isHandoverSecret(text: string): boolean {
  return SECRET.test(text);
}

type HandoverKeys = { readonly topic: Hex; readonly signer: PrivateKeyAccount; readonly privateKey: Hex };

function deriveHandoverKeys(secret: string): HandoverKeys {
  if (!isHandoverSecret(secret))
    throw new FatalError("HANDOVER_SECRET_INVALID", "The link isn't complete. Copy all of it.");
  const derive = (use: string): Hex => keccak256(utf8(`quorate/handover/v1/${use}/${secret}`));
  return { topic: derive("topic"), signer: privateKeyToAccount(derive("signer")), privateKey: derive("seal") };
}

/** The data to hand over, and how long relays keep it. */
export type Handover = {
  /** Plain JSON. */
  readonly json: unknown;
  /** Unix seconds. */
  readonly expiry: number;
};

/**
 * Stores encrypted data on relays for anyone who has the link. Both sides need a relay in common.
 *
 * @throws FatalError `HANDOVER_TOO_LONG`, `HANDOVER_SECRET_INVALID`; `RELAY_PUBLISH_FAILED`.
 */
export async function handOver(
  relays: RelayClient,
  secret: string,
  { json, expiry }: Handover,
  options?: CallOptions,
): Promise<void> {
  const { topic, signer, privateKey } = deriveHandoverKeys(secret);
  const sealed = await sealTo({
    recipient: encryptionPublicKey(privateKey),
    purpose: "handover",
    aad: sealAad({ jobId: topic, provider: signer.address, ...relays.domain }),
    plaintext: utf8(JSON.stringify(json)),
  });
  if (sealed.length > MAX_HANDOVER_BYTES) {
    throw new FatalError("HANDOVER_TOO_LONG", "It's too long for a short link. Send the long one, or a file.");
  }
  const createdAt = Math.floor(Date.now() / 1_000);
  const body = { sealed: toBase64(sealed) };
  const envelope = await signEnvelope({ kind: "handover", topic, body, createdAt, expiry }, signer, relays.domain);
  await relays.publish(envelope, options);
}

/**
 * Yields the data stored for a link, oldest first, and keeps following until the signal aborts. It skips messages
 * written without the secret.
 *
 * @throws FatalError `HANDOVER_SECRET_INVALID`.
 */
export async function* handedOver(relays: RelayClient, secret: string, options?: CallOptions): AsyncIterable<unknown> {
  const keys = deriveHandoverKeys(secret);
  for await (const envelope of relays.subscribe(keys.topic, options)) {
    const found = await open(envelope, keys, relays);
    if (found !== undefined) yield found.json;
  }
}

/**
 * Like {@link handedOver}, but ends after the data that is stored now.
 *
 * @throws FatalError `HANDOVER_SECRET_INVALID`; RetryableError `RELAYS_UNREACHABLE`.
 */
export async function* listHandovers(
  relays: RelayClient,
  secret: string,
  options?: CallOptions,
): AsyncIterable<unknown> {
  const keys = deriveHandoverKeys(secret);
  for (const envelope of await relays.list(keys.topic, options)) {
    const found = await open(envelope, keys, relays);
    if (found !== undefined) yield found.json;
  }
}

async function open(
  envelope: Envelope,
  { signer, privateKey }: HandoverKeys,
  { domain }: RelayClient,
): Promise<{ readonly json: unknown } | undefined> {
  if (envelope.kind !== "handover" || !isAddressEqual(envelope.sender, signer.address)) return undefined;
  const aad = sealAad({ jobId: envelope.topic, provider: signer.address, ...domain });
  try {
    const sealed = fromBase64(envelope.body.sealed);
    return { json: readJson(await openSealed({ privateKey, purpose: "handover", aad, sealed })) };
  } catch {
    return undefined;
  }
}
