import type { Store } from "@quorate/core/internal";
import { type CheckStore, toCheckStore } from "../../queries/checks/check-store.ts";
import type { RunStore } from "../../store/run-store.ts";
import { type SealedRecords, type SealOptions, sealRecords } from "../../store/sealed-records.ts";
import type { AccountFolder } from "../account-folders.ts";
import { openDataKey } from "./data-key.ts";
import { openSection } from "./section.ts";

/** What a store holds in place of an account's folder. */
export type AccountSections = {
  readonly storeId: string;
  readonly jobs: SealedRecords;
  readonly queries: SealedRecords;
  readonly checks: CheckStore;
  readonly runs: RunStore;
  /** Pending transactions and draws. All markets share it, since they share the account's nonces. */
  readonly sending: RunStore;
};

/** Opens an account's part of a store. Records with keys or identity documents are always encrypted. */
export async function openAccountSections(
  store: Store,
  { name }: AccountFolder,
  secret: Pick<SealOptions, "passphrase" | "key">,
): Promise<AccountSections> {
  const { key, storeId } = await openDataKey(openSection(store, `${name}/key`), secret);

  const openSealed = (path: string, what: SealOptions["what"]): SealedRecords => {
    const options = { key: async () => key, refusesPlain: true, what };
    const records = sealRecords(openSection(store, `${name}/${path}`), options);
    // Only the command line reads a record's unencrypted summary, and only in folders.
    return { ...records, put: (id, text) => records.put(id, text) };
  };

  return {
    storeId,
    jobs: openSealed("jobs", "job"),
    queries: openSealed("queries", "query"),
    checks: toCheckStore(openSealed("checks", "check"), openSealed("reported-checks", "check")),
    runs: openSection(store, `${name}/runs`),
    sending: openSection(store, "sending"),
  };
}
