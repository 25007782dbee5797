// A market outlives its launcher, its founders and their servers.
import { requirePrograms } from "../../../scripts/test/requirements.ts";
import type { ScenarioOptions } from "../scenario.ts";
import { playSuccession } from "../succession/story.ts";

/** Fails unless every job and query ends well, at no honest party's expense. */
export async function run(options: ScenarioOptions): Promise<void> {
  requirePrograms("chromium-headless-shell");

  const cleanups: (() => unknown)[] = [];
  try {
    const succession = await playSuccession({ after: (cleanup) => void cleanups.push(cleanup) }, options);
    console.log(options.isJson ? JSON.stringify({ succession }) : succession);

    const { jobs, done, queries, answered, originalsLeft, declinedAfterPayment, honestLosses } = succession;
    const faults = [jobs - done, queries - answered, originalsLeft, declinedAfterPayment, honestLosses];
    if (faults.some((count) => count > 0)) process.exitCode = 1;
  } finally {
    for (const cleanup of cleanups) await cleanup();
  }
}
