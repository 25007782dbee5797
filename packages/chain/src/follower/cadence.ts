/** Maximum early polls per block. After that, polling returns to the normal interval. */
const RETRIES = 3;
/** Time between those polls, as a share of the block time. */
const STEP = 1 / 8;
/**
 * How many recent block times to keep. The shortest one counts, since missed slots and clock jumps only lengthen them.
 */
const SAMPLES = 8;

type Head = { readonly number: number; readonly timestamp: number };

/**
 * Learns when new blocks arrive, so that a poll can follow each one closely. A fixed interval sees a block half an
 * interval late on average. This affects only when to poll, never what is trusted.
 */
export class Cadence {
  #head: Head | undefined;
  #blockTimesMs: readonly number[] = [];
  #expectedAt = 0;
  /** Polls since the last new block. */
  #misses = 0;
  /** Blocks in a row that were already there when they were expected. */
  #hits = 0;

  /** Notes the head that a poll found. `askedAt` is the local time at which the poll began, in milliseconds. */
  observe(head: Head, askedAt: number): void {
    const before = this.#head;
    this.#head = head;
    if (before === undefined || head.number <= before.number) {
      if (askedAt >= this.#expectedAt - 1) this.#misses += 1;
      return;
    }
    const blockTimeMs = ((head.timestamp - before.timestamp) * 1_000) / (head.number - before.number);
    this.#blockTimesMs = [...this.#blockTimesMs, blockTimeMs].slice(-SAMPLES);
    // A hit doesn't say how long the block had been there, so aim earlier each time until a poll misses.
    this.#hits = this.#misses > 0 && this.#misses <= RETRIES ? 0 : this.#hits + 1;
    this.#misses = 0;
    const lead = this.#hits === 0 ? 0 : Math.min(RETRIES * STEP, (STEP / 8) * 2 ** this.#hits);
    this.#expectedAt = askedAt + this.#blockMs() * (1 - lead);
  }

  /** How long to wait for the next poll: until the next block is due, and never longer than `usualMs`. */
  getDelayMs(now: number, intervalMs: number, usualMs: number): number {
    const blockMs = this.#blockMs();
    // A caller that polls less often than blocks arrive doesn't need to see each one.
    if (blockMs < intervalMs || this.#misses > RETRIES) return usualMs;
    const dueMs = Math.max(0, this.#expectedAt + this.#misses * STEP * blockMs - now);
    return dueMs <= intervalMs ? dueMs : Math.min(usualMs, dueMs);
  }

  #blockMs(): number {
    return this.#blockTimesMs.length === 0 ? 0 : Math.min(...this.#blockTimesMs);
  }
}
