import assert from "node:assert/strict";
import { test } from "node:test";
import { testAddress } from "@quorate/testkit";
import { buildPolicy } from "../../testing/ports.ts";
import type { Holding } from "./holdings.ts";
import { type Capacity, getCapacity, isSmallFirstJob, judgeShares, sumHeld } from "./shares.ts";

const token = testAddress(0x70ce).toLowerCase();
const job = {
  requester: "stranger",
  isStranger: true,
  stage: "offered",
  token,
  bond: 10n,
  gas: 10n,
  bytes: 10n,
} as Holding;

test("a small job's bond is ten prices or a sixth of the deposit, and gas counts above the reserve", () => {
  const policy = buildPolicy({ gas: { reserveWei: "100" } });
  const measure = (free: bigint, gasBalance = 0n, gasPrice = 2n) =>
    getCapacity(policy, job, [], { free, gasBalance, gasPrice }, undefined);

  assert.deepEqual([measure(600_000n).small.bond, measure(600n).small.bond], [10_000n, 100n]);
  assert.deepEqual([measure(0n, 110n).gas, measure(0n, 90n).gas, measure(0n, 110n, 0n).gas], [5n, 0n, undefined]);
});

test("bonds in another token don't count, but their jobs' gas does", () => {
  const holdings = [job, { ...job, token: "other", bond: 1n, gas: 1n }];

  assert.deepEqual([sumHeld(holdings, "bond", token), sumHeld(holdings, "gas", token)], [10n, 11n]);
});

test("stored results count only against the disk, and each refusal has its own unit", () => {
  const disk = { total: 10_000n, strangers: new Map([["stranger", 1_000n]]) };
  const capacity: Capacity = { deposit: 20n, gas: 20n, disk, small: { bond: 10n, gas: 10n, bytes: 10n } };
  assert.deepEqual(judgeShares(job, [], capacity), []);
  assert.deepEqual(
    [isSmallFirstJob(job, [], capacity, "bond"), isSmallFirstJob(job, [], capacity, "bytes")],
    [true, false],
  );

  const reasons = judgeShares(job, [], { ...capacity, deposit: 19n, gas: 19n }, { format: (amount) => `$${amount}` });
  assert.deepEqual(
    reasons.map(({ message }) => /hold (.*),/.exec(message)?.[1]),
    ["$10", "10 gas"],
  );
});
