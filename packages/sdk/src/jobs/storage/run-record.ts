import type { Hex } from "viem";
import { parseState, toRun } from "../engine/saved-state.ts";
import type { Run } from "../types.ts";
import type { RunStore } from "./run-store.ts";

/** Every run's key starts with it. Batches and series have other prefixes. */
export const RUN_PREFIX = "job-";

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
  const id = jobId.toLowerCase() as Hex;
  return (await listRuns(store)).find(
    ({ attempts, replaced }) => attempts.some((job) => job.jobId === id) || replaced?.includes(id),
  );
}

/** What the settled jobs of a run have cost, in base units, without gas. */
export function getRunCost({ attempts }: Pick<Run, "attempts">): bigint {
  return attempts.reduce((sum, { end }) => sum + (end?.cost ?? 0n), 0n);
}

/** Reads what the run store has under a key. Undefined if it isn't a run with that key. */
export function parseRun(text: string, key: string): Run | undefined {
  const state = parseState(text, key);
  return state === undefined || state.split !== undefined ? undefined : toRun(state);
}
