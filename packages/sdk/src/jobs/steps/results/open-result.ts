import { type Hex, openSealed } from "@quorate/core/internal";
import { hashResult } from "./result-hash.ts";

/** A delivered result as it's stored on relays, with the keys to decrypt it. It can be posted to a worker. */
export type SealedResult = {
  /** The job's 32-byte X25519 private key. */
  readonly encryptionPrivateKey: Hex;
  /** From `deriveResultKey`. It's an input to the result hash. */
  readonly resultKey: Uint8Array;
  /** The associated data that binds it to a job and provider, from `sealAad`. */
  readonly aad: Uint8Array;
  readonly sealed: Uint8Array;
};

/** A decrypted result. Compare its hash with the settled one. */
export type OpenedResult = {
  readonly bytes: Uint8Array;
  readonly resultHash: Hex;
};

/**
 * Decrypts and hashes a delivered result, which takes about a second for the largest. A web page can run it in a worker
 * via `createRequester({ openResult })`.
 *
 * @throws FatalError `SEAL_DOES_NOT_OPEN` if it's for another key, job or provider, or was tampered with.
 */
export async function openResult({
  encryptionPrivateKey,
  resultKey,
  aad,
  sealed,
}: SealedResult): Promise<OpenedResult> {
  const bytes = await openSealed({ privateKey: encryptionPrivateKey, purpose: "result", aad, sealed });
  return { bytes, resultHash: hashResult(resultKey, bytes) };
}
