// A relay's storage: its own folder, or PostgreSQL shared with other relay processes.
import { join } from "node:path";
import { Readable } from "node:stream";
import {
  type Link,
  openBlobs,
  readLink,
  type SharedBlobs,
  type SharedDatabase,
  type StorageLayout,
  shareDatabase,
} from "@quorate/cluster";
import type { Logger } from "@quorate/core";
import { openDatabase } from "@quorate/service";
import { type BlockBytes, blockFiles, isIntact, listRecordedBlocks, sweep } from "./block-files.ts";
import { openWithReserve } from "./collector.ts";
import { migrations } from "./schema.ts";

/** Database and blocks of a relay. */
export type Storage = SharedDatabase & Pick<SharedBlobs, "exclusively"> & { readonly bytes: BlockBytes };

/** How often to check that block storage is reachable. */
const PROBE_MS = 10_000;
const FILE = "relay.sqlite";
const getBlocksDir = (dataDir: string): string => join(dataDir, "blocks");
export const getReservePath = (dataDir: string): string => join(dataDir, "reserve");

/** Describes a relay's stored data, for migrating it to PostgreSQL and back. */
export function getRelayStorage(dataDir: string): StorageLayout {
  return {
    folder: dataDir,
    files: [FILE],
    blobs: { local: blockFiles(getBlocksDir(dataDir)), names: listRecordedBlocks },
  };
}

export function openStorage(dataDir: string, logger: Logger): Promise<Storage> {
  const link = readLink(dataDir);
  return link === undefined ? openLocalStorage(dataDir) : openSharedStorage(dataDir, link, logger);
}

async function openLocalStorage(dataDir: string): Promise<Storage> {
  const db = openWithReserve(getReservePath(dataDir), () => openDatabase(join(dataDir, FILE), { migrations }));
  await sweep(db, getBlocksDir(dataDir)).catch((error: unknown) => {
    db.close();
    throw error;
  });
  return {
    db,
    bytes: blockFiles(getBlocksDir(dataDir)),
    exclusively: createLocks(),
    refresh: async () => {},
    onUpdate: () => {},
    isConnected: () => true,
    close: async () => db.close(),
  };
}

async function openSharedStorage(dataDir: string, link: Link, logger: Logger): Promise<Storage> {
  const shared = await shareDatabase(dataDir, link, { file: FILE, migrations, logger });
  const blobs = await openBlobs(link).catch(async (error: unknown) => {
    await shared.close();
    throw error;
  });
  let hasBlobs = true;
  const probe = async (): Promise<void> => {
    const problem = await blobs.get("trial").then(
      () => undefined,
      (error: Error) => error.message,
    );
    if (problem !== undefined && hasBlobs) logger.error("blocks_unreachable", { reason: problem });
    hasBlobs = problem === undefined;
  };
  await probe();
  const probing = setInterval(probe, PROBE_MS);
  return {
    ...shared,
    isConnected: () => shared.isConnected() && hasBlobs,
    bytes: {
      ...blobs,
      async stream(cid) {
        const bytes = await blobs.get(cid);
        return (await isIntact(cid, bytes)) ? Readable.from([bytes]) : undefined;
      },
    },
    exclusively: (cid, task) => blobs.exclusively(cid, () => shared.refresh().then(task)),
    close() {
      clearInterval(probing);
      return blobs.close().finally(shared.close);
    },
  };
}

/** Serializes tasks per CID. */
function createLocks(): <T>(cid: string, task: () => Promise<T>) => Promise<T> {
  const tails = new Map<string, Promise<unknown>>();
  return async (cid, task) => {
    const before = tails.get(cid) ?? Promise.resolve();
    const run = before.then(task, task);
    tails.set(cid, run);
    try {
      return await run;
    } finally {
      if (tails.get(cid) === run) tails.delete(cid);
    }
  };
}
