// Settings and drafts as encrypted records. Each holds its name, a line break, and its value's text.
import { type BrowserStore, sealSection } from "@quorate/sdk/internal";
import { keccak256, stringToBytes } from "viem";

/** The sections whose values have names. */
export type ValueSection = "settings" | "drafts";

/** Texts by name. */
export type ValueRecords = {
  get(name: string): Promise<string | undefined>;
  /** Undefined deletes the record. */
  put(name: string, text: string | undefined): Promise<void>;
  /** The records whose IDs start with a prefix, without those that can't be decrypted. */
  list(prefix: string): Promise<Record<string, string>>;
};

/** Whether a setting belongs among the caches. Any other is encrypted, and backed up. */
export function isCached(name: string): boolean {
  return /^(gaps|history|whole-history|listing|local)\//.test(name);
}

/** Opens one section of a store. */
export function openValueRecords(store: BrowserStore, section: ValueSection): ValueRecords {
  const records = sealSection<string>(store, section, "setting");
  const toId = section === "settings" ? toSettingId : (name: string) => name.replaceAll("/", "-");

  const read = async (id: string): Promise<[name: string, text: string] | undefined> => {
    const record = await records.get(id);
    const end = record?.indexOf("\n") ?? 0;
    return record === undefined ? undefined : [JSON.parse(record.slice(0, end)), record.slice(end + 1)];
  };

  return {
    get: async (name) => (await read(toId(name)))?.[1],
    put: (name, text) =>
      text === undefined ? records.delete(toId(name)) : records.put(toId(name), `${JSON.stringify(name)}\n${text}`),
    async list(prefix) {
      const ids = (await records.ids()).filter((id) => id.startsWith(prefix));
      const found = await Promise.all(ids.map((id) => read(id).catch(skipUnreadable)));
      return Object.fromEntries(found.filter((entry) => entry !== undefined));
    },
  };
}

/** Handles the error of a damaged record. A storage failure still throws, or a backup would silently lack records. */
export function skipUnreadable(error: unknown): undefined {
  if (Object(error).code === "STORAGE_UNAVAILABLE") throw error;
}

/** A setting's name may contain a secret, so its ID shows only the first word. */
function toSettingId(name: string): string {
  return `${/^[a-z][a-z-]{0,39}/.exec(name)?.[0] ?? "other"}-${keccak256(stringToBytes(name))}`;
}
