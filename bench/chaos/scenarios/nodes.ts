// Followers, first visits to the web app and agents, behind RPC endpoints with limits.
import assert from "node:assert/strict";
import { jobOptions } from "../nodes/jobs.ts";
import { runEndpointTrials } from "../nodes/nodes.ts";
import type { ScenarioOptions } from "../scenario.ts";

/** It has a minimum tip, and blocks that are slow enough for most free plans. */
const SMOKE_CHAIN = "polygon";

/** Fails if any trial does. */
export async function run(options: ScenarioOptions): Promise<void> {
  const { isSmoke, isJson } = options;
  const nodes = await runEndpointTrials(isSmoke ? { ...options, only: [SMOKE_CHAIN] } : options);
  console.log(
    isJson ? JSON.stringify({ nodes }) : `${nodes.held} held, ${nodes.failed} failed, ${nodes.tooSlow} too slow`,
  );

  if (isSmoke) {
    const followers = nodes.endpoints - nodes.tooSlow;
    assert.ok(followers > 0, "Every endpoint was skipped.");
    assert.equal(
      nodes.held,
      followers + jobOptions.seats + 1,
      "Every follower, each seat and the cancellation must hold.",
    );
  }
  // The app's pages would keep the process alive.
  process.exit(nodes.failed === 0 ? 0 : 1);
}
