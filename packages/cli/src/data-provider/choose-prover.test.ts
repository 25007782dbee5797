import assert from "node:assert/strict";
import { test } from "node:test";
import { createOutput } from "../output/output.ts";
import { chooseProver } from "./choose-prover.ts";

test("switching back to the built-in prover keeps the ceremony's keys", async () => {
  const sink = { write: () => true };
  const context = { output: createOutput({ json: true, stdout: sink, stderr: sink }), signal: AbortSignal.abort() };
  const keys = { artifactsDir: "/keys" };
  assert.deepEqual(await chooseProver(context, { ...keys, executable: "/gone" }, "built-in"), keys);
  assert.deepEqual(await chooseProver(context, keys, undefined), keys);
});
