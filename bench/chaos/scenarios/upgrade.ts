// An earlier version is replaced while jobs are under way.
import assert from "node:assert/strict";
import { existsSync } from "node:fs";
import type { ScenarioOptions } from "../scenario.ts";
import { runUpgradeTrial } from "../upgrade.ts";

/** Fails if a result, a payment or a bond is missing afterwards. */
export async function run({ isSmoke, from, say }: ScenarioOptions): Promise<void> {
  // Building a release takes minutes, and needs the git history.
  const isRestart = isSmoke && from === undefined;
  if (isRestart) say("Without --from, this checkout replaces itself. That tests a restart, and no earlier version.");
  else assert.ok(existsSync(from ?? ""), "Give the whole path of an earlier quorate after --from.");

  const upgrade = await runUpgradeTrial({ from, isSmoke });
  console.log(JSON.stringify({ upgrade }));
  if (isSmoke) assert.deepEqual({ jobs: upgrade.jobs, paid: upgrade.paid }, { jobs: 3, paid: 3 });
}
