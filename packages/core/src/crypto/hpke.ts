import { Chacha20Poly1305 } from "@hpke/chacha20poly1305";
import { CipherSuite, HkdfSha256, DhkemX25519HkdfSha256 as PlatformKem } from "@hpke/core";
import { DhkemX25519HkdfSha256 } from "@hpke/dhkem-x25519";
import { x25519 } from "@noble/curves/ed25519.js";
import { type Address, type Hex, hexToBytes } from "viem";
import { bigEndian, concatBytes, hex, key32, utf8 } from "../bytes.ts";
import { FatalError } from "../errors.ts";
import { MIN_MESSAGE_BYTES, pad, unpad } from "./padding.ts";

/** What a sealed message is for; part of the HPKE `info`. */
export type SealPurpose = "key-wrap" | "offer" | "result" | "question" | "consent" | "subject" | "handover" | "task";

/** X25519 keys. */
export type EncryptionKeyPair = {
  readonly publicKey: Hex;
  readonly privateKey: Hex;
};

/** What a sealed message is bound to. */
export type SealContext = {
  readonly jobId: Hex;
  /** The provider that the message goes to or comes from. */
  readonly provider: Address;
  readonly chainId: number;
  readonly market: Address;
};

/** Size of the encapsulated key that precedes a ciphertext. */
const ENC_BYTES = 32;
const TAG_BYTES = 16;

/** Size of a wrapped key: the encapsulated key, 32 key bytes and the tag. */
export const KEY_WRAP_BYTES = 80;

const PRIME = 2n ** 255n - 19n;

/** Every point of the curve and its twist whose order divides 8. */
const LOW_ORDER: ReadonlySet<bigint> = new Set([
  0n,
  1n,
  PRIME - 1n,
  0xb8495f16056286fdb1329ceb8d09da6ac49ff1fae35616aeb8413b7c7aebe0n,
  0x57119fd0dd4e22d8868e1c58c45c44045bef839c55b1d0b1248c50a3bc959c5fn,
]);

/** Node's own X25519 is faster. Before version 24 it warns of being experimental, and not every browser has one. */
const hasPlatformCurve = Number.parseInt(globalThis.process?.versions?.node ?? "", 10) >= 24;

/** The PKCS #8 prefix of a 32-byte private key (RFC 8410, section 7). */
const PKCS8_X25519 = /* @__PURE__ */ hexToBytes("0x302e020100300506032b656e04220420");

/**
 * Key encapsulation; exported for the test vectors of RFC 9180.
 *
 * @internal
 */
export const hpkeKem: CipherSuite["kem"] = hasPlatformCurve ? new PlatformKem() : new DhkemX25519HkdfSha256();

const suite = new CipherSuite({
  kem: hpkeKem,
  kdf: new HkdfSha256(),
  aead: new Chacha20Poly1305(),
});

/** Generates a random X25519 key pair. */
export function generateEncryptionKeyPair(): EncryptionKeyPair {
  const privateKey = hex(x25519.utils.randomSecretKey());
  return { privateKey, publicKey: encryptionPublicKey(privateKey) };
}

/** Derives the public key of an X25519 private key. */
export function encryptionPublicKey(privateKey: Hex): Hex {
  const scalar = key32(privateKey, "The private key");
  const platform = hasPlatformCurve ? globalThis.process.getBuiltinModule?.("node:crypto") : undefined;
  // `getPublicKey` first builds a table, which most processes would use for only a few keys.
  if (platform === undefined) return hex(x25519.scalarMult(scalar, x25519.GuBytes));
  const key = platform.createPrivateKey({
    key: concatBytes(PKCS8_X25519, scalar) as never,
    format: "der",
    type: "pkcs8",
  });
  return hex(platform.createPublicKey(key).export({ format: "der", type: "spki" }).subarray(-32));
}

/**
 * Rejects low-order X25519 public keys. Their shared secret is always zero, so anyone could decrypt the message.
 *
 * @throws FatalError `ZERO_SHARED_SECRET`, or `INVALID_KEY` if the key isn't 32 bytes.
 */
export function checkEncryptionKey(publicKey: Hex | Uint8Array): void {
  const littleEndian = key32(publicKey, "The encryption key");
  // X25519 ignores the top bit, and takes the rest modulo the prime.
  const point = BigInt(hex(Uint8Array.from(littleEndian).reverse())) % 2n ** 255n;
  if (!LOW_ORDER.has(point % PRIME)) return;
  throw new FatalError(
    "ZERO_SHARED_SECRET",
    "This X25519 key is weak (low order), so anyone could read what's encrypted for it. Don't work with its owner.",
    { docsPath: "protocol/keys.md" },
  );
}

/** Associated data of a sealed message: `jobId ‖ provider (20) ‖ chain ID (32) ‖ market (20)`. */
export function sealAad({ jobId, provider, chainId, market }: SealContext): Uint8Array {
  return concatBytes(key32(jobId, "The job id"), address20(provider), bigEndian(chainId, 32), address20(market));
}

/** What a sealed message of a query is bound to. */
export type QuerySealContext = {
  readonly chainId: number;
  readonly market: Address;
  readonly provider: Address;
  readonly dataset: Hex;
  /** Zero for messages between a subject and the data provider. */
  readonly asker: Address;
};

