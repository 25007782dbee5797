// A person's recovery keys. Each network, data provider and wallet account has its own slot in the settings.
import { keccak256, stringToBytes } from "viem";
import { exclusively, openDatabase } from "./db.ts";
import { readSetting, writeSetting } from "./settings.ts";

const PREFIX = "recovery-key/";

/** The name of a setting that holds {@link StoredRecoveryKeys}. */
export type RecoverySlot = `${typeof PREFIX}${string}`;

/** The keys in one slot. */
export type StoredRecoveryKeys = {
  readonly version: 1;
  readonly key: string;
  /** A code replaces the key of one reference, so these may still open others. */
  readonly others?: readonly string[];
};

type RecoveryRecord = { readonly id: string; readonly slot: RecoverySlot; readonly key: string };

/** Makes a key the one in use, and keeps all others. */
export async function activateRecoveryKey(slot: RecoverySlot, key: string): Promise<void> {
  await changeKeys(slot, (keys) => [key, ...keys]);
}

/** One record per key, as a backup holds them. Each slot's key in use comes first. */
export async function readRecoveryRecords(): Promise<Record<string, string>> {
  const database = await openDatabase();
  const names = await database.getAllKeys("settings");
  const records: Record<string, string> = {};
  for (const slot of names.filter(isSlot)) {
    for (const key of await readKeys(slot)) records[getId(slot, key)] = JSON.stringify({ version: 1, slot, key });
  }
  return records;
}

/** Undefined for a damaged record, or one of another version. */
export function decodeRecoveryRecord(text: string): RecoveryRecord | undefined {
  try {
    const { version, slot, key } = JSON.parse(text);
    return version === 1 && isSlot(slot) && typeof key === "string" ? { id: getId(slot, key), slot, key } : undefined;
  } catch {
    return undefined;
  }
}

/** Adds a key from a backup. It never displaces the one in use. */
export async function writeRecoveryRecord(text: string): Promise<void> {
  const record = decodeRecoveryRecord(text);
  if (record !== undefined) await changeKeys(record.slot, (keys) => [...keys, record.key]);
}

async function readKeys(slot: RecoverySlot): Promise<readonly string[]> {
  const stored = await readSetting<StoredRecoveryKeys>(slot);
  return stored === undefined ? [] : [stored.key, ...(stored.others ?? [])];
}

async function changeKeys(slot: RecoverySlot, change: (keys: readonly string[]) => readonly string[]): Promise<void> {
  await exclusively(slot, async () => {
    const [key, ...others] = new Set(change(await readKeys(slot)));
    await writeSetting(slot, { version: 1, key, others });
  });
}

function isSlot(name: string): name is RecoverySlot {
  return name.startsWith(PREFIX);
}

/** A hash, because pages show the IDs of records. */
function getId(slot: RecoverySlot, key: string): string {
  return keccak256(stringToBytes(`${slot}/${key}`));
}
