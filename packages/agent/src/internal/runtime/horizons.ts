import { type BlockSource, ChainMismatchError, type Wait, withTimeout } from "@quorate/chain/internal";
import type { Clock, Hex, Logger } from "@quorate/core/internal";
import type { Policy } from "../config/policy.ts";
import { getPolicyWaits } from "../config/policy-waits.ts";
import type { BlockRef, Horizons } from "../journal/state.ts";

/** A block that the follower delivered. */
export type DeliveredBlock = BlockRef & { readonly hash: Hex };

/** Tracks the confirmed, deep and final blocks, from the follower's blocks and the endpoints' responses. */
export type HorizonTracker = {
  /** Adds blocks from the follower, after applying any rollback. */
  deliver(blocks: readonly DeliveredBlock[], rollbackTo?: number): void;
  /** The current horizons, or undefined before the first block. */
  current(): Horizons | undefined;
  /**
   * Polls one endpoint for its final block. Each is polled separately, so a silent one blocks nothing.
   *
   * @returns True if the final horizon advanced.
   * @throws The endpoint's error, or a `TimeoutError`.
   */
  poll(source: BlockSource, signal: AbortSignal): Promise<boolean>;
  /** Whether finality was lagging at the last poll. */
  isLate(): boolean;
  /** A readable reason if finality has stalled. */
  getStallReason(): string | undefined;
  /** When the newest block arrived, in local milliseconds since the epoch. Only for health checks. */
  lastBlockAt(): number | undefined;
};

/**
 * The blocks to keep, by count and by age. Both exceed the deepest finality that a policy can require, and a rollup's
 * finalized block can be an hour old.
 */
export const KEEP = { blocks: 8_192, seconds: 4_500 } as const;
const REQUEST_TIMEOUT_MS = 10_000;
/**
 * How far finality may lag behind the policy's depth, in chain time. Some chains finalize rarely, many blocks at once.
 */
const MAX_LAG_S = { depth: 60, finalized: 3_600 } as const;
/** Consecutive late or failed polls before finality counts as stalled. It needs a few to catch up after a pause. */
const MAX_LATE_POLLS = 10;

