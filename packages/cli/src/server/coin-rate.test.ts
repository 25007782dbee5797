import assert from "node:assert/strict";
import { test } from "node:test";
import { tokensOf } from "@quorate/chain/internal";
import { testAddress } from "@quorate/testkit";
import { createToken } from "../chain/token.ts";
import { createDefaultTerms, getChangedPrices } from "../provider/tokens.ts";
import { getDefaultCoinRate } from "./coin-rate.ts";
import { getNetEarnings } from "./net-earnings.ts";

const [first, second] = [testAddress(1), testAddress(2)];

test("with real money, only the wrapped coin has a default rate", () => {
  const known = tokensOf(8_453).slice(0, 3);
  const rates = known.map(({ address, symbol, decimals }) =>
    getDefaultCoinRate(8_453, createToken(address, symbol, decimals)),
  );

  assert.deepEqual(rates, [undefined, undefined, 10n ** 18n]);
  assert.equal(getDefaultCoinRate(8_453, createToken(first, "WETH", 18)), undefined);
});

test("a testnet's default terms are small, cover gas and grow with the limits", () => {
  assert.deepEqual(createDefaultTerms(11_155_420, createToken(first, "TEST", 6), {}), {
    prices: { base: "100000", perSecond: "200", perMebibyteMemory: "10" },
    coinRate: "100000000",
    bond: { least: "0", most: "5000000" },
  });
});

test("a new price scales the default prices of limits, and leaves an operator's own", () => {
  const usual = { base: 100_000n, perSecond: 200n, perMebibyteMemory: 10n };
  const base = 2_000_000n;

  assert.deepEqual(getChangedPrices(usual, base, false), { base, perSecond: 4_000n, perMebibyteMemory: 200n });
  assert.deepEqual(getChangedPrices({ ...usual, perSecond: 7n }, base, false), { base });
  assert.deepEqual(getChangedPrices({ base: 0n, perSecond: 0n, perMebibyteMemory: 0n }, base, true), { base });
});

test("net earnings count gas once, also in a week without income", () => {
  const gasToken = { token: first, coinRate: 3_000n };
  const tokens = [first, second].map((token) => ({ token, paid: 50n, settlementFees: 5n, lost: 1n }));
  const week = { week: "2026-12-21", tokens, gas: 10n ** 16n };

  assert.deepEqual(getNetEarnings(week, gasToken), { [first]: 24n, [second]: 54n });
  assert.deepEqual(getNetEarnings({ ...week, tokens: [] }, gasToken), { [first]: -30n });
});
