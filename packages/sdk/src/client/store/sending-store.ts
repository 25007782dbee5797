import { waitForLock } from "@quorate/core/internal";
import { sha256, stringToBytes } from "viem";
import { memorySendingStore, type SendingStore } from "../../chain/clients/sending-store.ts";
import type { RunStore } from "../../store/run-store.ts";

const RETRY_MS = 100;

/** Keeps an account's pending transactions in a run store, so that processes that share it never use a nonce twice. */
export function toSendingStore(store: RunStore): SendingStore {
  const queue = memorySendingStore();
  return {
    alone: (account, task, signal) =>
      queue.alone(
        account,
        async () => {
          const unlock = await waitForLock(() => store.lock(toRunKey(account)), RETRY_MS, signal);
          return await task().finally(unlock);
        },
        signal,
      ),
    read: (account) => store.get(toRunKey(account)),
    write: (account, text) => store.put(toRunKey(account), text),
  };
}

/** Where a run store keeps a sending store's note and lock. */
export function toRunKey(key: string): string {
  return sha256(stringToBytes(key)).slice(2, 34);
}
