import assert from "node:assert/strict";
import { test } from "node:test";
import { getDefaultCap, requireWithinCap } from "./default-price.ts";

const usdc = { symbol: "USDC", decimals: 6, format: (amount: bigint) => `${Number(amount) / 1e6} USDC` };

test("--yes without an amount spends up to the cap, and not one unit more", () => {
  requireWithinCap(10_000_000n, { yes: true }, usdc);
  assert.throws(() => requireWithinCap(10_000_001n, { yes: true }, usdc), {
    code: "BUDGET_TOO_LOW",
    message: /10\.000001 USDC.*at most 10 USDC.*--max-total/,
  });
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
