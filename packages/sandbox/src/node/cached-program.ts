import { readvSync } from "node:fs";
import type { MeteredProgram } from "../internal/engine.ts";
import { bodyStart, type MeteredHeader, PREFIX_BYTES } from "../internal/frames.ts";

/** Length of a hash. */
export const HASH_BYTES = 32;
/** The program's offset in a cache file, after two hashes that the parent verifies. */
export const FRAME_START: number = 2 * HASH_BYTES;

/** The cache file's inherited descriptor. The child has no path to it. */
const CACHE_DESCRIPTOR = 3;

/** Maximum buffers per `readv` call. */
const MAX_BUFFERS = 1_024;

/** Reads a cached program. Its initial memory is read straight from the file into place. */
export function readCached(): Omit<MeteredProgram, "sha256"> {
  const take = (at: number, length: number): Uint8Array => {
    const bytes = new Uint8Array(length);
    fill([bytes], at);
    return bytes;
  };
  const headerStart = FRAME_START + PREFIX_BYTES;
  const headerEnd = FRAME_START + bodyStart(take(FRAME_START, PREFIX_BYTES));
  const header = JSON.parse(new TextDecoder().decode(take(headerStart, headerEnd - headerStart))) as MeteredHeader;
  return {
    code: take(headerEnd, header.code),
    fill: (memory) =>
      fill(
        header.memory.map(([at, length]) => memory.subarray(at, at + length)),
        headerEnd + header.code,
      ),
  };
}

/** Fills the buffers in order from a file offset. */
function fill(buffers: readonly Uint8Array[], start: number): void {
  let at = start;
  for (let first = 0; first < buffers.length; first += MAX_BUFFERS) {
    const some = buffers.slice(first, first + MAX_BUFFERS);
    const length = some.reduce((sum, buffer) => sum + buffer.length, 0);
    if (readvSync(CACHE_DESCRIPTOR, some, at) !== length) throw new Error("the cached program is truncated");
    at += length;
  }
}
