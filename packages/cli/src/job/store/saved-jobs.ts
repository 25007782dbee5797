import { existsSync, readdirSync, statSync } from "node:fs";
import { join } from "node:path";
import { FatalError, type Hex, isQuorateError } from "@quorate/core/internal";
import {
  type AccountFolder,
  fileKeyStore,
  isMoved,
  type JobSummary,
  listAccountFolders,
} from "@quorate/sdk/internal/node";
import { matchId } from "../../input/ids.ts";

/** A job in the state folder. It has no `folder` until it's migrated. */
export type SavedJob = JobSummary & { readonly folder?: AccountFolder | undefined };

export type SavedJobs = {
  /** Oldest first. */
  readonly jobs: readonly SavedJob[];
  /** Jobs that `connect` encrypted with a passphrase, which hides their summary too. */
  readonly locked: readonly LockedJob[];
  /** Jobs whose file can't be read, with the reason. */
  readonly damaged: readonly { readonly jobId: Hex; readonly reason: string }[];
};

/** `createdAt` is when its file last changed. */
export type LockedJob = Pick<SavedJob, "jobId" | "folder" | "createdAt">;

/** The directories of jobs' keys and of their runs. */
type Place = Pick<AccountFolder, "jobs" | "runs"> & { readonly folder?: AccountFolder };

/** Lists a state folder's jobs. One damaged file doesn't hide the others. */
export async function readSavedJobs(home: string): Promise<SavedJobs> {
  const jobs: SavedJob[] = [];
  const locked: LockedJob[] = [];
  const damaged: { jobId: Hex; reason: string }[] = [];

  for (const [jobId, place] of listJobFiles(home)) {
    try {
      const job = await readSummary(place, jobId);
      if (place.folder !== undefined && job?.source !== "cli" && isMoved(place.folder)) continue;
      if (job !== undefined) jobs.push(job);
      else locked.push({ jobId, folder: place.folder, createdAt: statSync(toPath(place, jobId)).mtimeMs });
    } catch (error) {
      damaged.push({ jobId, reason: error instanceof Error ? error.message : String(error) });
    }
  }
  return { jobs: jobs.sort((a, b) => a.createdAt - b.createdAt), locked, damaged };
}

/** Reads what a state folder stores about a job, as far as that needs no key or passphrase. */
export async function readSavedJob(home: string, jobId: Hex): Promise<SavedJob | undefined> {
  const place = findJobFile(home, jobId);
  return place && (await readSummary(place, jobId));
}

/** Whether a job in the state folder was requested through `connect`. */
export function isFromSdk({ folder, source }: Pick<SavedJob, "folder" | "source">): boolean {
  return folder !== undefined && source !== "cli";
}

/** Like {@link isFromSdk}, by ID. A job without a summary is under a connection's passphrase. */
export async function isSdkJob(home: string, jobId: Hex): Promise<boolean> {
  const place = findJobFile(home, jobId);
  return place !== undefined && isFromSdk((await readSummary(place, jobId)) ?? place);
}

/** Whether a state folder has a job's keys. */
export function hasSavedJob(home: string, jobId: Hex): boolean {
  return findJobFile(home, jobId) !== undefined;
}

/** Where a job is. An unmigrated file comes first, since its run may not have moved yet, unless it's in `preferred`. */
export function findJobFile(home: string, jobId: Hex, preferred?: AccountFolder): Place | undefined {
  const hasJob = (place: Place): boolean => existsSync(toPath(place, jobId));
  return preferred !== undefined && hasJob(preferred) ? toPlace(preferred) : listPlaces(home).find(hasJob);
}

/** Everywhere that a state folder has jobs. */
export function listPlaces(home: string): readonly Place[] {
  return [{ jobs: join(home, "jobs"), runs: join(home, "workflows") }, ...listAccountFolders(home).map(toPlace)];
}

function toPlace(folder: AccountFolder): Place {
  return { jobs: folder.jobs, runs: folder.runs, folder };
}

function toPath({ jobs }: Place, jobId: Hex): string {
  return join(jobs, `${jobId.toLowerCase()}.json`);
}

async function readSummary({ jobs, folder }: Place, jobId: Hex): Promise<SavedJob | undefined> {
  try {
    const summary = await fileKeyStore({ directory: jobs }).summary(jobId);
    return summary && { ...summary, folder };
  } catch (error) {
    if (folder !== undefined && isQuorateError(error, "KEY_STORE_LOCKED")) return undefined;
    throw error;
  }
}

function listJobFiles(home: string): ReadonlyMap<Hex, Place> {
  return new Map(listPlaces(home).flatMap((place) => listJobIds(place.jobs).map((jobId) => [jobId, place] as const)));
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
  const known = [...listJobFiles(home).keys()];
  return chooseJobId(known, text, "this state folder");
}
