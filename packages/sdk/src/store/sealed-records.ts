// The one encryption of stored records: AES-256-GCM, under a key or a stretched passphrase.
import { FatalError, type Store, utf8 } from "@quorate/core/internal";
import { fromBase64, toBase64 } from "@quorate/wire/internal";
import { concatBytes, type Hex } from "viem";
import * as z from "zod";

/** The unencrypted part of an encrypted record. It's authenticated as associated data. */
export type PlainHeader = Readonly<Record<string, string | number | boolean | undefined>>;

/** 32 bytes, or a WebCrypto key for AES-GCM, which needn't be extractable. */
export type RecordKey = Uint8Array | Awaited<ReturnType<typeof crypto.subtle.importKey>>;

/** Derives a key from a passphrase, with scrypt at this cost and base64 salt. */
export type Passphrase = { readonly isEmpty: boolean; stretch(n: number, salt: string): Promise<Uint8Array> };

/** Options of {@link sealRecords}. With neither a key nor a passphrase, it only opens and updates plain records. */
export type SealOptions = {
  readonly passphrase?: Passphrase | undefined;
  /** Encrypts instead of the passphrase, and is called on demand. The passphrase still opens its own records. */
  readonly key?: ((open: PlainHeader) => Promise<RecordKey>) | undefined;
  /** Default: only with a passphrase. */
  readonly refusesPlain?: boolean | undefined;
  /** The kind of record, for error messages. A `setting` may have any ID, and the others have 32 bytes of hex. */
  readonly what: "job" | "query" | "subject" | "check" | "key" | "setting";
};

/** What a stored record shows without a secret. */
export type Peeked = { readonly kdf: "key" | "scrypt"; readonly open: PlainHeader } | { readonly text: string };

/** A string store that encrypts. A value is durable once `put` resolves. */
export type SealedRecords<Id extends string = Hex> = {
  /** The unencrypted part is only stored for records that are encrypted with `key`. */
  put(id: Id, text: string, open?: PlainHeader): Promise<void>;
  get(id: Id): Promise<string | undefined>;
  peek(id: Id): Promise<Peeked | undefined>;
  ids(): Promise<readonly Id[]>;
  delete(id: Id): Promise<void>;
};

/** The same cost as a wallet keystore's. If both use one passphrase, it mustn't be cheaper to guess here. */
const SCRYPT_N: number = 2 ** 17;
/** The cost of version 1 records, which don't state it. */
const SCRYPT_N_V1: number = 2 ** 15;
const TAG_BYTES = 16;
const ID = /^0x[0-9a-f]{64}$/;

