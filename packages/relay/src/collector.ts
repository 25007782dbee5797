import { existsSync, rmSync, statfsSync } from "node:fs";
import { open, rm, statfs } from "node:fs/promises";
import { dirname } from "node:path";
import { isDiskFull, type Logger } from "@quorate/core/internal";
import type { Priority } from "./admission/capacity.ts";

/** Expired items of each kind that are removed before yielding. */
const BATCH_SIZE = 1_000;

/** Disk space held in reserve, since deleting expired data requires writing to the database. */
const RESERVE_BYTES = 8 * 1024 ** 2;
/** The maximum fraction of a small disk to reserve. */
const RESERVE_SHARE = 1 / 16;

/** Below this, or that fraction of a small disk, the relay takes no new work, so that open jobs can finish. */
const LOW_FREE_BYTES = 256 * 1024 ** 2;

/** The part of that room which each priority leaves free. Anyone can claim to send a vote or a result. */
const KEPT_SHARES: Readonly<Record<Priority, number>> = { "new-work": 1, other: 0.5, "paid-work": 0 };

/** Below this, the relay accepts nothing. */
const MIN_FREE_BYTES = 64 * 1024;

/** Counts of removed items. */
export type Collected = { readonly messages: number; readonly blocks: number; readonly profiles: number };

/** Removes expired data, and tracks whether the disk is full. */
export type Collector = {
  /** Removes all expired data in batches. On a full disk, it releases the reserve first. */
  collect(): Promise<Collected>;
  /** Whether the disk is full. */
  isFull(): boolean;
};

/**
 * The bytes that a relay's disk has left for writes of a priority.
 *
 * @param reserve Path of the placeholder file. Undefined if the data isn't on this disk.
 */
export function readDiskRoom(reserve: string | undefined, priority: Priority = "new-work"): number {
  if (reserve === undefined) return Number.POSITIVE_INFINITY;

  const { bavail, blocks, bsize } = statfsSync(dirname(reserve));
  return bavail * bsize - KEPT_SHARES[priority] * Math.min(LOW_FREE_BYTES, blocks * bsize * RESERVE_SHARE);
}

/**
 * Opens something that needs disk space, releasing the reserve if the disk is full.
 *
 * @param reserve Path of the placeholder file.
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
 * Creates a relay's garbage collector.
 *
 * @param reserve Path of the placeholder file that reserves disk space. Undefined if the data isn't on this disk.
 * @param removeExpired Removes a limited number of each kind.
 */
export async function openCollector(
  reserve: string | undefined,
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

  async function keepReserve(reserve: string): Promise<void> {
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

  if (reserve === undefined) return { collect: removeAll, isFull: () => false };
  await keepReserve(reserve);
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
      await keepReserve(reserve);
      return collected;
    },
  };
}
