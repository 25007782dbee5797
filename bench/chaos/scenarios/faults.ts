// Jobs on a local market, under two kinds of fault at a time.
import assert from "node:assert/strict";
import { runFaultTrials } from "../faults.ts";
import type { ScenarioOptions } from "../scenario.ts";

/** One fault each for the chain, a relay, a machine and its stored state. */
const SMOKE = { jobs: 4, only: ["reorganizations", "killed-relay", "killed-agent", "restored-backup"] } as const;

/** Fails unless every job settles with the right result and no lost bond. */
export async function run({ isSmoke, isFull, isJson, seed, jobs, only, port, say }: ScenarioOptions): Promise<void> {
  const seeds = Array.from({ length: isFull ? 5 : 1 }, (_, n) => seed + n);
  const { chaos, hasHeld } = await runFaultTrials({ seeds, port, say, ...(isSmoke ? SMOKE : { jobs, only }) });

  const words = Object.entries(chaos).map(([name, count]) => `${name} ${count}`);
  console.log(isJson ? JSON.stringify({ chaos }) : words.join(", "));
  process.exitCode = hasHeld ? 0 : 1;
  if (!isSmoke) return;

  assert.deepEqual(chaos, {
    faults: SMOKE.only.length,
    jobs: SMOKE.jobs,
    settled: SMOKE.jobs,
    noResult: 0,
    wrongAccepted: 0,
    honestBondsLost: 0,
    stuck: 0,
    failedSeeds: 0,
  });
}
