import { join } from "node:path";
import { fileRunStore } from "../jobs/storage/file-run-store.ts";
import type { RunStore } from "../jobs/storage/run-store.ts";
import { getDefaultRoot } from "./account-folders.ts";

type Place = { readonly home: string; readonly directory?: string | undefined };

/** Opens the store of markets' directories. It belongs to no market or account, because a link names neither. */
export function openDirectoryStore({ home, directory }: Place): RunStore {
  return fileRunStore({ directory: join(directory ?? getDefaultRoot(home), "directories") });
}
