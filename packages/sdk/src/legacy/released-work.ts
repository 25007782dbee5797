import type { MarketClient } from "../client/market-client.ts";
import type { LoadedWork, WithFrontEnd } from "../connect/front-end.ts";
import type { JobRequest } from "../connect/job-request.ts";
import type { DrawSeedParameters } from "../draws/draw-seed.ts";
import { toFixedDraw } from "../draws/to-fixed-draw.ts";
import type { JobClient } from "../jobs/client.ts";
import { fetchOriginsForRun } from "../jobs/fetch-origins-for-run.ts";
import { getAutoLimits } from "../jobs/limits.ts";
import { findLockedPackage, isLockedAs } from "./locked-version.ts";
import { loadReleasedPackages } from "./released-packages.ts";

type Call = { readonly client: JobClient; readonly signal: AbortSignal | undefined };
type Job = WithFrontEnd<JobRequest>;

/** What 0.3.0 and 0.4.0 made of a request. */
export async function loadReleasedWork(
  { client, signal }: Call,
  request: Job,
  rehearse: boolean,
): Promise<readonly LoadedWork[]> {
  const { frontEnd, origins, originRpc: rpc, id, limits } = request;
  if (frontEnd !== undefined) return (await frontEnd.loadReleased?.()) ?? [];

  const fetched = origins && (await fetchOriginsForRun(client, origins, { id, rpc, signal }));
  const packages = await loadReleasedPackages(request, { rehearse, origins: fetched?.origins });
  return packages.map((pkg) => ({ pkg, autoLimits: getAutoLimits(limits, pkg.manifest.limits) }));
}

/**
 * Finds a draw that a release locked with another copy of the list. Today's copy would be refused under its name, and
 * be drawn again without one.
 */
export async function findLockedWork(
  call: Call,
  request: Job,
  current: LoadedWork,
  { drawer, ...draw }: Pick<DrawSeedParameters, "name" | "label"> & { readonly drawer: MarketClient },
): Promise<LoadedWork | undefined> {
  if (current.pkg.tables === undefined) return undefined;

  const getList = ({ pkg }: LoadedWork): string => toFixedDraw(pkg, []).list;
  const others = new Map((await loadReleasedWork(call, request, true)).map((work) => [getList(work), work]));
  others.delete(getList(current));

  for (const work of others.values()) {
    const isLocked = (await isLockedAs(drawer, work.pkg, draw)) || (await findLockedPackage(drawer, work.pkg, draw));
    if (isLocked) return work;
  }
  return undefined;
}
