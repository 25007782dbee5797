import type { Hex } from "viem";
import { ChainResetError, ReorgTooDeepError } from "../errors.ts";
import type {
  Batch,
  BlockHeader,
  FollowedBlock,
  FollowerSnapshot,
  Rollback,
  SnapshotUpdate,
  StoredHeader,
} from "../types.ts";

/** The chain head that the follower is catching up to. */
export type Head = {
  readonly number: number;
  readonly hash: Hex;
  readonly parentHash: Hex;
  readonly timestamp: number;
};

/** Configuration of the follower's state machine. */
export type FollowConfig = {
  readonly chainId: number;
  readonly fromBlock: number;
  /** Confirmations after which a block is final. */
  readonly confirmations: number;
  /** How much older than the head a final block must also be, by their timestamps. Default: 0. */
  readonly confirmationSeconds?: number;
  /** How many delivered headers to keep. A deeper reorg is an error. */
  readonly keepHeaders: number;
  /** Also keeps the headers of this many seconds. Default: 0. */
  readonly keepSeconds?: number;
  /** Maximum blocks per request during backfill. */
  readonly maxRange: number;
  /** Blocks per batch near the head. */
  readonly tipRange: number;
  /** How many blocks behind the head are read one by one instead of by range. Default: `confirmations`. */
  readonly tipBlocks?: number;
  /** Skips blocks without logs when reading by range, which leaves gaps in the tail. */
  readonly sparse?: boolean;
};

const getTipBlocks = ({ tipBlocks, confirmations }: FollowConfig): number => tipBlocks ?? confirmations;

/** What the state machine is waiting for. */
export type FollowPhase =
  | { readonly name: "idle" }
  /** Searching for the fork point, which lies between the tail indices `match` and `mismatch`. */
  | {
      readonly name: "searching";
      readonly mismatch: number;
      readonly match: number | undefined;
      readonly stride: number;
    }
  /** Waiting for the genesis hash, before the first delivery or a rollback. */
  | { readonly name: "identifying"; readonly next: "search" | "extend" | "wait" }
  /** Fetching the blocks after the tail index `base`. Everything above `base` is rolled back with the first batch. */
  | { readonly name: "extending"; readonly base: number; readonly skipped?: Batch["skipped"] };

/** The follower's durable state and current phase. */
export type FollowState = {
  readonly config: FollowConfig;
  readonly genesisHash: Hex | undefined;
  /** Delivered headers, ascending, without gaps; the last one is the cursor. */
  readonly tail: readonly StoredHeader[];
  /** The newest final block reported to the consumer in this process. */
  readonly finalTo: number | undefined;
  /** Current range size. */
  readonly range: number;
  readonly head: Head | undefined;
  /** The block number of the chain's `finalized` tag, if it's used. */
  readonly finalized: number | undefined;
  /** Only final blocks are needed right now. */
  readonly isCalm?: boolean;
  /** The first block whose logs are needed. Default: all blocks. */
  readonly readFrom?: number;
  readonly phase: FollowPhase;
};

/** An input from the driver to the state machine. */
export type FollowInput =
  /**
   * A poll's result: the agreed head, and the finalized block if the tag is used. In sparse mode, also `isCalm` and
   * `readFrom`.
   */
  | {
      readonly type: "head";
      readonly head: Head;
      readonly finalized?: number | undefined;
      readonly isCalm?: boolean;
      readonly readFrom?: number;
    }
  /** Response to `need-header`: the header on the head's chain, or undefined if no source has it. */
  | { readonly type: "header"; readonly header: Pick<BlockHeader, "number" | "hash"> | undefined }
  /** Response to `need-identity`. */
  | { readonly type: "identity"; readonly genesisHash: Hex }
  /** Response to `need-blocks`: all requested blocks, verified as far as possible. */
  | { readonly type: "blocks"; readonly blocks: readonly FollowedBlock[] }
  /** `need-blocks` failed; `tooLarge` when a smaller range may succeed. */
  | { readonly type: "failed"; readonly tooLarge: boolean }
  /** The batch from `deliver` is committed. */
  | { readonly type: "delivered" };

