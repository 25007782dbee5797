import type { Readable } from "node:stream";
import { verifyBlockAsync } from "@quorate/core";
import { hasShare } from "@quorate/service";
import { type BlockState, relayError } from "@quorate/wire";
import { usageReader } from "./admission.ts";
import { isIntact } from "./block-files.ts";
import type { RelayLimits } from "./config.ts";
import type { Storage } from "./storage.ts";

/** Blocks of a relay. */
export type BlockStore = {
  /**
   * Stores a block. Resolves once bytes and record are on disk. An upload of a block that is there makes it live
   * longer.
   *
   * @returns True when it was not there before
   * @throws QuorateError `BLOCK_MISMATCH`, `SOURCE_QUOTA_EXCEEDED`, `RELAY_FULL`
   */
  put(cid: string, bytes: Uint8Array, source: string, nowS: number): Promise<boolean>;
  /** A block that is there and has not expired. */
  find(cid: string, nowS: number): BlockState | undefined;
  /** Bytes of a block that `find` found; undefined when they were lost or damaged. */
  read(cid: string): Promise<Readable | undefined>;
  /** Removes what has expired, at most so many; returns how many were removed. */
  removeExpired(nowS: number, max: number): Promise<number>;
  /** Blocks and their bytes. */
  totals(): { items: number; bytes: number };
};

type Row = { cid: string; size: number; source: string; expires_at: number };

/** What a file takes on a disk beside its bytes: a flood of tiny blocks would fill it unseen. */
const FILE_OVERHEAD_BYTES = 4_096;

const getDiskBytes = ({ items, bytes }: { readonly items: number; readonly bytes: number }): number =>
  bytes + items * FILE_OVERHEAD_BYTES;

/**
 * Opens the blocks of a relay. A block is recorded only once its bytes are durable.
 *
 * @param storage Records and bytes.
 * @param limits Quotas.
 */
export function openBlocks({ db, bytes: kept, exclusively }: Storage, limits: RelayLimits): BlockStore {
  const select = db.prepare("SELECT cid, size, source, expires_at FROM blocks WHERE cid = ?");
  const insert = db.prepare("INSERT INTO blocks (cid, size, source, expires_at) VALUES (?, ?, ?, ?)");
  const prolong = db.prepare("UPDATE blocks SET expires_at = max(expires_at, ?) WHERE cid = ?");
  const remove = db.prepare("DELETE FROM blocks WHERE cid = ?");
  const expired = db.prepare("SELECT cid FROM blocks WHERE expires_at <= ? ORDER BY expires_at LIMIT ?");
  const usage = usageReader(db);
  /** Bytes that are being written and not yet counted by the database. */
  const pending = { total: 0, bySource: new Map<string, number>() };

  function reserve(source: string, size: number): () => void {
    const { blockBytes: max, sourceShare } = limits;
    const ofSource = pending.bySource.get(source) ?? 0;
    const taken = getDiskBytes(usage("b")) + pending.total;
    if (taken + size > max) {
      throw relayError("RELAY_FULL", "The relay has no room for more blocks. Use other relays.");
    }
    const own = getDiskBytes(usage(`bi/${source}`)) + ofSource;
    if (!hasShare({ most: max, mostOfSource: (max * sourceShare) / 100 }, taken, own, size)) {
      throw relayError(
        "SOURCE_QUOTA_EXCEEDED",
        "Your address has used up its share of the relay's blocks. Wait for blocks to expire, or use other relays.",
      );
    }
    pending.total += size;
    pending.bySource.set(source, ofSource + size);
    return () => {
      pending.total -= size;
      const rest = (pending.bySource.get(source) ?? 0) - size;
      if (rest > 0) pending.bySource.set(source, rest);
      else pending.bySource.delete(source);
    };
  }

  return {
    put: async (cid, bytes, source, nowS) => {
      if (!(await verifyBlockAsync(cid, bytes))) {
        throw relayError("BLOCK_MISMATCH", `The bytes do not hash to ${cid}. Upload the block that the CID names.`);
      }
      return exclusively(cid, async () => {
        const expiresAt = nowS + limits.blockLifetimeS;
        if (select.get(cid) !== undefined) {
          // the disk may have spoiled it since: an upload heals it
          if (!(await isIntact(cid, await kept.get(cid).catch(() => undefined)))) await kept.put(cid, bytes);
          prolong.run(expiresAt, cid);
          return false;
        }
        const release = reserve(source, bytes.byteLength + FILE_OVERHEAD_BYTES);
        try {
          await kept.put(cid, bytes);
          insert.run(cid, bytes.byteLength, source, expiresAt);
        } finally {
          release();
        }
        return true;
      });
    },
    find: (cid, nowS) => {
      const row = select.get(cid) as Row | undefined;
      return row !== undefined && row.expires_at > nowS ? { size: row.size, expiry: row.expires_at } : undefined;
    },
    read: (cid) => kept.stream(cid),
    removeExpired: async (nowS, max) => {
      const rows = expired.all(nowS, max) as Pick<Row, "cid">[];
      let removed = 0;
      for (const { cid } of rows) {
        await exclusively(cid, async () => {
          const row = select.get(cid) as Row | undefined;
          if (row === undefined || row.expires_at > nowS) return;
          // The bytes go first: a kill in between leaves a record that has expired, and is removed next time.
          await kept.remove(cid);
          remove.run(cid);
          removed++;
        });
      }
      return removed;
    },
    totals: () => usage("b"),
  };
}
