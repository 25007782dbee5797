import { existsSync } from "node:fs";
import { join } from "node:path";
import type { Store } from "@quorate/core/internal";
import { fileRunStore } from "../../store/file-run-store.ts";
import type { RunStore } from "../../store/run-store.ts";
import { putIfAbsent } from "../../store/section.ts";
import { getDefaultRoot } from "./account-folders.ts";
import { openSharedSection } from "./shared-section.ts";

type Place = { readonly home: string; readonly directory?: string | undefined; readonly store?: Store | undefined };

/** Opens the store of markets' directories. It belongs to no market or account, because a link names neither. */
export function openDirectoryStore({ home, directory, store }: Place): RunStore {
  const path = join(directory ?? getDefaultRoot(home), "directories");
  const files = fileRunStore({ directory: path });
  if (store === undefined) return files;

  // A directory is needed before the account's folder can move in, and the link's own server may be gone by now.
  const shared = openSharedSection(store, "directories");
  const moveIn = async (key: string): Promise<string | undefined> => {
    const text = existsSync(path) ? await files.get(key) : undefined;
    const unlock = text === undefined ? undefined : await shared.lock(key);
    if (text !== undefined && unlock !== undefined) await putIfAbsent(shared, key, text).finally(unlock);
    return text;
  };
  return { ...shared, get: async (key) => (await shared.get(key)) ?? moveIn(key) };
}
