import assert from "node:assert/strict";
import { test } from "node:test";
import type { Hex } from "@quorate/core/internal";
import { testAddress } from "@quorate/testkit";
import type { DomainDataset } from "@quorate/wire/internal";
import { keccak256 } from "viem";
import { judgeDataProvider } from "./members.ts";

const [replaced, current] = [keccak256("0x01"), keccak256("0x02")];
const network = {
  queryMarket: testAddress(1),
  verifiers: { scorecard: [replaced, current] },
  verifierAddresses: { scorecard: testAddress(2) },
};

test("flags a data provider whose offers use a replaced verifier", async () => {
  const judge = (verifierCodeHash: Hex) => {
    const datasets = [{ offers: [{ circuit: "scorecard", verifierCodeHash }] } as unknown as DomainDataset];
    return judgeDataProvider(network, { market: network.queryMarket, datasets }, async () => true);
  };
  assert.match((await judge(replaced)).text, /keys that the market has replaced/);
  assert.equal((await judge(current)).status, "ok");
});

test("tells a data provider that left from one that stopped", async () => {
  assert.match((await judgeDataProvider(network, undefined, async () => false)).text, /has left.*provider setup$/);
  assert.match((await judgeDataProvider(network, undefined, async () => true)).text, /has stopped.*provider start$/);
});

test("a data provider without a deposit has left, even if its agent still answers", async () => {
  const offers = [{ circuit: "scorecard", verifierCodeHash: current, bond: 1n }];
  const info = { market: network.queryMarket, datasets: [{ offers } as unknown as DomainDataset] };
  assert.match((await judgeDataProvider(network, info, async () => false)).text, /has left/);
  assert.equal((await judgeDataProvider(network, info, async () => true)).text, "answers");
});
