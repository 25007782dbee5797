// A backup has every record of the store, whatever it is, so nothing new can be forgotten.
import { openSection, sealSection } from "@quorate/sdk/internal";
import { SECTIONS, type Section, store } from "./db.ts";
import { openValueRecords, skipUnreadable } from "./value-records.ts";

/** Decrypted records, by section and name. */
export type Records = Readonly<Record<Section, Readonly<Record<string, string>>>>;

/** One section's records as text. `get` throws for one that can't be decrypted. */
export type Texts = { get(name: string): Promise<string | undefined>; put(name: string, text: string): Promise<void> };

/** Shorter passphrases are too easy to guess. */
export const MIN_PASSPHRASE_LENGTH = 10;

const sealedKinds = { jobs: "job", queries: "query", subjects: "subject" } as const;

/** Opens a section. */
export function openTexts(section: Section): Texts {
  if (section === "settings" || section === "drafts") return openValueRecords(store, section);
  if (section === "runs" || section === "sending") return openSection(store, section);
  return sealSection<string>(store, section, sealedKinds[section]);
}

/** Reads a section, without the records that can't be decrypted. */
export async function readSection(section: Section): Promise<Record<string, string>> {
  if (section === "settings" || section === "drafts") return openValueRecords(store, section).list("");

  const { get } = openTexts(section);
  const names = await openSection(store, section).keys("");
  const entries = await Promise.all(names.map(async (name) => [name, await get(name).catch(skipUnreadable)]));
  return Object.fromEntries(entries.filter(([, text]) => text !== undefined));
}

/** Reads everything that a backup holds. */
export async function readRecords(): Promise<Records> {
  const records: Partial<Record<Section, Records[Section]>> = {};
  // Keys are stored before what refers to them, so reading them last misses none while a job is running.
  for (const section of [...SECTIONS].reverse()) records[section] = await readSection(section);
  return records as Records;
}
