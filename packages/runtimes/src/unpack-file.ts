import type { RuntimeFile } from "./runtime.ts";

/**
 * Reads a compressed file in Node, and caches the result, since that's faster than decompressing again.
 *
 * @param keep The cache directory, created if needed. If it can't be written, each call decompresses.
 */
export async function unpackFile(url: URL, { bytes, sha256 }: RuntimeFile, keep?: string): Promise<Uint8Array> {
  const { mkdir, readFile, rename, rm, writeFile } = process.getBuiltinModule("node:fs/promises");
  const { createHash } = process.getBuiltinModule("node:crypto");
  const { brotliDecompress } = process.getBuiltinModule("node:zlib");
  const { promisify } = process.getBuiltinModule("node:util");
  const path = keep === undefined ? undefined : `${keep}/${sha256}`;
  const kept = path === undefined ? undefined : await readFile(path).catch(() => undefined);
  if (kept !== undefined && createHash("sha256").update(kept).digest("hex") === sha256) return kept;
  // Use one chunk instead of thousands.
  const unpacked = await promisify(brotliDecompress)(await readFile(url), { chunkSize: bytes });
  if (keep !== undefined && path !== undefined) {
    const draft = `${path}.${process.pid}.tmp`;
    try {
      await mkdir(keep, { recursive: true, mode: 0o700 });
      await writeFile(draft, unpacked, { mode: 0o600 });
      await rename(draft, path);
    } catch {
      await rm(draft, { force: true }).catch(() => {});
    }
  }
  return new Uint8Array(unpacked.buffer, unpacked.byteOffset, unpacked.length);
}
