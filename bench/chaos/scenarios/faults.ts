// Jobs and income checks on a local market, under two kinds of fault at a time.
import assert from "node:assert/strict";
import { runFaultTrials } from "../faults.ts";
import type { ScenarioOptions } from "../scenario.ts";

/** One fault each for the chain, a relay, a machine and its stored state. */
const SMOKE = { jobs: 4, only: ["reorganizations", "killed-relay", "killed-agent", "restored-backup"] } as const;

/** Fails unless everything ends with the right result, one payment and no lost bond. */
export async function run(options: ScenarioOptions): Promise<void> {
  const { isSmoke, isFull, isJson, seed, jobs, only, profile, port, say } = options;
  const seeds = Array.from({ length: isFull ? 5 : 1 }, (_, n) => seed + n);
  const { chaos, hasHeld } = await runFaultTrials({ seeds, profile, port, say, ...(isSmoke ? SMOKE : { jobs, only }) });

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
    checks: SMOKE.jobs / 2,
    answered: SMOKE.jobs / 2,
    paidTwice: 0,
    failedSeeds: 0,
  });
}
