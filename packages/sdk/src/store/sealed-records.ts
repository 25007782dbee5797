import { createCipheriv, createDecipheriv, randomBytes, scrypt } from "node:crypto";
import { FatalError, type Store } from "@quorate/core/internal";
import type { Hex } from "viem";
import * as z from "zod";

/** The unencrypted part of an encrypted file. It's authenticated as associated data. */
export type PlainHeader = Readonly<Record<string, string | number | boolean | undefined>>;

/** Options of {@link sealRecords}. */
export type SealOptions = {
  /**
   * Encrypts every record with AES-256-GCM and a scrypt key (N = 2^17, r = 8, p = 1). Without it, files are plain JSON.
   */
  readonly passphrase?: string | undefined;
  /**
   * Returns a 32-byte key to encrypt with instead, and is called on demand. Records that were encrypted with the
   * passphrase stay readable, as do plain files in a store that never had one.
   */
  readonly key?: ((open: PlainHeader) => Promise<Uint8Array>) | undefined;
  /** Default: only with a passphrase. */
  readonly refusesPlain?: boolean | undefined;
  /** The kind of record, for error messages. */
  readonly what: "job" | "query" | "subject" | "check" | "key";
};

/** A string store that encrypts. A value is durable once `put` resolves. */
export type SealedRecords = {
  /** The unencrypted part is only stored for records that are encrypted with `key`. */
  put(id: Hex, text: string, open?: PlainHeader): Promise<void>;
  get(id: Hex): Promise<string | undefined>;
  /** Reads what needs no secret: the unencrypted part, or all of a plain file. Undefined if there's nothing. */
  peek(id: Hex): Promise<{ readonly open: PlainHeader } | { readonly text: string } | undefined>;
  ids(): Promise<readonly Hex[]>;
  /** Whether any record is encrypted with `key`. */
  needsKey(): Promise<boolean>;
  delete(id: Hex): Promise<void>;
};

/** The same cost as a wallet keystore's. If both use one passphrase, it mustn't be cheaper to guess here. */
const SCRYPT_N: number = 2 ** 17;
/** The cost of version 1 files, which don't record it. */
const SCRYPT_N_V1: number = 2 ** 15;
const ID = /^0x[0-9a-f]{64}$/;

const base64 = z.base64();
const box = { cipher: z.literal("aes-256-gcm"), nonce: base64, tag: base64, ciphertext: base64 };
const sealedSchema = z.union([
  z.strictObject({ version: z.literal(1), kdf: z.literal("scrypt"), salt: base64, ...box }),
  // Caps the cost, so that a tampered file can't hang its reader.
  z.strictObject({
    version: z.literal(2),
    kdf: z.literal("scrypt"),
    n: z
      .int()
      .min(SCRYPT_N)
      .max(2 ** 20),
    salt: base64,
    ...box,
  }),
  z.strictObject({
    version: z.literal(2),
    kdf: z.literal("key"),
    open: z.record(z.string(), z.union([z.string(), z.number(), z.boolean()])),
    ...box,
  }),
]);
type Sealed = z.infer<typeof sealedSchema>;

/**
 * Encrypts the records of a folder or a shared store.
 *
 * @returns A store whose methods throw `KEY_STORE_DAMAGED`, `KEY_STORE_LOCKED` (a record needs a passphrase or key) or
 *   `KEY_STORE_PASSPHRASE_WRONG`. `put` also throws `PASSPHRASE_EMPTY`.
 */
