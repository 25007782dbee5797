// A leader that is killed, frozen or cut off, and a standby that finishes its jobs.
import assert from "node:assert/strict";
import { requirePrograms } from "../../../scripts/test/requirements.ts";
import { runStandbyTrial } from "../cluster/standby.ts";
import type { ScenarioOptions } from "../scenario.ts";

/** Of the tests in which the provider votes, this one has the fewest journal steps. */
const SMOKE_TEST = "as a spare promotes itself";

/** Fails unless the agent's crash tests pass in every failure mode. */
export async function run({ isSmoke, only }: ScenarioOptions): Promise<void> {
  requirePrograms("postgresql");
  const standby = await runStandbyTrial(only, isSmoke ? SMOKE_TEST : undefined);

  console.log(JSON.stringify({ standby }));
  process.exitCode = Object.values(standby).includes(false) ? 1 : 0;
  if (isSmoke) assert.deepEqual(standby, { kill: true, freeze: true, cut: true });
}
