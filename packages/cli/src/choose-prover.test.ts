import assert from "node:assert/strict";
import { test } from "node:test";
import { chooseProver } from "./choose-prover.ts";
import { createOutput } from "./output.ts";

test("the built-in prover is chosen again without losing the keys of a ceremony", async () => {
  const sink = { write: () => true };
  const context = { output: createOutput({ json: true, stdout: sink, stderr: sink }), signal: AbortSignal.abort() };
  const keys = { artifactsDir: "/keys" };
  assert.deepEqual(await chooseProver(context, { ...keys, executable: "/gone" }, "built-in"), keys);
  assert.deepEqual(await chooseProver(context, keys, undefined), keys);
});
