// A receipt's `spelling`: the data provider's ID details, encrypted with the asker's. The key takes the name too, so
// it's about as hard to guess as the receipt's identity hash, and a slow key derivation would add nothing.
import { hkdf } from "@noble/hashes/hkdf.js";
import { sha256 } from "@noble/hashes/sha2.js";
import { canonicalJson, readJson, utf8 } from "@quorate/core/internal";
import { bytesToHex, concatBytes, type Hex, hexToBytes } from "viem";
import { type IdentityDocument, normalizeIdentity } from "../person.ts";

const SALT_BYTES = 16;
/** Padding to this many characters hides the length of most names. */
const PADDED_LENGTH = 128;

/** Encrypts the details that a data provider has `written`, for those who know the ones that were `asked` about. */
export function sealSpelling(written: IdentityDocument, asked: IdentityDocument): Hex {
  const salt = crypto.getRandomValues(new Uint8Array(SALT_BYTES));
  const plaintext = utf8(canonicalJson(normalizeIdentity(written)).padEnd(PADDED_LENGTH));
  const ciphertext = applyKeystream(plaintext, asked, salt);
  return bytesToHex(concatBytes([salt, ciphertext]));
}

/** Undefined for other details. No proof covers the result, so compare it with the identity hash and the details. */
export function openSpelling(sealed: Hex, asked: IdentityDocument): IdentityDocument | undefined {
  try {
    const bytes = hexToBytes(sealed);
    const plaintext = applyKeystream(bytes.subarray(SALT_BYTES), asked, bytes.subarray(0, SALT_BYTES));
    return normalizeIdentity(readJson(plaintext) as IdentityDocument);
  } catch {
    return undefined;
  }
}

/** The identity hash authenticates the plaintext, so relying parties needn't download an AEAD. */
function applyKeystream(bytes: Uint8Array, asked: IdentityDocument, salt: Uint8Array): Uint8Array {
  const secret = utf8(canonicalJson(normalizeIdentity(asked)));
  const keystream = hkdf(sha256, secret, salt, utf8("quorate/spelling/v1"), bytes.length);
  return bytes.map((byte, index) => byte ^ (keystream[index] as number));
}
