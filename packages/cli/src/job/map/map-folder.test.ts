import assert from "node:assert/strict";
import { mkdtempSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { test } from "node:test";
import { rowsToTasks } from "@quorate/sdk/internal/tasks";
import { testAddress, testHash } from "@quorate/testkit";
import { forecast } from "./forecast.ts";
import { readMap, readTaskResults, saveTaskResult, writeMap } from "./map-folder.ts";

test("a retry keeps paid results, loses no job, and never attaches a result to the wrong row", (t) => {
  const folder = mkdtempSync(join(tmpdir(), "quorate-map-"));
  t.after(() => rmSync(folder, { recursive: true }));
  const own = { chainId: 1, market: testAddress(1), work: "mended" };
  assert.throws(() => readMap(folder, own, true), /no earlier run/);
  const earlier = { ...own, work: "first", perJob: 2, jobs: new Map([[0, testHash(1)]]) };
  writeMap(folder, earlier);
  assert.throws(() => readMap(folder, own, true), /Finish it first/);
  writeMap(folder, { ...earlier, isCollected: true });
  assert.throws(() => readMap(folder, own, false), /add --retry/);
  assert.equal(readMap(folder, own, true), undefined);
  writeMap(folder, { ...earlier, ...own, only: [0] });
  assert.deepEqual(readMap(folder, own, true)?.only, [0]);

  const tasks = (...sides: string[]) => rowsToTasks(sides.map((side) => ({ side })));
  const nine = { kind: "ok", output: Buffer.from("9") } as const;
  saveTaskResult(folder, tasks("two", "3"), 0, { kind: "failed", cause: "Trap", exitCode: 0 });
  saveTaskResult(folder, tasks("two", "3"), 1, nine);
  assert.deepEqual(readTaskResults(folder, tasks("2", "3", "4")), [undefined, nine, undefined]);
  for (const other of [tasks("2"), tasks("3", "2")])
    assert.throws(() => readTaskResults(folder, other), /Task 2 has a result/);
});

test("estimates the cost and time of all jobs in advance", () => {
  const jobOptions = { token: testAddress(1), priceCeiling: 200n, seats: 3, spares: 0 };
  const takers = [80n, 90n, 100n, 110n, 120n].map((price) => ({ price }));
  const told = forecast({ jobs: 10, seconds: 7 }, jobOptions, takers, { format: String });
  assert.match(told, /about 42 ?s, .* You pay about 3100, and at most 6100\./);
  const withSpare = { ...jobOptions, spares: 1, standbyBps: 500 };
  assert.match(forecast({ jobs: 10 }, withSpare, takers, { format: String }), /^You pay about 3150,/);
  assert.match(forecast({ jobs: 10 }, jobOptions, [], { format: String }), /^You pay at most 6100\./);
  // Nine jobs of 310, and the 610 that the last one can need.
  const withFunds = (funds: bigint): string => forecast({ jobs: 10, funds }, jobOptions, takers, { format: String });
  assert.match(withFunds(3_399n), /You have only 3399, so the run may stop early/);
  assert.match(withFunds(3_400n), /returns to you$/);
});
