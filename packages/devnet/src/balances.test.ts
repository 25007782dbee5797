import assert from "node:assert/strict";
import { test } from "node:test";
import { testAddress } from "@quorate/testkit";
import { type PublicClient, zeroAddress } from "viem";
import { sumOfBalances, unaccountedMoney } from "./balances.ts";

test("sums the balances of everyone who ever received the token, and compares that with the minted supply", async () => {
  const [token, ada, bob] = [testAddress(1), testAddress(2), testAddress(3)];
  const balances = { [ada]: 60n, [bob]: 45n };
  const client = {
    getBlockNumber: async () => 9n,
    getContractEvents: async () => [
      { args: { from: zeroAddress, to: ada, value: 100n } },
      { args: { from: ada, to: bob, value: 30n } },
      { args: { from: ada, to: bob, value: 10n } },
    ],
    readContract: async ({ args: [holder] }: { args: [string] }) => balances[holder],
  } as unknown as PublicClient;
  assert.equal(await sumOfBalances(client, token, 0), 105n);
  assert.equal(await unaccountedMoney(client, token, 0), 5n);
});
