import { FatalError } from "../errors.ts";

/** Size of the length prefix. */
export const LENGTH_BYTES = 8;

/** Minimum padded size of a sealed message. */
export const MIN_MESSAGE_BYTES = 1_024;

/**
 * Rounds a size up to a multiple of an eighth of the power of two below it. An observer learns the size only to within
 * 12.5%, and nothing below `minSize`.
 *
 * @param size In bytes, including the length prefix.
 * @param minSize A power of two, at least 8.
 */
export function sizeClass(size: number, minSize: number): number {
  if (size <= minSize) return minSize;
  // 2^exponent < size <= 2^(exponent + 1)
  const exponent = 31 - Math.clz32(size - 1);
  const step = 2 ** (exponent - 3);
  return Math.ceil(size / step) * step;
}

/**
 * Hides a content's length: an 8-byte length prefix, the content, then zeros up to the size class.
 *
 * @param content Fewer than 2^31 bytes.
 * @param minSize A power of two.
 */
export function pad(content: Uint8Array, minSize: number): Uint8Array {
  const size = LENGTH_BYTES + content.length;
  const padded = new Uint8Array(sizeClass(size, minSize));
  new DataView(padded.buffer).setBigUint64(0, BigInt(content.length));
  padded.set(content, LENGTH_BYTES);
  return padded;
}

/**
 * Reverses {@link pad}. It accepts only the canonical padding, so that nobody can hide a watermark in it.
 *
 * @throws FatalError `PADDING_MALFORMED`.
 */
export function unpad(padded: Uint8Array, minSize: number): Uint8Array {
  if (padded.length >= LENGTH_BYTES) {
    const view = new DataView(padded.buffer, padded.byteOffset, padded.byteLength);
    const end = view.getBigUint64(0) + BigInt(LENGTH_BYTES);
    if (
      end <= BigInt(padded.length) &&
      sizeClass(Number(end), minSize) === padded.length &&
      padded.subarray(Number(end)).every((byte) => byte === 0)
    ) {
      return padded.slice(LENGTH_BYTES, Number(end));
    }
  }
  throw new FatalError("PADDING_MALFORMED", "The content's padding is malformed. Whoever created it made a mistake.");
}
