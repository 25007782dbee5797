import assert from "node:assert/strict";
import { test } from "node:test";
import { loadProgram } from "@quorate/sdk/node";
import { checkTaskTables } from "./task-tables.ts";

test("a ready program never gets a task's table in silence", async () => {
  const tasks = [{ files: { "a.csv": "group,amount,Status\nA,1,Refunded\n" } }];
  const ready = await loadProgram({ program: "totals" });
  assert.match(checkTaskTables(ready, tasks, {}).join(), /aren't checked as tables/);
  assert.throws(() => checkTaskTables(ready, tasks, { where: ["Status=Paid"] }), { code: "USAGE_TASKS" });

  const custom = await loadProgram({ program: "main.js", files: { "main.js": "" } });
  assert.deepEqual(checkTaskTables(custom, tasks, {}), []);
});
