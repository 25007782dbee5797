import { readdirSync } from "node:fs";
import { join } from "node:path";
import { FatalError, type Hex } from "@quorate/core";
import { fileKeyStore, type JobSummary } from "@quorate/sdk/node";
import { matchId } from "../input/ids.ts";

export type SavedJobs = {
  /** Oldest first. */
  readonly jobs: readonly JobSummary[];
  /** Jobs whose file can't be read, with the reason. */
  readonly damaged: readonly { readonly jobId: Hex; readonly reason: string }[];
};

/** Lists a state folder's jobs. One damaged file doesn't hide the others. */
export async function readSavedJobs(home: string): Promise<SavedJobs> {
  const jobs: JobSummary[] = [];
  const damaged: { jobId: Hex; reason: string }[] = [];
  for (const jobId of listJobIds(home)) {
    try {
      const job = await readSavedJob(home, jobId);
      if (job !== undefined) jobs.push(job);
    } catch (error) {
      damaged.push({ jobId, reason: error instanceof Error ? error.message : String(error) });
    }
  }
  return { jobs: jobs.sort((a, b) => a.createdAt - b.createdAt), damaged };
}

/** Reads what a state folder stores about a job, without decrypting it. */
export function readSavedJob(home: string, jobId: Hex): Promise<JobSummary | undefined> {
  return fileKeyStore({ directory: join(home, "jobs") }).summary(jobId);
}

function listJobIds(home: string): Hex[] {
  let names: string[];
  try {
    names = readdirSync(join(home, "jobs"));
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
  return chooseJobId(listJobIds(home), text, "this state folder");
}
