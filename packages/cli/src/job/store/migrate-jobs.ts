// Up to release 0.6.0, the command line kept all accounts' jobs in `jobs/`, their runs in `workflows/`, and notes in
// `links/`. Only a job's encrypted part names its market, so they move when an account is first used on one.
//
// A killed migration is repeated: 0.6.0 is locked out first, nothing is overwritten, and the old files go last.
import { createHash } from "node:crypto";
import { globSync } from "node:fs";
import { basename, join } from "node:path";
import { type Hex, isQuorateError } from "@quorate/core/internal";
import {
  type AccountFolder,
  type AccountStore,
  type FileKeyStore,
  fileKeyStore,
  fileRunStore,
  putIfAbsent,
  type RunRecord,
  readRunRecords,
  toJobStores,
  upgradeFolder,
} from "@quorate/sdk/internal/node";
import type { JobRecord } from "@quorate/sdk/internal/steps";
import type { RunStore } from "@quorate/sdk/jobs";
import { isAddressEqual } from "viem";
import type { Context } from "../../framework/context.ts";
import { lockOutEarlierReleases, withMigrationLock } from "../../state/locks.ts";
import { getStorageKey } from "./account-store.ts";

/** `others` belong to another account or market, or haven't been looked at. A job that can't be read is in neither. */
type SortedJobs = { readonly own: ReadonlyMap<Hex, JobRecord>; readonly others: ReadonlySet<Hex> };

type OldRecord = RunRecord & { remove(): Promise<void> };

/** The run store's record of which old files were left after the last migration. */
const MIGRATED_KEY = "migrated";

const OLD_FILES = ["jobs/0x*.json", "workflows/*.json", "links/0x*/*.json"];
const RUN_KEY = /^(job|batch)-/;
const LINK_NOTE = /^[0-9a-f]{64}$/;

/** The jobs in `jobs/`. */
export function openUnmigratedJobs(context: Pick<Context, "home" | "storageKey">): FileKeyStore {
  return fileKeyStore({ directory: join(context.home, "jobs"), key: (requester) => getStorageKey(context, requester) });
}

/**
 * Prepares an account's folder, and moves its jobs and runs there.
 *
 * @param options - Without `unlocks`, it only copies the notes that are about no job.
 */
export async function migrateJobs(
  context: Context,
  folder: AccountFolder,
  store: AccountStore,
  { unlocks }: { readonly unlocks: boolean },
): Promise<void> {
  const { home } = context;
  await lockOutEarlierReleases(context);
  await upgradeFolder(folder);

  const isDone = async (): Promise<boolean> => {
    const left = hashOldFiles(home);
    return left === undefined || left === (await store.runs.get(MIGRATED_KEY));
  };
  if (await isDone()) return;

  await withMigrationLock(context, async () => {
    if (await isDone()) return;

    const old = openUnmigratedJobs(context);
    const jobs = unlocks ? await sortJobs(old, folder) : { own: new Map(), others: new Set(await old.ids()) };
    const moved = await copyRecords(home, jobs, store);

    // A command of 0.6.0 that waits for a result still needs its files.
    if (await isAnyLocked(home, moved)) return;
    for (const { remove } of moved) await remove();
    for (const jobId of jobs.own.keys()) await old.delete(jobId);

    const left = hashOldFiles(home);
    if (unlocks && left !== undefined) await store.runs.put(MIGRATED_KEY, left);
  });
}

/** @returns The old records that no other account or market needs. */
async function copyRecords(home: string, { own, others }: SortedJobs, store: AccountStore): Promise<OldRecord[]> {
  const { keyStore } = toJobStores(store);
  for (const [jobId, record] of own) if ((await store.jobs.peek(jobId)) === undefined) await keyStore.put(record);

  const moved: OldRecord[] = [];
  for (const record of await readOldRecords(home)) {
    const { key, text, jobIds } = record;
    const isOwn = jobIds.some((jobId) => own.has(jobId));
    if (!isOwn && jobIds.some((jobId) => others.has(jobId))) continue;

    // What may be anyone's is copied, and stays. So a run whose job can't be unlocked still counts as paid.
    const isCopied = await putIfAbsent(store.runs, key, text);
    // Only a batch's key can also be that of other work, which a connection began.
    if (isOwn && (isCopied || !key.startsWith("batch-"))) moved.push(record);
  }
  return moved;
}

async function isAnyLocked(home: string, records: readonly OldRecord[]): Promise<boolean> {
  const workflows = openWorkflows(home);
  for (const { key, text } of records) {
    if (!RUN_KEY.test(key) || text.includes('"finishedAt"')) continue;

    const unlock = await workflows.lock(key);
    if (unlock === undefined) return true;
    await unlock();
  }
  return false;
}

function openWorkflows(home: string): RunStore {
  return fileRunStore({ directory: join(home, "workflows") });
}

/** Undefined if there are none. */
function hashOldFiles(home: string): string | undefined {
  const names = globSync(OLD_FILES, { cwd: home }).sort();
  if (names.length === 0) return undefined;
  return JSON.stringify({ version: 1, left: createHash("sha256").update(names.join("\n")).digest("hex") });
}

async function sortJobs(old: FileKeyStore, { account, chainId, market }: AccountFolder): Promise<SortedJobs> {
  const own = new Map<Hex, JobRecord>();
  const others = new Set<Hex>();

  for (const jobId of await old.ids()) {
    const summary = await old.summary(jobId).catch(skipUnreadable);
    if (summary === undefined) continue;
    if (!isAddressEqual(summary.requester, account)) {
      others.add(jobId);
      continue;
    }

    const record = await old.get(jobId).catch(skipUnreadable);
    if (record === undefined) continue;
    if (record.chainId === chainId && isAddressEqual(record.market, market)) {
      own.set(jobId, record);
      continue;
    }

    // The first release didn't encrypt jobs, and this one's market may never be selected again.
    others.add(jobId);
    await old.put(record);
  }
  return { own, others };
}

function skipUnreadable(error: unknown): undefined {
  if (!isQuorateError(error) || !error.code.startsWith("KEY_STORE_")) throw error;
}

/** Index entries come before the runs that they're told apart by. */
async function readOldRecords(home: string): Promise<readonly OldRecord[]> {
  const workflows = openWorkflows(home);
  const isRun = ({ key }: RunRecord): number => Number(RUN_KEY.test(key));
  const records = (await readRunRecords(workflows))
    .toSorted((a, b) => isRun(a) - isRun(b))
    .map((record) => ({ ...record, remove: () => workflows.delete(record.key) }));

  for (const path of globSync("links/0x*", { cwd: home })) {
    const notes = fileRunStore({ directory: join(home, path) });
    for (const note of await readRunRecords(notes)) {
      const key = `link-${basename(path).slice(2)}-${note.key}`;
      if (LINK_NOTE.test(note.key)) records.push({ ...note, key, remove: () => notes.delete(note.key) });
    }
  }
  return records;
}
