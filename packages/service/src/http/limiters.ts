/** A quota that callers share. */
export type SharedQuota = {
  /** The total. */
  readonly most: number;
  /** The maximum per source, which applies while no other source holds any. */
  readonly mostOfSource: number;
};

/**
 * Whether a source may take more of a shared quota. Its share shrinks quadratically as others hold more, so a few
 * sources can't take everything, and a newcomer gets something while anything is left.
 *
 * @param taken The amount held by all sources.
 * @param own The amount held by this source.
 * @param size The amount requested.
 */
export function hasShare(quota: SharedQuota, taken: number, own: number, size = 1): boolean {
  if (taken + size > quota.most) return false;
  return own === 0 || own + size <= getSourceShare(quota, taken, own);
}

/** The most that a source may hold by {@link hasShare}, once it holds anything. */
export function getSourceShare({ most: max, mostOfSource }: SharedQuota, taken: number, own: number): number {
  const leftByOthers = Math.min(1, (max - taken + own) / max);
  return mostOfSource * leftByOthers ** 2;
}

/** A pool of slots that callers hold temporarily. */
export type ConcurrencyLimiter = {
  /** Slots in use. */
  readonly size: number;
  /** Slots in use by one source. */
  of(source: string): number;
  /** Takes a slot, unless the source has used its share. Returns an idempotent function that releases it. */
  take(source: string): (() => void) | undefined;
};

/** Creates a pool of slots that a few sources can't monopolize. */
export function createConcurrencyLimiter(shared: SharedQuota): ConcurrencyLimiter {
  const bySource = new Map<string, number>();
  let size = 0;
  const of = (source: string): number => bySource.get(source) ?? 0;
  return {
    get size() {
      return size;
    },
    of,
    take(source) {
      if (!hasShare(shared, size, of(source))) return undefined;
      size += 1;
      bySource.set(source, of(source) + 1);
      let isMine = true;
      return () => {
        if (!isMine) return;
        isMine = false;
        size -= 1;
        const rest = of(source) - 1;
        if (rest > 0) bySource.set(source, rest);
        else bySource.delete(source);
      };
    },
  };
}

/** A per-source, per-minute limit on calls or bytes. */
export type RateLimiter = {
  readonly most: number;
  /** Uses some of a source's allowance. Returns false if none was left. The last use may exceed the limit. */
  spend(source: string, amount?: number): boolean;
  /** A source's remaining allowance. */
  left(source: string): number;
  /** Seconds until all allowances reset. */
  readonly resetS: number;
};

const MINUTE_MS = 60_000;

/**
 * Creates a limiter that allows `max` per source and minute.
 *
 * @param nowMs A monotonic clock.
 */
export function createRateLimiter(max: number, nowMs: () => number = () => performance.now()): RateLimiter {
  let endMs = 0;
  let spent = new Map<string, number>();
  const of = (source: string): number => {
    if (nowMs() >= endMs) {
      endMs = nowMs() + MINUTE_MS;
      spent = new Map();
    }
    return spent.get(source) ?? 0;
  };
  return {
    most: max,
    spend(source, amount = 1) {
      const before = of(source);
      if (before >= max) return false;
      spent.set(source, before + amount);
      return true;
    },
    left: (source) => Math.max(0, max - of(source)),
    get resetS() {
      return Math.max(1, Math.ceil((endMs - nowMs()) / 1000));
    },
  };
}
