import assert from "node:assert/strict";
import { test } from "node:test";
import { runPackage } from "@quorate/sandbox";
import { scriptPackage } from "../../testing/script-package.ts";
import { buildTrialPackage, fitTasks, readTrialResults } from "./trial.ts";

test("tasks that each need most of a job's limits pass the trial, and get one job each", async () => {
  const { manifest, files } = scriptPackage("export default () => { let n = 0; while (n < 1e5) n += 1; return n; }");
  const single = await runPackage({ manifest, files });
  assert.ok(single.kind === "ok");
  const pkg = {
    manifest: { ...manifest, limits: { ...manifest.limits, fuel: Math.ceil(1.2 * single.usage.fuel) } },
    files,
  };
  const tasks = ["a", "b", "c"].map((word) => ({ args: [word] }));
  const trial = await runPackage(buildTrialPackage(pkg, tasks));
  assert.ok(trial.kind === "ok");
  assert.deepEqual(
    readTrialResults(trial, [0, 1, 2]).map(({ result }) => result.kind),
    ["ok", "ok", "ok"],
  );
  assert.equal(fitTasks({ ...pkg, tasks }, { tried: 3, usage: trial.usage }).perJob, 1);
});
