import { existsSync } from "node:fs";
import { join } from "node:path";
import { type Hex, RetryableError, waitForLock } from "@quorate/core/internal";
import type { MarketClient } from "../../chain/clients/market-client.ts";
import { locateJournal, mergeJournals } from "../../chain/sending/nonce-lock.ts";
import { fileRunStore } from "../../store/file-run-store.ts";
import type { RunStore } from "../../store/run-store.ts";
import { sealedFiles } from "../../store/sealed-files.ts";
import type { AccountFolder } from "../account-folders.ts";
import { toRunKey, toSendingStore } from "../sending-store.ts";
import { deriveStoreSecrets, toStoreKey } from "../store-secrets.ts";
import type { AccountSections } from "./account-sections.ts";
import { isMoveComplete, isMoved, writeMarker } from "./moved-marker.ts";
import { putIfAbsent } from "./section.ts";

type Move = {
  readonly client: MarketClient;
  readonly folder: AccountFolder;
  readonly sections: AccountSections;
  /** The state folder, which has the account's pending transactions. */
  readonly home: string;
  readonly passphrase?: string | undefined;
  warn(message: string): void;
};

/** One file. Its `copy` returns false if the store has another value, which stays. */
type Entry = { readonly name: string; copy(): Promise<boolean> };

const SEALED = [
  ["jobs", "job"],
  ["queries", "query"],
  ["checks", "check"],
  ["checks/reported", "check"],
] as const;

type Decrypted = { readonly kind: (typeof SEALED)[number][0]; readonly id: Hex; readonly text: string };

const LOCK_POLL_MS = 250;
const MAX_NAMED = 5;

/**
 * Decrypts a folder that has yet to move, so that a mistyped passphrase never becomes the store's.
 *
 * @throws FatalError `KEY_STORE_LOCKED`, `KEY_STORE_PASSPHRASE_WRONG`
 */
export async function requireReadable(move: Omit<Move, "sections">): Promise<void> {
  if (existsSync(move.folder.path) && !isMoved(move.folder)) await readSealed(move);
}

/**
 * Copies an account's folder into a store, once. It overwrites and deletes nothing, so an interrupted move is repeated.
 *
 * @throws FatalError `FOLDER_MOVED`, `FILE_UNUSABLE`, `KEY_STORE_…`; RetryableError `RUN_LOCKED`
 */
export async function moveFolder(move: Move): Promise<void> {
  const { folder, sections, warn } = move;
  const { storeId } = sections;
  if (!existsSync(folder.path) || (await isMoveComplete(folder, storeId))) return;

  // A folder that's empty or in use isn't marked.
  if ((await listEntries(move)).length === 0) return;

  await toSendingStore(sections.runs).alone("move", async () => {
    if (await isMoveComplete(folder, storeId)) return;
    await writeMarker(folder, { storeId, isComplete: false });

    const entries = await listEntries(move);
    const skipped: string[] = [];
    for (const { name, copy } of entries) if (!(await copy())) skipped.push(name);
    await writeMarker(folder, { storeId, isComplete: true });

    const advice =
      skipped.length === 0
        ? "You can delete that folder."
        : `Keep that folder: the store kept its own version of ${skipped.length} more, ` +
          `such as ${skipped.slice(0, MAX_NAMED).join(", ")}.`;
    warn(`Moved ${entries.length - skipped.length} records from ${folder.path} into the store. ${advice}`);
  });
}

/** Runs are read first and copied last, so that a copied run's jobs are always there. */
async function listEntries(move: Move): Promise<readonly Entry[]> {
  const runs = await listRuns(move);
  return [...(await listNotes(move)), ...(await listSealed(move)), ...runs];
}

async function listRuns({ folder, sections }: Move): Promise<readonly Entry[]> {
  const files = fileRunStore({ directory: folder.runs });
  const entries: Entry[] = [];

  for (const key of await files.keys("")) {
    const unlock = await files.lock(key);
    if (unlock === undefined) {
      throw new RetryableError(
        "RUN_LOCKED",
        `Another process is working in ${folder.path}, so it can't move into the store. Stop it, and connect again.`,
      );
    }

    const text = await files.get(key).finally(unlock);
    if (text !== undefined) entries.push({ name: `runs/${key}`, copy: () => addText(sections.runs, key, text) });
  }
  return entries;
}

async function listSealed(move: Move): Promise<readonly Entry[]> {
  const { sections } = move;
  const locks = toSendingStore(sections.runs);
  const copy = async ({ kind, id, text }: Decrypted): Promise<boolean> => {
    if (kind !== "checks/reported") return await putIfAbsent(sections[kind], id, text);

    const isCopied = await putIfAbsent(sections.checks, id, text);
    if (isCopied) await sections.checks.markReported(id);
    return isCopied;
  };

  return (await readSealed(move)).map((record) => ({
    name: `${record.kind}/${record.id}`,
    copy: () => locks.alone(record.id, () => copy(record)),
  }));
}

async function readSealed({ client, folder, passphrase }: Omit<Move, "sections">): Promise<readonly Decrypted[]> {
  const [secret] = await deriveStoreSecrets(client, folder.path, () => {});
  const encryption = { passphrase, key: secret && (async () => toStoreKey(secret)) };
  const records: Decrypted[] = [];

  for (const [kind, what] of SEALED) {
    // The passphrase may be new, because a store needs one where a folder didn't.
    const files = sealedFiles({ directory: join(folder.path, kind), ...encryption, refusesPlain: false, what });
    for (const id of await files.ids()) {
      const text = await files.get(id);
      if (text !== undefined) records.push({ kind, id, text });
    }
  }
  return records;
}

/** Pending transactions, top-ups and draws. The state folder has them by name, and the account's folder by hash. */
async function listNotes({ client, folder, sections, home }: Move): Promise<readonly Entry[]> {
  const sending = toSendingStore(sections.sending);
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

    const copy = () => (key === toRunKey(account) ? mergeJournal(text) : addText(sections.sending, key, text));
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
