import { bytesToHex, type Hex, hexToBytes } from "viem";
import { FatalError } from "./errors.ts";

/** Length of every key, hash and salt. */
export const KEY_BYTES = 32;

const encoder = new TextEncoder();
const decoder = new TextDecoder("utf-8", { fatal: true, ignoreBOM: true });

/** Encodes text as UTF-8. Lone surrogates become U+FFFD. */
export function utf8(text: string): Uint8Array {
  return encoder.encode(text);
}

/**
 * Decodes UTF-8.
 *
 * @throws TypeError if the bytes aren't valid UTF-8.
 */
export function fromUtf8(bytes: Uint8Array): string {
  return decoder.decode(bytes);
}

/** Concatenates byte arrays. */
export function concatBytes(...parts: readonly Uint8Array[]): Uint8Array {
  const joined = new Uint8Array(parts.reduce((length, part) => length + part.length, 0));
  let offset = 0;
  for (const part of parts) {
    joined.set(part, offset);
    offset += part.length;
  }
  return joined;
}

/** Compares byte arrays. It isn't constant-time, so don't use it for secrets. */
export function equalBytes(a: Uint8Array, b: Uint8Array): boolean {
  if (a.length !== b.length) return false;

  // A callback per byte would take a second for the largest results.
  for (let index = 0; index < a.length; index++) if (a[index] !== b[index]) return false;
  return true;
}

/** Encodes an unsigned integer as `length` big-endian bytes. The value must fit. */
export function bigEndian(value: number | bigint, length: number): Uint8Array {
  const bytes = new Uint8Array(length);
  let rest = BigInt(value);
  for (let index = length - 1; index >= 0; index--) {
    bytes[index] = Number(rest & 0xffn);
    rest >>= 8n;
  }
  if (rest !== 0n) throw new RangeError(`${value} does not fit ${length} bytes`);
  return bytes;
}

/**
 * Checks that a key, hash or salt has 32 bytes.
 *
 * @param name Names the value in the error, which never shows the value itself.
 * @throws FatalError `INVALID_KEY`.
 */
export function key32(value: Uint8Array | Hex, name: string): Uint8Array {
  const isHexKey = typeof value === "string" && /^0x[0-9a-f]{64}$/i.test(value);
  if (isHexKey) return hexToBytes(value);
  if (typeof value !== "string" && value?.length === KEY_BYTES) return value;

  throw new FatalError("INVALID_KEY", `${name} is not ${KEY_BYTES} bytes. Check where it was read from.`);
}

/** Encodes bytes as lowercase hex with a `0x` prefix. */
export function hex(bytes: Uint8Array): Hex {
  return bytesToHex(bytes);
}
