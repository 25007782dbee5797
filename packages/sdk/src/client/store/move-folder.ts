import { existsSync } from "node:fs";
import { join } from "node:path";
import { type Hex, RetryableError, waitForLock } from "@quorate/core/internal";
import type { MarketClient } from "../../chain/clients/market-client.ts";
import { locateJournal, mergeJournals } from "../../chain/sending/nonce-lock.ts";
import { ID_PREFIX } from "../../jobs/storage/run-index.ts";
import { fileRunStore } from "../../store/file-run-store.ts";
import type { RunStore } from "../../store/run-store.ts";
import { putIfAbsent } from "../../store/section.ts";
import type { AccountFolder } from "./account-folders.ts";
import { type AccountStore, isFromCommandLine, type SealedSection } from "./account-store.ts";
import { isMoveComplete, isMoved, markMoved } from "./moved-marker.ts";
import { readRunRecords } from "./run-records.ts";
import { toRunKey, toSendingStore } from "./sending-store.ts";
import type { SharedStore } from "./shared-store.ts";
import { ENCRYPTED_KEY, peekAll, upgradeFolder } from "./upgrade-folder.ts";

type Move = {
  readonly client: MarketClient;
  readonly folder: AccountFolder;
  readonly from: AccountStore;
  readonly to: SharedStore;
  /** The state folder, which has the account's pending transactions. */
  readonly home: string;
  warn(message: string): void;
};

/** One file. Its `copy` returns false if the store has another value, which stays. */
type Entry = { readonly name: string; copy(): Promise<boolean> };

type Decrypted = { readonly name: SealedSection; readonly id: Hex; readonly text: string };

const LOCK_POLL_MS = 250;
const MAX_NAMED = 5;

/**
 * Decrypts a folder that has yet to move, so that a mistyped passphrase never becomes the store's.
 *
 * @throws FatalError `KEY_STORE_LOCKED`, `KEY_STORE_PASSPHRASE_WRONG`
 */
export async function requireReadable(folder: AccountFolder, files: AccountStore): Promise<void> {
  if (existsSync(folder.path) && !isMoved(folder)) await readSealed(files);
}

/**
 * Copies what connections stored in an account's folder into a shared store, once. The command line has no such store, so
 * its jobs stay. Nothing is overwritten or deleted, so an interrupted move is repeated.
 *
 * @throws FatalError `FOLDER_MOVED`, `FILE_UNUSABLE`, `KEY_STORE_…`; RetryableError `RUN_LOCKED`
 */
export async function moveFolder(move: Move): Promise<void> {
  const { folder, to, warn } = move;
  const { storeId } = to;
  if (!existsSync(folder.path) || isMoveComplete(folder, storeId)) return;
  await upgradeFolder(folder);

  // A folder isn't marked while it's in use, or if no connection has a job or a query there.
  const [runs, sealed] = [await listRuns(move), await listSealed(move)];
  if (sealed.length === 0 && !runs.some(({ name }) => name.startsWith(`runs/${ID_PREFIX}`))) {
    for (const { copy } of await listNotes(move)) await copy();
    return;
  }

  await toSendingStore(to.runs).alone("move", async () => {
    if (isMoveComplete(folder, storeId)) return;
    await markMoved(folder, { storeId, isComplete: false });

    const entries = await listEntries(move);
    const skipped: string[] = [];
    for (const { name, copy } of entries) if (!(await copy())) skipped.push(name);
    await markMoved(folder, { storeId, isComplete: true });

    const advice = advise(skipped, await listCommandLineJobs(move));
    warn(`Moved ${entries.length - skipped.length} records from ${folder.path} into the store. ${advice}`);
  });
}

function advise(skipped: readonly string[], staying: ReadonlySet<Hex>): string {
  if (skipped.length > 0) {
    const examples = skipped.slice(0, MAX_NAMED).join(", ");
    return `Keep that folder: the store kept its own version of ${skipped.length} more, such as ${examples}.`;
  }
  return staying.size > 0 ? "Keep that folder: the command line's jobs stay there." : "You can delete that folder.";
}

