// Where a wallet can't derive its paying accounts, they come from a random seed that has been backed up. So one backup
// covers all later batches. A restored seed is only searched for money: whoever made that file knows it too.
import { FatalError } from "@quorate/core";
import { bytesToHex, type Hex, keccak256 } from "viem";
import { exclusively } from "./db.ts";
import { readSetting, writeSetting } from "./settings.ts";
import { listSettings } from "./values.ts";

/** The setting with this browser's own seed, and when its last backup began, in Unix ms. */
type BackupNote = { readonly seed: string; readonly savedAt?: number };

const NOTE = "local/backup";

/** The setting that holds a seed. */
export function payingSeedSetting(seed: Hex): string {
  return `paying-seed/${keccak256(seed)}`;
}

/** Runs a backup that includes this browser's seed, and notes it once it's saved. */
export function withBackupNote<T>(save: () => Promise<T>): Promise<T> {
  return exclusively(NOTE, async () => {
    const startedAt = Date.now();
    const kept = await readSetting<BackupNote>(NOTE);
    const note = kept !== undefined && (await readSeed(kept)) !== undefined ? kept : await createSeed();

    const result = await save();
    await writeSetting(NOTE, { ...note, savedAt: startedAt });
    return result;
  });
}

async function createSeed(): Promise<BackupNote> {
  const seed = bytesToHex(crypto.getRandomValues(new Uint8Array(32)));
  const note = { seed: payingSeedSetting(seed) };
  await writeSetting(note.seed, seed);
  await writeSetting(NOTE, note);
  return note;
}

function readSeed({ seed }: BackupNote): Promise<Hex | undefined> {
  return readSetting<Hex>(seed).catch(() => undefined);
}

/**
 * Returns this browser's seed, if it has been backed up.
 *
 * @param since The backup must also be newer than this, in Unix ms.
 * @throws FatalError `BACKUP_NEEDED`
 */
export async function requireBackup(since = 0): Promise<Hex> {
  const note = await readSetting<BackupNote>(NOTE);
  const seed = note?.savedAt !== undefined && note.savedAt >= since ? await readSeed(note) : undefined;
  if (seed !== undefined) return seed;

  throw new FatalError(
    "BACKUP_NEEDED",
    "A separate account pays for these jobs, and only this browser has its key. Save a backup first, so that you can't lose that money. No money has moved.",
  );
}

/** All seeds, including restored ones. */
export async function readPayingSeeds(): Promise<readonly Hex[]> {
  return Object.values(await listSettings<Hex>("paying-seed"));
}
