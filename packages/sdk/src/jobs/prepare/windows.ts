import { getTiming } from "@quorate/chain/internal";
import type { WindowLimits } from "@quorate/core/internal";
import type { KnownProvider } from "../steps/offers/list-providers.ts";
import { getDefaultWindows } from "../steps/request/job-options.ts";

/** A provider's reboot, until its agent has caught up. */
const RESTART_S = 150;
/** How long a provider may be down after it has committed. */
const OUTAGE_S = 1_800;
/** A default agent may start 16 jobs at once, two at a time, and needs all to fit in half of the commit window. */
const RUNS_PER_WINDOW = 18;
/** A default agent's longest run, and a batch's default. Every slot may have just started one. */
const LONGEST_RUN_S = 600;
/** A slow link's bytes per second. */
const DOWNLOAD_RATE = 125_000;

/** What a job's deadlines depend on. */
type WindowFactors = {
  readonly chainId: number;
  readonly wallTimeMs: number;
  readonly packageBytes: number;
  /** Those that could be hired. */
  readonly providers: readonly Pick<KnownProvider, "terms">[];
  readonly limits: WindowLimits;
};

/**
 * Shortens the default windows to what one job needs, because a provider that dies holds it up for that long. They
 * stay as they are unless every provider publishes what it accepts.
 */
export function fitWindows(factors: WindowFactors): ReturnType<typeof getDefaultWindows> {
  const { chainId, wallTimeMs, packageBytes, providers, limits } = factors;
  const longest = getDefaultWindows(wallTimeMs, limits);
  const accepted = providers.flatMap(({ terms }) => terms?.windows ?? []);
  if (accepted.length === 0 || accepted.length < providers.length) return longest;

  const { confirmation, finality } = getTiming(chainId).seconds;
  const runS = wallTimeMs / 1_000;

  // A decline, and a shadow's commitment, are due in the first quarter.
  const afterRestart = 4 * (RESTART_S + confirmation + packageBytes / DOWNLOAD_RATE + runS);
  // The first half has room for that longest run, another job like this one, and this one.
  const afterQueue = 2 * (LONGEST_RUN_S + 2 * runS);
  const commit = Math.max(afterRestart, afterQueue, RUNS_PER_WINDOW * runS);
  // Agents wait for finality in the first half. A missed reveal burns a bond, so there's room for a longer outage.
  const reveal = OUTAGE_S + 2 * finality;

  const fit = (needed: number, name: "leastCommitSeconds" | "leastRevealSeconds"): number =>
    Math.max(60 * Math.ceil(needed / 60), limits.minWindow, ...accepted.map((windows) => windows[name]));
  return {
    ...longest,
    commitWindow: Math.min(longest.commitWindow, fit(commit, "leastCommitSeconds")),
    revealWindow: Math.min(longest.revealWindow, fit(reveal, "leastRevealSeconds")),
  };
}