const base64 = z.base64();
const box = { cipher: z.literal("aes-256-gcm"), nonce: base64, tag: base64, ciphertext: base64 };
const sealedSchema = z.union([
  z.strictObject({ version: z.literal(1), kdf: z.literal("scrypt"), salt: base64, ...box }),
  // Caps the cost, so that a tampered record can't hang its reader.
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
 * Encrypts the records of a store's section.
 *
 * @returns A store whose methods throw `KEY_STORE_DAMAGED`, `KEY_STORE_LOCKED` (a record needs a passphrase or key) or
 *   `KEY_STORE_PASSPHRASE_WRONG`. `put` also throws `PASSPHRASE_EMPTY`, `STORE_NEEDS_PASSPHRASE`.
 */
export function sealRecords<Id extends string = Hex>(
  texts: Omit<Store, "lock">,
  options: SealOptions,
): SealedRecords<Id> {
  const { passphrase, what, refusesPlain = passphrase !== undefined } = options;
  let lastSalt: string | undefined;

  const toKey = (id: Id): string => (what === "setting" ? id : checkId(id, what));
  const listIds = async (): Promise<Id[]> =>
    (await texts.keys("")).filter((key): key is Id => what === "setting" || ID.test(key));

  /** Stretching takes half a second, so all records in a section share one salt, across processes. */
  const getSalt = async (): Promise<string> => {
    for (const id of lastSalt === undefined ? await listIds() : []) {
      const file = parse((await texts.get(id)) ?? "{}");
      if (file?.kdf === "scrypt" && file.version === 2 && file.n === SCRYPT_N) lastSalt = file.salt;
      if (lastSalt !== undefined) break;
    }
    lastSalt ??= toBase64(crypto.getRandomValues(new Uint8Array(16)));
    return lastSalt;
  };

  const getKey = async (file: Sealed, id: Id): Promise<RecordKey> => {
    if (file.kdf === "key" && options.key !== undefined) return options.key(file.open);
    if (file.kdf === "scrypt" && passphrase !== undefined)
      return passphrase.stretch(file.version === 1 ? SCRYPT_N_V1 : file.n, file.salt);

    throw new FatalError(
      "KEY_STORE_LOCKED",
      `The record of ${what} ${id} is encrypted. Give the key store's ${nameSecret(file)}.`,
    );
  };

  const chooseKey = async (open: PlainHeader): Promise<[head: object, key: RecordKey] | undefined> => {
    if (options.key !== undefined) return [{ version: 2, kdf: "key", open }, await options.key(open)];
    if (passphrase === undefined) return undefined;
    if (passphrase.isEmpty)
      throw new FatalError("PASSPHRASE_EMPTY", "An empty passphrase protects nothing, so nothing was stored.");

    const salt = await getSalt();
    return [{ version: 2, kdf: "scrypt", n: SCRYPT_N, salt }, await passphrase.stretch(SCRYPT_N, salt)];
  };

  return {
    async put(id, text, open = {}) {
      const name = toKey(id);
      const chosen = await chooseKey(JSON.parse(JSON.stringify(open)) as PlainHeader);
      if (chosen !== undefined) return await texts.put(name, await seal(text, name, ...chosen));

      const stored = await texts.get(name);
      if (stored !== undefined && parse(stored) === undefined) return await texts.put(name, text);
      throw new FatalError(
        "STORE_NEEDS_PASSPHRASE",
        `The keys of a new ${what} are never stored in the clear, so nothing was sent. Give the store a passphrase.`,
      );
    },

    async get(id) {
      const name = toKey(id);
      const text = await texts.get(name);
      if (text === undefined) return undefined;

      const file = parse(text);
      if (file !== undefined) return unseal(file, name, what, await getKey(file, id));
      if (!refusesPlain) return text;

      throw new FatalError(
        "KEY_STORE_DAMAGED",
        `The record of ${what} ${id} is not encrypted, unlike the rest of this store: it is damaged, ` +
          "or somebody else wrote it. Restore it from a backup.",
      );
    },

    async peek(id) {
      const text = await texts.get(toKey(id));
      if (text === undefined) return undefined;

      const file = parse(text);
      return file === undefined ? { text } : { kdf: file.kdf, open: file.kdf === "key" ? file.open : {} };
    },
    ids: listIds,
    delete: async (id) => texts.delete(toKey(id)),
  };
}

/** The ID becomes part of a path, so it must be exactly 32 bytes of hex. */
function checkId(id: string, what: SealOptions["what"]): string {
  const name = id.toLowerCase();
  if (ID.test(name)) return name;
  throw what === "job"
    ? new FatalError("JOB_ID_INVALID", "A job ID is 0x and 64 hex digits.")
    : new FatalError("QUERY_ID_INVALID", "A query ID is 0x and 64 hex digits.");
}

function nameSecret({ kdf }: Sealed): string {
  return kdf === "key" ? "key" : "passphrase";
}

/** The associated data stops anyone from moving a record to another ID, or editing its unencrypted part. */
async function runCipher(
  direction: "encrypt" | "decrypt",
  key: RecordKey,
  { id, open, nonce }: { readonly id: string; readonly open?: PlainHeader | undefined; readonly nonce: Uint8Array },
  bytes: Uint8Array,
): Promise<Uint8Array> {
  const cryptoKey =
    key instanceof Uint8Array
      ? await crypto.subtle.importKey("raw", new Uint8Array(key), "AES-GCM", false, [direction])
      : key;
  const additionalData = new Uint8Array(utf8(id + (open === undefined ? "" : JSON.stringify(open))));
  const algorithm = { name: "AES-GCM", iv: new Uint8Array(nonce), additionalData };
  return new Uint8Array(await crypto.subtle[direction](algorithm, cryptoKey, new Uint8Array(bytes)));
}

async function seal(text: string, id: string, head: { readonly open?: PlainHeader }, key: RecordKey): Promise<string> {
  const nonce = crypto.getRandomValues(new Uint8Array(12));
  const sealed = await runCipher("encrypt", key, { id, open: head.open, nonce }, utf8(text));
  return JSON.stringify({
    ...head,
    cipher: "aes-256-gcm",
    nonce: toBase64(nonce),
    tag: toBase64(sealed.subarray(-TAG_BYTES)),
    ciphertext: toBase64(sealed.subarray(0, -TAG_BYTES)),
  });
}

/** Parses an encrypted record. Undefined for anything else. */
function parse(text: string): Sealed | undefined {
  try {
    return sealedSchema.safeParse(JSON.parse(text)).data;
  } catch {
    return undefined;
  }
}

async function unseal(file: Sealed, id: string, what: string, key: RecordKey): Promise<string> {
  try {
    const context = { id, open: file.kdf === "key" ? file.open : undefined, nonce: fromBase64(file.nonce) };
    const sealed = concatBytes([fromBase64(file.ciphertext), fromBase64(file.tag)]);
    return new TextDecoder().decode(await runCipher("decrypt", key, context, sealed));
  } catch (cause) {
    throw new FatalError(
      "KEY_STORE_PASSPHRASE_WRONG",
      `The record of ${what} ${id} can't be decrypted with this ${nameSecret(file)}, ` +
        `or it was changed. Check the ${file.kdf === "key" ? "account" : "passphrase"}, or restore a backup.`,
      { cause },
    );
  }
}
