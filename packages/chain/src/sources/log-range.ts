import { parseRpcLimitError } from "./refusal.ts";

/** Reads logs of many blocks in as few questions as a node takes. */
export type LogRange = {
  /** Blocks that one question covers at present. */
  maxBlocks(): number;
  /**
   * @param from First block.
   * @param to Last block.
   * @param ask Asks for the logs of a part.
   * @throws What `ask` throws, but for ranges that are too large while they can be smaller.
   */
  read<T>(from: number, to: number, ask: (from: number, to: number) => Promise<readonly T[]>): Promise<readonly T[]>;
};

/** Questions that go beside each other; the pace of the node holds back those that it would refuse. */
const MAX_CONCURRENT_REQUESTS = 10;
/** Questions of full length that succeed before a longer one is tried. */
const SUCCESSES_PER_STEP = 20;

/**
 * Nodes limit the blocks or the logs of one question. What worked is kept; after many answers a little more is tried,
 * and what was refused is not tried again soon.
 *
 * @param limit Never passed.
 * @param first Where to begin; at the limit if absent.
 */
export function createLogRange(limit: number = Number.POSITIVE_INFINITY, first: number = limit): LogRange {
  let size = Math.min(limit, first);
  let ceiling = limit;
  let full = 0;

  const grow = (): void => {
    full += 1;
    if (full % SUCCESSES_PER_STEP !== 0) return;
    // Where logs are counted, other blocks may have fewer of them.
    if (size >= ceiling) ceiling = Math.min(limit, ceiling + Math.ceil(ceiling / 8));
    else size = Math.min(ceiling, size + Math.ceil(size / 8));
  };

  return {
    maxBlocks: () => size,
    async read<T>(from: number, to: number, ask: (from: number, to: number) => Promise<readonly T[]>) {
      const found: T[] = [];
      for (let next = from; next <= to; ) {
        const length = Math.min(size, to - next + 1);
        const starts = Array.from({ length: MAX_CONCURRENT_REQUESTS }, (_, index) => next + index * length).filter(
          (each) => each <= to,
        );
        try {
          const parts = await Promise.all(starts.map((start) => ask(start, Math.min(to, start + length - 1))));
          found.push(...parts.flat());
          next += starts.length * length;
          if (length === size) grow();
        } catch (error) {
          const refusal = parseRpcLimitError(error);
          if (refusal?.kind !== "range" || length <= 1) throw error;
          ceiling = length - 1;
          size = Math.min(ceiling, refusal.most ?? Math.floor(length / 2));
          full = 0;
        }
      }
      return found;
    },
  };
}
