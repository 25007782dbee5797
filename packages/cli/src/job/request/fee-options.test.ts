import assert from "node:assert/strict";
import { test } from "node:test";
import { createProgram } from "../../program.ts";

test("the fees are parsed into the members that a batch's saved options have", async () => {
  const program = await createProgram(() => {}, ["job"]);
  const run = program.commands.find((group) => group.name() === "job")?.commands.find((each) => each.name() === "run");
  assert.ok(run !== undefined);
  assert.equal(run.opts().callout, undefined);

  run.parseOptions(["--settlement-fee", "2", "--no-result-fee", "20"]);
  assert.deepEqual([run.opts().carrierFee, run.opts().callout], ["2", "20"]);
});
