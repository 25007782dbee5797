import {
  createCipheriv,
  createDecipheriv,
  createHmac,
  createSecretKey,
  hkdfSync,
  type KeyObject,
  randomBytes,
} from "node:crypto";
import type { DatabaseSync } from "node:sqlite";
import { FatalError } from "@quorate/core";
import { decodeState, encodeState, type KeyAccount } from "@quorate/service";

const NONCE_BYTES = 12;
const TAG_BYTES = 16;
const KEY_BYTES = 32;

/** Encrypts data at rest with AES-256-GCM, a fresh nonce each time, and its context as associated data. */
export type Vault = {
  /**
   * Encrypts serializable data.
   *
   * @param context Such as `record/12`. Decryption requires the same context.
   * @param key A 32-byte key. The state's key by default.
   */
  seal(context: string, value: unknown, key?: Uint8Array): Uint8Array;
  /**
   * Decrypts the output of {@link Vault.seal}.
   *
   * @throws FatalError `STATE_CORRUPT` if it's damaged, or the context or key is wrong.
   */
  open<T>(context: string, sealed: Uint8Array, key?: Uint8Array): T;
  /** A keyed hash, for looking up a secret value without storing it. */
  tag(kind: string, text: string): Uint8Array;
};

/** Random bytes are fetched in bulk, since one call per nonce takes longer than encrypting a record. */
const nonces: { bytes: Buffer; used: number } = { bytes: Buffer.alloc(0), used: 0 };

function nextNonce(): Buffer {
  if (nonces.used === nonces.bytes.length) {
    nonces.bytes = randomBytes(NONCE_BYTES * 1_024);
    nonces.used = 0;
  }
  nonces.used += NONCE_BYTES;
  return nonces.bytes.subarray(nonces.used - NONCE_BYTES, nonces.used);
}

function sealBytes(key: KeyObject | Uint8Array, context: string, plaintext: Uint8Array): Uint8Array {
  const nonce = nextNonce();
  const cipher = createCipheriv("aes-256-gcm", key, nonce).setAAD(Buffer.from(context));
  return Buffer.concat([nonce, cipher.update(plaintext), cipher.final(), cipher.getAuthTag()]);
}

function openBytes(key: KeyObject | Uint8Array, context: string, sealed: Uint8Array): Uint8Array {
  const end = sealed.length - TAG_BYTES;
  const decipher = createDecipheriv("aes-256-gcm", key, sealed.subarray(0, NONCE_BYTES), { authTagLength: TAG_BYTES })
    .setAAD(Buffer.from(context))
    .setAuthTag(sealed.subarray(end));
  return Buffer.concat([decipher.update(sealed.subarray(NONCE_BYTES, end)), decipher.final()]);
}

/**
 * Opens or creates a database's vault. The random data key is stored in the database, wrapped with a key derived from
 * the account, so the database alone reveals nothing.
 *
 * @param db Must have a table `meta (name, value)`.
 * @throws FatalError `STATE_KEY_WRONG` if the database belongs to another account.
 */
export function openVault(db: DatabaseSync, account: Pick<KeyAccount, "deriveSecret" | "address">): Vault {
  const wrapping = account.deriveSecret("domain-data");
  const stored = db.prepare("SELECT value FROM meta WHERE name = 'data-key'").get()?.value as Uint8Array | undefined;
  const root = stored === undefined ? randomBytes(KEY_BYTES) : unwrap(wrapping, stored, account.address);
  if (stored === undefined)
    db.prepare("INSERT INTO meta (name, value) VALUES ('data-key', ?)").run(sealBytes(wrapping, "data-key", root));

  // Node would otherwise import the raw key on each use, which takes longer than encrypting a record.
  const derive = (info: string): KeyObject => {
    const bytes = hkdfSync("sha256", root, new Uint8Array(0), `quorate/domain/${info}/v1`, KEY_BYTES);
    return createSecretKey(new Uint8Array(bytes));
  };
  const dataKey = derive("data");
  const tagKey = derive("tags");

  return {
    seal: (context, value, key: KeyObject | Uint8Array = dataKey) =>
      sealBytes(key, context, Buffer.from(encodeState(value))),
    open: <T>(context: string, sealed: Uint8Array, key: KeyObject | Uint8Array = dataKey): T => {
      let plaintext: Uint8Array;
      try {
        plaintext = openBytes(key, context, sealed);
      } catch (cause) {
        throw new FatalError(
          "STATE_CORRUPT",
          `The data stored as ${context} can't be decrypted. It's damaged or was moved. Restore a backup.`,
          { cause },
        );
      }
      return decodeState(Buffer.from(plaintext).toString("utf8")) as T;
    },
    tag: (kind, text) => createHmac("sha256", tagKey).update(`${kind}\0${text}`).digest(),
  };
}

function unwrap(wrapping: Uint8Array, stored: Uint8Array, address: string): Uint8Array {
  try {
    return openBytes(wrapping, "data-key", stored);
  } catch (cause) {
    throw new FatalError(
      "STATE_KEY_WRONG",
      `The data was not encrypted for ${address}. Use the key file it was created with.`,
      { cause },
    );
  }
}
