// A market ages by two years behind pruning endpoints, and everyone comes back.
import { requirePrograms } from "../../../scripts/test/requirements.ts";
import type { Scope } from "../../../test/e2e/presets/chain.ts";
import type { ScenarioOptions } from "../scenario.ts";
import { playYears } from "../years/story.ts";
import { createWorld } from "../years/world.ts";

/** Fails if any step does, or if a bond is lost. A high `callsRatio` is only reported. */
export async function run({ isJson, say }: ScenarioOptions): Promise<void> {
  requirePrograms("chromium-headless-shell");

  const cleanups: (() => unknown)[] = [];
  const scope: Scope = { after: (cleanup) => void cleanups.push(cleanup) };
  try {
    say("A market is launched");
    const world = await createWorld(scope, say);
    const years = await playYears(world, say);

    console.log(isJson ? JSON.stringify({ years }) : years);
    if (years.failed.length > 0 || years.bondsLost > 0) process.exitCode = 1;
  } finally {
    for (const cleanup of cleanups) await cleanup();
  }
}
