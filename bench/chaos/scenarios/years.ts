// A market ages by two years behind pruning endpoints, and everyone comes back.
import assert from "node:assert/strict";
import { RELEASE_VERSIONS, type Release } from "../../../scripts/lib/releases.ts";
import { requirePrograms } from "../../../scripts/test/requirements.ts";
import type { Scope } from "../../../test/e2e/presets/chain.ts";
import type { ScenarioOptions } from "../scenario.ts";
import { packRelease } from "../upgrade/versions.ts";
import { playYears } from "../years/story.ts";
import { createWorld } from "../years/world.ts";

/** Fails if any step does, or if a bond is lost. A high `callsRatio` is only reported. */
export async function run({ from, isJson, say }: ScenarioOptions): Promise<void> {
  const release = from as Release | undefined;
  assert.ok(release === undefined || RELEASE_VERSIONS.includes(release), `--from takes one of ${RELEASE_VERSIONS}.`);
  requirePrograms("chromium-headless-shell");

  const cleanups: (() => unknown)[] = [];
  const scope: Scope = { after: (cleanup) => void cleanups.push(cleanup) };
  try {
    say("A market is launched");
    const world = await createWorld(scope, say, release && (await packRelease(release)));
    // No release up to 0.5.0 has that option.
    const years = await playYears(world, say, release === undefined ? "--evidence" : "");

    console.log(isJson ? JSON.stringify({ years }) : years);
    if (years.failed.length > 0 || years.bondsLost > 0) process.exitCode = 1;
  } finally {
    for (const cleanup of cleanups) await cleanup();
  }
}
