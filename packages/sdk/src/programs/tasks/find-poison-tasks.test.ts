import assert from "node:assert/strict";
import { test } from "node:test";
import { runPackage } from "@quorate/sandbox";
import { scriptPackage } from "../../testing/script-package.ts";
import { findPoisonTasks } from "./find-poison-tasks.ts";

test("finds poison tasks, but not tasks that merely fail or belong to another job", async () => {
  const source = `export default ({ args }) => {
    if (args[0] === "fail") quorate.exit(3);
    return args[0] === "deep" ? JSON.parse("[".repeat(1e6)) : 1;
  }`;
  const tasks = ["deep", "ok", "ok", "ok", "ok", "fail", "deep", "deep", "deep"].map((word) => ({ args: [word] }));
  const work = { ...scriptPackage(source), tasks, perJob: 4 };
  const found = await findPoisonTasks(work, 4, runPackage);
  assert.deepEqual([...found.keys()], [6, 7]);
  assert.match(found.get(6) ?? "", /call stack/);
  assert.equal((await findPoisonTasks({ ...work, leaveOut: new Set(found.keys()) }, 4, runPackage)).size, 0);
});
