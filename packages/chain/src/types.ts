import type { ServerHealth } from "@quorate/core/internal";
import type { Address, Hex } from "viem";

/** The header fields that the follower needs. */
export type BlockHeader = {
  readonly number: number;
  readonly hash: Hex;
  readonly parentHash: Hex;
  /** Unix seconds. */
  readonly timestamp: number;
  /** 256 bytes: the bloom filter over addresses and topics of all logs of the block. */
  readonly logsBloom: Hex;
  /**
   * True if the source recomputed `hash` from the full header, which authenticates the bloom filter, parent and
   * timestamp.
   */
  readonly verified: boolean;
};

/** An undecoded log, with numbers instead of hex quantities. */
export type RawLog = {
  readonly address: Address;
  readonly topics: readonly Hex[];
  readonly data: Hex;
  readonly blockNumber: number;
  readonly blockHash: Hex;
  readonly transactionHash: Hex;
  readonly transactionIndex: number;
  /** Position within the block. */
  readonly logIndex: number;
};

/** An `eth_getLogs` filter without a block range. */
export type LogFilter = {
  /** One contract, or several. */
  readonly address: Address | readonly Address[];
  /** By position: one topic, a list of alternatives, or `null` for any. */
  readonly topics?: readonly (Hex | readonly Hex[] | null)[];
};

/**
 * The follower's view of an RPC endpoint. The follower expects any method to fail, lag or return wrong data. Methods
 * may reject with any error, but never return data that they know is wrong.
 */
export type BlockSource = {
  /** Shown in logs and metrics; never a URL with credentials. */
  readonly name: string;
  /** Lets a poll go on without an endpoint that hangs. */
  readonly health?: (Pick<ServerHealth, "isLate" | "isSilent"> & { readonly failures?: number }) | undefined;
  /** EIP-155 chain ID. */
  chainId(signal?: AbortSignal): Promise<number>;
  /** The endpoint's latest block. */
  latest(signal?: AbortSignal): Promise<BlockHeader>;
  /** A header by canonical number or by hash. Undefined if the endpoint doesn't have it. */
  header(numberOrHash: number | Hex, signal?: AbortSignal): Promise<BlockHeader | undefined>;
  /** Canonical headers from `from` to `to`, inclusive. Fewer if the endpoint's chain ends earlier. */
  headers(from: number, to: number, signal?: AbortSignal): Promise<readonly BlockHeader[]>;
  /** The logs of one block, canonical or not. */
  logs(blockHash: Hex, filter: LogFilter, signal?: AbortSignal): Promise<readonly RawLog[]>;
  /**
   * The logs of canonical blocks from `from` to `to`, inclusive.
   *
   * @param mayRefuse Rejects with the endpoint's error if a newly found limit would make this take long.
   */
  logsRange(
    from: number,
    to: number,
    filter: LogFilter,
    signal?: AbortSignal,
    mayRefuse?: boolean,
  ): Promise<readonly RawLog[]>;
  /** All logs of one block, from its receipts. Absent or rejecting if the endpoint doesn't support that. */
  allLogs?(blockHash: Hex, signal?: AbortSignal): Promise<readonly RawLog[]>;
  /** The latest finalized block, if the chain has that tag. */
  finalized?(signal?: AbortSignal): Promise<BlockHeader | undefined>;
  /** Responses to all callers so far. While this grows, a slow request is queued rather than lost. */
  answered?(): number;
  /** The current block range of one log request. */
  logRange?(): number;
  /** Set once the endpoint has served a header whose hash can't be recomputed. */
  headerWarning?(): ChainWarning | undefined;
};

/**
 * A way in which a chain differs from what Quorate assumes. Work continues, but someone should look:
 * - `block-time`: blocks are faster or slower than the chain's profile says.
 * - `short-wait`: a setting in blocks no longer covers the time that it stands for.
 * - `header-format`: headers can't be checked against their hashes.
 */
