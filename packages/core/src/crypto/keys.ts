import { hkdf } from "@noble/hashes/hkdf.js";
import { sha256 } from "@noble/hashes/sha2.js";
import { type Hex, hexToBytes, keccak256 } from "viem";
import { bigEndian, concatBytes, hex, KEY_BYTES, key32, utf8 } from "../bytes.ts";
import { type EncryptionKeyPair, encryptionPublicKey } from "./hpke.ts";

/** Keys that belong to a package, whatever job it is used in. */
export type PackageKeys = {
  /** Binds the plaintext to the content hash of a request. */
  readonly contentKey: Uint8Array;
  /** Encrypts the leaves. */
  readonly leafKey: Uint8Array;
};

/** Generates a random 32-byte package key. Never use it for a second package. */
export function generatePackageKey(): Uint8Array {
  return crypto.getRandomValues(new Uint8Array(KEY_BYTES));
}

/**
 * Derives content key and leaf key (HKDF-SHA256 without salt, infos `quorate/content-key/v1`, `quorate/leaf-key/v1`).
 */
export function derivePackageKeys(packageKey: Uint8Array): PackageKeys {
  const key = key32(packageKey, "The package key");
  return {
    contentKey: derive(key, undefined, "quorate/content-key/v1"),
    leafKey: derive(key, undefined, "quorate/leaf-key/v1"),
  };
}

/** Derives the result key of a job (HKDF-SHA256, salt = job ID, info `quorate/result-key/v1`). */
export function deriveResultKey(packageKey: Uint8Array, jobId: Hex): Uint8Array {
  return derive(key32(packageKey, "The package key"), key32(jobId, "The job id"), "quorate/result-key/v1");
}

/**
 * Computes `keccak256(resultKey ‖ result)`. Without the package key, nobody can test guesses against it.
 *
 * @param resultKey From {@link deriveResultKey}.
 * @param result The output, or the encoded failure.
 */
export function resultHashOf(resultKey: Uint8Array, result: Uint8Array): Hex {
  return keccak256(concatBytes(key32(resultKey, "The result key"), result));
}

/**
 * Derives the seed of an agent's vote salts for a job, so that they can be recovered after data loss (HKDF-SHA256, salt
 * = job ID, info `quorate/salt/v1`). A stored commitment may have it as the salt itself.
 *
 * @param agentSecret 32 bytes that only the agent knows.
 */
export function deriveSalt(agentSecret: Uint8Array, jobId: Hex): Hex {
  return hex(derive(key32(agentSecret, "The agent's secret"), key32(jobId, "The job id"), "quorate/salt/v1"));
}

/**
 * Derives the salt of a provider's vote (HKDF-SHA256 without salt, info `quorate/vote-salt/v1` ‖ provider). One agent
 * may vote for two providers, and revealing one vote must not expose the other.
 *
 * @param jobSalt From {@link deriveSalt}.
 */
export function saltOfProvider(jobSalt: Hex, provider: Hex): Hex {
  const info = concatBytes(utf8("quorate/vote-salt/v1"), hexToBytes(provider));
  return hex(hkdf(sha256, key32(jobSalt, "The job's salt"), undefined, info, KEY_BYTES));
}

/**
 * Derives the key pair of an offer (HKDF-SHA256, salt = job ID, info `quorate/offer-key/v1 ‖ index`).
 *
 * An agent that wants forward secrecy gives a secret that it deletes after settlement, not the one of its salts.
 *
 * @param agentSecret 32 bytes that only the agent knows.
 * @param index Number of the offer for this job, from 0.
 */
export function deriveOfferKeyPair(agentSecret: Uint8Array, jobId: Hex, index = 0): EncryptionKeyPair {
  const privateKey = hkdf(
    sha256,
    key32(agentSecret, "The agent's secret"),
    key32(jobId, "The job id"),
    concatBytes(utf8("quorate/offer-key/v1"), bigEndian(index, 4)),
    KEY_BYTES,
  );
  return { privateKey: hex(privateKey), publicKey: encryptionPublicKey(hex(privateKey)) };
}

function derive(key: Uint8Array, salt: Uint8Array | undefined, info: string): Uint8Array {
  return hkdf(sha256, key, salt, utf8(info), KEY_BYTES);
}
