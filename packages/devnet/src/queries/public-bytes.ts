import { createHash } from "node:crypto";
import { readdirSync, readFileSync } from "node:fs";
import { join } from "node:path";
import { setImmediate } from "node:timers/promises";
import { bytesToHex, concatHex, hexToBytes, type PublicClient } from "viem";

/** Publicly visible bytes, and their location. */
export type PublicBytes = { readonly where: string; readonly bytes: Uint8Array };

/** A secret that must not appear in public. */
export type Canary = {
  /** What it is, for example `income of the first applicant`. */
  readonly name: string;
  /** Numbers are searched for as words and decimals, and text as is. */
  readonly value: bigint | string;
};

/** A canary that was found. */
export type Leak = { readonly canary: string; readonly form: string; readonly where: string };

/** All calldata and logs on a chain, from a given block. */
export async function readChainBytes(client: PublicClient, fromBlock: number): Promise<readonly PublicBytes[]> {
  const last = await client.getBlockNumber({ cacheTime: 0 });
  const found: PublicBytes[] = [];
  for (let blockNumber = BigInt(fromBlock); blockNumber <= last; blockNumber++) {
    const { transactions } = await client.getBlock({ blockNumber, includeTransactions: true });
    for (const { hash, input } of transactions) {
      found.push({ where: `input of transaction ${hash}`, bytes: hexToBytes(input) });
      const { logs } = await client.getTransactionReceipt({ hash });
      for (const { topics, data } of logs) {
        found.push({ where: `log of transaction ${hash}`, bytes: hexToBytes(concatHex([...topics, data])) });
      }
    }
  }
  return found;
}

/** The contents of every file in a folder, such as a relay's data folder. */
export function readFolderBytes(folder: string): readonly PublicBytes[] {
  return readdirSync(folder, { recursive: true, withFileTypes: true })
    .filter((entry) => entry.isFile())
    .flatMap((entry) => {
      const path = join(entry.parentPath, entry.name);
      try {
        return { where: path, bytes: new Uint8Array(readFileSync(path)) };
      } catch (error) {
        // A running relay renames an upload once it's complete.
        if ((error as NodeJS.ErrnoException).code === "ENOENT") return [];
        throw error;
      }
    });
}

/** Splits {@link readChainBytes} into 32-byte words: topics, calldata after the selector, and log data. */
export function splitIntoWords(all: readonly PublicBytes[]): ReadonlySet<bigint> {
  const words = new Set<bigint>();
  for (const { where, bytes } of all) {
    for (let at = where.startsWith("input") ? 4 : 0; at + 32 <= bytes.length; at += 32) {
      words.add(BigInt(bytesToHex(bytes.subarray(at, at + 32))));
    }
  }
  return words;
}

/**
 * Searches for canaries: numbers as 32-byte words, in decimal and in hex, and text as UTF-8, hex and base64. Returns
 * one leak per canary, location and encoding.
 */
export async function findLeaks(all: readonly PublicBytes[], canaries: readonly Canary[]): Promise<readonly Leak[]> {
  const leaks: Leak[] = [];
  const forms = canaries.flatMap(({ name, value }) => listEncodings(value).map((form) => ({ canary: name, ...form })));
  // The relays hold the same files, which are searched once.
  const matchesByHash = new Map<string, Readonly<typeof forms>>();

  for (const { where, bytes } of all) {
    const buffer = Buffer.from(bytes.buffer, bytes.byteOffset, bytes.length);
    const key = createHash("sha256").update(buffer).digest("hex");
    const matches = matchesByHash.get(key) ?? findForms(buffer, forms);
    matchesByHash.set(key, matches);
    for (const { canary, form } of matches) leaks.push({ canary, form, where });

    // The job scenarios run in this thread too.
    await setImmediate();
  }
  return leaks;
}

type Form = {
  readonly form: string;
  readonly needle: Buffer;
  readonly isDigits: boolean;
  /** Its offset is a multiple of this. Default: 1. */
  readonly alignment?: number;
};

/** Shorter texts occur by chance, so they aren't searched for. */
const MIN_CHARACTERS = 5;
const ANCHOR_BYTES = 4;
/**
 * Below this, a word is mostly zeros, and one field's padding and the next one's random start can spell it by chance.
 * So it only counts where the ABI can put a word: after whole words and selectors.
 */
