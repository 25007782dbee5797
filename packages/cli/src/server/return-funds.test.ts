import assert from "node:assert/strict";
import { test } from "node:test";
import type { MarketClient } from "@quorate/sdk";
import { testAddress } from "@quorate/testkit";
import { createToken } from "../chain/token.ts";
import { drainBalances, listBondsOnHold } from "./return-funds.ts";

test("an earlier probation's bonds can be claimed, and the current one's are held for 180 days after the last fault", async () => {
  const quarantines = [
    [0n, 0],
    [5n, 2],
    [7n, 1],
  ];
  const readContract = async ({ functionName, args }: { functionName: string; args: readonly unknown[] }) => {
    if (functionName === "quarantineOf") return quarantines[Number(args[2]) - 1];
    return functionName === "standingOf" ? { probation: 3, lastFaultAt: 1_000 } : true;
  };
  const reader = { public: { readContract }, market: testAddress(1) } as unknown as MarketClient;
  const token = createToken(testAddress(2), "USDC", 6);

  const bonds = await listBondsOnHold({
    role: "provider",
    provider: testAddress(3),
    reader,
    tokens: [token],
    agentKeys: [],
  });
  assert.deepEqual(bonds, [
    { token, number: 2, amount: 5n, until: undefined },
    { token, number: 3, amount: 7n, until: 1_000 + 180 * 86_400 },
  ]);
});

test("withdraws again if a settlement or a lagging endpoint left something behind", async () => {
  const afterWithdrawal = [
    [5n, 0n],
    [0n, 2n],
  ];
  let withdrawals = 0;
  const readContract = async () => afterWithdrawal[withdrawals - 1];
  const reader = { public: { readContract }, market: testAddress(1) } as unknown as MarketClient;
  const token = createToken(testAddress(2), "USDC", 6);

  const holdings = { role: "provider", provider: testAddress(3), reader, tokens: [token], agentKeys: [] } as const;
  const left = await drainBalances(holdings, async () => void withdrawals++);
  assert.deepEqual([withdrawals, left], [2, [{ token, free: 0n, locked: 2n }]]);
});
