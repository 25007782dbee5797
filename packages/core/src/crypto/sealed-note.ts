import { chacha20poly1305 } from "@noble/ciphers/chacha.js";
import { scryptAsync } from "@noble/hashes/scrypt.js";
import { concatBytes, fromUtf8, utf8 } from "../bytes.ts";
import { toBase64Url } from "../parsing/link-part.ts";

const SALT_BYTES = 16;
/** scrypt's cost per guess: a fraction of a second, and 64 MB. */
const COST = { N: 2 ** 16, r: 8, p: 1, dkLen: 32 };
/** Notes are padded with spaces to a multiple of this size, to hide their length. */
const NOTE_BYTES = 64;

/**
 * Encrypts a note with a passphrase, using scrypt to slow down guessing.
 *
 * @param note Text without trailing spaces.
 * @param known The passphrase: something that readers already know, in a normalized form.
 * @returns Base64url.
 */
export async function sealNote(note: string, known: string): Promise<string> {
  const salt = crypto.getRandomValues(new Uint8Array(SALT_BYTES));
  const text = utf8(note);
  const padded = new Uint8Array(Math.ceil(text.length / NOTE_BYTES) * NOTE_BYTES).fill(32);
  padded.set(text);
  // The key is unique to this salt.
  const sealed = chacha20poly1305(await deriveKey(known, salt), new Uint8Array(12)).encrypt(padded);
  return toBase64Url(concatBytes(salt, sealed));
}

/** Decrypts an untrusted note from {@link sealNote}. Undefined if it's corrupt or the passphrase is wrong. */
export async function openNote(sealed: string, known: string): Promise<string | undefined> {
  try {
    const bytes = Uint8Array.from(atob(sealed.replaceAll("-", "+").replaceAll("_", "/")), (byte) => byte.charCodeAt(0));
    const key = await deriveKey(known, bytes.subarray(0, SALT_BYTES));
    return fromUtf8(chacha20poly1305(key, new Uint8Array(12)).decrypt(bytes.subarray(SALT_BYTES))).trimEnd();
  } catch {
    return undefined;
  }
}

/** Node's scrypt is several times faster, and doesn't block a server. */
function deriveKey(known: string, salt: Uint8Array): Promise<Uint8Array> {
  const platform = globalThis.process?.getBuiltinModule?.("node:crypto");
  if (platform === undefined) return scryptAsync(utf8(known), salt, COST);

  return new Promise((resolve, reject) => {
    const options = { ...COST, maxmem: 256 * COST.N * COST.r };
    platform.scrypt(utf8(known), salt, COST.dkLen, options, (error, key) => (error ? reject(error) : resolve(key)));
  });
}
