import { type OriginRecipe, parseJobRecipes } from "../chain/origins/recipe.ts";
import type { JobClient } from "./client.ts";
import { hasPaid } from "./engine/claim.ts";
import { getRunKey, hashForAccount } from "./engine/identity.ts";
import { type FetchedOrigin, type FetchOriginsOptions, fetchOrigins } from "./origins/fetch-origins.ts";
import { readOpenRuns } from "./storage/open-runs.ts";
import { listUnfinishedKeys } from "./storage/run-index.ts";
import { parseRun } from "./storage/run-record.ts";
import type { RunSnapshot } from "./types.ts";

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
  const { client: market, requester } = client;
  const { signal } = options;
  const parsed = parseJobRecipes(recipes);
  const key = hashForAccount(client, parsed);
  const { blocks } = (await findSnapshot(client, { key, id }, signal)) ?? {};

  const certify: FetchOriginsOptions["certify"] = (jobId) => requester.certify(jobId, signal && { signal });
  const origins = await fetchOrigins(parsed, { ...options, client: market.public, certify, blocks });

  const chosen = origins.flatMap(({ origin }, index) =>
    origin.kind === "job" || Reflect.get(parsed[index] ?? {}, "block") !== undefined
      ? []
      : [[origin.chainId, origin.block] as const],
  );
  return { origins, snapshot: { key, blocks: Object.fromEntries(chosen) } };
}

async function findSnapshot(
  client: JobClient,
  { key, id }: { readonly key: string; readonly id: string | undefined },
  signal: AbortSignal | undefined,
): Promise<RunSnapshot | undefined> {
  const { runStore } = client;

  // An id keeps its package, paid or not.
  if (id !== undefined) {
    const runKey = getRunKey(client, id);
    const snapshot = parseRun((await runStore.get(runKey)) ?? "", runKey)?.snapshot;
    return snapshot?.key === key ? snapshot : undefined;
  }

  for (const run of await readOpenRuns(client, await listUnfinishedKeys(runStore), { skipsDamaged: true }))
    if (run.snapshot?.key === key && (await hasPaid(client, run, signal))) return run.snapshot;
  return undefined;
}
