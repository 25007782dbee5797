import { FatalError, readJson } from "@quorate/core";
import { decodeJobRecord } from "@quorate/sdk";
import { checkRunKey, parseRun, RUN_PREFIX } from "@quorate/sdk/jobs";
import { decodeQueryRecord, decodeSubjectState } from "@quorate/sdk/queries";
import { type Database, notify, openDatabase, unavailable } from "./db.ts";
import { decodePurse, readPurseRecords, writePurseRecord } from "./purse-keys.ts";
import { runStore } from "./stores.ts";

/** Stores whose loss costs something. */
export const backedUp = ["jobs", "runs", "queries", "subjects", "purses"] as const;

/** One of {@link backedUp}. */
export type BackedUp = (typeof backedUp)[number];

/** Records of this browser by store and key, as text of the SDK. */
export type Records = Readonly<Record<BackedUp, Readonly<Record<string, string>>>>;

const FORMAT = "quorate-backup";
const VERSION = 1;
/** As OWASP advises for PBKDF2 with SHA-256. */
const ITERATIONS = 600_000;
const MOST_ITERATIONS = 10_000_000;
/** Largest file that is opened: ten thousands of records. */
const MOST_BYTES = 256 * 1_048_576;
/** Shorter passphrases are guessed. */
export const MIN_PASSPHRASE_LENGTH = 10;

/** Reads a record, and tells under which key it lies. */
const getId: Readonly<Record<BackedUp, (text: string, key: string) => string | undefined>> = {
  runs: (text, key) => (key.startsWith(RUN_PREFIX) ? parseRun(text, checkRunKey(key))?.key : undefined),
  jobs: (text) => decodeJobRecord(text).jobId,
  queries: (text) => decodeQueryRecord(text).queryId,
  subjects: (text) => decodeSubjectState(text).stateId,
  purses: (text) => decodePurse(text)?.address,
};

/** Reads everything that a backup holds. */
export async function readRecords(): Promise<Records> {
  const database = await openDatabase();
  const read = async (store: Exclude<BackedUp, "runs" | "purses">): Promise<Record<string, string>> => {
    const transaction = database.transaction(store);
    const [keys, values] = await Promise.all([transaction.store.getAllKeys(), transaction.store.getAll()]);
    return Object.fromEntries(keys.map((key, index) => [key, values[index] ?? ""]));
  };
  const runs: Record<string, string> = {};
  for (const key of await runStore.keys(RUN_PREFIX)) runs[key] = (await runStore.get(key)) ?? "";
  return {
    jobs: await read("jobs"),
    runs,
    queries: await read("queries"),
    subjects: await read("subjects"),
    purses: await readPurseRecords(),
  };
}

/** Ids of entries that cannot be read, by store. */
export function damagedRecords(records: Records): Readonly<Record<BackedUp, readonly string[]>> {
  const damaged = (store: BackedUp): string[] =>
    Object.entries(records[store]).flatMap(([key, text]) => (isReadable(store, key, text) ? [] : [key]));
  return {
    jobs: damaged("jobs"),
    runs: damaged("runs"),
    queries: damaged("queries"),
    subjects: damaged("subjects"),
    purses: damaged("purses"),
  };
}

function isReadable(store: BackedUp, key: string, text: unknown): text is string {
  try {
    return typeof text === "string" && getId[store](text, key)?.toLowerCase() === key;
  } catch {
    return false;
  }
}

async function keyOf(passphrase: string, salt: Uint8Array<ArrayBuffer>, iterations: number): Promise<CryptoKey> {
  const bytes = new TextEncoder().encode(passphrase.normalize("NFKC"));
  const material = await crypto.subtle.importKey("raw", bytes, "PBKDF2", false, ["deriveKey"]);
  const derivation = { name: "PBKDF2", hash: "SHA-256", salt, iterations };
  return await crypto.subtle.deriveKey(derivation, material, { name: "AES-GCM", length: 256 }, false, [
    "encrypt",
    "decrypt",
  ]);
}

