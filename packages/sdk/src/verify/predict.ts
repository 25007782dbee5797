import { getBeacons, testBeacon } from "../chain/draws/beacons.ts";
import { listCaveats } from "./compare/compare-chain.ts";
import { compareJob } from "./compare/compare-job.ts";
import { type Caveat, type Failure, isFailure } from "./findings.ts";
import { isDraw } from "./parse/announcement.ts";
import type { ShownJob } from "./parse/parse-job.ts";
import type { OpenedLink } from "./read/read-link.ts";

/**
 * Runs the verifier's comparison on a job that isn't locked or paid for yet. It assumes that the chain will confirm
 * what the job claims, and that readers trust its providers.
 *
 * @returns The caveats that the link's readers would get, or why they would refuse it.
 */
export async function predictCaveats(opened: OpenedLink, job: ShownJob): Promise<readonly Caveat[] | Failure> {
  const { announcement, results, otherDraws } = opened;
  const { chainId, market, program } = announcement;
  const link = { announcement, results, place: "planned" } as const;

  const compared = await compareJob(job, { accepts: { chainId, market }, link });
  if (isFailure(compared)) return compared;

  const doubts = getBeacons(chainId)[0] === testBeacon ? (["testBeacon"] as const) : [];
  const draw = isDraw(program) ? ({ state: "passed", doubts, otherDraws } as const) : undefined;
  const { origins } = compared;
  if (origins?.state !== "claimed") return listCaveats(compared, { draw, origins }, link);

  const partial = origins.otherFiles.length > 0 ? [{ code: "otherFiles", files: origins.otherFiles } as const] : [];
  return [...partial, ...listCaveats(compared, { draw }, link)];
}
