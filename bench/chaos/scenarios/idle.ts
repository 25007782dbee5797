// The RPC calls of agents on free plans: idle, for a job, and while requests wait.
import assert from "node:assert/strict";
import { reportUsage } from "../nodes/nodes.ts";
import type { ScenarioOptions } from "../scenario.ts";

/** A job waits twice for finality, which takes four times as long on Polygon. */
const SMOKE_CHAIN = "optimism";

/** Fails if an idle day takes half of a plan, or a day with ten jobs all of it. */
export async function run(options: ScenarioOptions): Promise<void> {
  const chain = options.isSmoke ? SMOKE_CHAIN : (options.only?.join() ?? "polygon");
  const usage = await reportUsage(chain, options);
  const idle = Object.fromEntries(usage.map(({ plan, share }) => [plan, share.idleDay]));
  if (options.isJson) console.log(JSON.stringify({ idle, usage }));

  if (options.isSmoke) {
    // The periods are too short to predict a day, so the figures only have to exist.
    const figures = usage.flatMap(({ calls, share }) => [
      calls.idleDay,
      calls.tenJobDay,
      share.idleDay,
      share.tenJobDay,
    ]);
    const isCounted = figures.length > 0 && figures.every((figure) => Number.isFinite(figure) && figure > 0);
    assert.ok(isCounted, `Calls or credits weren't counted: ${JSON.stringify(usage)}`);
    process.exit(0);
  }
  process.exit(usage.every(({ share }) => share.idleDay > 0 && share.idleDay < 0.5 && share.tenJobDay < 1) ? 0 : 1);
}
