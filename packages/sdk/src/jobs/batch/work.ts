import { type Package, type TaskResult, utf8 } from "@quorate/core/internal";
import { type Hex, hexToBytes, sha256 } from "viem";
import { findPoisonTasks } from "../../programs/tasks/find-poison-tasks.ts";
import { getJobLabel, getJobPackage, getJobTasks, readJobResults } from "../../programs/tasks/job-tasks.ts";
import type { JobClient } from "../client.ts";
import type { Work } from "../engine/session.ts";
import type { TaskSplit } from "../engine/state.ts";
import { runLocally } from "../local-run.ts";
import type { BatchOptions, BatchParameters } from "./types.ts";

/** Tells the engine how a batch's tasks become packages, and its jobs' archives become results. */
export function createBatchWork(
  client: JobClient,
  { perJob, leftOut }: TaskSplit,
  { package: pkg, tasks, label }: BatchParameters,
  { cache, signal }: BatchOptions,
): Work<readonly TaskResult[]> {
  const { makePackage } = client;
  const getSplit = () => ({ tasks, perJob, leaveOut: new Set(Object.keys(leftOut).map(Number)) });
  const getPackage = (part: number): Package => getJobPackage(pkg, getJobTasks(getSplit(), part));

  return {
    async prepare(part) {
      const prepared = await makePackage(getPackage(part));
      return { prepared, ...getJobLabel(label, part, Math.ceil(tasks.length / perJob)) };
    },

    // A job that was requested before an update may name another engine. Then its own package comes from the relays.
    async getLocal(part, { packageKey, request }) {
      const prepared = await makePackage({ ...getPackage(part), packageKey: hexToBytes(packageKey) });
      return prepared.contentHash === request.contentHash ? { package: prepared.package } : {};
    },

    async read(part, attempt, fetch) {
      let results = attempt?.isCollected ? await cache?.get(part) : undefined;
      // The cache may hold the results of another batch, or of a panel that was replaced.
      if (results && attempt?.resultsHash && hashResults(results) !== attempt.resultsHash) results = undefined;

      if (results === undefined) {
        const archive = attempt && (await fetch()).bytes;
        results = readJobResults(archive, getJobTasks(getSplit(), part));
        await cache?.put(part, results);
      }

      if (attempt !== undefined) attempt.resultsHash = hashResults(results);
      return results;
    },

    findPoisonTasks: (part) =>
      findPoisonTasks({ ...pkg, ...getSplit() }, part * perJob, (trial) => runLocally(client, trial, signal)),
  };
}

function hashResults(results: readonly TaskResult[]): Hex {
  return sha256(utf8(results.map((result) => (result.kind === "ok" ? sha256(result.output) : result.kind)).join()));
}
