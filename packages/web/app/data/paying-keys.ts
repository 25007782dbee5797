// The keys of batches' accounts, kept apart from their batches so that a backup can hold them.
import { type Address, type Hex, isAddress, isAddressEqual } from "viem";
import { privateKeyToAddress } from "viem/accounts";
import { openDatabase } from "./db.ts";
import { readSetting, writeSetting } from "./settings.ts";
import type { TaskRun } from "./task-runs.ts";

const PREFIX = "purse/";
/** A key may be stored only in its network's list of batches. */
const BATCH_LIST = /^tasks\/[^/]+$/;

type PayingKeyRecord = { readonly address: Address; readonly owner: Address; readonly key: Hex };

/** Undefined for a damaged record, or one of another version. */
export function decodePayingKey(text: string): PayingKeyRecord | undefined {
  try {
    const { version, owner, key } = JSON.parse(text);
    return version === 1 && isAddress(owner) ? { address: privateKeyToAddress(key), owner, key } : undefined;
  } catch {
    return undefined;
  }
}

function encodePayingKey(owner: Address, key: Hex): string {
  return JSON.stringify({ version: 1, owner, key });
}

/** Stores a key before its account gets money. */
export async function savePayingKey(owner: Address, key: Hex): Promise<void> {
  await writePayingKeyRecord(privateKeyToAddress(key), encodePayingKey(owner, key));
}

/** Stores a record as a backup holds it. */
export async function writePayingKeyRecord(address: string, text: string): Promise<void> {
  await writeSetting(PREFIX + address.toLowerCase(), text);
}

/** All records, by their account's address. */
export async function readPayingKeyRecords(): Promise<Record<string, string>> {
  const database = await openDatabase();
  const records: Record<string, string> = {};
  for (const name of await database.getAllKeys("settings")) {
    if (name.startsWith(PREFIX)) records[name.slice(PREFIX.length)] = (await readSetting<string>(name)) ?? "";
    if (!BATCH_LIST.test(name)) continue;

    for (const { owner, purse } of (await readSetting<readonly TaskRun[]>(name)) ?? []) {
      if (purse !== undefined) records[privateKeyToAddress(purse).toLowerCase()] = encodePayingKey(owner, purse);
    }
  }
  return records;
}

/** The keys of the accounts that a wallet has funded. */
export async function readPayingKeys(owner: Address): Promise<readonly Hex[]> {
  const records = Object.values(await readPayingKeyRecords()).map(decodePayingKey);
  return records.flatMap((record) => (record && isAddressEqual(record.owner, owner) ? [record.key] : []));
}