export type ChainWarning = { readonly code: "block-time" | "short-wait" | "header-format"; readonly message: string };

/** A canonical block with the logs that match the follower's filter, in log order; usually none. */
export type FollowedBlock = {
  readonly number: number;
  readonly hash: Hex;
  readonly parentHash: Hex;
  /** Unix seconds. */
  readonly timestamp: number;
  readonly logs: readonly RawLog[];
};

/** Identifies a block. */
export type BlockRef = { readonly number: number; readonly hash: Hex; readonly timestamp: number };

/** Delivered blocks that are no longer canonical: everything after `toBlock`. */
export type Rollback = {
  /** The newest delivered block that stays; `fromBlock - 1` when nothing stays. */
  readonly toBlock: number;
  /** Its hash; `undefined` when nothing stays. */
  readonly toHash: Hex | undefined;
  /** Number of blocks rolled back, at least 1. */
  readonly removed: number;
};

/**
 * One update for the consumer: first the rollback, then the new blocks. Across all committed batches, every canonical
 * block appears exactly once.
 */
export type Batch = {
  readonly rollback?: Rollback;
  /** Blocks whose logs weren't read, inclusive. The last one is the batch's only block. */
  readonly skipped?: { readonly from: number; readonly to: number };
  /**
   * Consecutive blocks in ascending order, possibly none. A sparse follower skips final blocks without logs, except the
   * last one of a range.
   */
  readonly blocks: readonly FollowedBlock[];
  /** Newest block known when the batch was made; the batch may end below it. */
  readonly head: { readonly number: number; readonly hash: Hex; readonly timestamp: number };
  /** All blocks up to this number are final under the follower's policy. It may be below `fromBlock`. */
  readonly finalTo: number;
  /** True when every block of the batch is final. */
  readonly final: boolean;
  /** True when the batch ends at `head`: the consumer is up to date. */
  readonly caughtUp: boolean;
};

/**
 * The consumer. It runs in the store transaction that moves the cursor, so its writes through `tx` are atomic with the
 * cursor. If it throws, the transaction rolls back and the follower stops.
 *
 * @typeParam T The store's transaction handle: `DatabaseSync` for SQLite, `undefined` for memory.
 */
export type BatchHandler<T> = (batch: Batch, tx: T) => void | Promise<void>;

/** What the store keeps of a delivered block. */
export type StoredHeader = {
  readonly number: number;
  readonly hash: Hex;
  readonly parentHash: Hex;
  /** Unix seconds. */
  readonly timestamp: number;
};

/** The durable state of a follower. */
export type FollowerSnapshot = {
  /** Chain id at the first start. */
  readonly chainId: number;
  /** The genesis hash at the first start. It distinguishes a reset local chain from a reorg. */
  readonly genesisHash: Hex;
  /** The first block that was ever requested. */
  readonly fromBlock: number;
  /** Delivered headers, ascending and without gaps; the last one is the cursor. Empty before the first delivery. */
  readonly tail: readonly StoredHeader[];
};

/** How a batch changes the durable state. */
export type SnapshotUpdate = {
  /** Set at the first delivery. */
  readonly identity?: { readonly chainId: number; readonly genesisHash: Hex; readonly fromBlock: number };
  /** Headers above this number are removed first. */
  readonly truncateAbove?: number;
  /** Headers to add, ascending. */
  readonly append: readonly StoredHeader[];
  /** Headers below this number may be deleted. */
  readonly pruneBelow: number;
};

/** Where a follower keeps its cursor: SQLite, IndexedDB, memory. */
export type FollowerStore<T> = {
  /** @returns The stored state, or `undefined` before the first delivery. */
  load(): Promise<FollowerSnapshot | undefined>;
  /**
   * Runs `deliver` and writes `update` in one transaction, durable when the promise resolves.
   * Rejects, with nothing written, when `deliver` throws.
   */
  commit(update: SnapshotUpdate, deliver: (tx: T) => void | Promise<void>): Promise<void>;
};
