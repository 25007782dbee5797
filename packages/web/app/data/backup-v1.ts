// Reads the content of a version 1 backup, which had no settings but some keys.
import type { Records } from "./backup.ts";
import { payingKeySetting } from "./paying-keys.ts";
import { joinRecoveryKeys, type StoredRecoveryKeys } from "./recovery-keys.ts";
import { encodeValue } from "./value-text.ts";

/** Sorts its records into today's sections. They're validated later. */
export function readBackupV1(getStore: (name: string) => Readonly<Record<string, string>>): Records {
  const settings = new Map<string, string>();
  for (const [address, text] of Object.entries(getStore("purses")))
    settings.set(payingKeySetting(address), encodeValue(text));

  // One record per key, and each slot's key in use comes first.
  const slots = new Map<string, StoredRecoveryKeys>();
  for (const [id, text] of Object.entries(getStore("recoveryKeys"))) {
    const { slot, key } = parseRecoveryRecord(text) ?? {};
    if (slot === undefined || key === undefined) {
      // So that it's reported as unreadable.
      settings.set(`recovery-key/${id}`, "");
      continue;
    }
    const keys = { version: 1, key } as const;
    slots.set(slot, joinRecoveryKeys(slots.get(slot) ?? keys, keys));
  }
  for (const [slot, keys] of slots) settings.set(slot, encodeValue(keys));

  return {
    jobs: getStore("jobs"),
    queries: getStore("queries"),
    subjects: getStore("subjects"),
    runs: { ...getStore("runs"), ...getStore("evidence") },
    sending: {},
    drafts: {},
    settings: Object.fromEntries(settings),
  };
}

function parseRecoveryRecord(text: string): { readonly slot: string; readonly key: string } | undefined {
  try {
    const { version, slot, key } = JSON.parse(text);
    return version === 1 && slot.startsWith("recovery-key/") && typeof key === "string" ? { slot, key } : undefined;
  } catch {
    return undefined;
  }
}
