import { parseRpcLimitError } from "./limit-errors.ts";

/** Reads the logs of a block range in as few requests as the endpoint allows. */
export type LogRange = {
  /** The current number of blocks per request. */
  maxBlocks(): number;
  /**
   * @param ask Fetches the logs of a subrange.
   * @throws Whatever `ask` throws, except range errors while the range can still shrink.
   */
  read<T>(from: number, to: number, ask: (from: number, to: number) => Promise<readonly T[]>): Promise<readonly T[]>;
};

/** The rate limiter holds back requests that the endpoint would refuse. */
const MAX_CONCURRENT_REQUESTS = 10;
/** Full-size requests that must succeed before a larger range is tried. */
const SUCCESSES_PER_STEP = 20;

/**
 * Adapts to an endpoint's limit on blocks or logs per request. It keeps a size that works, tries a little more after
 * many successes, and avoids a refused size for a while.
 *
 * @param limit Never exceeded.
 * @param first The initial size. Default: `limit`.
 */
export function createLogRange(limit: number = Number.POSITIVE_INFINITY, first: number = limit): LogRange {
  let size = Math.min(limit, first);
  let ceiling = limit;
  let full = 0;

  const grow = (): void => {
    full += 1;
    if (full % SUCCESSES_PER_STEP !== 0) return;
    // If the limit counts logs, other blocks may have fewer.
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
