import { existsSync } from "node:fs";
import { mkdir, open, readdir, readFile, rm } from "node:fs/promises";
import { join } from "node:path";
import type { DatabaseSync } from "node:sqlite";
import type { Readable } from "node:stream";
import type { Blobs } from "@quorate/cluster/internal";
import { Mutex, verifyBlockAsync } from "@quorate/core/internal";
import { syncDirectory, writeFileAtomic } from "@quorate/core/internal/node";

/** Block contents by CID. */
export type BlockBytes = Blobs & {
  /** Opens a block for download. Returns undefined if it's lost or corrupt. */
  stream(cid: string): Promise<Readable | undefined>;
};

const ignoreMissing = (error: NodeJS.ErrnoException): undefined => {
  if (error.code !== "ENOENT") throw error;
};

/** Stores blocks as files. Writes are atomic and synced, so an acknowledged block survives a crash. */
export function blockFiles(dir: string): BlockBytes {
  const get = (cid: string) => readFile(getBlockPath(dir, cid)).catch(ignoreMissing);
  /** Only one block is in memory for verification, however many slow downloads are running. */
  const checks = new Mutex();
  return {
    get,
    async stream(cid) {
      if (!(await checks.run(async () => isIntact(cid, await get(cid))))) return undefined;
      return (await open(getBlockPath(dir, cid)).catch(ignoreMissing))?.createReadStream();
    },
    put: (cid, bytes) => writeDurably(join(dir, "tmp"), getBlockPath(dir, cid), bytes),
    remove: (cid) => rm(getBlockPath(dir, cid), { force: true }),
  };
}

/** Whether the bytes match their CID. */
export async function isIntact(cid: string, bytes: Uint8Array | undefined): Promise<boolean> {
  return bytes !== undefined && (await verifyBlockAsync(cid, bytes));
}

/** CIDs of all blocks whose upload has finished, in a file of any version. */
export function listRecordedBlocks(db: DatabaseSync): readonly string[] {
  if (db.prepare("SELECT 1 FROM sqlite_schema WHERE name = 'blocks'").get() === undefined) return [];
  return db
    .prepare("SELECT * FROM blocks")
    .all()
    .filter(({ expiry }) => expiry !== 0)
    .map(({ cid }) => cid as string);
}

/** Shards blocks over 1,024 folders by two characters near the end of the CID, as IPFS stores do. */
export function getBlockPath(dir: string, cid: string): string {
  return join(dir, cid.slice(-3, -1), cid);
}

async function writeDurably(temporary: string, file: string, bytes: Uint8Array): Promise<void> {
  await mkdir(temporary, { recursive: true });
  const made = await mkdir(join(file, ".."), { recursive: true });
  if (made !== undefined) await syncDirectory(join(file, "..", ".."));
  await writeFileAtomic(file, bytes, { temporaryDirectory: temporary });
}

/**
 * Cleans up after a crash: removes files without a record, which were never acknowledged, and records without a file.
 */
export async function sweep(db: DatabaseSync, dir: string): Promise<void> {
  await rm(join(dir, "tmp"), { recursive: true, force: true });
  await mkdir(join(dir, "tmp"), { recursive: true });

  // A busy relay has millions of blocks, so only one folder's names are in memory at a time.
  const selectUnrecorded = db.prepare(
    "SELECT value FROM json_each(?) WHERE substr(value, -3, 2) <> ? OR value NOT IN (SELECT cid FROM blocks)",
  );
  let files = 0;
  for (const folder of await readdir(dir, { withFileTypes: true })) {
    if (!folder.isDirectory() || !/^[a-z2-7]{2}$/.test(folder.name)) continue;
    const names = await readdir(join(dir, folder.name));
    const unrecorded = selectUnrecorded.all(JSON.stringify(names), folder.name);
    for (const { value } of unrecorded) await rm(join(dir, folder.name, value as string), { force: true });
    files += names.length - unrecorded.length;
  }
  if (files === db.prepare("SELECT count(*) AS records FROM blocks").get()?.records) return;

  const lost: string[] = [];
  for (const { cid } of db.prepare("SELECT cid FROM blocks").iterate())
    if (!existsSync(getBlockPath(dir, cid as string))) lost.push(cid as string);

  const remove = db.prepare("DELETE FROM blocks WHERE cid = ?");
  for (const cid of lost) remove.run(cid);
}
