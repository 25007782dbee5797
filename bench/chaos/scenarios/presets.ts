// The installed package with each kind of chain's defaults, in real time.
import { runPresetTrials } from "../presets.ts";
import type { ScenarioOptions } from "../scenario.ts";

/** The default of test/e2e/presets. */
const SMOKE_CHAIN = "optimism-sepolia";

/** Fails if the tests fail on any chain, and prints their report. */
export async function run({ isSmoke, isJson, only, say }: ScenarioOptions): Promise<void> {
  const presets = await runPresetTrials(isSmoke ? [SMOKE_CHAIN] : only, say);

  const failed = presets.filter(({ passed }) => !passed).length;
  console.log(isJson ? JSON.stringify({ presets }) : `${presets.length - failed} passed, ${failed} failed`);
  process.exitCode = presets.length > 0 && failed === 0 ? 0 : 1;
}
