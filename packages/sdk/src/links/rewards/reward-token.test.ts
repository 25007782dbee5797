import assert from "node:assert/strict";
import { it } from "node:test";
import { assertCode, testAddress } from "@quorate/testkit";
import { FakeChain, hangUp } from "../../testing/fake-chain.ts";
import { describeRewardToken, readRewardToken } from "./reward-token.ts";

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

it("knows a token by its address, and reads any other that says what it is", async () => {
  const chain = new FakeChain();
  const read = (index: number) => readRewardToken(chain.keyClient, testAddress(index), known);
  assert.deepEqual(await read(1), { ...known[0], kind: "known" });
  assert.partialDeepStrictEqual(await read(2), { symbol: "?", decimals: 0, kind: "unknown" });

  Object.assign(chain.views, { symbol: () => "USDC", decimals: () => 6 });
  assert.deepEqual(await read(2), { ...known[0], address: testAddress(2), kind: "lookalike" });

  chain.views.symbol = hangUp;
  await assertCode(read(2), "NODE_UNREACHABLE");
});
