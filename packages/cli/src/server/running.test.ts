import assert from "node:assert/strict";
import { spawn } from "node:child_process";
import { mkdtempSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { test } from "node:test";
import { until } from "@quorate/testkit";
import { findProcess } from "./running.ts";

test("a killed agent isn't running, even before it's reaped", { skip: process.platform !== "linux" }, async (t) => {
  const folder = mkdtempSync(join(tmpdir(), "quorate-running-"));
  // The shell is replaced by a program that never waits for its child.
  const parent = spawn("sh", ["-c", "sleep 60 & echo $!; exec sleep 60"], { stdio: ["ignore", "pipe", "ignore"] });
  t.after(() => {
    parent.kill();
    rmSync(folder, { recursive: true });
  });

  const pid = await until(() => Number(String(parent.stdout.read() ?? "")) || undefined);
  const readStat = (of = pid) => readFileSync(`/proc/${of}/stat`, "utf8").split(" ");
  await until(() => readStat(parent.pid)[1] === "(sleep)");
  writeFileSync(join(folder, "run.json"), JSON.stringify({ pid, startedAt: readStat()[21] }));
  assert.equal(findProcess(folder)?.pid, pid);

  process.kill(pid, "SIGKILL");
  await until(() => readStat()[2] === "Z");
  assert.equal(findProcess(folder), undefined);
});
