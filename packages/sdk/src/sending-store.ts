import { Mutex } from "@quorate/core";

/**
 * Lets whatever sends with one account take turns, and remembers what the account has under way: numbers of transactions are used
 * once, and money that a payment counts on is not counted again. Give the same store to every process that signs with the account.
 */
export type SendingStore = {
  /**
   * Runs a task while no other task of this account runs, in any process. The turn ends with the task, and with its process.
   *
   * @param account Names chain and account.
   * @param task What to run.
   * @param signal Ends the wait for the turn, not the task.
   */
  alone<T>(account: string, task: () => Promise<T>, signal?: AbortSignal): Promise<T>;
  /**
   * @param account Names chain and account.
   * @returns What {@link SendingStore.write} kept last; undefined when there is nothing.
   */
  read(account: string): Promise<string | undefined>;
  /**
   * Keeps a text; durable when the promise resolves.
   *
   * @param account Names chain and account.
   * @param text To be given back as it is.
   */
  write(account: string, text: string): Promise<void>;
};

/** A store that ends with the process: for one process that signs alone with its accounts. */
export function memorySendingStore(): SendingStore {
  const turns = new Map<string, Mutex>();
  const texts = new Map<string, string>();
  return {
    alone(account, task, signal) {
      const turn = turns.get(account) ?? new Mutex();
      turns.set(account, turn);
      return turn.run(task, signal);
    },
    async read(account) {
      return texts.get(account);
    },
    async write(account, text) {
      texts.set(account, text);
    },
  };
}
