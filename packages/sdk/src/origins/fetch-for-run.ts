import { systemClock } from "@quorate/core";
import type { JobClient } from "../jobs/client.ts";
import { isResumable } from "../jobs/engine/claim.ts";
import { getRunKey, hashForAccount } from "../jobs/engine/identity.ts";
import { isUnpaid } from "../jobs/run-job.ts";
import { listRuns, RUN_PREFIX } from "../jobs/storage/run-record.ts";
import type { Run, RunSnapshot } from "../jobs/types.ts";
import { type FetchedOrigin, type FetchOriginsOptions, fetchOrigins } from "./fetch-origins.ts";
import { type OriginRecipe, parseJobRecipes } from "./recipe.ts";

/** The data of a run. */
export type RunOrigins = {
  readonly origins: readonly FetchedOrigin[];
  /** Pass it to `runJob`. */
  readonly snapshot: RunSnapshot;
};

/**
 * Like `fetchOrigins`, for `runJob`. A recipe without a block gets the one of a run that has paid and can be continued.
 * A later block would make another package, and so pay for another job.
 *
 * @param options - `id` is the run's idempotency key. The client's own endpoints are asked after `rpc`.
 * @throws What `fetchOrigins` throws.
 */
export async function fetchOriginsForRun(
  client: JobClient,
  recipes: readonly OriginRecipe[],
  {
    id,
    ...options
  }: Pick<FetchOriginsOptions, "rpc" | "signal" | "onWarning"> & { readonly id?: string | undefined } = {},
): Promise<RunOrigins> {
  const { client: market, runStore, requester, clock = systemClock } = client;
  const { signal } = options;
  const parsed = parseJobRecipes(recipes);
  const key = hashForAccount(client, parsed);

  const isSameRun = (run: Run): boolean => {
    if (id !== undefined) return run.key === getRunKey(client, id);
    return !run.key.startsWith(`${RUN_PREFIX}id-`) && isResumable(run, clock.now());
  };
  const runs = await listRuns(runStore);
  const candidates = runs.filter((run) => run.snapshot?.key === key && isSameRun(run));

  let blocks: RunSnapshot["blocks"] | undefined;
  for (const { attempts, snapshot } of candidates) {
    // An id keeps its package, paid or not.
    if (id !== undefined || !(await isUnpaid(client, attempts[0] as (typeof attempts)[0], signal)))
      blocks ??= snapshot?.blocks;
  }

  const certify: FetchOriginsOptions["certify"] = (jobId) => requester.certify(jobId, signal && { signal });
  const origins = await fetchOrigins(parsed, { ...options, client: market.public, certify, blocks });

  const chosen = origins.flatMap(({ origin }, index) =>
    origin.kind === "job" || Reflect.get(parsed[index] ?? {}, "block") !== undefined
      ? []
      : [[origin.chainId, origin.block] as const],
  );
  return { origins, snapshot: { key, blocks: Object.fromEntries(chosen) } };
}
