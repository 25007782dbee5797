// Reads and writes settings and drafts, in the order in which this tab asks.
import { notify, store } from "./db.ts";
import { openValueRecords, type ValueSection } from "./value-records.ts";
import { decodeValue, encodeValue } from "./value-text.ts";

/** The last call for each name. Encryption takes varying time, so an older value could otherwise win. */
const turns = new Map<string, Promise<unknown>>();

function inTurn<T>(names: readonly string[], task: () => Promise<T>): Promise<T> {
  const result = Promise.all(names.map((name) => turns.get(name))).then(task);
  const end = Promise.allSettled([result]).then(() => {});
  for (const name of names) turns.set(name, end);
  return result;
}

/** Reads values atomically. It throws for one that can't be decrypted, so that nobody takes it for missing. */
export function readValues(section: ValueSection, names: readonly string[]): Promise<unknown[]> {
  return inTurn(names, async () => {
    const texts = await Promise.all(names.map(openValueRecords(store, section).get));
    return texts.map((text) => (text === undefined ? undefined : decodeValue(text)));
  });
}

/**
 * Writes values atomically and durably, and tells every tab. Undefined deletes one.
 *
 * @throws FatalError `STORAGE_UNAVAILABLE`.
 */
export async function writeValues(section: ValueSection, values: Readonly<Record<string, unknown>>): Promise<void> {
  const names = Object.keys(values);
  const texts = Object.values(values).map((value) => (value === undefined ? undefined : encodeValue(value)));

  await inTurn(names, () =>
    store.atomically((staged) => {
      const { put } = openValueRecords(staged, section);
      return Promise.all(names.map((name, index) => put(name, texts[index])));
    }),
  );
  for (const name of names) notify(section, name);
}

/** The readable settings whose names start with this word, by name. */
export async function listSettings<T>(kind: string): Promise<Record<string, T>> {
  const texts = await openValueRecords(store, "settings").list(`${kind}-0x`);
  return Object.fromEntries(Object.entries(texts).map(([name, text]) => [name, decodeValue(text) as T]));
}
