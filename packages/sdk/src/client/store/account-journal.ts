import { accessSync, constants, existsSync, mkdirSync, realpathSync } from "node:fs";
import { join } from "node:path";
import { fileSendingStore } from "@quorate/core/node";
import { type Address, isAddressEqual } from "viem";
import { memorySendingStore, type SendingStore } from "../../chain/clients/sending-store.ts";
import { isJournalKey, mergeJournals } from "../../chain/sending/nonce-lock.ts";
import { fileRunStore } from "../../store/file-run-store.ts";
import { listAccountFolders } from "./account-folders.ts";
import { isMoved } from "./moved-marker.ts";
import { toSendingStore } from "./sending-store.ts";

/**
 * Opens an account's lock and journal in a state folder, which the command line and `connect` share.
 *
 * Containers that share a `directory` but no state folder only look in an account folder, and a stored journal may only
 * be there. So the store also locks and updates a copy in each.
 *
 * @param directory The account folder, if the caller chose where it is. The state folder is then optional.
 */
export function openSendingStore(
  home: string,
  { chainId, account }: { readonly chainId: number; readonly account: Address },
  directory?: string,
): SendingStore {
  const path = join(home, "sending");
  const shared = fileSendingStore(path);
  const copies = listAccountFolders(home)
    .filter((folder) => folder.chainId === chainId && isAddressEqual(folder.account, account) && !isMoved(folder))
    .map((folder) => join(folder.path, "sending"))
    .filter(isWritable);
  if (directory === undefined) return joinStores(shared, [shared, ...openCopies(copies)]);

  const own = join(directory, "sending");
  mkdirSync(own, { recursive: true, mode: 0o700 });
  if (!isWritable(existsSync(path) ? path : home)) return openCopy(own);
  return joinStores(openCopy(own), [shared, ...openCopies([own, ...copies])]);
}

/** Each folder once, and in the same order everywhere, so that taking their locks can't deadlock. */
function openCopies(paths: readonly string[]): readonly SendingStore[] {
  const distinct = new Set(paths.map((path) => realpathSync.native(path)));
  return [...distinct].sort().map(openCopy);
}

function openCopy(directory: string): SendingStore {
  return toSendingStore(fileRunStore({ directory }));
}

/** Locks all stores, and keeps pending transactions in each. Other notes are only written to `main`. */
function joinStores(main: SendingStore, stores: readonly SendingStore[]): SendingStore {
  // File locks are polled, so calls in this process wait in line first.
  const locks = [memorySendingStore(), ...stores];
  return {
    alone(key, task, signal) {
      const lockFrom = (index: number): ReturnType<typeof task> =>
        locks[index]?.alone(key, () => lockFrom(index + 1), signal) ?? task();
      return lockFrom(0);
    },
    async read(key) {
      const texts = await Promise.all(stores.map((store) => store.read(key)));
      if (isJournalKey(key)) return mergeJournals(texts);
      return (await main.read(key)) ?? texts.find((text) => text !== undefined);
    },
    async write(key, text) {
      for (const store of isJournalKey(key) ? stores : [main]) await store.write(key, text);
    },
  };
}

function isWritable(path: string): boolean {
  try {
    accessSync(path, constants.W_OK);
    return true;
  } catch {
    return false;
  }
}