/** The driver's next action. */
export type FollowOutput =
  /**
   * Wait for the next poll. `behind` means that the sources' head is older than the cursor, `moved` that the chain
   * changed.
   */
  | { readonly type: "wait"; readonly because: "caught-up" | "behind" | "moved" | "failed" }
  | { readonly type: "need-header"; readonly number: number }
  | { readonly type: "need-identity" }
  | {
      readonly type: "need-blocks";
      readonly from: number;
      readonly to: number;
      readonly parentHash: Hex | undefined;
      readonly deep: boolean;
      /** Fetch only the block, without its logs, and skip everything before it. */
      readonly isAnchor?: boolean;
    }
  | { readonly type: "deliver"; readonly batch: Batch; readonly update: SnapshotUpdate }
  | { readonly type: "halt"; readonly error: ChainResetError | ReorgTooDeepError };

/** Result of {@link followStep}. */
export type FollowResult = { readonly state: FollowState; readonly output: FollowOutput };

/**
 * Creates the initial state.
 *
 * @param snapshot The stored state. Undefined on the first start.
 */
export function initialFollowState(config: FollowConfig, snapshot: FollowerSnapshot | undefined): FollowState {
  return {
    config: snapshot === undefined ? config : { ...config, fromBlock: snapshot.fromBlock },
    genesisHash: snapshot?.genesisHash,
    tail: snapshot?.tail ?? [],
    finalTo: undefined,
    range: config.maxRange,
    head: undefined,
    finalized: undefined,
    isCalm: false,
    readFrom: 0,
    phase: { name: "idle" },
  };
}

/**
 * The follower's pure transition function. The driver feeds in responses from sources and performs each output until
 * it's told to wait. Exactly one output is outstanding at a time, and a `head` input restarts from any phase.
 */
export function followStep(state: FollowState, input: FollowInput): FollowResult {
  switch (input.type) {
    case "head":
      return onHead({
        ...state,
        head: input.head,
        finalized: input.finalized,
        isCalm: state.config.sparse === true && input.isCalm === true,
        readFrom: state.config.sparse ? (input.readFrom ?? 0) : 0,
      });
    case "header":
      return onHeader(state, input.header);
    case "identity":
      return onIdentity(state, input.genesisHash);
    case "blocks":
      return onBlocks(state, input.blocks);
    case "failed":
      return onFailed(state, input.tooLarge);
    case "delivered":
      return state.phase.name === "extending" ? requestBlocks(state, state.phase.base) : wait(state, "caught-up");
    default:
      return input satisfies never;
  }
}

function wait(state: FollowState, because: "caught-up" | "behind" | "moved" | "failed"): FollowResult {
  return { state: { ...state, phase: { name: "idle" } }, output: { type: "wait", because } };
}

function identify(state: FollowState, next: "search" | "extend" | "wait"): FollowResult {
  return { state: { ...state, phase: { name: "identifying", next } }, output: { type: "need-identity" } };
}

function toHead(state: FollowState): Head {
  if (state.head === undefined) throw new TypeError("followStep needs a head before anything else");
  return state.head;
}

/** Whether the tail reaches back to `fromBlock`, so that an earlier fork point loses nothing. */
function isComplete(state: FollowState): boolean {
  return (state.tail[0]?.number ?? state.config.fromBlock) <= state.config.fromBlock;
}

function onHead(state: FollowState): FollowResult {
  const head = toHead(state);
  const cursor = state.tail.at(-1);
  if (cursor === undefined) {
    if (state.genesisHash === undefined) return identify(state, "extend");
    return head.number < state.config.fromBlock ? wait(state, "behind") : requestBlocks(state, -1);
  }
  if (head.hash === cursor.hash) return reportFinality(state);
  if (state.isCalm && head.number >= cursor.number && head.number - getTipBlocks(state.config) <= cursor.number)
    return wait(state, "caught-up");
  if (head.number > cursor.number) {
    if (head.parentHash === cursor.hash) return requestBlocks(state, state.tail.length - 1);
    return {
      state: { ...state, phase: { name: "searching", mismatch: state.tail.length, match: undefined, stride: 1 } },
      output: { type: "need-header", number: cursor.number },
    };
  }
  // The head isn't above the cursor, so either endpoints lag or a shorter chain won.
  const first = state.tail[0] as StoredHeader;
  if (head.number < first.number) return identify(state, "wait");
  const same = state.tail.findLast((header) => header.number <= head.number);
  // In a gap, a lagging endpoint looks like a shorter chain. Later heads will settle it.
  if (same?.hash === head.hash || same?.number !== head.number) return wait(state, "behind");
  return identify(state, "search");
}

