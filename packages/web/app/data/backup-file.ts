// The encrypted file of a backup.
import { FatalError, readJson } from "@quorate/core/internal";
import { fromBase64, toBase64 } from "@quorate/wire/internal";
import { MIN_PASSPHRASE_LENGTH, type Records } from "./backup.ts";
import { readBackupV1 } from "./backup-v1.ts";
import { SECTIONS } from "./db.ts";

const FORMAT = "quorate-backup";
const VERSION = 2;
/** As OWASP advises for PBKDF2 with SHA-256. */
const ITERATIONS = 600_000;
const MAX_ITERATIONS = 10_000_000;
/** The maximum size of a backup file. Browsers can't hold a much longer text. */
const MAX_FILE_BYTES = 256 * 1_048_576;
/** What fits into that as base64, beside the header. */
const MAX_CONTENT_BYTES = (MAX_FILE_BYTES / 4) * 3 - 1_024;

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
 * @throws FatalError `PASSPHRASE_TOO_SHORT`, `BACKUP_TOO_LARGE`.
 */
export async function exportBackup(records: Records, passphrase: string): Promise<string> {
  if (passphrase.length < MIN_PASSPHRASE_LENGTH) {
    throw new FatalError(
      "PASSPHRASE_TOO_SHORT",
      `A passphrase of ${passphrase.length} characters is easy to guess. Use ${MIN_PASSPHRASE_LENGTH} or more. Several words are best.`,
    );
  }

  const plain = encodeContent(records);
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
  const sealed = await crypto.subtle.encrypt({ name: "AES-GCM", iv, additionalData: aad(header) }, key, plain);
  return `${JSON.stringify({ ...header, salt: toBase64(salt), iv: toBase64(iv), data: toBase64(new Uint8Array(sealed)) })}\n`;
}

function encodeContent(records: Records): Uint8Array<ArrayBuffer> {
  // Measured first, because far too long a text can't even be built.
  const texts = Object.values(records).flatMap((section) => Object.values(section));
  const mayFit = texts.reduce((sum, text) => sum + text.length, 0) <= MAX_CONTENT_BYTES;
  const plain = mayFit ? new TextEncoder().encode(JSON.stringify(records)) : undefined;
  if (plain !== undefined && plain.length <= MAX_CONTENT_BYTES) return plain;

  throw new FatalError(
    "BACKUP_TOO_LARGE",
    "This browser has too much data for one file. Save the results of a large run, choose “Forget these results” on its page, and try again.",
  );
}

/**
 * Opens what {@link exportBackup} wrote.
 *
 * @param file - Up to 256 MB.
 * @throws FatalError `BACKUP_UNREADABLE` for other files and versions, `BACKUP_PASSPHRASE_WRONG`.
 */
export async function openBackup(file: Blob, passphrase: string): Promise<Records> {
  if (file.size > MAX_FILE_BYTES) throw unreadable("it's too large to be from this app");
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
  return readContent(new Uint8Array(plain), header.version);
}

/** Parses a backup's content. Its records are validated later, when the restore is planned. */
function readContent(plain: Uint8Array, version: number): Records {
  let records: unknown;
  try {
    records = readJson(plain);
  } catch {
    // No cause: a parser's message repeats what it could not parse, and that is somebody's secret.
    throw unreadable("its contents are damaged");
  }
  const getStore = (store: string): Readonly<Record<string, string>> => {
    const found: unknown = Object(records)[store] ?? {};
    if (typeof found !== "object" || Array.isArray(found)) throw unreadable("its contents are damaged");
    return found as Readonly<Record<string, string>>;
  };

  if (version === 1) return readBackupV1(getStore);
  return Object.fromEntries(SECTIONS.map((section) => [section, getStore(section)])) as Records;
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
  const { version } = json;
  if ((version !== 1 && version !== VERSION) || json.kdf !== "PBKDF2-SHA-256" || json.cipher !== "AES-256-GCM")
    throw unreadable(`its version ${JSON.stringify(version)?.slice(0, 20)} belongs to another version of the app`);

  const { iterations } = json;
  if (
    typeof iterations !== "number" ||
    !Number.isSafeInteger(iterations) ||
    iterations < 1 ||
    iterations > MAX_ITERATIONS
  )
    throw unreadable("its settings make no sense");

  try {
    return {
      format: FORMAT,
      version,
      kdf: json.kdf,
      cipher: json.cipher,
      iterations,
      salt: readBytes(json.salt),
      iv: readBytes(json.iv),
      data: readBytes(json.data),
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

function readBytes(text: unknown): Uint8Array<ArrayBuffer> {
  if (typeof text !== "string") throw new TypeError("expected base64");
  return fromBase64(text) as Uint8Array<ArrayBuffer>;
}
