import { waitForLock } from "@quorate/core";
import { sha256, stringToBytes } from "viem";
import type { RunStore } from "../jobs/storage/run-store.ts";
import { memorySendingStore, type SendingStore } from "../sending-store.ts";

const RETRY_MS = 100;

/** Keeps an account's pending transactions in a run store, so that processes that share it never use a nonce twice. */
export function toSendingStore(store: RunStore): SendingStore {
  const queue = memorySendingStore();
  const toKey = (account: string): string => sha256(stringToBytes(account)).slice(2, 34);
  return {
    alone: (account, task, signal) =>
      queue.alone(
        account,
        async () => {
          const unlock = await waitForLock(() => store.lock(toKey(account)), RETRY_MS, signal);
          return await task().finally(unlock);
        },
        signal,
      ),
    read: (account) => store.get(toKey(account)),
    write: (account, text) => store.put(toKey(account), text),
  };
}
