// SHA-256 and ChaCha20-Poly1305 for packages, which can be many megabytes. Node's native versions are much faster.
// Browsers use JavaScript.
import { chacha20poly1305 } from "@noble/ciphers/chacha.js";
import { sha256 as portableSha256 } from "@noble/hashes/sha2.js";
import { concatBytes } from "../bytes.ts";

const CIPHER = "chacha20-poly1305";
const TAG_BYTES = 16;

const platform = () => globalThis.process?.getBuiltinModule?.("node:crypto");

/** A cipher for one message. Decryption throws if the tag doesn't match. */
export type MessageCipher = Readonly<Record<"encrypt" | "decrypt", (bytes: Uint8Array) => Uint8Array>>;

/** Computes a SHA-256 digest. */
export function sha256(bytes: Uint8Array): Uint8Array {
  const hash = platform()?.createHash("sha256");
  return hash === undefined ? portableSha256(bytes) : new Uint8Array(hash.update(bytes).digest());
}

/** ChaCha20-Poly1305 (RFC 8439), with the tag after the ciphertext. The key has 32 bytes and the nonce 12. */
export function messageCipher(key: Uint8Array, nonce: Uint8Array, aad: Uint8Array): MessageCipher {
  const node = platform();
  // Some Node builds and Node-compatible runtimes lack it.
  if (node?.getCipherInfo?.(CIPHER) === undefined) return chacha20poly1305(key, nonce, aad);
  const options = { authTagLength: TAG_BYTES };
  return {
    encrypt(bytes) {
      const cipher = node.createCipheriv(CIPHER, key, nonce, options).setAAD(aad, { plaintextLength: bytes.length });
      return concatBytes(cipher.update(bytes), cipher.final(), cipher.getAuthTag());
    },
    decrypt(bytes) {
      const [body, tag] = [bytes.subarray(0, -TAG_BYTES), bytes.subarray(-TAG_BYTES)];
      const cipher = node.createDecipheriv(CIPHER, key, nonce, options).setAAD(aad, { plaintextLength: body.length });
      return concatBytes(cipher.setAuthTag(tag).update(body), cipher.final());
    },
  };
}
