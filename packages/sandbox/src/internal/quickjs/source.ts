/**
 * Reads a file as source text.
 *
 * @param bytes Content of the file.
 * @returns The text's bytes without a byte order mark; undefined if it is empty, no UTF-8, or holds NUL and could not
 *   cross into the interpreter.
 */
export function readSource(bytes: Uint8Array): Uint8Array | undefined {
  if (bytes.length === 0 || bytes.includes(0) || !isUtf8(bytes)) return undefined;
  return bytes[0] === 0xef && bytes[1] === 0xbb && bytes[2] === 0xbf ? bytes.subarray(3) : bytes;
}

/** Tells whether bytes are UTF-8. */
export function isUtf8(bytes: Uint8Array): boolean {
  try {
    new TextDecoder("utf-8", { fatal: true }).decode(bytes);
    return true;
  } catch (error) {
    // Anything else, such as the end of the stack, is the host's.
    if (!(error instanceof TypeError)) throw error;
    return false;
  }
}