const MIN_UNALIGNED_WORD = 2n ** 64n;
const SELECTOR_BYTES = 4;
/** The length of the shortest number that is written in hex: 16 bytes. */
const HEX_KEY_DIGITS = 32;

function listEncodings(value: bigint | string): readonly Form[] {
  if (typeof value === "string") {
    const utf8 = Buffer.from(value, "utf8");
    return [
      { form: "text", needle: utf8, isDigits: false },
      { form: "hex", needle: Buffer.from(utf8.toString("hex")), isDigits: false },
      // The last base64 group depends on what follows.
      { form: "base64", needle: Buffer.from(utf8.toString("base64").slice(0, -4)), isDigits: false },
    ].filter(({ needle }) => needle.length >= MIN_CHARACTERS);
  }
  const digits = value.toString(16).padStart(64, "0");
  const alignment = value < MIN_UNALIGNED_WORD ? SELECTOR_BYTES : 1;
  const word = { form: "word", needle: Buffer.from(digits, "hex"), isDigits: false, alignment };
  const hexWord = { form: "hex word", needle: Buffer.from(digits), isDigits: false };
  const decimal = { form: "decimal", needle: Buffer.from(value.toString()), isDigits: true };
  return decimal.needle.length >= MIN_CHARACTERS ? [word, hexWord, decimal] : [word, hexWord];
}

/** Finds the forms that occur in a buffer in one pass, by looking up each four bytes among the forms' anchors. */
function findForms<F extends Form>(buffer: Buffer, forms: readonly F[]): readonly F[] {
  const byAnchor = Map.groupBy(forms, ({ needle }) => needle.readInt32BE(getAnchorOffset(needle)));
  // A Bloom filter, because a map lookup for every byte takes seconds.
  const filter = new Uint8Array(2 ** 16);
  for (const anchor of byAnchor.keys()) filter[hashAnchor(anchor)] = 1;

  const found = new Set<F>();
  let window = 0;
  for (let end = 1; end <= buffer.length; end++) {
    window = (window << 8) | (buffer[end - 1] ?? 0);
    if (filter[hashAnchor(window)] === 0) continue;

    for (const form of byAnchor.get(window) ?? []) {
      if (occursAt(buffer, form, end - ANCHOR_BYTES - getAnchorOffset(form.needle))) found.add(form);
    }
  }
  return forms.filter((form) => found.has(form));
}

/** Skips a word's leading zeros, because files are full of them. */
function getAnchorOffset(needle: Buffer): number {
  const padding = needle.findIndex((byte) => byte !== needle[0]);
  return Math.min(Math.max(0, padding), needle.length - ANCHOR_BYTES);
}

/** Fibonacci hashing, to 16 bits. */
function hashAnchor(anchor: number): number {
  return Math.imul(anchor, 0x9e3779b1) >>> 16;
}

function occursAt(buffer: Buffer, { needle, isDigits, alignment = 1 }: Form, from: number): boolean {
  if (from < 0 || from % alignment !== 0) return false;

  const to = from + needle.length;
  return needle.equals(buffer.subarray(from, to)) && !(isDigits && isPartOfNumber(buffer, from, to));
}

/** Five digits inside a hex key, a signature or a longer decimal can match an income by chance. */
function isPartOfNumber(buffer: Buffer, from: number, to: number): boolean {
  if (isDigit(buffer[from - 1]) || isDigit(buffer[to])) return true;
  let [start, end] = [from, to];
  while (isHexDigit(buffer[start - 1]) && end - start < HEX_KEY_DIGITS) start -= 1;
  while (isHexDigit(buffer[end]) && end - start < HEX_KEY_DIGITS) end += 1;
  return end - start >= HEX_KEY_DIGITS;
}

function isDigit(byte: number | undefined): boolean {
  return byte !== undefined && byte >= 0x30 && byte <= 0x39;
}

function isHexDigit(byte: number | undefined): boolean {
  return isDigit(byte) || (byte !== undefined && (byte | 0x20) >= 0x61 && (byte | 0x20) <= 0x66);
}