/**
 * Encrypts records into the text of a file: PBKDF2 with SHA-256, then AES-GCM with 256 bits; the header is authenticated.
 *
 * @param passphrase - At least {@link MIN_PASSPHRASE_LENGTH} characters.
 * @throws FatalError `PASSPHRASE_TOO_SHORT`.
 */
export async function exportBackup(records: Records, passphrase: string): Promise<string> {
  if (passphrase.length < MIN_PASSPHRASE_LENGTH) {
    throw new FatalError(
      "PASSPHRASE_TOO_SHORT",
      `A passphrase of ${passphrase.length} characters is easy to guess. Use ${MIN_PASSPHRASE_LENGTH} or more. Several words are best.`,
    );
  }
  const salt = crypto.getRandomValues(new Uint8Array(16));
  const iv = crypto.getRandomValues(new Uint8Array(12));
  const header = {
    format: FORMAT,
    version: VERSION,
    kdf: "PBKDF2-SHA-256",
    iterations: ITERATIONS,
    cipher: "AES-256-GCM",
  };
  const key = await keyOf(passphrase, salt, ITERATIONS);
  const plain = new TextEncoder().encode(JSON.stringify(records));
  const sealed = await crypto.subtle.encrypt({ name: "AES-GCM", iv, additionalData: aad(header) }, key, plain);
  return `${JSON.stringify({ ...header, salt: toBase64(salt), iv: toBase64(iv), data: toBase64(new Uint8Array(sealed)) })}\n`;
}

/**
 * Opens what {@link exportBackup} wrote.
 *
 * @param file - Up to 256 MB.
 * @throws FatalError `BACKUP_UNREADABLE` for other files and versions, `BACKUP_PASSPHRASE_WRONG`.
 */
export async function openBackup(file: Blob, passphrase: string): Promise<Records> {
  if (file.size > MOST_BYTES) throw unreadable("it's too large to be from this app");
  const { salt, iv, data, ...header } = readFile(await file.text());
  const key = await keyOf(passphrase, salt, header.iterations);
  let plain: ArrayBuffer;
  try {
    plain = await crypto.subtle.decrypt({ name: "AES-GCM", iv, additionalData: aad(header) }, key, data);
  } catch (cause) {
    throw new FatalError(
      "BACKUP_PASSPHRASE_WRONG",
      "Wrong passphrase, or the file was changed. Check capital letters and spaces, then try again.",
      { cause },
    );
  }
  return readContent(new Uint8Array(plain));
}

/** What a backup holds; each record is looked at when it is compared with what is here. */
function readContent(plain: Uint8Array): Records {
  let records: unknown;
  try {
    records = readJson(plain);
  } catch {
    // No cause: a parser's message repeats what it could not parse, and that is somebody's secret.
    throw unreadable("its contents are damaged");
  }
  const getStore = (store: BackedUp): Readonly<Record<string, string>> => {
    const found: unknown = (records as Partial<Records> | null)?.[store] ?? {};
    if (typeof found !== "object" || Array.isArray(found)) throw unreadable("its contents are damaged");
    return found as Readonly<Record<string, string>>;
  };
  return {
    jobs: getStore("jobs"),
    runs: getStore("runs"),
    queries: getStore("queries"),
    subjects: getStore("subjects"),
    purses: getStore("purses"),
  };
}

type Header = {
  readonly format: string;
  readonly version: number;
  readonly kdf: string;
  readonly iterations: number;
  readonly cipher: string;
};
type Sealed = Header & Readonly<Record<"salt" | "iv" | "data", Uint8Array<ArrayBuffer>>>;

function aad({ format, version, kdf, iterations, cipher }: Header): Uint8Array<ArrayBuffer> {
  return new TextEncoder().encode([format, version, kdf, iterations, cipher].join("/"));
}

