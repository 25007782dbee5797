import assert from "node:assert/strict";
import { execFile } from "node:child_process";
import { test } from "node:test";
import { fileURLToPath } from "node:url";
import { promisify } from "node:util";
import { freePorts } from "../support/free-ports.ts";

const script = fileURLToPath(new URL("../../../bench/chaos/main.ts", import.meta.url));

test("two concurrent jobs survive two faults at a time, with correct results and no lost bond", async () => {
  const port = await freePorts(3);
  // One fault each for the chain, a relay, a machine and its stored state.
  const kinds = "reorganizations,killed-relay,killed-agent,restored-backup";
  const { stdout } = await promisify(execFile)(
    process.execPath,
    [script, "--json", "--seed", "4", "--port", String(port), "--only", kinds, "--jobs", "4"],
    { timeout: 1_200_000 },
  );
  const { chaos } = JSON.parse(stdout) as { chaos: object };
  assert.deepEqual(chaos, {
    faults: 4,
    jobs: 4,
    settled: 4,
    noResult: 0,
    wrongAccepted: 0,
    honestBondsLost: 0,
    stuck: 0,
    failedSeeds: 0,
  });
});

test("a mistyped scenario or number is refused instead of running something else", async () => {
  for (const [args, stderr] of [
    [["clustr"], /^There is no scenario "clustr"/],
    [["--jobs", "0"], /^--jobs takes/],
    [["--jobs", "all"], /^--jobs takes/],
    [["--seed", "x"], /^--seed takes/],
  ] as const) {
    await assert.rejects(promisify(execFile)(process.execPath, [script, ...args]), { code: 64, stderr });
  }
});
