import { type BlockSource, ChainMismatchError, withTimeout } from "@quorate/chain";
import type { Clock, Hex, Logger } from "@quorate/core";
import type { Policy } from "./policy.ts";
import type { BlockRef, Horizons } from "./state.ts";

/** A delivered block. */
export type DeliveredBlock = BlockRef & { readonly hash: Hex };

/** Keeps the horizons from the follower's blocks and the endpoints' answers. */
export type HorizonTracker = {
  /** Takes blocks that the follower delivered, after a rollback if there was one. */
  deliver(blocks: readonly DeliveredBlock[], rollbackTo?: number): void;
  /** The present horizons, or undefined before the first block. */
  current(): Horizons | undefined;
  /**
   * Asks one endpoint how far the chain is final. Each has its own pace: one that is silent holds nobody up.
   *
   * @returns True when the final horizon moved.
   * @throws What the endpoint failed with, or a `TimeoutError`.
   */
  poll(source: BlockSource, signal: AbortSignal): Promise<boolean>;
  /** Whether finality was late when it was last asked for. */
  isLate(): boolean;
  /** Why finality stands still, for people; undefined while it follows the chain. */
  getStallReason(): string | undefined;
  /** Local time at which the newest block arrived, milliseconds since the epoch; for health only. */
  lastBlockAt(): number | undefined;
};

/** Blocks kept: more than the deepest finality of the policy. */
const MAX_BLOCKS = 8192;
/** Longest wait for one answer about finality, milliseconds. */
const REQUEST_TIMEOUT_MS = 10_000;
/**
 * Seconds of the chain that finality may be behind the policy's depth. Chains that finalize do it for many blocks at
 * once, some rarely.
 */
const MAX_LAG_S = { depth: 60, finalized: 3_600 } as const;
/**
 * Answers, or failures, in a row after which finality that is behind stands still: after a pause it needs some to catch
 * up.
 */
const MAX_LATE_POLLS = 10;

/**
 * @param input Policy, chain id, blocks delivered before the start.
 */
export function createHorizonTracker(input: {
  readonly policy: Pick<Policy, "confirmations" | "finality">;
  /** EIP-155 chain id that endpoints must serve. */
  readonly chainId: number;
  readonly delivered: readonly DeliveredBlock[];
  readonly clock: Clock;
  readonly logger: Logger;
}): HorizonTracker {
  const { policy, clock, logger } = input;
  const { mode, depth, endpoints } = policy.finality;
  let ring: DeliveredBlock[] = input.delivered.slice(-MAX_BLOCKS);
  let final: DeliveredBlock | undefined;
  let arrivedAt: number | undefined;
  /** Newest block that each endpoint showed as final. */
  const shown = new Map<BlockSource, { readonly number: number; readonly hash: Hex }>();
  /** Time of the block that each endpoint calls finalized. The follower may have left it out, or begun above it. */
  const finalizedAt = new Map<BlockSource, number>();
  /** What each endpoint last answered, and under which head. */
  const answers = new Map<BlockSource, { readonly head: Hex; readonly found: DeliveredBlock }>();
  /** Questions in a row that ended with finality behind. */
  let overdue = 0;

  /** The newest delivered block up to a number: blocks without events may be left out. */
  const upTo = (number: number): DeliveredBlock | undefined => {
    // Most questions are about the newest ones.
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
  const deepest = (): DeliveredBlock | undefined => upTo(headNumber() - depth);
  /** Endpoints that show a block as final in whose place the follower has another one. */
  const contradicting = (): string[] =>
    [...shown].flatMap(([{ name }, { number, hash }]) =>
      (byNumber(number)?.hash ?? hash) === hash ? [] : [`${name} has another block ${number}`],
    );

  const isBehind = (): boolean => {
    const deep = deepest();
    const told = [...finalizedAt.values()].sort((a, b) => b - a)[endpoints - 1] ?? 0;
    return deep !== undefined && deep.timestamp - Math.max(final?.timestamp ?? 0, told) > MAX_LAG_S[mode];
  };

  /** Highest block that an endpoint shows as final, at most the newest that the follower has delivered by then. */
  const readFinalBlock = async (
    source: BlockSource,
    signal: AbortSignal,
  ): Promise<{ number: number; hash: Hex } | undefined> => {
    const newest = mode === "finalized" ? await source.finalized?.(signal) : await source.latest(signal);
    if (newest === undefined) return undefined;
    const delivered = upTo(Math.min(newest.number, headNumber()) - (mode === "finalized" ? 0 : depth));
    // Where nothing is final yet, the oldest block shows whether the endpoint is on the follower's chain.
    const compared = delivered ?? (mode === "finalized" ? ring[0] : undefined);
    if (compared === undefined) return undefined;
    // A block's hash stands for all blocks below it: the same head can't give another answer.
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
    // Behind one address there may be several nodes, some of them late: what was final stays so.
    const isOlder = before !== undefined && before.number > answer.number;
    if (!isOlder || byNumber(before.number)?.hash !== before.hash) shown.set(source, answer);
    const blocks = [...shown.values()]
      .flatMap(({ number, hash }) => {
        const delivered = byNumber(number);
        return delivered?.hash === hash ? [delivered] : [];
      })
      .sort((a, b) => b.number - a.number);
    // The lowest of the `endpoints` highest: that many endpoints show it, or a block above it, as final.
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
      ring = [...ring, ...blocks].slice(-MAX_BLOCKS);
      if (blocks.length > 0) arrivedAt = clock.now();
    },
    current() {
      const head = ring.at(-1);
      if (head === undefined) return undefined;
      const confirmed = upTo(head.number - policy.confirmations);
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
      return `The chain is at block ${headNumber()}, and fewer than ${endpoints} endpoints show a final one above ${final?.number ?? 0}${others.length === 0 ? "" : `: ${others.join(", ")}`}. The agent makes no new offers until that changes. Check the RPC URLs.`;
    },
    lastBlockAt: () => arrivedAt,
  };
}

function toBlockRef({ number, timestamp }: DeliveredBlock): BlockRef {
  return { number, timestamp };
}
