import assert from "node:assert/strict";
import { test } from "node:test";
import { fakeClock, recordingLogger, testAddress } from "@quorate/testkit";
import { parseEther, parseGwei } from "viem";
import { buildPolicy, memoryDb } from "../testing/ports.ts";
import { estimateDailyGasCost, watchGas } from "./gas-outlook.ts";

const policy = buildPolicy({ gas: { perJob: 500_000, reserveWei: parseEther("1").toString() } });
const account = testAddress(1);

/** What one look at the account writes into the log. */
async function look(balance: () => bigint): Promise<unknown> {
  const stop = new AbortController();
  const logger = recordingLogger();
  const gasBalance = async (): Promise<bigint> => {
    stop.abort();
    return balance();
  };
  const reader = { gasBalance, gasPrice: async () => parseGwei("20") };
  await watchGas({ reader, db: memoryDb(), account, policy, clock: fakeClock(), logger }, stop.signal);
  return logger.entries.map(({ level, event, fields }) => [level, event, fields.balance, fields.neededForADay]);
}

test("an agent warns when a day's gas would reach into its reserve, and a node that fails doesn't stop it", async () => {
  assert.deepEqual(await look(() => parseEther("1.01")), []);
  assert.deepEqual(await look(() => parseEther("1.009")), [["warn", "gas_runs_low", "1.009", "0.01"]]);
  assert.deepEqual(await look(() => assert.fail("away")), [["debug", "gas_not_read", undefined, undefined]]);
});

test("a day needs what the last one took, and a job at least", () => {
  assert.deepEqual(
    [estimateDailyGasCost(policy, 0n, 2n), estimateDailyGasCost(policy, 3_000_000n, 2n)],
    [1_000_000n, 6_000_000n],
  );
});
