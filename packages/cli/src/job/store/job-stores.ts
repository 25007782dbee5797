// Gives a command the stores of its account, or of the job that it works on.
import { type Address, FatalError, type Hex, isQuorateError } from "@quorate/core/internal";
import { type JobClient, memoryRunStore, type RunStore } from "@quorate/sdk/internal/jobs";
import {
  type AccountFolder,
  type AccountStore,
  getDefaultRoot,
  locateAccountFolder,
  toJobStores,
  upgradeFolder,
} from "@quorate/sdk/internal/node";
import { memoryKeyStore, type RequesterKeyStore } from "@quorate/sdk/internal/steps";
import { fileRunStore } from "@quorate/sdk/node";
import type { Context } from "../../framework/context.ts";
import { openAccountStore, openLikeRecord } from "./account-store.ts";
import { migrateJobs, openUnmigratedJobs } from "./migrate-jobs.ts";
import { findJobFile, readSavedJob } from "./saved-jobs.ts";

type JobStores = Pick<JobClient, "keyStore" | "runStore">;

/** The stores of an account on the selected network. Default: the selected account. */
export async function openJobStores(context: Context, account: Address = context.address()): Promise<JobStores> {
  const { folder, store } = await openMigrated(context, account, { unlocks: true });
  return withOtherJobs(context, folder, store);
}

/** The selected account's run store, for a command that asks for no passphrase. */
export async function openRunStore(context: Context): Promise<RunStore> {
  return (await openMigrated(context, context.address(), { unlocks: false })).store.runs;
}

/** The stores that have a job. Undefined if it wasn't requested from this state folder. */
export async function openStoresOfJob(context: Context, jobId: Hex): Promise<JobStores | undefined> {
  const file = findJobFile(context.home, jobId);
  if (file === undefined) return undefined;

  const { folder } = file;
  if (folder === undefined) return await openJobStores(context, (await readSavedJob(context.home, jobId))?.requester);

  await upgradeFolder(folder);
  return withOtherJobs(context, folder, await openLikeRecord(context, folder, "jobs", jobId));
}

/** A job's run without its keys, which needs neither an account nor a passphrase. */
export function openStoresToWatch(home: string, jobId: Hex): JobStores {
  const file = findJobFile(home, jobId);
  const runStore = file === undefined ? memoryRunStore() : fileRunStore({ directory: file.runs });
  return { keyStore: memoryKeyStore(), runStore };
}

async function openMigrated(
  context: Context,
  account: Address,
  options: { readonly unlocks: boolean },
): Promise<{ readonly folder: AccountFolder; readonly store: AccountStore }> {
  const { fromBlock } = context.network().network;
  const folder = await locateAccountFolder(getDefaultRoot(context.home), await context.reader(), {
    account,
    fromBlock,
  });

  const store = openAccountStore(context, folder);
  await migrateJobs(context, folder, store, options);
  return { folder, store };
}

/** A batch or an origin may name another account's job, and a job that can't be unlocked never migrates. */
function withOtherJobs(context: Context, own: AccountFolder, store: AccountStore): JobStores {
  const { keyStore, runStore } = toJobStores(store, { isCommandLine: true });

  const locate = (jobId: Hex): RequesterKeyStore => {
    const file = findJobFile(context.home, jobId, own);
    if (file === undefined || file.folder?.path === own.path) return keyStore;
    if (file.folder === undefined) return openUnmigratedJobs(context);
    return toJobStores(openAccountStore(context, file.folder)).keyStore;
  };
  const get: RequesterKeyStore["get"] = (jobId) =>
    locate(jobId)
      .get(jobId)
      .catch((error: unknown) => explainPassphrase(context, jobId, error));
  return { runStore, keyStore: { ...keyStore, get, put: (record) => locate(record.jobId).put(record) } };
}

/** A passphrase from a file or the environment is the key's, and a connection may have had another. */
async function explainPassphrase({ home }: Context, jobId: Hex, cause: unknown): Promise<never> {
  const isWrong = isQuorateError(cause, "KEY_STORE_PASSPHRASE_WRONG");
  // Only a passphrase hides a job's summary.
  if (!isWrong || (await readSavedJob(home, jobId)) !== undefined) throw cause;

  throw new FatalError(
    "KEY_STORE_PASSPHRASE_WRONG",
    `Job ${jobId} is encrypted under the passphrase that connect() was given, so nothing more was paid. Finish it with ` +
      "the SDK, or run this in a terminal without --passphrase-file and QUORATE_PASSPHRASE, to be asked for both.",
  );
}
