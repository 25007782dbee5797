import type { Readable } from "node:stream";
import { type Hex, MAX_BLOCK_BYTES, verifyBlockAsync } from "@quorate/core/internal";
import { type BlockState, relayError } from "@quorate/wire/internal";
import {
  admitBlock,
  admitLink,
  getSourceKey,
  keepsPlace,
  type Place,
  TOTALS,
  type Uploader,
} from "./admission/blocks.ts";
import type { Quotas } from "./admission/capacity.ts";
import { isIntact } from "./block-files.ts";
import type { Storage } from "./storage.ts";
import { retryConflicts } from "./store/database.ts";
import { getLaneLock, Ledger, selectUsage, type Usage } from "./store/quotas.ts";
import type { LinkPool } from "./store/tables.ts";

/** How a link's block is kept. What's left out is as for a job's block. */
export type Placement = {
  /** SHA-256 of the link's announcement. */
  readonly link?: Hex;
  readonly pool?: LinkPool;
  readonly expiry?: number;
};

/** A relay's block store. */
export type BlockStore = {
  /**
   * Stores a block durably. Uploading an existing block extends its lifetime.
   *
   * @returns True if it's new.
   * @throws QuorateError `BLOCK_MISMATCH`, `SOURCE_QUOTA_EXCEEDED`, `RELAY_FULL`
   */
  put(cid: string, bytes: Uint8Array, uploader: Uploader, nowS: number, placement?: Placement): Promise<boolean>;
  /** Finds an unexpired block. */
  find(cid: string, nowS: number): Promise<BlockState | undefined>;
  /** Reads a block that `find` returned. Undefined if it's lost or corrupt. */
  read(cid: string): Promise<Readable | undefined>;
  /** Removes a limited number of expired blocks, and returns the count. */
  removeExpired(nowS: number, max: number): Promise<number>;
  /** Blocks and their bytes. */
  totals(): Promise<Usage>;
};

/** Disk overhead per file, without which a flood of tiny blocks could fill the disk unnoticed. Counters include it. */
const FILE_OVERHEAD_BYTES = 4_096;

/** The expiry of a record whose bytes aren't durable yet. If the upload fails, it's collected like any expired one. */
const UNFINISHED = 0;

const LINK_POOLS: readonly LinkPool[] = ["links", "paid-links"];

/** Opens a relay's block store. Uploads and the collector lock a CID across all processes while they work on it. */
export function openBlocks({ db, bytes: kept, exclusively }: Storage, quotas: Quotas): BlockStore {
  const { query } = db;
  const select = (cid: string) =>
    query.selectFrom("blocks").select(["size", "expiry", "lane", "is_trusted", "pool"]).where("cid", "=", cid);

  /** Returns the block's record. A new block first gets one, which reserves its room. */
  async function reserve(
    cid: string,
    size: number,
    uploader: Uploader,
    wanted: Place,
  ): Promise<{ readonly expiry: number }> {
    const { source, isTrusted } = uploader;
    const { pool } = wanted;
    const counters = pool === null ? [...TOTALS, getSourceKey(source)] : [pool, getSourceKey(source, pool)];
    const [[known], usage] = await db.read(select(cid), selectUsage(db, counters));
    if (known !== undefined && keepsPlace(known, wanted, uploader)) return known;

    const ledger = new Ledger(usage);
    if (pool === null) admitBlock(uploader, size + FILE_OVERHEAD_BYTES, ledger, quotas);
    else admitLink(pool, uploader, size + FILE_OVERHEAD_BYTES, ledger, quotas);

    const largest = { items: 1, bytes: MAX_BLOCK_BYTES + FILE_OVERHEAD_BYTES };
    const { lane, locks, check } = ledger.guard(db, () => false, largest);
    const record = { cid, size, source, is_trusted: isTrusted, pool, expiry: known?.expiry ?? UNFINISHED, lane };
    const insert = query.insertInto("blocks").values(record);
    await db.write({
      locks: known === undefined ? locks : [...locks, getLaneLock(known.lane)],
      unless: [check],
      statements: known === undefined ? [insert] : [query.deleteFrom("blocks").where("cid", "=", cid), insert],
    });
    return record;
  }

  async function removeIfExpired(cid: string, nowS: number): Promise<number> {
    const [[row]] = await db.read(select(cid).where("expiry", "<=", nowS));
    if (row === undefined) return 0;
    // Delete the bytes first. A crash in between leaves an expired record, which is removed next time.
    await kept.remove(cid);
    const [removed] = await db.write({
      locks: [getLaneLock(row.lane)],
      statements: [query.deleteFrom("blocks").where("cid", "=", cid).where("expiry", "<=", nowS).returning("cid")],
    });
    return removed.length;
  }

  return {
    async put(cid, bytes, uploader, nowS, placement = {}) {
      if (!(await verifyBlockAsync(cid, bytes))) {
        throw relayError("BLOCK_MISMATCH", `The bytes do not hash to ${cid}. Upload the block that the CID names.`);
      }
      const { link = null, pool = null, expiry: until = nowS + quotas.limits.blockLifetimeS } = placement;
      return await exclusively(cid, async () => {
        const record = await retryConflicts(() => reserve(cid, bytes.byteLength, uploader, { pool, expiry: until }));
        const isNew = record.expiry === UNFINISHED;
        // Stored bytes may have been corrupted since, and an upload repairs them.
        if (isNew || !(await isIntact(cid, await kept.get(cid).catch(() => undefined)))) await kept.put(cid, bytes);
        const expiry = Math.max(record.expiry, until);
        const [updated] = await db.write({
          statements: [query.updateTable("blocks").set({ expiry, link }).where("cid", "=", cid).returning("cid")],
        });
        // The lock was lost with its connection, and another process collected the block.
        if (updated.length === 0) throw relayError("RELAY_BUSY", "The upload was interrupted. Try again.");
        return isNew;
      });
    },
    async find(cid, nowS) {
      const [[row]] = await db.read(select(cid).where("expiry", ">", nowS));
      return row && { size: row.size, expiry: row.expiry };
    },
    read: (cid) => kept.stream(cid),
    async removeExpired(nowS, max) {
      const [rows] = await db.read(
        query.selectFrom("blocks").select("cid").where("expiry", "<=", nowS).orderBy("expiry").limit(max),
      );
      let removed = 0;
      for (const { cid } of rows) removed += await exclusively(cid, () => removeIfExpired(cid, nowS));
      return removed;
    },
    async totals() {
      const all = [...TOTALS, ...LINK_POOLS];
      const { items, bytes } = new Ledger((await db.read(selectUsage(db, all)))[0]).sum(all);
      return { items, bytes: bytes - items * FILE_OVERHEAD_BYTES };
    },
  };
}
