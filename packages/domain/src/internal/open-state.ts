import { openFolder, type StateFolder, type StorageLayout } from "@quorate/cluster/internal";
import type { KeyAccount } from "@quorate/service/internal";
import { readDatasets } from "./context.ts";
import { recoverImport } from "./import/journal.ts";
import { migrateToDefaultSource } from "./storage/migrate-default-source.ts";
import { migrations } from "./storage/schema.ts";
import type { State } from "./storage/state.ts";
import { upgradeState } from "./storage/upgrade.ts";
import { openVault } from "./storage/vault.ts";

const FILE = "domain.db";

/**
 * Describes a data provider's stored data, for migrating it to PostgreSQL and back. Records stay encrypted, so no key
 * is needed.
 */
export function getDomainStorage(dataDir: string): StorageLayout {
  return { folder: dataDir, files: [FILE] };
}

/**
 * Opens and locks a data provider's state, creating the folder if needed. Deleted data is overwritten on disk.
 *
 * @param account The agent's key.
 * @throws FatalError `ALREADY_RUNNING`, `STATE_KEY_WRONG`, `STATE_CORRUPT`.
 */
export function openState(dataDir: string, account: KeyAccount): State {
  const folder = openFolder(dataDir);
  try {
    return openStateIn(folder, account);
  } catch (error) {
    folder.close();
    throw error;
  }
}

/** Like {@link openState}, in a folder that this process has already acquired. */
export function openStateIn(folder: StateFolder, account: KeyAccount): State {
  const db = folder.open(FILE, { migrations });
  const vault = openVault(db, account);
  const state = { db, vault, close: () => folder.close() };
  upgradeState(state);
  migrateToDefaultSource(state);
  recoverImport(state, readDatasets(db));
  return state;
}
