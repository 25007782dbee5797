import { hkdf } from "@noble/hashes/hkdf.js";
import { sha256 } from "@noble/hashes/sha2.js";
import { FatalError, utf8 } from "@quorate/core/internal";

/** Crockford's Base32, which avoids lookalike characters. */
const ALPHABET = "0123456789ABCDEFGHJKMNPQRSTVWXYZ";
/** 140 bits. */
const RANDOM_LENGTH = 28;
/** Without a checksum, a typo would be somebody else's valid key. */
const CHECKSUM_LENGTH = 4;

/** Generates a random key that a person can write down: eight groups of four letters and digits. */
export function generateRecoveryKey(): string {
  const random = encode(crypto.getRandomValues(new Uint8Array(RANDOM_LENGTH)));
  return (random + computeChecksum(random)).replace(/(.{4})(?=.)/g, "$1-");
}

/**
 * Derives the 32-byte subject secret from a recovery key. Case, spaces and dashes don't matter.
 *
 * @throws FatalError `RECOVERY_KEY_INVALID`
 */
export function recoverSubjectSecret(recoveryKey: string): Uint8Array {
  const characters = recoveryKey
    .toUpperCase()
    .replace(/[\s\p{Pd}]/gu, "")
    .replaceAll("O", "0")
    .replace(/[IL]/g, "1");
  const random = characters.slice(0, RANDOM_LENGTH);
  if (characters.slice(RANDOM_LENGTH) !== computeChecksum(random)) {
    throw new FatalError(
      "RECOVERY_KEY_INVALID",
      "This isn't a recovery key, or it has a typo. Compare it with the 32 letters and digits that you saved.",
    );
  }

  return hkdf(sha256, utf8(random), undefined, utf8("quorate/subject/recovery-key/v1"), 32);
}

function computeChecksum(random: string): string {
  return encode(sha256(utf8(random)).subarray(0, CHECKSUM_LENGTH));
}

function encode(bytes: Uint8Array): string {
  return Array.from(bytes, (byte) => ALPHABET[byte & 31]).join("");
}
