import assert from "node:assert/strict";
import { test } from "node:test";
import { fakeClock, recordingLogger, testAddress } from "@quorate/testkit";
import { parseEther, parseGwei } from "viem";
import { buildPolicy, fakeReader, memoryDb } from "../../testing/ports.ts";
import { estimateDailyGasCost, watchGas } from "./gas-watch.ts";

const policy = buildPolicy({ gas: { perJob: 500_000, reserveWei: parseEther("1").toString() } });
const account = testAddress(1);

/** Returns what one balance check logs. */
async function look(balance: () => bigint, daysLeft = 90): Promise<unknown> {
  const stop = new AbortController();
  const logger = recordingLogger();
  const gasBalance = async (): Promise<bigint> => {
    stop.abort();
    return balance();
  };
  const clock = fakeClock();
  const reader = fakeReader({
    gasBalance,
    gasPrice: async () => parseGwei("1"),
    dataFeePerGas: async () => parseGwei("19"),
    authorization: async () => ({
      maxBond: 1n,
      minCommitWindow: 0,
      validUntil: clock.now() / 1_000 + daysLeft * 86_400,
    }),
  });
  await watchGas({ reader, db: memoryDb(), account, provider: testAddress(2), policy, clock, logger }, stop.signal);
  return logger.entries.map(({ level, event, fields }) => [level, event, fields.balance, fields.neededForADay]);
}

test("warns when four weeks of gas and data fees would cut into the reserve, and survives a failing endpoint", async () => {
  assert.deepEqual(await look(() => parseEther("1.28")), []);
  assert.deepEqual(await look(() => parseEther("1.279")), [["warn", "gas_runs_low", "1.279", "0.01"]]);
  assert.deepEqual(await look(() => assert.fail("away")), [["debug", "gas_not_read", undefined, undefined]]);
});

test("warns four weeks before the authorization ends", async () => {
  assert.deepEqual(await look(() => parseEther("2"), 28), []);
  assert.deepEqual(await look(() => parseEther("2"), 27), [["warn", "authorization_ends", undefined, undefined]]);
});

test("estimates a day's gas from the previous day, with one job as the minimum", () => {
  assert.deepEqual(
    [estimateDailyGasCost(policy, 0n, 2n), estimateDailyGasCost(policy, 3_000_000n, 2n)],
    [1_000_000n, 6_000_000n],
  );
});