/** Creates a {@link HorizonTracker}, starting from the blocks that were delivered before startup. */
export function createHorizonTracker(input: {
  readonly policy: Pick<Policy, "confirmations" | "confirmationSeconds" | "finality">;
  /** The EIP-155 chain ID that endpoints must serve. */
  readonly chainId: number;
  readonly delivered: readonly DeliveredBlock[];
  readonly clock: Clock;
  readonly logger: Logger;
}): HorizonTracker {
  const { policy, clock, logger } = input;
  const { mode, endpoints } = policy.finality;
  const waits = getPolicyWaits(policy, input.chainId);
  let ring: DeliveredBlock[] = dropOldBlocks(input.delivered);
  let final: DeliveredBlock | undefined;
  let arrivedAt: number | undefined;
  /** The newest final block reported by each endpoint. */
  const shown = new Map<BlockSource, { readonly number: number; readonly hash: Hex }>();
  /** The time of each endpoint's finalized block. The follower may have skipped that block or started above it. */
  const finalizedAt = new Map<BlockSource, number>();
  /** Each endpoint's last response, and the head at that time. */
  const answers = new Map<BlockSource, { readonly head: Hex; readonly found: DeliveredBlock }>();
  /** Consecutive polls in which finality was lagging. */
  let overdue = 0;

  /** The newest delivered block at or below a number. Blocks without events may have been skipped. */
  const upTo = (number: number): DeliveredBlock | undefined => {
    // Most lookups are for recent blocks.
    for (let index = ring.length - 1; index >= 0; index -= 1) {
      const block = ring[index] as DeliveredBlock;
      if (block.number <= number) return block;
    }
    return undefined;
  };
  const byNumber = (number: number): DeliveredBlock | undefined => {
    const found = upTo(number);
    return found?.number === number ? found : undefined;
  };
  const headNumber = (): number => ring.at(-1)?.number ?? -1;
  /** The newest delivered block that has completed a wait, both at the follower's head and at another one. */
  const waited = ({ blocks, seconds }: Wait, other?: BlockRef): DeliveredBlock | undefined => {
    const head = ring.at(-1);
    if (head === undefined) return undefined;
    const last = Math.min(head.number, (other ?? head).number) - blocks;
    const latest = Math.min(head.timestamp, (other ?? head).timestamp) - seconds;
    return ring.findLast(({ number, timestamp }) => number <= last && (seconds === 0 || timestamp <= latest));
  };
  const deepest = (): DeliveredBlock | undefined => waited(waits.finality);
  /** Endpoints whose final block conflicts with the follower's chain. */
  const contradicting = (): string[] =>
    [...shown].flatMap(([{ name }, { number, hash }]) =>
      (byNumber(number)?.hash ?? hash) === hash ? [] : [`${name} has another block ${number}`],
    );

  const isBehind = (): boolean => {
    const deep = deepest();
    const told = [...finalizedAt.values()].sort((a, b) => b - a)[endpoints - 1] ?? 0;
    return deep !== undefined && deep.timestamp - Math.max(final?.timestamp ?? 0, told) > MAX_LAG_S[mode];
  };

  /** Reads an endpoint's highest final block, capped at the follower's head. */
  const readFinalBlock = async (
    source: BlockSource,
    signal: AbortSignal,
  ): Promise<{ number: number; hash: Hex } | undefined> => {
    const newest = mode === "finalized" ? await source.finalized?.(signal) : await source.latest(signal);
    if (newest === undefined) return undefined;
    const delivered = mode === "finalized" ? upTo(newest.number) : waited(waits.finality, newest);
    // If nothing is final yet, the oldest block shows whether the endpoint is on the follower's chain.
    const compared = delivered ?? (mode === "finalized" ? ring[0] : undefined);
    if (compared === undefined) return undefined;
    // A block hash commits to all its ancestors, so the same head gives the same answer.
    const last = answers.get(source);
    const isKnown = last?.head === newest.hash && last.found.hash === compared.hash;
    const found = isKnown ? last.found : await source.header(compared.number, signal);
    if (found !== undefined) answers.set(source, { head: newest.hash, found });
    if (found !== undefined && found.hash !== compared.hash && (await source.chainId(signal)) !== input.chainId)
      throw new ChainMismatchError(input.chainId, await source.chainId(signal), source.name);
    if (mode === "finalized" && found?.hash === compared.hash) finalizedAt.set(source, newest.timestamp);
    return delivered === undefined ? undefined : found;
  };

  const take = (source: BlockSource, answer: { readonly number: number; readonly hash: Hex }): boolean => {
    const before = shown.get(source);
    // A load balancer may route to a lagging node, so never move finality backward.
    const isOlder = before !== undefined && before.number > answer.number;
    if (!isOlder || byNumber(before.number)?.hash !== before.hash) shown.set(source, answer);
    const blocks = [...shown.values()]
      .flatMap(({ number, hash }) => {
        const delivered = byNumber(number);
        return delivered?.hash === hash ? [delivered] : [];
      })
      .sort((a, b) => b.number - a.number);
    // The highest block that at least `endpoints` endpoints report as final.
    const agreed = blocks[endpoints - 1];
    if (agreed === undefined || (final !== undefined && agreed.number <= final.number)) return false;
    final = agreed;
    return true;
  };

  return {
    deliver(blocks, rollbackTo) {
      if (rollbackTo !== undefined) {
        ring = ring.filter(({ number }) => number <= rollbackTo);
        if (final !== undefined && final.number > rollbackTo) {
          logger.error("finality_violated", { final: final.number, rolledBackTo: rollbackTo });
          final = undefined;
        }
      }
      ring = dropOldBlocks([...ring, ...blocks]);
      if (blocks.length > 0) arrivedAt = clock.now();
    },
    current() {
      const head = ring.at(-1);
      if (head === undefined) return undefined;
      const confirmed = waited(waits.confirmation);
      const deep = contradicting().length === 0 ? deepest() : undefined;
      return {
        head: toBlockRef(head),
        ...(confirmed === undefined ? {} : { confirmed: toBlockRef(confirmed) }),
        ...(deep === undefined ? {} : { deep: toBlockRef(deep) }),
        ...(final === undefined ? {} : { final: toBlockRef(final) }),
      };
    },
    async poll(source, signal) {
      try {
        const answer = await withTimeout(REQUEST_TIMEOUT_MS, signal, (inner) => readFinalBlock(source, inner));
        return answer !== undefined && take(source, answer);
      } finally {
        overdue = isBehind() ? overdue + 1 : 0;
      }
    },
    isLate: () => overdue > 0,
    getStallReason() {
      if (overdue < MAX_LATE_POLLS) return undefined;
      const others = contradicting();
      return (
        `The chain is at block ${headNumber()}, and fewer than ${endpoints} endpoints show a final one above ` +
        `${final?.number ?? 0}${others.length === 0 ? "" : `: ${others.join(", ")}`}. ` +
        "The agent makes no new offers until that changes. Check the RPC URLs."
      );
    },
    lastBlockAt: () => arrivedAt,
  };
}

function dropOldBlocks(blocks: readonly DeliveredBlock[]): DeliveredBlock[] {
  const since = (blocks.at(-1)?.timestamp ?? 0) - KEEP.seconds;
  const firstRecent = blocks.findIndex(({ timestamp }) => timestamp > since);
  return blocks.slice(Math.max(0, Math.min(firstRecent, blocks.length - KEEP.blocks)));
}

function toBlockRef({ number, timestamp }: DeliveredBlock): BlockRef {
  return { number, timestamp };
}
