import assert from "node:assert/strict";
import { it } from "node:test";
import { checkHost } from "./check-host.ts";

// The tests that inspect the process need Linux, and are in test/integration/sandbox.
it("runs both engines in an isolated process on this system, with the expected answers", async () => {
  await assert.doesNotReject(checkHost({ isolation: "process" }));
});
