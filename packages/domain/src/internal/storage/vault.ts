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
import { decodeState, encodeState, type KeyAccount } from "@quorate/service/internal";

const NONCE_BYTES = 12;
const TAG_BYTES = 16;
const KEY_BYTES = 32;

type Owner = Pick<KeyAccount, "deriveSecret" | "address">;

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
  /** Like {@link Vault.tag}, but the same before and after a key replacement, for use outside the database. */
  portableTag(kind: string, text: string): Uint8Array;
  /** Converts a portable tag to what {@link Vault.tag} returns for the same text. */
  fromPortableTag(tag: Uint8Array): Uint8Array;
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
export function openVault(db: DatabaseSync, account: Owner): Vault {
  return createVault(readKeys(db, account) ?? writeKeys(db, account, randomBytes(KEY_BYTES)));
}

/**
 * Gives a database a new data key, wrapped for another account. In the same transaction, the caller must encrypt all
 * data again, and pass every stored tag through `retag`.
 */
export function rotateVault(
  db: DatabaseSync,
  from: Owner,
  to: Owner,
): { readonly vault: Vault; retag(tag: Uint8Array): Uint8Array } {
  const earlier = listTagKeys(readKeys(db, from) as Uint8Array).map((key) => key.export());
  const keys = writeKeys(db, to, Buffer.concat([randomBytes(KEY_BYTES), ...earlier]));
  const tagKey = deriveKey(keys, "tags");
  return { vault: createVault(keys), retag: (tag) => hashWith(tag, tagKey) };
}

/** The data key, followed by the tag keys of earlier ones. */
function readKeys(db: DatabaseSync, account: Owner): Uint8Array | undefined {
  const stored = db.prepare("SELECT value FROM meta WHERE name = 'data-key'").get()?.value as Uint8Array | undefined;
  return stored && unwrap(account.deriveSecret("domain-data"), stored, account.address);
}

function writeKeys(db: DatabaseSync, account: Owner, keys: Uint8Array): Uint8Array {
  const wrapped = sealBytes(account.deriveSecret("domain-data"), "data-key", keys);
  db.prepare("INSERT OR REPLACE INTO meta (name, value) VALUES ('data-key', ?)").run(wrapped);
  return keys;
}

/** Node would import a raw key on each use, which takes longer than encrypting a record. */
function deriveKey(keys: Uint8Array, info: string): KeyObject {
  const bytes = hkdfSync(
    "sha256",
    keys.subarray(0, KEY_BYTES),
    new Uint8Array(0),
    `quorate/domain/${info}/v1`,
    KEY_BYTES,
  );
  return createSecretKey(new Uint8Array(bytes));
}

/** Oldest first. A tag's text isn't always stored, so each new key hashes the previous key's tag. */
function listTagKeys(keys: Uint8Array): readonly KeyObject[] {
  const earlier: KeyObject[] = [];
  for (let at = KEY_BYTES; at < keys.length; at += KEY_BYTES)
    earlier.push(createSecretKey(keys.subarray(at, at + KEY_BYTES)));
  return [...earlier, deriveKey(keys, "tags")];
}

function hashWith(data: Uint8Array, key: KeyObject): Uint8Array {
  return createHmac("sha256", key).update(data).digest();
}

function createVault(keys: Uint8Array): Vault {
  const dataKey = deriveKey(keys, "data");
  const [firstKey, ...laterKeys] = listTagKeys(keys);
  const portableTag: Vault["portableTag"] = (kind, text) =>
    hashWith(Buffer.from(`${kind}\0${text}`), firstKey as KeyObject);
  const fromPortableTag: Vault["fromPortableTag"] = (tag) => laterKeys.reduce<Uint8Array>(hashWith, tag);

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
    tag: (kind, text) => fromPortableTag(portableTag(kind, text)),
    portableTag,
    fromPortableTag,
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
