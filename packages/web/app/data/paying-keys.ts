// The keys of batches' accounts, kept apart from their batches so that they outlive them.
import { type Address, type Hex, isAddress, isAddressEqual } from "viem";
import { privateKeyToAddress } from "viem/accounts";
import { writeSetting } from "./settings.ts";
import { listSettings } from "./values.ts";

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

/** The setting that holds an account's key. */
export function payingKeySetting(address: string): string {
  return `purse/${address.toLowerCase()}`;
}

/** Stores a key before its account gets money. */
export async function savePayingKey(owner: Address, key: Hex): Promise<void> {
  await writeSetting(payingKeySetting(privateKeyToAddress(key)), JSON.stringify({ version: 1, owner, key }));
}

/** The keys of the accounts that a wallet has funded. */
export async function readPayingKeys(owner: Address): Promise<readonly Hex[]> {
  const records = Object.values(await listSettings<string>("purse")).map(decodePayingKey);
  return records.flatMap((record) => (record && isAddressEqual(record.owner, owner) ? [record.key] : []));
}
