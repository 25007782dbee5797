// Workers, agents and relays on PostgreSQL, killed while jobs run.
import assert from "node:assert/strict";
import { requirePrograms } from "../../../scripts/test/requirements.ts";
import { type ClusterSize, runClusterTrial } from "../cluster/cluster.ts";
import type { ScenarioOptions } from "../scenario.ts";

const FULL: ClusterSize = { workers: 8, timedJobs: 16, jobs: 200, kills: "random" };
const SMOKE: ClusterSize = { workers: 2, timedJobs: 1, jobs: 2, kills: "one-of-each" };
const MIN_SPEEDUP = 6;

/** Fails unless every job is paid without a double vote and, at full size, the work scales with the workers. */
export async function run({ isSmoke, jobs = FULL.jobs, seed, say }: ScenarioOptions): Promise<void> {
  requirePrograms("postgresql", "seaweedfs");
  const cluster = await runClusterTrial(isSmoke ? SMOKE : { ...FULL, jobs }, seed, say);
  const { speedup8over1, ...results } = cluster;
  console.log(JSON.stringify({ cluster: isSmoke ? results : cluster }));

  if (!isSmoke) {
    process.exitCode =
      cluster.paid === cluster.jobs && cluster.doubleVotes === 0 && speedup8over1 >= MIN_SPEEDUP ? 0 : 1;
    return;
  }
  assert.deepEqual(results, {
    jobs: SMOKE.jobs,
    settled: SMOKE.jobs,
    paid: SMOKE.jobs,
    bondsLost: 0,
    doubleVotes: 0,
    killed: { workers: 1, leaders: 1, relays: 1 },
  });
}
