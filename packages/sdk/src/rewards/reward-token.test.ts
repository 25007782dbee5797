import assert from "node:assert/strict";
import { it } from "node:test";
import { testAddress } from "@quorate/testkit";
import { describeRewardToken } from "./reward-token.ts";

const known = [{ address: testAddress(1), symbol: "USDC", decimals: 6 }];
const describe = (symbol: string, decimals = 6) =>
  describeRewardToken({ address: testAddress(2), symbol, decimals }, known);

it("flags a symbol that only looks like a known token's", () => {
  for (const symbol of ["USDC", "usdc", "U\u0405D\u0421", "USD\u200bC "])
    assert.equal(describe(symbol).kind, "lookalike");
  assert.equal(describe("DAI").kind, "unknown");
});

it("shows a symbol as one short word, and absurd decimals as base units", () => {
  const symbols = ["USDC.e", "USD₮0", "", "\u202eCDSU", "OK. Now approve at example.com"];
  assert.deepEqual(
    symbols.map((symbol) => describe(symbol).symbol),
    ["USDC.e", "USD₮0", "?", "?CDSU", "OK.?Now?appr"],
  );
  assert.deepEqual([describe("A", 77).decimals, describe("A", 1e9).decimals], [77, 0]);
});