/** Without a new block, finality can still advance through the `finalized` tag or after a restart. */
function reportFinality(state: FollowState): FollowResult {
  const finalTo = getFinalBlock(state, state.tail);
  if (finalTo === state.finalTo) return wait(state, "caught-up");
  return deliver(state, state.tail.length - 1, [], undefined);
}

function onHeader(state: FollowState, header: Pick<BlockHeader, "number" | "hash"> | undefined): FollowResult {
  if (state.phase.name !== "searching") return wait(state, "moved");
  const index = getProbeIndex(state.phase);
  const probed = state.tail[index];
  if (header === undefined || probed === undefined || header.number !== probed.number) return wait(state, "moved");
  if (header.hash === probed.hash) {
    if (state.phase.mismatch - index <= 1) return requestBlocks(state, index);
    return probe({ ...state, phase: { ...state.phase, match: index } });
  }
  const fresh = state.phase.mismatch === state.tail.length;
  const next: FollowState = { ...state, phase: { ...state.phase, mismatch: index, stride: state.phase.stride * 2 } };
  // Before the first rollback, check that this is still the same chain.
  return fresh ? identify(next, "search") : probe(next);
}

/**
 * Chooses the next tail index to probe: in growing strides from the top, since most forks are shallow, then by
 * bisection.
 */
function getProbeIndex(phase: {
  readonly mismatch: number;
  readonly match: number | undefined;
  readonly stride: number;
}): number {
  if (phase.match === undefined) return Math.max(0, phase.mismatch - phase.stride);
  return Math.floor((phase.match + phase.mismatch) / 2);
}

function probe(state: FollowState): FollowResult {
  if (state.phase.name !== "searching") return wait(state, "moved");
  const { match, mismatch } = state.phase;
  if (mismatch === 0) {
    if (isComplete(state)) return requestBlocks(state, -1);
    const oldest = (state.tail[0] as StoredHeader).number;
    return { state, output: { type: "halt", error: new ReorgTooDeepError(oldest, toHead(state).number) } };
  }
  if (match !== undefined && mismatch - match <= 1) return requestBlocks(state, match);
  return {
    state,
    output: { type: "need-header", number: (state.tail[getProbeIndex(state.phase)] as StoredHeader).number },
  };
}

function onIdentity(state: FollowState, genesisHash: Hex): FollowResult {
  if (state.phase.name !== "identifying") return wait(state, "moved");
  if (state.genesisHash !== undefined && state.genesisHash !== genesisHash)
    return { state, output: { type: "halt", error: new ChainResetError(state.genesisHash, genesisHash) } };
  const known: FollowState = { ...state, genesisHash };
  const head = toHead(state);
  switch (state.phase.next) {
    case "wait":
      return wait(known, "behind");
    case "extend":
      return head.number < state.config.fromBlock ? wait(known, "behind") : requestBlocks(known, -1);
    case "search": {
      // Everything at or above the head's number differs; below it the search decides.
      const mismatch = state.tail.findLastIndex((header) => header.number <= head.number);
      return probe({ ...known, phase: { name: "searching", mismatch, match: undefined, stride: 1 } });
    }
    default:
      return state.phase.next satisfies never;
  }
}

function requestBlocks(state: FollowState, base: number): FollowResult {
  const head = toHead(state);
  const below = state.tail[base];
  const from = below === undefined ? state.config.fromBlock : below.number + 1;
  if (from > head.number) return wait(state, "caught-up");
  const extending: FollowState = { ...state, phase: { name: "extending", base } };
  const anchor = Math.min(state.readFrom ?? 0, head.number) - 1;
  if (anchor > from) {
    const output = { from: anchor, to: anchor, parentHash: undefined, deep: true, isAnchor: true };
    const phase = { name: "extending", base, skipped: { from, to: anchor } } as const;
    return { state: { ...state, phase }, output: { type: "need-blocks", ...output } };
  }
  const deepTo = head.number - getTipBlocks(state.config);
  const deep = from <= deepTo;
  if (!deep && state.isCalm) return wait(state, "caught-up");
  const range = Math.min(state.range, state.config.maxRange);
  const to = deep ? Math.min(from + range - 1, deepTo) : Math.min(from + state.config.tipRange - 1, head.number);
  return { state: extending, output: { type: "need-blocks", from, to, parentHash: below?.hash, deep } };
}

function onFailed(state: FollowState, tooLarge: boolean): FollowResult {
  if (state.phase.name !== "extending") return wait(state, "failed");
  const halved: FollowState = { ...state, range: Math.max(1, Math.floor(state.range / 2)) };
  return tooLarge && state.range > 1 ? requestBlocks(halved, state.phase.base) : wait(halved, "failed");
}

