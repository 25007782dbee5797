import { existsSync, readdirSync, statSync } from "node:fs";
import { join } from "node:path";
import { FatalError, type Hex, isQuorateError } from "@quorate/core/internal";
import { type AccountFolder, fileKeyStore, type JobSummary, listAccountFolders } from "@quorate/sdk/internal/node";
import { matchId } from "../../input/ids.ts";

/** A job in the state folder. It has an `sdkFolder` if it was requested through `connect`. */
export type SavedJob = JobSummary & { readonly sdkFolder?: AccountFolder | undefined };

export type SavedJobs = {
  /** Oldest first. */
  readonly jobs: readonly SavedJob[];
  /** Jobs that `connect` encrypted with a passphrase, which hides their summary too. */
  readonly locked: readonly LockedJob[];
  /** Jobs whose file can't be read, with the reason. */
  readonly damaged: readonly { readonly jobId: Hex; readonly reason: string }[];
};

/** `createdAt` is when its file last changed. */
export type LockedJob = Pick<SavedJob, "jobId" | "sdkFolder" | "createdAt">;

type JobFile = { readonly jobId: Hex; readonly sdkFolder: AccountFolder | undefined };

/** Lists a state folder's jobs, including the SDK's. One damaged file doesn't hide the others. */
export async function readSavedJobs(home: string): Promise<SavedJobs> {
  const jobs: SavedJob[] = [];
  const locked: LockedJob[] = [];
  const damaged: { jobId: Hex; reason: string }[] = [];
  for (const file of listJobFiles(home)) {
    try {
      const job = await readSummary(home, file);
      if (job !== undefined) jobs.push(job);
      else if (file.sdkFolder !== undefined) locked.push(toLockedJob(file.jobId, file.sdkFolder));
    } catch (error) {
      damaged.push({ jobId: file.jobId, reason: error instanceof Error ? error.message : String(error) });
    }
  }
  return { jobs: jobs.sort((a, b) => a.createdAt - b.createdAt), locked, damaged };
}

/** Reads what a state folder stores about a job, as far as that needs no key or passphrase. */
export function readSavedJob(home: string, jobId: Hex): Promise<SavedJob | undefined> {
  return readSummary(home, { jobId, sdkFolder: findSdkFolder(home, jobId) });
}

/** Whether a state folder has a job's keys. */
export function hasSavedJob(home: string, jobId: Hex): boolean {
  return hasFile(join(home, "jobs"), jobId) || findSdkFolder(home, jobId) !== undefined;
}

/** The folder where `connect` keeps a job. Undefined for the command line's own jobs. */
export function findSdkFolder(home: string, jobId: Hex): AccountFolder | undefined {
  if (hasFile(join(home, "jobs"), jobId)) return undefined;
  return listAccountFolders(home).find(({ jobs }) => hasFile(jobs, jobId));
}

function toLockedJob(jobId: Hex, sdkFolder: AccountFolder): LockedJob {
  return { jobId, sdkFolder, createdAt: statSync(join(sdkFolder.jobs, `${jobId}.json`)).mtimeMs };
}

function hasFile(directory: string, jobId: Hex): boolean {
  return existsSync(join(directory, `${jobId.toLowerCase()}.json`));
}

async function readSummary(home: string, { jobId, sdkFolder }: JobFile): Promise<SavedJob | undefined> {
  if (sdkFolder === undefined) return await fileKeyStore({ directory: join(home, "jobs") }).summary(jobId);
  try {
    const summary = await fileKeyStore({ directory: sdkFolder.jobs }).summary(jobId);
    return summary && { ...summary, sdkFolder };
  } catch (error) {
    if (isQuorateError(error, "KEY_STORE_LOCKED")) return undefined;
    throw error;
  }
}

function listJobFiles(home: string): readonly JobFile[] {
  const folders = new Map<Hex, AccountFolder | undefined>();
  for (const folder of listAccountFolders(home)) {
    for (const jobId of listJobIds(folder.jobs)) folders.set(jobId, folder);
  }
  for (const jobId of listJobIds(join(home, "jobs"))) folders.set(jobId, undefined);
  return [...folders].map(([jobId, sdkFolder]) => ({ jobId, sdkFolder }));
}

function listJobIds(directory: string): Hex[] {
  let names: string[];
  try {
    names = readdirSync(directory);
  } catch (error) {
    if ((error as NodeJS.ErrnoException).code === "ENOENT") return [];
    throw error;
  }
  return names.flatMap((name) => (/^0x[0-9a-f]{64}\.json$/.test(name) ? [name.slice(0, 66) as Hex] : []));
}

/**
 * Resolves a full job ID or a prefix.
 *
 * @param known - The candidates for a prefix. A full ID doesn't have to be among them.
 * @param where - Describes these jobs in errors.
 * @throws FatalError `USAGE_JOB`, `JOB_UNKNOWN`, `JOB_AMBIGUOUS`
 */
export function chooseJobId(known: readonly Hex[], text: string, where: string): Hex {
  const match = matchId(known, text);
  switch (match.kind) {
    case "found":
      return match.id;
    case "malformed":
      throw new FatalError(
        "USAGE_JOB",
        `"${text}" isn't a job ID. Write 0x and 64 hex digits, or at least the first 4 digits of one.`,
      );
    case "unknown":
      throw new FatalError(
        "JOB_UNKNOWN",
        `No job of ${where} begins with ${match.prefix}. See your jobs with quorate job list.`,
      );
    case "ambiguous":
      throw new FatalError(
        "JOB_AMBIGUOUS",
        `${match.ids.length} jobs of ${where} begin with ${match.prefix}: ${match.ids.join(", ")}. Type more digits.`,
      );
    default:
      return match satisfies never;
  }
}

/**
 * Resolves a full job ID or a prefix among a state folder's jobs.
 *
 * @throws What {@link chooseJobId} throws.
 */
export function findJobId(home: string, text: string): Hex {
  const known = listJobFiles(home).map(({ jobId }) => jobId);
  return chooseJobId(known, text, "this state folder");
}
