import type { Readable } from "node:stream";
import { verifyBlockAsync } from "@quorate/core";
import { hasShare } from "@quorate/service";
import { type BlockState, relayError } from "@quorate/wire";
import { usageReader } from "./admission.ts";
import { isIntact } from "./block-files.ts";
import type { RelayLimits } from "./config.ts";
import type { Storage } from "./storage.ts";

/** A relay's block store. */
export type BlockStore = {
  /**
   * Stores a block durably. Uploading an existing block extends its lifetime.
   *
   * @returns True if it's new.
   * @throws QuorateError `BLOCK_MISMATCH`, `SOURCE_QUOTA_EXCEEDED`, `RELAY_FULL`
   */
  put(cid: string, bytes: Uint8Array, source: string, nowS: number): Promise<boolean>;
  /** Finds an unexpired block. */
  find(cid: string, nowS: number): BlockState | undefined;
  /** Reads a block that `find` returned. Undefined if it's lost or corrupt. */
  read(cid: string): Promise<Readable | undefined>;
  /** Removes a limited number of expired blocks, and returns the count. */
  removeExpired(nowS: number, max: number): Promise<number>;
  /** Blocks and their bytes. */
  totals(): { items: number; bytes: number };
};

type Row = { cid: string; size: number; source: string; expires_at: number };

/** Disk overhead per file, without which a flood of tiny blocks could fill the disk unnoticed. */
const FILE_OVERHEAD_BYTES = 4_096;

const getDiskBytes = ({ items, bytes }: { readonly items: number; readonly bytes: number }): number =>
  bytes + items * FILE_OVERHEAD_BYTES;

/** Opens a relay's block store. A block is only recorded once its bytes are durable. */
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
          // The file may have been corrupted since, and an upload repairs it.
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
          // Delete the bytes first. A crash in between leaves an expired record, which is removed next time.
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
