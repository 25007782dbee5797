// A person's recovery keys. Each network, data provider and wallet account has its own slot in the settings.
import { exclusively } from "./db.ts";
import { readSetting, writeSetting } from "./settings.ts";

/** The name of a setting that holds {@link StoredRecoveryKeys}. */
export type RecoverySlot = `recovery-key/${string}`;

/** The keys in one slot. */
export type StoredRecoveryKeys = {
  readonly version: 1;
  readonly key: string;
  /** A code replaces the key of one reference, so these may still open others. */
  readonly others?: readonly string[];
};

/** Makes a key the one in use, and keeps all others. */
export async function activateRecoveryKey(slot: RecoverySlot, key: string): Promise<void> {
  await exclusively(slot, async () =>
    writeSetting(slot, joinRecoveryKeys({ version: 1, key }, await readSetting(slot))),
  );
}

/** All keys of both. The first one's key stays in use. */
export function joinRecoveryKeys(first: StoredRecoveryKeys, second?: StoredRecoveryKeys): StoredRecoveryKeys {
  const all = [first, second].flatMap((keys) => (keys === undefined ? [] : [keys.key, ...(keys.others ?? [])]));
  return { version: 1, key: first.key, others: [...new Set(all)].slice(1) };
}