/** Runs are read first and copied last, so that a copied run's jobs are always there. */
async function listEntries(move: Move): Promise<readonly Entry[]> {
  const runs = await listRuns(move);
  return [...(await listNotes(move)), ...(await listSealed(move)), ...runs];
}

async function listCommandLineJobs({ from }: Move): Promise<ReadonlySet<Hex>> {
  return new Set((await peekAll(from)).flatMap(({ id, found }) => (isFromCommandLine(found) ? [id] : [])));
}

async function listRuns(move: Move): Promise<readonly Entry[]> {
  const { folder, to } = move;
  const files = fileRunStore({ directory: folder.runs });
  const staying = await listCommandLineJobs(move);
  const entries: Entry[] = [];

  for (const { key, runKey, jobIds } of await readRunRecords(files)) {
    if (key === ENCRYPTED_KEY || jobIds.some((jobId) => staying.has(jobId))) continue;

    // A run that has gone on in the store has its own index.
    const later = runKey && (await to.runs.get(runKey));
    if (runKey && later !== undefined && later !== (await files.get(runKey))) continue;

    const unlock = await files.lock(key);
    if (unlock === undefined) {
      throw new RetryableError(
        "RUN_LOCKED",
        `Another process is working in ${folder.path}, so it can't move into the store. Stop it, and connect again.`,
      );
    }

    const text = await files.get(key).finally(unlock);
    if (text !== undefined) entries.push({ name: `runs/${key}`, copy: () => addText(to.runs, key, text) });
  }
  return entries;
}

async function listSealed({ from, to }: Move): Promise<readonly Entry[]> {
  const locks = toSendingStore(to.runs);
  return (await readSealed(from)).map(({ name, id, text }) => ({
    name: `${name}/${id}`,
    copy: () =>
      locks.alone(id, async () => {
        // A check that the store has reported mustn't be reported again.
        const reported = name === "checks" ? await to["reported-checks"].get(id) : undefined;
        return reported === undefined ? await putIfAbsent(to[name], id, text) : reported === text;
      }),
  }));
}

async function readSealed(files: AccountStore): Promise<readonly Decrypted[]> {
  const records: Decrypted[] = [];
  for (const { name, id, found } of await peekAll(files)) {
    const text = isFromCommandLine(found) ? undefined : await files[name].get(id);
    if (text !== undefined) records.push({ name, id, text });
  }
  return records;
}

/** Pending transactions, top-ups and draws. The state folder has them by name, and the account's folder by hash. */
async function listNotes({ client, folder, to, home }: Move): Promise<readonly Entry[]> {
  const sending = toSendingStore(to.sending);
  const { account } = await locateJournal({ ...client, sending }, folder.account);
  const mergeJournal = (text: string): Promise<boolean> =>
    sending.alone(account, async () => {
      await sending.write(account, mergeJournals([await sending.read(account), text]));
      return true;
    });

  const own = fileRunStore({ directory: join(folder.path, "sending") });
  const common = fileRunStore({ directory: join(home, "sending") });
  const notes = [
    ...(await common.keys(""))
      .filter((name) => name.includes(account))
      .map((name) => [common, name, toRunKey(name)] as const),
    ...(await own.keys("")).map((name) => [own, name, name] as const),
  ];

  const entries: Entry[] = [];
  for (const [files, name, key] of notes) {
    const text = await files.get(name);
    if (text === undefined) continue;

    const copy = () => (key === toRunKey(account) ? mergeJournal(text) : addText(to.sending, key, text));
    entries.push({ name: `sending/${name}`, copy });
  }
  return entries;
}

async function addText(target: RunStore, key: string, text: string): Promise<boolean> {
  const tryAdd = async (): Promise<boolean | undefined> => {
    // A replica may hold the lock of an existing run for as long as its job takes.
    const existing = await target.get(key);
    if (existing !== undefined) return existing === text;

    const unlock = await target.lock(key);
    return unlock && putIfAbsent(target, key, text).finally(unlock);
  };
  return await waitForLock(tryAdd, LOCK_POLL_MS);
}
