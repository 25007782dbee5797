// A relay's storage: its own folder, or PostgreSQL shared with other relay processes.
import { join } from "node:path";
import { Readable } from "node:stream";
import { type Link, openBlobs, readUsableLink, type SharedBlobs, type StorageLayout } from "@quorate/cluster/internal";
import { FatalError, type Logger } from "@quorate/core";
import { openDatabase, StateDatabase } from "@quorate/service/internal";
import { type BlockBytes, blockFiles, isIntact, listRecordedBlocks, sweep } from "./block-files.ts";
import { openWithReserve } from "./collector.ts";
import type { Database } from "./store/database.ts";
import { relayTables } from "./store/move.ts";
import { hasOwnData, makePlaceholder, readCopyVersion } from "./store/placeholder.ts";
import { openPostgresDatabase, type SharedDatabase } from "./store/postgres.ts";
import { createSqliteDatabase, upgradeFile } from "./store/sqlite.ts";

/** Database and blocks of a relay. */
export type Storage = Pick<SharedBlobs, "exclusively" | "close"> & {
  readonly db: Database;
  readonly bytes: BlockBytes;
  /** The file that reserves disk space, if the data is on this machine. */
  readonly reserve?: string;
  /** Present if other processes use the same data. */
  readonly shared?: Pick<SharedDatabase, "isConnected" | "getEpoch" | "onTopic">;
};

/** How often to check that block storage is reachable. */
const PROBE_MS = 10_000;
const FILE = "relay.sqlite";
const getBlocksDir = (dataDir: string): string => join(dataDir, "blocks");

/** Describes a relay's stored data, for migrating it to PostgreSQL and back. */
export function getRelayStorage(dataDir: string): StorageLayout {
  return {
    folder: dataDir,
    files: [FILE],
    blobs: { local: blockFiles(getBlocksDir(dataDir)), names: listRecordedBlocks },
    tables: relayTables,
  };
}

export async function openStorage(dataDir: string, logger: Logger): Promise<Storage> {
  const link = readUsableLink(dataDir);
  const path = join(dataDir, FILE);
  const reserve = join(dataDir, "reserve");
  const file =
    link === undefined
      ? openWithReserve(reserve, () => openDatabase(path))
      : openDatabase(path, { openCopy: (lock) => new StateDatabase(path, lock, false) });
  try {
    if (link !== undefined) return await openSharedStorage(file, link, logger);
    await upgradeFile(file);
    await sweep(file, getBlocksDir(dataDir));
    const bytes = blockFiles(getBlocksDir(dataDir));
    return {
      db: createSqliteDatabase(file),
      bytes,
      reserve,
      exclusively: createLocks(),
      close: async () => file.close(),
    };
  } catch (error) {
    file.close();
    throw error;
  }
}

async function openSharedStorage(file: StateDatabase, link: Link, logger: Logger): Promise<Storage> {
  if (hasOwnData(file))
    throw new FatalError(
      "STATE_NOT_A_COPY",
      `${file.path} has data of its own, but database.json says that the data is in PostgreSQL. ` +
        "Move the file away to use what PostgreSQL has.",
      { docsPath: "operate/cluster.md" },
    );
  const db = await openPostgresDatabase(link, { copyVersion: readCopyVersion(file), logger });
  let blobs: SharedBlobs;
  try {
    makePlaceholder(file);
    blobs = await openBlobs(link);
  } catch (error) {
    await db.close();
    throw error;
  }
  let hasBucket = true;
  let isClosed = false;
  const probe = async (): Promise<void> => {
    if (link.bucket === undefined) return;
    const problem = await blobs.get("trial").then(
      () => undefined,
      (error: Error) => error.message,
    );
    if (problem !== undefined && hasBucket && !isClosed) logger.error("blocks_unreachable", { reason: problem });
    hasBucket = problem === undefined;
  };
  await probe();
  const probing = setInterval(probe, PROBE_MS);
  // Uploads of one block wait here, rather than each on a connection.
  const inTurn = createLocks();
  return {
    db,
    bytes: {
      ...blobs,
      async stream(cid) {
        const bytes = await blobs.get(cid);
        return (await isIntact(cid, bytes)) ? Readable.from([bytes]) : undefined;
      },
    },
    shared: { isConnected: () => db.isConnected() && hasBucket, getEpoch: db.getEpoch, onTopic: db.onTopic },
    exclusively: (cid, task) =>
      inTurn(cid, () => {
        db.assertConnected();
        return blobs.exclusively(cid, task);
      }),
    async close() {
      isClosed = true;
      clearInterval(probing);
      await Promise.all([blobs.close(), db.close()]).finally(() => file.close());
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
