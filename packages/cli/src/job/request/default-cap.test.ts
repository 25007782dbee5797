import assert from "node:assert/strict";
import { test } from "node:test";
import { FatalError } from "@quorate/core";
import { explainCap, getDefaultCap } from "./default-cap.ts";

const usdc = { symbol: "USDC", decimals: 6, format: (amount: bigint) => `${Number(amount) / 1e6} USDC` };

test("a refusal that comes from the cap says so, and how to allow more", () => {
  const error = new FatalError("BUDGET_TOO_LOW", "", { details: { needed: "10000001", maxTotal: "10000000" } });
  assert.match(explainCap(error, { yes: true }, usdc)?.message ?? "", /10\.000001 USDC.*at most 10 USDC.*--max-total/);
  assert.equal(explainCap(error, { yes: true, maxTotal: "10" }, usdc), undefined);
});

test("there is no cap if an amount is given or someone is asked", () => {
  for (const options of [{}, { yes: true, price: "150" }, { yes: true, maxTotal: "500" }])
    assert.equal(getDefaultCap(options, usdc), undefined);
});

test("the cap follows the token's worth, and is never guessed", () => {
  assert.equal(getDefaultCap({ yes: true }, { symbol: "TEST", decimals: 6 }), 10_000_000n);
  assert.equal(getDefaultCap({ yes: true }, { symbol: "WETH", decimals: 18 }), 3n * 10n ** 15n);
  assert.throws(() => getDefaultCap({ yes: true }, { symbol: "WBTC", decimals: 8 }), { code: "USAGE_AMOUNT" });
});
