import { Chacha20Poly1305 } from "@hpke/chacha20poly1305";
import { CipherSuite, HkdfSha256, DhkemX25519HkdfSha256 as PlatformKem } from "@hpke/core";
import { DhkemX25519HkdfSha256 } from "@hpke/dhkem-x25519";
import { x25519 } from "@noble/curves/ed25519.js";
import { type Address, type Hex, hexToBytes } from "viem";
import { bigEndian, concatBytes, hex, key32, utf8 } from "./bytes.ts";
import { FatalError } from "./errors.ts";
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

/** Bytes of the encapsulated key in front of a ciphertext. */
const ENC_BYTES = 32;
const TAG_BYTES = 16;

/** Bytes of a key wrap: encapsulated key, 32 bytes of key, tag. */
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

/** What stands before the 32 bytes of a private key in PKCS #8: RFC 8410, section 7. */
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

/** Makes X25519 keys from the platform's randomness. */
export function generateEncryptionKeyPair(): EncryptionKeyPair {
  const privateKey = hex(x25519.utils.randomSecretKey());
  return { privateKey, publicKey: encryptionPublicKey(privateKey) };
}

/**
 * Public key of an X25519 private key.
 *
 * @param privateKey 32 bytes.
 */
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
 * Refuses public keys of low order: every shared secret with them is zero, so anybody could open what is sealed.
 *
 * @param publicKey X25519 key of somebody else, 32 bytes.
 * @throws FatalError `ZERO_SHARED_SECRET`, or `INVALID_KEY` when it is no 32 bytes.
 * @see RFC 9180, section 7.1.4; RFC 7748, section 6.1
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

/**
 * Associated data of a sealed message: `jobId ‖ provider (20) ‖ chain id (32) ‖ market (20)`.
 *
 * @param context Job, provider, market.
 */
export function sealAad({ jobId, provider, chainId, market }: SealContext): Uint8Array {
  return concatBytes(key32(jobId, "The job id"), address20(provider), bigEndian(chainId, 32), address20(market));
}

/** What a sealed message of a query is bound to. */
export type QuerySealContext = {
  readonly chainId: number;
  readonly market: Address;
  readonly provider: Address;
  readonly dataset: Hex;
  /** Zero when a subject speaks with the provider. */
  readonly asker: Address;
};

/**
 * Associated data of a sealed message of a query: `chain id (32) ‖ market (20) ‖ provider (20) ‖ dataset (32) ‖ asker
 * (20)`.
 *
 * @param context Market, provider, dataset, asker.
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
  /** X25519 key of the one who shall read it. */
  readonly recipient: Hex;
  readonly purpose: SealPurpose;
  /** From {@link sealAad} or {@link queryAad}. */
  readonly aad: Uint8Array;
  readonly plaintext: Uint8Array;
};

/**
 * Seals a message to a key: HPKE base mode (RFC 9180), `enc (32) ‖ ciphertext`. Everything but a key wrap, whose length
 * is fixed, is padded to size classes first, so that the length of a result or the digits of a price do not show.
 *
 * @param parameters Recipient, purpose, associated data, plaintext.
 * @throws FatalError `ZERO_SHARED_SECRET` for a key of low order; `INVALID_KEY`.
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
  /** From anybody. */
  readonly sealed: Uint8Array;
};

/**
 * Opens a message that was sealed to a key.
 *
 * @param parameters Key, purpose, associated data, sealed bytes.
 * @throws FatalError `ZERO_SHARED_SECRET` for an encapsulated key of low order; `SEAL_DOES_NOT_OPEN` when it is
 * malformed, altered, for another key, or bound to something else.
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
 * HPKE base mode with free `info`; exported for the test vectors of RFC 9180.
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
 * Opens HPKE base mode with free `info`; exported for the test vectors of RFC 9180.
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

/** A copy in an ArrayBuffer of its own: the library reads whole buffers. */
function buffer(bytes: Uint8Array): ArrayBuffer {
  return new Uint8Array(bytes).buffer;
}
