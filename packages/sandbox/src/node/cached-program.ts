import type { MeteredProgram } from "../internal/engine.ts";
import { bodyStart, type MeteredHeader, PREFIX_BYTES } from "../internal/frames.ts";

/** Length of the CRC-32 that a cache file starts with. */
export const CHECKSUM_BYTES = 4;
/** The program's offset in a cache file, after the checksum and a SHA-256, which the parent verifies. */
export const FRAME_START: number = CHECKSUM_BYTES + 32;

/** The cache file's inherited descriptor. The child has no path to it. */
const CACHE_DESCRIPTOR = 3;

/** Maximum buffers per `readv` call. */
const MAX_BUFFERS = 1_024;

/** Reads a cached program. Its initial memory is read straight from the file into place. */
export function readCached(descriptor: number = CACHE_DESCRIPTOR): Omit<MeteredProgram, "sha256"> {
  const take = (at: number, length: number): Uint8Array => {
    const bytes = new Uint8Array(length);
    fill(descriptor, [bytes], at);
    return bytes;
  };
  const headerStart = FRAME_START + PREFIX_BYTES;
  const headerEnd = FRAME_START + bodyStart(take(FRAME_START, PREFIX_BYTES));
  const header = JSON.parse(new TextDecoder().decode(take(headerStart, headerEnd - headerStart))) as MeteredHeader;
  return {
    code: take(headerEnd, header.code),
    fill: (memory) =>
      fill(
        descriptor,
        header.memory.map(([at, length]) => memory.subarray(at, at + length)),
        headerEnd + header.code,
      ),
  };
}

/** Fills the buffers in order from a file offset. */
function fill(descriptor: number, buffers: readonly Uint8Array[], start: number): void {
  let at = start;
  for (let first = 0; first < buffers.length; first += MAX_BUFFERS) {
    const some = buffers.slice(first, first + MAX_BUFFERS);
    const length = some.reduce((sum, buffer) => sum + buffer.length, 0);
    // Importing it would slow down each start of the child.
    const read = process.getBuiltinModule("node:fs").readvSync(descriptor, some, at);
    if (read !== length) throw new Error("the cached program is truncated");
    at += length;
  }
}
