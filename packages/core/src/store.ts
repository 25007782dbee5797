/**
 * Text and locks by key, shared by all processes that pay from an account. Keys are ASCII, and shorter than 400
 * characters. Every method must end, with an error if the store doesn't answer.
 */
export type Store = {
  /** Reads the last value that any process wrote. */
  get(key: string): Promise<string | undefined>;
  /** Replaces a value atomically. It's durable once this resolves. */
  put(key: string, value: string): Promise<void>;
  /** Removes a value, if there is one. */
  delete(key: string): Promise<void>;
  /** Lists the keys that start with a prefix, in order. */
  keys(prefix: string): Promise<readonly string[]>;
  /**
   * Locks a key without waiting. Returns the function that unlocks it, or undefined if it's locked, even by this object.
   *
   * A dead process's lock must become free. If a live one can lose a lock that way, it must be fenced off: until it
   * unlocks, every `put` and `delete` of this object fails, checked atomically with the write.
   *
   * @param onLost Call it on noticing such a loss, so that the holder stops waiting and unlocks.
   */
  lock(key: string, onLost?: (error: Error) => void): Promise<(() => Promise<void>) | undefined>;
};
