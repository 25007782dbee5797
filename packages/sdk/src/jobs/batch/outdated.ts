// All of a batch's jobs have one program. An update may load the same call as another package, and a saved batch has
// none. Such a batch is outdated: it collects what it has paid for, and requests nothing more. Finishing it with a paid
// job's package would repeat what the update has corrected, and send files that are now kept back.
import { isQuorateError, type Package, readDataNote, withDataNote } from "@quorate/core/internal";
import { hexToBytes } from "viem";
import { toPackage } from "../../common/encode-files.ts";
import { getJobPackage, getJobTasks } from "../../programs/tasks/job-tasks.ts";
import type { JobClient } from "../client.ts";
import { dropRequest, readPartStatus } from "../engine/request.ts";
import type { RunState, TaskSplit } from "../engine/state.ts";
import type { JobRecord } from "../steps/storage/record.ts";
import type { BatchParameters } from "./types.ts";

type Work = Pick<BatchParameters, "package" | "tasks">;

/** The warning for an outdated batch. */
export const CHANGED_READING: string =
  "This batch began when its program or data was read differently, as by an earlier release. The jobs that were " +
  "paid for then keep their results, which may be among the corrected results on the upgrade page. It pays for no " +
  "more jobs. To pay for all tasks again, use a new id or output folder.";

/**
 * Whether this work gives other packages than a batch has requested, apart from their engine's version and data note.
 *
 * @returns Undefined if the key store has none of its jobs.
 */
export async function hasOtherPackages(
  client: JobClient,
  { parts, split }: RunState,
  { package: pkg, tasks }: Work,
  signal: AbortSignal | undefined,
): Promise<boolean | undefined> {
  const { perJob, leftOut } = split as TaskSplit;
  const leaveOut = new Set(Object.keys(leftOut).map(Number));

  // A job that was replaced after a diagnosis had tasks that are left out now.
  const requested = parts
    .flatMap((attempts, part) => attempts.slice(-1).map((attempt) => ({ ...attempt, part })))
    .filter(({ isReplaced, isDiagnosed }) => !(isReplaced && isDiagnosed));

  for (const { jobId, part } of [...requested.filter(({ isOpened }) => isOpened), ...requested]) {
    const record = await client.keyStore.get(jobId);
    if (record === undefined) continue;

    const own = getJobPackage(pkg, getJobTasks({ tasks, perJob, leaveOut }, part));
    if (await isPackageOf(client, record, own)) return false;
    if (readDataNote(toPackage(pkg)) === undefined) return true;

    const sent = await client.requester.fetchPackage(jobId, signal && { signal }).catch(() => undefined);
    signal?.throwIfAborted();
    return sent === undefined || !(await isPackageOf(client, record, withDataNote(own, readDataNote(sent))));
  }
  return undefined;
}

/** Deletes a batch that has paid for nothing. False if a payment has turned up. */
export async function discardBatch(
  client: JobClient,
  state: RunState,
  signal: AbortSignal | undefined,
): Promise<boolean> {
  for (const part of state.parts.keys()) {
    const status = await readPartStatus(client, state, part, signal);
    if (status?.isUnpaid) await dropRequest(client, state, part, status, signal);
  }
  if (state.parts.flat().length > 0) return false;

  await client.runStore.delete(state.key);
  return true;
}

async function isPackageOf(client: JobClient, record: JobRecord, pkg: Package): Promise<boolean> {
  const { request, requirements, packageKey } = record;
  const manifest = { ...pkg.manifest, engine: requirements.engine };

  try {
    const { makePackage } = client;
    const { contentHash } = await makePackage({ ...pkg, manifest, packageKey: hexToBytes(packageKey) });
    return contentHash === request.contentHash;
  } catch (error) {
    // The job's engine may not allow this package.
    if (isQuorateError(error, "MANIFEST_MALFORMED") || isQuorateError(error, "PACKAGE_MALFORMED")) return false;
    throw error;
  }
}