export function sealRecords(texts: Omit<Store, "lock">, options: SealOptions): SealedRecords {
  const { passphrase, what, refusesPlain = passphrase !== undefined } = options;
  const keys = new Map<string, Promise<Buffer>>();
  let lastSalt: string | undefined;

  const toKey = (id: Hex): string => {
    const name = id.toLowerCase();
    // The ID becomes part of a path, so it must be exactly 32 bytes of hex.
    if (!ID.test(name)) {
      throw what === "job"
        ? new FatalError("JOB_ID_INVALID", "A job ID is 0x and 64 hex digits.")
        : new FatalError("QUERY_ID_INVALID", "A query ID is 0x and 64 hex digits.");
    }
    return name;
  };

  const readText = (id: Hex): Promise<string | undefined> => texts.get(toKey(id));
  const listIds = async (): Promise<Hex[]> => (await texts.keys("")).filter((key): key is Hex => ID.test(key));

  const stretch = (secret: string, n: number, salt: string): Promise<Buffer> => {
    const name = `${n}/${salt}`;
    let key = keys.get(name);
    if (key === undefined) {
      key = deriveKey(secret, n, Buffer.from(salt, "base64"));
      keys.set(name, key);
    }
    if (n === SCRYPT_N) lastSalt = salt;
    return key;
  };

  /** Deriving a key takes half a second, so all files in a folder share one salt, across processes. */
  const getFolderSalt = async (): Promise<string> => {
    for (const id of lastSalt === undefined ? await listIds() : []) {
      const file = parse((await readText(id)) ?? "{}");
      if (file?.kdf === "scrypt" && file.version === 2 && file.n === SCRYPT_N) return file.salt;
    }
    return lastSalt ?? randomBytes(16).toString("base64");
  };

  const getKey = async (file: Sealed, id: Hex): Promise<Uint8Array> => {
    if (file.kdf === "key") {
      if (options.key !== undefined) return options.key(file.open);
    } else if (passphrase !== undefined) {
      return stretch(passphrase, file.version === 1 ? SCRYPT_N_V1 : file.n, file.salt);
    }
    throw new FatalError(
      "KEY_STORE_LOCKED",
      `The record of ${what} ${id} is encrypted. Give the key store's ${file.kdf === "key" ? "key" : "passphrase"}.`,
    );
  };

  const lock = async (open: PlainHeader): Promise<[head: object, key: Uint8Array] | undefined> => {
    if (options.key !== undefined) return [{ version: 2, kdf: "key", open }, await options.key(open)];
    if (passphrase === undefined) return undefined;

    if (passphrase === "") {
      throw new FatalError(
        "PASSPHRASE_EMPTY",
        "An empty passphrase protects nothing, so nothing was stored. Give another one, or none to keep plain files.",
      );
    }

    const salt = await getFolderSalt();
    return [{ version: 2, kdf: "scrypt", n: SCRYPT_N, salt }, await stretch(passphrase, SCRYPT_N, salt)];
  };

  return {
    async put(id, text, open = {}) {
      const name = toKey(id);
      const locked = await lock(JSON.parse(JSON.stringify(open)) as PlainHeader);
      await texts.put(name, locked === undefined ? text : sealText(text, id, ...locked));
    },

    async get(id) {
      const text = await readText(id);
      if (text === undefined) return undefined;

      const file = parse(text);
      if (file !== undefined) return unseal(file, id, what, await getKey(file, id));
      if (!refusesPlain) return text;

      throw new FatalError(
        "KEY_STORE_DAMAGED",
        `The record of ${what} ${id} is not encrypted, unlike the rest of this store: it is damaged, ` +
          "or somebody else wrote it. Restore it from a backup.",
      );
    },

    async peek(id) {
      const text = await readText(id);
      if (text === undefined) return undefined;
      const file = parse(text);
      if (file === undefined) return { text };
      return { open: file.kdf === "key" ? file.open : {} };
    },
    ids: listIds,

    async needsKey() {
      for (const id of await listIds()) {
        const file = parse((await readText(id)) ?? "{}");
        if (file?.kdf === "key") return true;
      }
      return false;
    },

    delete: async (id) => texts.delete(toKey(id)),
  };
}

function deriveKey(passphrase: string, N: number, salt: Buffer): Promise<Buffer> {
  // scrypt needs 128 * N * r bytes.
  const cost = { N, r: 8, p: 1, maxmem: 2 * 128 * N * 8 };
  return new Promise((resolve, reject) => {
    scrypt(passphrase.normalize("NFKC"), salt, 32, cost, (error, key) => (error ? reject(error) : resolve(key)));
  });
}

/** The associated data, which stops anyone from moving a file to another ID or editing its unencrypted part. */
function buildAad(id: Hex, head: { readonly open?: PlainHeader }): Buffer {
  return Buffer.from(id.toLowerCase() + (head.open === undefined ? "" : JSON.stringify(head.open)));
}

function sealText(text: string, id: Hex, head: object, key: Uint8Array): string {
  const nonce = randomBytes(12);
  const cipher = createCipheriv("aes-256-gcm", key, nonce).setAAD(buildAad(id, head));
  const ciphertext = Buffer.concat([cipher.update(text, "utf8"), cipher.final()]);
  return JSON.stringify({
    ...head,
    cipher: "aes-256-gcm",
    nonce: nonce.toString("base64"),
    tag: cipher.getAuthTag().toString("base64"),
    ciphertext: ciphertext.toString("base64"),
  });
}

/** Parses an encrypted file. Undefined for anything else. */
function parse(text: string): Sealed | undefined {
  try {
    return sealedSchema.safeParse(JSON.parse(text)).data;
  } catch {
    return undefined;
  }
}

function unseal(file: Sealed, id: Hex, what: string, key: Uint8Array): string {
  try {
    const decipher = createDecipheriv("aes-256-gcm", key, Buffer.from(file.nonce, "base64"), { authTagLength: 16 })
      .setAAD(buildAad(id, file.kdf === "key" ? file : {}))
      .setAuthTag(Buffer.from(file.tag, "base64"));
    return Buffer.concat([decipher.update(Buffer.from(file.ciphertext, "base64")), decipher.final()]).toString("utf8");
  } catch (cause) {
    throw new FatalError(
      "KEY_STORE_PASSPHRASE_WRONG",
      `The record of ${what} ${id} can't be decrypted with this ${file.kdf === "key" ? "key" : "passphrase"}, ` +
        `or it was changed. Check the ${file.kdf === "key" ? "account" : "passphrase"}, or restore a backup.`,
      { cause },
    );
  }
}
