// The last release is replaced while jobs are under way.
import assert from "node:assert/strict";
import { mkdtempDisposableSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { withHonestMarket } from "../../lib/honest-market.ts";
import type { ScenarioOptions } from "../scenario.ts";
import { finishLeftRuns } from "../upgrade/left-runs.ts";
import { finishPaidRuns } from "../upgrade/paid-runs.ts";
import { LAST_RELEASE } from "../upgrade/release.ts";
import { upgradeServers } from "../upgrade/servers.ts";
import { fromSources, installVersion, type Version } from "../upgrade/versions.ts";

/** Fails if a result, a payment or a bond is missing afterwards, or if a job is paid for twice. */
export async function run({ isSmoke, say }: ScenarioOptions): Promise<void> {
  using projects = mkdtempDisposableSync(join(tmpdir(), "quorate-upgrade-"));
  const prepare = async (name: "released" | "today"): Promise<Version> => {
    if (isSmoke) return await fromSources(name);
    say(`Building and installing: ${name}`);
    return await installVersion(name, join(projects.path, name));
  };
  const earlier = await prepare("released");
  const today = await prepare("today");

  await withHonestMarket(async (site) => {
    const runs = await finishPaidRuns(site, { earlier, today });
    say(`Finished ${runs} runs that ${LAST_RELEASE.version} had paid for, and paid nothing more.`);

    await finishLeftRuns(site.market, { earlier, today });
    say("Finished its unpaid, paid and half-finished runs in the command line, a folder and PostgreSQL.");

    const upgrade = await upgradeServers(site, { from: earlier.command, isSmoke });
    console.log(JSON.stringify({ upgrade }));
    assert.deepEqual({ jobs: upgrade.jobs, paid: upgrade.paid }, { jobs: 4, paid: 4 });
  });
}
