import assert from "node:assert/strict";
import { type TestContext, test } from "node:test";
import { setImmediate } from "node:timers/promises";
import { silentLogger } from "@quorate/core/internal";
import { testHash } from "@quorate/testkit";
import type { RequesterContext } from "../context.ts";
import { startDeliveryTimer } from "./delivery-timer.ts";
import type { ChainWait } from "./wait-for-finality.ts";

const SEPOLIA = 11_155_111;

/** Runs a timer on a simulated clock, for a job that was settled in block 100. All times are in seconds. */
async function simulate(
  t: TestContext,
  {
    chainId = SEPOLIA,
    blockTime = 12,
    age = 0,
    downAt = Number.POSITIVE_INFINITY,
    upAt = Number.POSITIVE_INFINITY,
    throws = false,
    isPruned = false,
  },
) {
  let now = 0;
  t.mock.timers.enable({ apis: ["setTimeout"] });
  t.mock.method(performance, "now", () => now * 1_000);

  const getBlock = async ({ blockNumber = BigInt(100 + Math.floor((age + now) / blockTime)) } = {}) => {
    if (now >= downAt && now < upAt) throw new Error("the endpoint is down");
    if (isPruned && blockNumber === 100n) throw new Error("pruned history unavailable");
    return { number: blockNumber, timestamp: blockNumber * BigInt(blockTime) };
  };
  const client = { chainId, public: { getBlock } };
  const context = { client, confirmations: 2, pollIntervalMs: 1_000, logger: silentLogger };
  const waits: ChainWait[] = [];
  const onWait = (wait: ChainWait) => {
    waits.push(wait);
    if (throws) throw new Error("a faulty listener");
  };
  const options = { settledAt: 100, timeoutMs: undefined, onWait, signal: t.signal };
  const timer = startDeliveryTimer(context as unknown as RequesterContext, { jobId: testHash(1) }, options);

  let overdueAt: number | undefined;
  for (; now < 1_000; t.mock.timers.tick(1_000)) {
    await setImmediate();
    if (timer.isOverdue()) overdueAt ??= now;
    if (timer.deadline.aborted) break;
    now += 1;
  }
  return { overdueAt, expiredAt: now, waits: waits.map(({ reason, seconds }) => `${reason} ${seconds}`) };
}

test("the delivery timeout starts at finality, and both waits are reported", async (t) => {
  const { overdueAt, expiredAt, waits } = await simulate(t, {});
  assert.deepEqual([overdueAt, expiredAt], [144 + 24, 144 + 96]);
  assert.deepEqual([waits[0], ...waits.slice(-2)], ["finality 144", "finality 12", "delivery 96"]);
});

test("slower blocks make the wait for finality longer", async (t) => {
  assert.equal((await simulate(t, { blockTime: 30 })).expiredAt, 360 + 96);
});

test("faster blocks don't shorten the wait for finality", async (t) => {
  assert.equal((await simulate(t, { blockTime: 2 })).expiredAt, 144 + 96);
});

test("the result of an old job is overdue at once", async (t) => {
  assert.deepEqual(await simulate(t, { age: 3_600 }), { overdueAt: 0, expiredAt: 96, waits: ["delivery 96"] });
});

test("a short outage doesn't start the delivery timeout early", async (t) => {
  assert.equal((await simulate(t, { downAt: 5, upAt: 130 })).expiredAt, 144 + 96);
});

test("a long outage ends the wait as a stall, with no provider overdue", async (t) => {
  const { overdueAt, expiredAt, waits } = await simulate(t, { downAt: 30 });
  assert.deepEqual([overdueAt, expiredAt, waits.at(-1)], [undefined, 24 + 264, "stalled 264"]);
});

test("a listener that throws doesn't end the wait for a delivery", async (t) => {
  assert.equal((await simulate(t, { throws: true })).expiredAt, 144 + 96);
});

test("on a chain without a preset, the first estimate uses its real block time", async (t) => {
  assert.equal((await simulate(t, { chainId: 31_337, blockTime: 6 })).waits[0], "finality 12");
});

test("doesn't wait for the finality of a block that the endpoint has dropped", async (t) => {
  const { overdueAt, waits } = await simulate(t, { age: 1e7, isPruned: true });
  assert.deepEqual([overdueAt, waits.length], [0, 1]);
  assert.match(waits[0] ?? "", /^delivery/);
});
