import assert from "node:assert/strict";
import { test } from "node:test";
import { runAbuseScenarios } from "./ways.ts";

test("a server keeps serving others while eight addresses abuse it", async () => {
  for (const [way, percent] of Object.entries(await runAbuseScenarios(5))) assert.equal(percent, 100, way);
});
