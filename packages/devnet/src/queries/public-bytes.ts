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
 * Searches for canaries: numbers as 32-byte words at any offset, in decimal and in hex, and text as UTF-8, hex and
 * base64. Returns one leak per canary, location and encoding.
 */
export async function findLeaks(all: readonly PublicBytes[], canaries: readonly Canary[]): Promise<readonly Leak[]> {
  const leaks: Leak[] = [];
  const forms = canaries.flatMap(({ name, value }) => listEncodings(value).map((form) => ({ canary: name, ...form })));
  // The relays hold the same files, which are searched once.
  const matchesByHash = new Map<string, typeof forms>();

  for (const { where, bytes } of all) {
    const buffer = Buffer.from(bytes.buffer, bytes.byteOffset, bytes.length);
    const key = createHash("sha256").update(buffer).digest("hex");
    const matches = matchesByHash.get(key) ?? forms.filter(({ needle, isDigits }) => occurs(buffer, needle, isDigits));
    matchesByHash.set(key, matches);
    for (const { canary, form } of matches) leaks.push({ canary, form, where });

    // The job scenarios run in this thread too.
    await setImmediate();
  }
  return leaks;
}

type Form = { readonly form: string; readonly needle: Buffer; readonly isDigits: boolean };

/** Shorter texts occur by chance, so they aren't searched for. */
const MIN_CHARACTERS = 5;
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
  const word = { form: "word", needle: Buffer.from(digits, "hex"), isDigits: false };
  const hexWord = { form: "hex word", needle: Buffer.from(digits), isDigits: false };
  const decimal = { form: "decimal", needle: Buffer.from(value.toString()), isDigits: true };
  return decimal.needle.length >= MIN_CHARACTERS ? [word, hexWord, decimal] : [word, hexWord];
}

function occurs(buffer: Buffer, needle: Buffer, isDigits: boolean): boolean {
  // Words start with zeros, and files are full of them. Searching for the rest is many times faster.
  const padding = Math.max(
    0,
    needle.findIndex((byte) => byte !== needle[0]),
  );
  const rest = needle.subarray(padding);
  for (let at = buffer.indexOf(rest, padding); at >= 0; at = buffer.indexOf(rest, at + 1)) {
    const [from, to] = [at - padding, at + rest.length];
    if (needle.compare(buffer, from, to) === 0 && !(isDigits && isPartOfNumber(buffer, from, to))) return true;
  }
  return false;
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
