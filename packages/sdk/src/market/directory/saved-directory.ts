// What a follower has learned, for its next start and for other processes.
import { FatalError } from "@quorate/core";
import * as z from "zod";
import type { RunStore } from "../../store/run-store.ts";
import { type Directory, directorySchema } from "./directory.ts";
import { getFingerprint } from "./link.ts";

export type SavedDirectory = {
  /** As it was when its contracts were verified. Its deployment is the link's. */
  readonly joined: Directory;
  /** With the newest deployment and statements. */
  readonly latest: Directory;
};

const schema = z.object({ version: z.literal(1), joined: directorySchema, latest: directorySchema });

const toKey = (fingerprint: string): string => `directory-${fingerprint}`;

/** @throws FatalError `CONFIG_INVALID` */
export async function loadDirectory(store: RunStore, fingerprint: string): Promise<SavedDirectory | undefined> {
  const text = await store.get(toKey(fingerprint));
  if (text === undefined) return undefined;

  try {
    return schema.refine(({ joined }) => getFingerprint(joined.deployment) === fingerprint).parse(JSON.parse(text));
  } catch (cause) {
    throw new FatalError(
      "CONFIG_INVALID",
      `The stored record ${toKey(fingerprint)} is damaged, or from a newer version. ` +
        "Upgrade, or delete it: it only holds a copy of the market's directory.",
      { cause },
    );
  }
}

/**
 * Updates the record, unless another process is doing so. The next sync makes up for that.
 *
 * @param merge Adds the caller's knowledge to what is saved.
 */
export async function saveDirectory(
  store: RunStore,
  joined: Directory,
  merge: (saved: Directory) => Promise<Directory>,
): Promise<void> {
  const fingerprint = getFingerprint(joined.deployment);
  const unlock = await store.lock(toKey(fingerprint));
  if (unlock === undefined) return;

  try {
    const saved = (await loadDirectory(store, fingerprint)) ?? { joined, latest: joined };
    await store.put(toKey(fingerprint), JSON.stringify({ version: 1, ...saved, latest: await merge(saved.latest) }));
  } finally {
    await unlock();
  }
}
