// Saved runs hold these hashes. Never change the hash of a call that was valid before, unless `LOADER_VERSION` rises.
import type { MapTask } from "../../programs/tasks/package-tasks.ts";
import type { JobClient } from "../client.ts";
import { isFreeTerm } from "../engine/changed-terms.ts";
import { hashFiles, hashForAccount, hashJson } from "../engine/identity.ts";
import type { RunState } from "../engine/state.ts";
import type { JobCall } from "../prepare/types.ts";

type Hashed = Pick<RunState, "callHash" | "loader">;

/** A call's hash covers the files that its loader collects. Raise this if a release collects others for some call. */
export const LOADER_VERSION = 2;

/** What a run saves of its call. */
export function toHashed(callHash: string | undefined): Hashed {
  return { callHash, loader: callHash === undefined ? undefined : LOADER_VERSION };
}

/** Whether a run lacks a hash that its own call is sure to have today. */
export function isUnhashed({ callHash, loader }: Hashed): boolean {
  return callHash === undefined || loader !== LOADER_VERSION;
}

/**
 * Hashes the inputs of a job, and the terms that its caller set. No default counts, and neither does the price limit.
 *
 * @param inputs - Their hash, if they could be read.
 */
export function hashJobCall(
  client: JobClient,
  inputs: string | undefined,
  job: JobCall,
  defaultTerms: readonly string[] = [],
): string | undefined {
  const { label, replication, draw } = job;
  const { priceCeiling: _, ...options } = job.options;

  const terms = Object.entries(options)
    .filter(([name, value]) => value !== undefined && !isFreeTerm(name) && !defaultTerms.includes(name))
    .map(([name, value]) => [name, String(value).toLowerCase()]);
  const call = {
    inputs,
    terms: Object.fromEntries(terms),
    label,
    replication,
    public: job.public === true,
    draw: draw && { name: draw.name, seedFrom: draw.seedFrom },
  };
  return inputs && hashForAccount(client, hashJson(call));
}

/** Like {@link hashJobCall}. A batch's terms don't count, because they're compared with each of its jobs. */
export function hashBatchCall(
  client: JobClient,
  inputs: string | undefined,
  given: readonly MapTask[],
): string | undefined {
  if (inputs === undefined) return undefined;

  const tasks = given.map(({ args, stdin, files }) => ({ args, stdin, files: hashFiles(files) }));
  return hashForAccount(client, hashJson({ inputs, tasks }));
}