/**
 * Associated data of a sealed message of a query: `chain ID (32) ‖ market (20) ‖ provider (20) ‖ dataset (32) ‖ asker
 * (20)`.
 */
export function queryAad({ chainId, market, provider, dataset, asker }: QuerySealContext): Uint8Array {
  return concatBytes(
    bigEndian(chainId, 32),
    address20(market),
    address20(provider),
    key32(dataset, "The dataset"),
    address20(asker),
  );
}

function address20(address: Address): Uint8Array {
  if (!/^0x[0-9a-f]{40}$/i.test(address)) {
    throw new FatalError("INVALID_ADDRESS", `${address} isn't an address of 20 bytes.`);
  }
  return bigEndian(BigInt(address), 20);
}

/** A message to seal. */
export type SealParameters = {
  /** The recipient's X25519 public key. */
  readonly recipient: Hex;
  readonly purpose: SealPurpose;
  /** From {@link sealAad} or {@link queryAad}. */
  readonly aad: Uint8Array;
  readonly plaintext: Uint8Array;
};

/**
 * Encrypts a message to a public key with HPKE base mode (RFC 9180), as `enc (32) ‖ ciphertext`. Everything except a
 * wrapped key, whose length is fixed, is first padded to a size class. That hides a result's length and a price's
 * digits.
 *
 * @throws FatalError `ZERO_SHARED_SECRET` for a low-order key; `INVALID_KEY`.
 */
export async function sealTo({ recipient, purpose, aad, plaintext }: SealParameters): Promise<Uint8Array> {
  checkEncryptionKey(recipient);
  const content = isPadded(purpose) ? pad(plaintext, MIN_MESSAGE_BYTES) : plaintext;
  return hpkeSeal(key32(recipient, "The encryption key"), buildInfo(purpose), aad, content);
}

/** A message to open. */
export type OpenSealedParameters = {
  readonly privateKey: Hex;
  readonly purpose: SealPurpose;
  /** From {@link sealAad} or {@link queryAad}. */
  readonly aad: Uint8Array;
  /** Untrusted input. */
  readonly sealed: Uint8Array;
};

/**
 * Decrypts a message from {@link sealTo}.
 *
 * @throws FatalError `ZERO_SHARED_SECRET` for a low-order encapsulated key; `SEAL_DOES_NOT_OPEN` if the message is
 *   malformed, modified, for another key, or bound to another context.
 */
export async function openSealed({ privateKey, purpose, aad, sealed }: OpenSealedParameters): Promise<Uint8Array> {
  if (sealed.length < ENC_BYTES + TAG_BYTES) throw decryptionFailed(purpose);
  const enc = sealed.slice(0, ENC_BYTES);
  checkEncryptionKey(enc);
  const key = key32(privateKey, "The private key");
  let content: Uint8Array;
  try {
    content = await hpkeOpen(key, enc, buildInfo(purpose), aad, sealed.slice(ENC_BYTES));
  } catch (cause) {
    throw decryptionFailed(purpose, cause);
  }
  if (!isPadded(purpose)) return content;
  try {
    return unpad(content, MIN_MESSAGE_BYTES);
  } catch (cause) {
    throw decryptionFailed(purpose, cause);
  }
}

function isPadded(purpose: SealPurpose): boolean {
  return purpose !== "key-wrap";
}

function buildInfo(purpose: SealPurpose): Uint8Array {
  return utf8(`quorate/${purpose}/v1`);
}

function decryptionFailed(purpose: SealPurpose, cause?: unknown): FatalError {
  return new FatalError(
    "SEAL_DOES_NOT_OPEN",
    `The sealed ${purpose} can't be decrypted. It's damaged, meant for another key, or bound to something else.`,
    { cause, details: { purpose } },
  );
}

/**
 * HPKE base mode with an arbitrary `info`. Exported for the RFC 9180 test vectors.
 *
 * @internal
 */
export async function hpkeSeal(
  recipient: Uint8Array,
  info: Uint8Array,
  aad: Uint8Array,
  content: Uint8Array,
  ephemeral?: CryptoKeyPair,
): Promise<Uint8Array> {
  const recipientPublicKey = await suite.kem.deserializePublicKey(buffer(recipient));
  const sender = await suite.createSenderContext({
    recipientPublicKey,
    info: buffer(info),
    ...(ephemeral === undefined ? {} : { ekm: ephemeral }),
  });
  const ciphertext = await sender.seal(buffer(content), buffer(aad));
  return concatBytes(new Uint8Array(sender.enc), new Uint8Array(ciphertext));
}

/**
 * Decrypts HPKE base mode with an arbitrary `info`. Exported for the RFC 9180 test vectors.
 *
 * @internal
 */
export async function hpkeOpen(
  privateKey: Uint8Array,
  enc: Uint8Array,
  info: Uint8Array,
  aad: Uint8Array,
  ciphertext: Uint8Array,
): Promise<Uint8Array> {
  const recipientKey = await suite.kem.deserializePrivateKey(buffer(privateKey));
  const recipient = await suite.createRecipientContext({ recipientKey, enc: buffer(enc), info: buffer(info) });
  return new Uint8Array(await recipient.open(buffer(ciphertext), buffer(aad)));
}

/** Copies into a new ArrayBuffer, because the library reads whole buffers. */
function buffer(bytes: Uint8Array): ArrayBuffer {
  return new Uint8Array(bytes).buffer;
}
