import type { Hex } from "viem";
import type { RunStore } from "../../store/run-store.ts";
import { parseState, toRun } from "../engine/saved-state.ts";
import type { Run } from "../types.ts";
import { findKeyOfJob, indexJob, RUN_PREFIX } from "./run-index.ts";

/** The saved runs that can be read, oldest first. */
export async function listRuns(store: RunStore): Promise<readonly Run[]> {
  const runs: Run[] = [];
  for (const key of await store.keys(RUN_PREFIX)) {
    const run = parseRun((await store.get(key)) ?? "", key);
    if (run !== undefined) runs.push(run);
  }
  return runs.sort((a, b) => a.createdAt - b.createdAt);
}

/** The saved run that a job belongs to, or that has replaced it. */
export async function findRun(store: RunStore, jobId: Hex): Promise<Run | undefined> {
  return (await findIndexedRun(store, jobId)) ?? (await listRuns(store)).find((run) => hasJob(run, jobId));
}

/** Like {@link findRun} for several jobs. It indexes those that it had to search for, so that it searches only once. */
export async function findRuns(store: RunStore, jobIds: readonly Hex[]): Promise<Run[]> {
  let all: readonly Run[] | undefined;
  const search = async (jobId: Hex): Promise<Run | undefined> => {
    all ??= await listRuns(store);
    const run = all.find((each) => hasJob(each, jobId));
    if (run !== undefined) await indexJob(store, jobId, run.key);
    return run;
  };

  const runs: Run[] = [];
  for (const jobId of jobIds) {
    const run = (await findIndexedRun(store, jobId)) ?? (await search(jobId));
    if (run !== undefined) runs.push(run);
  }
  return runs;
}

async function findIndexedRun(store: RunStore, jobId: Hex): Promise<Run | undefined> {
  const key = await findKeyOfJob(store, jobId);
  const run = key === undefined ? undefined : parseRun((await store.get(key)) ?? "", key);
  return run !== undefined && hasJob(run, jobId) ? run : undefined;
}

function hasJob({ attempts, replaced = [] }: Run, jobId: Hex): boolean {
  const id = jobId.toLowerCase() as Hex;
  return attempts.some((job) => job.jobId === id) || replaced.includes(id);
}

/** What the settled jobs of a run have cost, in base units, without gas. A `pruned` job counts with its whole escrow. */
export function getRunCost({ attempts }: Pick<Run, "attempts">): bigint {
  return attempts.reduce((sum, { end }) => sum + (end?.cost ?? 0n), 0n);
}

/** Reads what the run store has under a key. Undefined if it isn't a run with that key. */
export function parseRun(text: string, key: string): Run | undefined {
  const state = parseState(text, key);
  return state === undefined || state.split !== undefined ? undefined : toRun(state);
}
