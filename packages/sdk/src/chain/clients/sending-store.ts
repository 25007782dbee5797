import { Mutex } from "@quorate/core/internal";

/**
 * A lock and a journal of pending transactions for each account, so that no nonce or balance is used twice. Every
 * process that signs with the account must use the same store.
 */
export type SendingStore = {
  /**
   * Runs a task under the account's lock, across all processes. The lock is released when the task or its process ends.
   *
   * @param account The key for a chain and account.
   * @param signal Stops waiting for the lock, but doesn't abort the task.
   */
  alone<T>(account: string, task: () => Promise<T>, signal?: AbortSignal): Promise<T>;
  /** Returns what {@link SendingStore.write} last stored for the account, or undefined. */
  read(account: string): Promise<string | undefined>;
  /** Stores an opaque string for the account. It's durable once the promise resolves. */
  write(account: string, text: string): Promise<void>;
};

/** An in-memory sending store, for a process that doesn't share its accounts. */
export function memorySendingStore(): SendingStore {
  const turns = new Map<string, Mutex>();
  const texts = new Map<string, string>();
  return {
    alone(account, task, signal) {
      const lock = turns.get(account) ?? new Mutex();
      turns.set(account, lock);
      return lock.run(task, signal);
    },
    async read(account) {
      return texts.get(account);
    },
    async write(account, text) {
      texts.set(account, text);
    },
  };
}