function readFile(text: string): Sealed {
  let json: Record<string, unknown>;
  try {
    json = readJson(text) as Record<string, unknown>;
  } catch (cause) {
    throw unreadable("it isn't from this app", cause);
  }
  if (json === null || typeof json !== "object" || json.format !== FORMAT) throw unreadable("it isn't from this app");
  if (json.version !== VERSION || json.kdf !== "PBKDF2-SHA-256" || json.cipher !== "AES-256-GCM")
    throw unreadable(`its version ${JSON.stringify(json.version)?.slice(0, 20)} belongs to another version of the app`);
  const { iterations } = json;
  if (
    typeof iterations !== "number" ||
    !Number.isSafeInteger(iterations) ||
    iterations < 1 ||
    iterations > MOST_ITERATIONS
  )
    throw unreadable("its settings make no sense");
  try {
    return {
      format: FORMAT,
      version: VERSION,
      kdf: json.kdf,
      cipher: json.cipher,
      iterations,
      salt: fromBase64(json.salt),
      iv: fromBase64(json.iv),
      data: fromBase64(json.data),
    };
  } catch (cause) {
    throw unreadable("a part of it is missing", cause);
  }
}

function unreadable(why: string, cause?: unknown): FatalError {
  return new FatalError(
    "BACKUP_UNREADABLE",
    `The backup can't be read: ${why}. Choose the file that this app exported.`,
    {
      cause,
    },
  );
}

/** What a backup would change here. */
export type ImportPlan = {
  readonly add: readonly ImportEntry[];
  /** The same is here already, or a run that has come further. */
  readonly same: readonly ImportEntry[];
  /** Here is another state of the same record; nothing is replaced unless somebody chooses it. */
  readonly differs: readonly ImportEntry[];
  /** Cannot be read, and is left out. */
  readonly damaged: readonly ImportEntry[];
};

/** One record of a backup. */
export type ImportEntry = { readonly store: BackedUp; readonly key: string; readonly text: string };

/** Compares a backup with what is here. */
export function planImport(backup: Records, here: Records): ImportPlan {
  const plan = {
    add: [] as ImportEntry[],
    same: [] as ImportEntry[],
    differs: [] as ImportEntry[],
    damaged: [] as ImportEntry[],
  };
  for (const store of backedUp) {
    for (const [key, text] of Object.entries(backup[store])) {
      const entry = { store, key, text };
      const present = here[store][key];
      if (!isReadable(store, key, text)) plan.damaged.push(entry);
      else if (present === undefined) plan.add.push(entry);
      else if (present === text || (store === "runs" && countSteps(present, key) >= countSteps(text, key)))
        plan.same.push(entry);
      else plan.differs.push(entry);
    }
  }
  return plan;
}

/** How far a run has come. Going back would forget a second panel, and pay for it again. */
function countSteps(text: string, key: string): number {
  return parseRun(text, key)?.attempts.reduce((steps, { end }) => steps + (end === undefined ? 1 : 2), 0) ?? 0;
}

/**
 * Writes records of a backup, durable when the promise resolves: the keys all or none, then the runs, which need them.
 *
 * @throws FatalError `STORAGE_UNAVAILABLE`.
 */
export async function importRecords(entries: readonly ImportEntry[]): Promise<void> {
  const database: Database = await openDatabase();
  try {
    const transaction = database.transaction(["jobs", "queries", "subjects"], "readwrite", { durability: "strict" });
    await Promise.all(
      entries.map(
        ({ store, key, text }) =>
          store !== "runs" && store !== "purses" && transaction.objectStore(store).put(text, key),
      ),
    );
    await transaction.done;
  } catch (cause) {
    throw unavailable(cause);
  }
  for (const { store, key, text } of entries) {
    if (store === "runs") await runStore.put(key, text);
    else if (store === "purses") await writePurseRecord(key, text);
    else notify(store, key);
  }
}

function toBase64(bytes: Uint8Array): string {
  let text = "";
  for (const byte of bytes) text += String.fromCharCode(byte);
  return btoa(text);
}

function fromBase64(text: unknown): Uint8Array<ArrayBuffer> {
  if (typeof text !== "string") throw new TypeError("it is no text");
  return Uint8Array.from(atob(text), (character) => character.charCodeAt(0));
}
