import { mkdir, readdir, readFile, rm, stat, utimes } from "node:fs/promises";
import { join } from "node:path";
import { verifyBlockAsync } from "@quorate/core/internal";
import { writeFileAtomic } from "@quorate/core/internal/node";

/** Returns a public block that jobs share, such as part of an interpreter, and fetches it only once. */
export type SharedBlocks = (cid: string, fetch: () => Promise<Uint8Array>) => Promise<Uint8Array>;

/** Enough for a few interpreters with their libraries. */
const MAX_BYTES = 2 ** 30;

/**
 * Creates an LRU cache of public blocks in a folder, which is created if needed. A full or broken disk never fails a
 * job: uncached blocks are fetched again.
 */
export function createBlockCache(folder: string, maxBytes: number = MAX_BYTES): SharedBlocks {
  const keep = async (cid: string, bytes: Uint8Array): Promise<void> => {
    await mkdir(folder, { recursive: true, mode: 0o700 });
    await writeFileAtomic(join(folder, cid), bytes, { durable: false });
    await evict(folder, maxBytes);
  };
  return async (cid, fetch) => {
    const file = join(folder, cid);
    const kept = await readFile(file).catch(() => undefined);
    if (kept !== undefined && (await verifyBlockAsync(cid, kept))) {
      const now = new Date();
      await utimes(file, now, now).catch(() => {});
      return kept;
    }
    const bytes = await fetch();
    await keep(cid, bytes).catch(() => {});
    return bytes;
  };
}

async function evict(folder: string, maxBytes: number): Promise<void> {
  const files = await Promise.all(
    (await readdir(folder)).map(async (name) => {
      const path = join(folder, name);
      const { size, mtimeMs } = await stat(path);
      return { path, size, mtimeMs };
    }),
  );
  let bytes = files.reduce((sum, { size }) => sum + size, 0);
  for (const { path, size } of files.sort((a, b) => a.mtimeMs - b.mtimeMs)) {
    if (bytes <= maxBytes) return;
    await rm(path, { force: true });
    bytes -= size;
  }
}
