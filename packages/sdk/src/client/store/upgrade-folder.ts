// Brings a folder that release 0.6.0 or an earlier one wrote to today's layout. Each step can be repeated.
import { mkdir, rename } from "node:fs/promises";
import { join } from "node:path";
import type { Hex } from "viem";
import { toSummary } from "../../jobs/steps/storage/job-summary.ts";
import { decodeJobRecord } from "../../jobs/steps/storage/record.ts";
import { fileRunStore } from "../../store/file-run-store.ts";
import type { Peeked, PlainHeader } from "../../store/sealed-records.ts";
import { type AccountFolder, createAccountFolder } from "./account-folders.ts";
import { type AccountStore, SEALED_SECTIONS, type SealedSection } from "./account-store.ts";
import { getProtection } from "./folder-store.ts";
import { markUpgraded } from "./moved-marker.ts";
import { toSendingStore } from "./sending-store.ts";

type PeekedRecord = { readonly name: SealedSection; readonly id: Hex; readonly found: Peeked };

/** The run store's record of how far {@link encryptPlainRecords} has come. */
export const ENCRYPTED_KEY = "encrypted";
const BEGUN = JSON.stringify({ version: 1, isComplete: false });
const DONE = JSON.stringify({ version: 1, isComplete: true });

/**
 * Creates a folder or updates its layout. That needs no secret.
 *
 * @throws FatalError `FILE_UNUSABLE`
 */
export async function upgradeFolder(folder: AccountFolder): Promise<void> {
  await createAccountFolder(folder);
  await markUpgraded(folder);

  const [from, to] = [join(folder.path, "checks", "reported"), join(folder.path, "reported-checks")];
  for (const key of await fileRunStore({ directory: from }).keys("")) {
    await mkdir(to, { recursive: true, mode: 0o700 });
    await rename(join(from, `${key}.json`), join(to, `${key}.json`)).catch((error: NodeJS.ErrnoException) => {
      // Another process was faster.
      if (error.code !== "ENOENT") throw error;
    });
  }
}

/** Encrypts a folder's plain records, once. A damaged one stays as it is. */
export async function encryptPlainRecords(store: AccountStore): Promise<void> {
  const { runs } = store;
  if ((await runs.get(ENCRYPTED_KEY)) === DONE) return;

  await toSendingStore(runs).alone(ENCRYPTED_KEY, async () => {
    const records = await peekAll(store);

    // A folder that has always had a passphrase never had plain records, so somebody else wrote those.
    const hasBegun = (await runs.get(ENCRYPTED_KEY)) === BEGUN;
    const hadPassphrase = !hasBegun && records.some(({ found }) => getProtection(found) === "passphrase");
    if (!hadPassphrase && records.some(({ found }) => "text" in found)) {
      await runs.put(ENCRYPTED_KEY, BEGUN);
      for (const { name, id, found } of records) if ("text" in found) await encrypt(store, name, id, found.text);
    }
    await runs.put(ENCRYPTED_KEY, DONE);
  });
}

async function encrypt(store: AccountStore, name: SealedSection, id: Hex, text: string): Promise<void> {
  let summary: PlainHeader | undefined;
  try {
    JSON.parse(text);
    if (name === "jobs") summary = { ...toSummary(decodeJobRecord(text)), jobId: undefined };
  } catch {
    return;
  }
  await store[name].put(id, text, summary);
}

/** What a folder's sealed records show without a secret. */
export async function peekAll(store: AccountStore): Promise<readonly PeekedRecord[]> {
  const records: PeekedRecord[] = [];
  for (const name of SEALED_SECTIONS) {
    for (const id of await store[name].ids()) {
      const found = await store[name].peek(id);
      if (found !== undefined) records.push({ name, id, found });
    }
  }
  return records;
}
