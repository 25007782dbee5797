import { concatBytes, deriveOfferKeyPair, type EncryptionKeyPair, type Hex } from "@quorate/core/internal";
import { keccak256 } from "viem";

/**
 * Derives an offer's key pair from the agent's secret, a random per-offer seed and the job ID.
 *
 * The seed makes the key erasable. The secret is long-lived, so anyone who obtained it could otherwise derive old keys
 * again. The seed alone, from a stolen database, is useless too.
 *
 * @param secret 32 bytes.
 * @param seed 32 random bytes, persisted before the offer is signed and deleted after settlement.
 */
export function getOfferKeyPair(secret: Uint8Array, seed: Uint8Array, jobId: Hex): EncryptionKeyPair {
  const material = keccak256(concatBytes(new TextEncoder().encode("quorate/offer-seed/v1"), secret, seed), "bytes");
  return deriveOfferKeyPair(material, jobId);
}
