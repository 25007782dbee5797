import { existsSync, rmSync, statfsSync } from "node:fs";
import { open, rm, statfs } from "node:fs/promises";
import { dirname } from "node:path";
import { isDiskFull, type Logger } from "@quorate/core";

/** Expired things that are removed of each sort before others have a turn. */
const BATCH_SIZE = 1_000;

/**
 * Kept free on the disk, unless it is small: what has ended cannot be removed without writing to the database first.
 */
const RESERVE_BYTES = 8 * 1024 ** 2;
/** Most of a small disk that is kept free. */
const RESERVE_SHARE = 1 / 16;

/** With less nothing can be taken any more. */
const MIN_FREE_BYTES = 64 * 1024;

/** What was removed. */
export type Collected = { readonly messages: number; readonly blocks: number; readonly profiles: number };

/** Removes what has expired, and knows whether the disk has room. */
export type Collector = {
  /** Removes all that has expired, in steps. On a full disk it begins by giving up the reserve. */
  collect(): Promise<Collected>;
  /** Whether the disk has no room. */
  isFull(): boolean;
};

/**
 * Opens what needs room on the disk: on a full one, the room of the reserve.
 *
 * @param reserve Path of the file that holds room.
 */
export function openWithReserve<T>(reserve: string, open: () => T): T {
  try {
    return open();
  } catch (error) {
    if (!isDiskFull(error) || !existsSync(reserve)) throw error;
    rmSync(reserve);
    return open();
  }
}

/**
 * Makes the collector of a relay.
 *
 * @param reserve Path of the file that holds room on the disk.
 * @param removeExpired Removes at most so many of each sort.
 * @param logger Told when the disk fills and when it has room again.
 */
export async function openCollector(
  reserve: string,
  removeExpired: (max: number) => Promise<Collected>,
  logger: Logger,
): Promise<Collector> {
  let isFull = false;

  async function removeAll(): Promise<Collected> {
    const sum = { messages: 0, blocks: 0, profiles: 0 };
    for (;;) {
      const { messages, blocks, profiles } = await removeExpired(BATCH_SIZE);
      sum.messages += messages;
      sum.blocks += blocks;
      sum.profiles += profiles;
      if (messages < BATCH_SIZE && blocks < BATCH_SIZE) return sum;
      await new Promise((resolve) => setImmediate(resolve));
    }
  }

  async function keepReserve(): Promise<void> {
    try {
      const { blocks, bsize } = await statfs(dirname(reserve));
      const wanted = Math.min(RESERVE_BYTES, Math.floor(blocks * bsize * RESERVE_SHARE));
      const file = await open(reserve, "a");
      try {
        const { size } = await file.stat();
        if (size < wanted) {
          await file.write(Buffer.alloc(wanted - size));
          await file.sync();
        }
      } finally {
        await file.close();
      }
      if (isFull) logger.info("disk_has_room");
      isFull = false;
    } catch (error) {
      if (!isDiskFull(error)) throw error;
      await rm(reserve, { force: true });
      if (!isFull) logger.error("disk_full", { error });
      isFull = true;
    }
  }

  await keepReserve();
  return {
    isFull() {
      const { bavail, bsize } = statfsSync(dirname(reserve));
      return isFull || bavail * bsize < MIN_FREE_BYTES;
    },
    async collect() {
      let collected: Collected;
      try {
        collected = await removeAll();
      } catch (error) {
        if (!isDiskFull(error)) throw error;
        await rm(reserve, { force: true });
        collected = await removeAll();
      }
      await keepReserve();
      return collected;
    },
  };
}
