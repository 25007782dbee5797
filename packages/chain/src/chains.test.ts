import assert from "node:assert/strict";
import { test } from "node:test";
import { CHAINS_PACE_MS, measureChain, resolvePollingProfile } from "./block-time.ts";
import { chainOf, formatGasMoney } from "./chains.ts";
import { keepsUp } from "./sources/limits.ts";
import type { BlockHeader, BlockSource } from "./types.ts";
import { findWaitedBlock, getWait } from "./waits.ts";

/** An endpoint of a chain with 6-second blocks. */
const slow = {
  latest: async () => at(500),
  header: async (number: number) => at(number),
} as unknown as BlockSource;
const silent = { latest: () => Promise.reject(new Error("gone")) } as unknown as BlockSource;

function at(number: number): BlockHeader {
  return { number, timestamp: 1_700_000_000 + 6 * number } as BlockHeader;
}

const { signal } = new AbortController();

test("derives the polling interval from the block time unless it's configured", async () => {
  const measured = await resolvePollingProfile(987_654, [silent, slow], CHAINS_PACE_MS, signal);
  assert.equal(measured.chain?.blockMs, 6_000);
  assert.equal(measured.pollIntervalMs, 3_000);
  assert.equal((await resolvePollingProfile(987_654, [slow], 500, signal)).pollIntervalMs, 500);
  assert.deepEqual(await resolvePollingProfile(987_654, [silent], CHAINS_PACE_MS, signal), {
    chain: undefined,
    pollIntervalMs: CHAINS_PACE_MS,
  });
  // A known chain needs no answer.
  assert.equal((await resolvePollingProfile(1, [silent], CHAINS_PACE_MS, signal)).pollIntervalMs, 4_000);
  assert.equal((await resolvePollingProfile(31_337, [slow], CHAINS_PACE_MS, signal)).chain, undefined);
});

function sayBlockTime(blockMs: number): BlockSource {
  const header = async (number: number) => ({ number, timestamp: Math.floor((number * blockMs) / 1_000) });
  return { latest: () => header(1_000_000), header } as unknown as BlockSource;
}

test("derives each chain's block counts from its times", () => {
  const counts = ["ethereum", "base", "base-sepolia", "optimism", "arbitrum", "polygon", "gnosis"].map((name) => {
    const { blockMs, confirmations, depth } = chainOf(name) ?? assert.fail(name);
    return [blockMs, confirmations, depth].join(" ");
  });
  assert.deepEqual(counts, [
    "12000 2 12",
    "200 10 150",
    "200 10 150",
    "2000 3 15",
    "250 8 60",
    "1500 7 86",
    "5000 3 24",
  ]);
});

test("measures known chains too, which can raise their block counts but never lower them", async () => {
  const { blockMs, confirmations, depth } = await measureChain(10, sayBlockTime(500));
  assert.deepEqual([blockMs, confirmations, depth], [500, 12, 60]);
  for (const source of [sayBlockTime(200), sayBlockTime(60_000), silent])
    assert.equal(await measureChain(8_453, source), chainOf("base"));
});

test("one lying endpoint can't slow down the measurement, and among three it can't change it", async () => {
  const measure = async (...blockTimes: number[]): Promise<number | undefined> =>
    (await resolvePollingProfile(987_654, blockTimes.map(sayBlockTime), 0, signal)).chain?.blockMs;
  assert.deepEqual([await measure(60_000, 500), await measure(100, 500, 500)], [500, 500]);
});

test("settings in blocks keep the time that they stood for, up to the chain's usual one", () => {
  const seconds = (...parameters: Parameters<typeof getWait>): number => getWait(...parameters).seconds;
  assert.deepEqual(
    [0, 1, 3, 30, 100].map((blocks) => seconds(8_453, "confirmation", blocks)),
    [0, 2, 2, 2, 2],
  );
  assert.deepEqual(
    [3, 15, 150].map((blocks) => seconds(8_453, "finality", blocks)),
    [6, 30, 30],
  );
  assert.deepEqual(
    [137, 987_654, 31_337].map((chainId) => seconds(chainId, "finality", 64)),
    [128, 15, 0],
  );
});

test("finds a block that is deep enough and old enough, in a few reads", async () => {
  for (const blockMs of [100, 200, 1_500, 12_000]) {
    const timeOf = (number: number): number => Math.floor((number * blockMs) / 1_000);
    for (let number = 1_000; number < 1_010; number += 1) {
      let reads = 0;
      const found = await findWaitedBlock(
        { number, timestamp: timeOf(number) },
        { blocks: 2, seconds: 6 },
        async (each) => {
          reads += 1;
          return timeOf(each);
        },
      );
      const age = timeOf(number) - timeOf(found);
      assert.ok(
        found <= number - 2 && age >= 6 && age <= Math.max(12, blockMs / 500) && reads <= 5,
        `${age}, ${reads}`,
      );
    }
  }
  assert.ok((await findWaitedBlock({ number: 500, timestamp: 9 }, { blocks: 2, seconds: 6 }, async () => 9)) < 0);
});

test("formats gas costs in the chain's native currency", () => {
  assert.equal(formatGasMoney(137, 250_000_000_000_000_000n), "0.25 POL");
  assert.equal(formatGasMoney(100, 10n ** 18n), "1 xDAI");
  assert.equal(formatGasMoney(987_654, 1n), "0.000000000000000001 ETH");
});

test("Infura's free plan keeps up with 2-second blocks, but not with four blocks a second", () => {
  const infura = "https://arbitrum-mainnet.infura.io/v3/key";
  assert.deepEqual([keepsUp(2_000, infura), keepsUp(250, infura)], [true, false]);
  assert.deepEqual([keepsUp(250, infura, { perSecond: 50 }), keepsUp(250, "http://127.0.0.1:8545")], [true, true]);
});
