// What two people hand to each other by a short link: it lies on relays, sealed, and the link's secret finds and opens
// it.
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
} from "@quorate/core";
import { isAddressEqual, keccak256 } from "viem";
import { type PrivateKeyAccount, privateKeyToAccount } from "viem/accounts";
import { MAX_HANDOVER_BYTES } from "./bodies.ts";
import type { CallOptions, RelayClient } from "./client/types.ts";
import { type Envelope, signEnvelope } from "./envelope.ts";
import { fromBase64, toBase64 } from "./internal/base64.ts";

/** Bytes of a secret: nobody guesses it, and a link with it is short. */
const SECRET_BYTES = 16;
const SECRET = /^[A-Za-z0-9_-]{22}$/;

/**
 * The secret of a short link.
 *
 * @param seed Secret bytes, for example an answer key: the same seed gives the same link, and the link doesn't tell the
 *   seed.
 * @returns 22 characters that an address may hold.
 */
export function handoverSecret(seed: Uint8Array): string {
  const digest = keccak256(concatBytes(utf8("quorate/handover/v1/secret"), seed), "bytes").slice(0, SECRET_BYTES);
  return toBase64(digest).replaceAll("+", "-").replaceAll("/", "_").replaceAll("=", "");
}

/**
 * Whether a text is the secret of a short link.
 *
 * @param text From an address.
 */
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

/** What is handed over, and until when relays keep it. */
export type Handover = {
  /** Plain JSON. */
  readonly json: unknown;
  /** Unix s. */
  readonly expiry: number;
};

/**
 * Leaves something on relays for whoever has the link.
 *
 * @param relays Client of the relays; both sides need one in common.
 * @param secret Of the link.
 * @param handover What, and until when.
 * @param options Signal.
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
 * What was left for a link, oldest first, and what comes until the signal ends it. What nobody with the secret wrote is
 * left out.
 *
 * @param relays Client of the relays.
 * @param secret Of the link.
 * @param options Signal; without one it never ends.
 * @throws FatalError `HANDOVER_SECRET_INVALID`.
 */
export async function* handedOver(relays: RelayClient, secret: string, options?: CallOptions): AsyncIterable<unknown> {
  const keys = deriveHandoverKeys(secret);
  for await (const envelope of relays.subscribe(keys.topic, options)) {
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
