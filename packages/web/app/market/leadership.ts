import { getLocks } from "../data/db.ts";

/** Elects one tab with a Web Lock. A sleeping tab keeps its locks, so another may take this one away. */
export class Leadership {
  readonly #name: string;
  /** Ends this tab's wait for the lock, or its hold on it. */
  #term = new AbortController();
  #steals = false;
  #isHeld = false;

  constructor(name: string) {
    this.#name = `quorate/${name}`;
  }

  get isLeader(): boolean {
    return this.#isHeld && !this.#term.signal.aborted;
  }

  /** Calls `lead` each time that this tab is elected, until `end`. The signal of `lead` aborts when it's replaced. */
  async run(end: AbortSignal, lead: (term: AbortSignal) => Promise<void>): Promise<void> {
    const locks = await getLocks();
    end.addEventListener("abort", () => this.resign());

    while (!end.aborted) {
      this.#term = new AbortController();
      const { signal } = this.#term;
      const options = this.#steals ? { steal: true } : { signal };
      this.#steals = false;

      try {
        await locks.request(this.#name, options, async () => {
          signal.throwIfAborted();
          this.#isHeld = true;
          await lead(signal);
        });
      } catch (error) {
        const wasStolen = error instanceof Error && error.name === "AbortError";
        if (!wasStolen && !signal.aborted) throw error;
      } finally {
        this.#isHeld = false;
        this.resign();
      }
    }
  }

  /** Replaces the leader without waiting for it. */
  takeOver(): void {
    this.#steals = true;
    this.resign();
  }

  /** Goes to the back of the queue. */
  resign(): void {
    this.#term.abort();
  }
}
