import assert from "node:assert/strict";
import { test } from "node:test";
import { CHAINS_PACE_MS, formatGasMoney, resolvePollingProfile } from "./chains.ts";
import { keepsUp } from "./sources/limits.ts";
import type { BlockHeader, BlockSource } from "./types.ts";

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
  // Ethereum's block time is built in, so the endpoint's is ignored.
  assert.equal((await resolvePollingProfile(1, [silent], CHAINS_PACE_MS, signal)).pollIntervalMs, 4_000);
  assert.equal((await resolvePollingProfile(31_337, [slow], CHAINS_PACE_MS, signal)).chain, undefined);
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
