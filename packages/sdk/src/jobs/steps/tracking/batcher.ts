/**
 * Groups items that become ready at about the same time. A group is flushed when no other item is pending, or after a
 * timeout without a new one, because a pending item may be waiting for that group.
 */
export class Batcher<Item> {
  readonly #handle: (items: readonly Item[]) => Promise<void>;
  readonly #timeoutMs: number;
  #pending = 0;
  #group: { readonly item: Item; readonly follow: (handled: Promise<void>) => void }[] = [];
  #timer: ReturnType<typeof setTimeout> | undefined;

  /**
   * @param handle Called with each group.
   * @param timeoutMs How long a group waits for its next item.
   */
  constructor(handle: (items: readonly Item[]) => Promise<void>, timeoutMs: number) {
    this.#handle = handle;
    this.#timeoutMs = timeoutMs;
  }

  /**
   * Adds an item once it's ready, and waits until its group is handled.
   *
   * @param make Prepares the item.
   * @throws The errors of `make` or of the group's handler.
   */
  async add(make: () => Promise<Item>): Promise<Item> {
    this.#pending += 1;
    let handled: Promise<Item>;
    try {
      const item = await make();
      handled = new Promise<void>((follow) => this.#group.push({ item, follow })).then(() => item);
    } finally {
      this.#pending -= 1;
      clearTimeout(this.#timer);
      if (this.#pending === 0) this.#send();
      else this.#timer = setTimeout(() => this.#send(), this.#timeoutMs);
    }
    return await handled;
  }

  #send(): void {
    const group = this.#group.splice(0);
    if (group.length === 0) return;
    const handled = this.#handle(group.map(({ item }) => item));
    for (const { follow } of group) follow(handled);
  }
}
