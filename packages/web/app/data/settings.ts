import { storageUnavailable } from "@quorate/sdk/internal";
import { useSyncExternalStore } from "react";
import { hasStorage, notify, onChange, openDatabase } from "./db.ts";
import { isCached } from "./value-records.ts";
import { readValues, writeValues } from "./values.ts";

type Entry = { value: unknown; isLoaded: boolean; loading?: Promise<void> | undefined };

/**
 * The settings needed to check a certificate or receipt. Without storage they're kept in memory, which keys never are.
 */
const DISPOSABLE = /^(theme$|networks?$|check\/|listing\/)/;

const entries = new Map<string, Entry>();
const listeners = new Set<() => void>();

function getEntry(key: string): Entry {
  let entry = entries.get(key);
  if (entry === undefined) {
    entry = { value: undefined, isLoaded: false };
    entries.set(key, entry);
  }
  return entry;
}

async function load(key: string): Promise<void> {
  show(key, await readSetting(key).catch(() => getEntry(key).value));
}

async function isInMemory(key: string): Promise<boolean> {
  return DISPOSABLE.test(key) && !(await hasStorage());
}

function show(key: string, value: unknown): void {
  entries.set(key, { value, isLoaded: true });
  for (const listener of listeners) listener();
}

onChange(({ store, key }) => {
  if (store === "settings" && entries.has(key)) void load(key);
});

/** Reads a setting once. */
export async function readSetting<T>(key: string): Promise<T | undefined> {
  if (await isInMemory(key)) return getEntry(key).value as T | undefined;
  if (isCached(key)) return (await (await openDatabase()).get("settings", key)) as T | undefined;

  const [value] = await readValues("settings", [key]);
  return value as T | undefined;
}

/**
 * Stores a setting; every tab hears of it.
 *
 * @param value - Undefined deletes the setting.
 */
export async function writeSetting(key: string, value: unknown): Promise<void> {
  if (await isInMemory(key)) show(key, value);
  else if (isCached(key)) await writeCached(key, value);
  else await writeValues("settings", { [key]: value });
}

async function writeCached(key: string, value: unknown): Promise<void> {
  const database = await openDatabase();
  try {
    await (value === undefined ? database.delete("settings", key) : database.put("settings", value, key));
  } catch (cause) {
    throw storageUnavailable(cause);
  }
  notify("settings", key);
}

/** A setting as a component sees it. */
export type Setting<T> = {
  /** False until it was read for the first time. */
  readonly isLoaded: boolean;
  readonly value: T | undefined;
  readonly write: (value: T | undefined) => Promise<void>;
};

/** A setting that follows changes of all tabs. One that can't be read is undefined. */
export function useSetting<T>(key: string): Setting<T> {
  const entry = useSyncExternalStore(subscribe, () => getEntry(key));
  if (!entry.isLoaded && entry.loading === undefined) entry.loading = load(key);
  return {
    isLoaded: entry.isLoaded,
    value: entry.value as T | undefined,
    write: (value) => writeSetting(key, value),
  };
}

function subscribe(listener: () => void): () => void {
  listeners.add(listener);
  return () => listeners.delete(listener);
}
