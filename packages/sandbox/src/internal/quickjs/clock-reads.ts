/** Limits the memory that a program can make the host use. */
const MAX_OPEN = 1_024;

/**
 * Tells whether a program has read the clock itself. `setImmediate`, which every launcher calls, reads it too, and then
 * waits for that very time. A timer with a delay can't be told from the program's own read.
 */
export class ClockReads {
  /** How often each millisecond was read and not waited for. */
  readonly #open = new Map<number, number>();
  #count = 0;

  read(timeMs: number): void {
    this.#count += 1;
    const time = Math.floor(timeMs);
    if (this.#open.size < MAX_OPEN) this.#open.set(time, (this.#open.get(time) ?? 0) + 1);
  }

  wait(until: number): void {
    const open = this.#open.get(until);
    if (open === undefined) return;

    this.#count -= 1;
    if (open === 1) this.#open.delete(until);
    else this.#open.set(until, open - 1);
  }

  get hasOwnRead(): boolean {
    return this.#count > 0;
  }
}
