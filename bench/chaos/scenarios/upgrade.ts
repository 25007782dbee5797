// Releases are replaced while jobs are under way.
import assert from "node:assert/strict";
import { existsSync, mkdtempDisposableSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { LAST_RELEASE, RELEASE_VERSIONS, type Release } from "../../../scripts/lib/releases.ts";
import { withHonestMarket } from "../../lib/honest-market.ts";
import type { ScenarioOptions } from "../scenario.ts";
import { finishPaidRuns } from "../upgrade/paid-runs.ts";
import { upgradeServers } from "../upgrade/servers.ts";
import { fromSources, installVersion, type Version } from "../upgrade/versions.ts";

/** Fails if a result, a payment or a bond is missing afterwards, or if a job is paid for twice. */
export async function run({ isSmoke, from, say }: ScenarioOptions): Promise<void> {
  assert.ok(from === undefined || existsSync(from), "Give the whole path of an earlier quorate after --from.");

  using projects = mkdtempDisposableSync(join(tmpdir(), "quorate-upgrade-"));
  const versions = {} as Record<Release | "today", Version>;
  for (const name of [...RELEASE_VERSIONS, "today"] as const) {
    if (!isSmoke) say(`Building and installing: ${name}`);
    versions[name] = isSmoke ? fromSources(name) : await installVersion(name, join(projects.path, name));
  }

  await withHonestMarket(async (site) => {
    for (const release of RELEASE_VERSIONS) {
      const runs = await finishPaidRuns(site, { release, earlier: versions[release], today: versions.today });
      say(`Finished ${runs} runs that ${release} had paid for, and paid nothing more.`);
    }

    const upgrade = await upgradeServers(site, { from: from ?? versions[LAST_RELEASE].command, isSmoke });
    console.log(JSON.stringify({ upgrade }));
    assert.deepEqual({ jobs: upgrade.jobs, paid: upgrade.paid }, { jobs: 3, paid: 3 });
  });
}
