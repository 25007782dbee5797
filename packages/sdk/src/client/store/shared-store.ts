// An account's store in the caller's `Store`, which replicas share.
import type { Store } from "@quorate/core/internal";
import type { RunStore } from "../../store/run-store.ts";
import { type SealOptions, sealRecords } from "../../store/sealed-records.ts";
import type { AccountFolder } from "./account-folders.ts";
import { type AccountStore, createAccountStore } from "./account-store.ts";
import { openDataKey } from "./data-key.ts";
import { openSharedSection } from "./shared-section.ts";

export type SharedStore = AccountStore & {
  readonly storeId: string;
  /** Pending transactions and draws. All markets share it, since they share the account's nonces. */
  readonly sending: RunStore;
};

/** Opens an account's part of a store. */
export async function openSharedStore(
  store: Store,
  { name: account }: AccountFolder,
  secret: Pick<SealOptions, "passphrase" | "key">,
): Promise<SharedStore> {
  const open = (name: string): RunStore => openSharedSection(store, `${account}/${name}`);
  const { key, storeId } = await openDataKey(open("key"), secret);

  const sections = createAccountStore(open("runs"), (name, what) => {
    const records = sealRecords(open(name), { key: async () => key, refusesPlain: true, what });
    // Only the command line reads a record's unencrypted summary, and only in folders.
    return { ...records, put: (id, text) => records.put(id, text) };
  });
  return { ...sections, storeId, sending: openSharedSection(store, "sending") };
}