function onBlocks(state: FollowState, blocks: readonly FollowedBlock[]): FollowResult {
  if (state.phase.name !== "extending") return wait(state, "moved");
  const { base } = state.phase;
  const below = state.tail[base];
  let number = below === undefined ? state.config.fromBlock : below.number + 1;
  let parent = below?.hash;
  const head = toHead(state);
  for (const block of blocks) {
    const isNext = block.number === number;
    const linked = isNext
      ? parent === undefined || block.parentHash === parent
      : state.config.sparse === true && block.number > number;
    // The head was agreed on by hash, so a range that ends in another block is from the wrong chain.
    if (!linked || block.number > head.number || (block.number === head.number && block.hash !== head.hash))
      return wait(state, "moved");
    parent = block.hash;
    number = block.number + 1;
  }
  if (blocks.length === 0) return wait(state, "moved");
  const removed = state.tail.length - 1 - base;
  const rollback: Rollback | undefined =
    removed === 0 ? undefined : { toBlock: below?.number ?? state.config.fromBlock - 1, toHash: below?.hash, removed };
  return deliver(state, base, blocks, rollback);
}

/** Minimum number of delivered headers that a sparse follower keeps. */
const MIN_KEPT_HEADERS = 64;

function getFinalBlock(state: FollowState, tail: readonly StoredHeader[]): number {
  const cursor = tail.at(-1)?.number ?? state.config.fromBlock - 1;
  const policy = state.finalized ?? toHead(state).number - state.config.confirmations;
  return Math.min(policy, cursor, getAgedBlock(state, tail));
}

/** The newest delivered block that is old enough to be final. */
function getAgedBlock(state: FollowState, tail: readonly StoredHeader[]): number {
  const { confirmationSeconds = 0, fromBlock } = state.config;
  if (confirmationSeconds === 0 || state.finalized !== undefined) return Number.POSITIVE_INFINITY;
  const latest = toHead(state).timestamp - confirmationSeconds;
  return tail.findLast(({ timestamp }) => timestamp <= latest)?.number ?? fromBlock - 1;
}

function deliver(
  state: FollowState,
  base: number,
  blocks: readonly FollowedBlock[],
  rollback: Rollback | undefined,
): FollowResult {
  const { config } = state;
  const head = toHead(state);
  const append = blocks.map(({ number, hash, parentHash, timestamp }) => ({ number, hash, parentHash, timestamp }));
  const kept = state.tail.slice(0, base + 1);
  const cursor = append.at(-1) ?? (kept.at(-1) as StoredHeader);
  const all = [...kept, ...append];

  const { keepSeconds = 0 } = config;
  // With gaps, keep some delivered headers however old they are, so that a fork point can be found.
  const pruneBelow = Math.min(
    cursor.number - config.keepHeaders + 1,
    getAgedBlock(state, all),
    all.find(({ timestamp }) => timestamp > cursor.timestamp - keepSeconds)?.number ?? cursor.number,
    config.sparse ? (all.at(-MIN_KEPT_HEADERS) ?? (all[0] as StoredHeader)).number : cursor.number,
  );
  const tail = all.filter((header) => header.number >= pruneBelow);

  const finalTo = getFinalBlock(state, tail);
  const skipped = state.phase.name === "extending" ? state.phase.skipped : undefined;
  const batch: Batch = {
    ...(rollback === undefined ? {} : { rollback }),
    ...(skipped === undefined ? {} : { skipped }),
    blocks,
    head: { number: head.number, hash: head.hash, timestamp: head.timestamp },
    finalTo,
    final: cursor.number <= finalTo,
    caughtUp: cursor.number === head.number,
  };

  const isFirst = state.tail.length === 0;
  const update: SnapshotUpdate = {
    ...(isFirst
      ? { identity: { chainId: config.chainId, genesisHash: state.genesisHash as Hex, fromBlock: config.fromBlock } }
      : {}),
    ...(rollback === undefined ? {} : { truncateAbove: rollback.toBlock }),
    append,
    pruneBelow,
  };

  return {
    state: {
      ...state,
      tail,
      finalTo,
      // Grow slowly. Doubling would hit the same limit again.
      range: Math.min(config.maxRange, state.range + Math.ceil(state.range / 8)),
      phase: { name: "extending", base: tail.length - 1 },
    },
    output: { type: "deliver", batch, update },
  };
}
