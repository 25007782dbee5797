import assert from "node:assert/strict";
import { it } from "node:test";
import { ZERO_HASH } from "@quorate/core";
import { testAddress } from "@quorate/testkit";
import { type Address, encodeEventTopics, erc20Abi, type Log, numberToHex } from "viem";
import { sumPayments } from "./claim-reward.ts";

it("counts only the token's own transfers from the distributor to the account as paid", () => {
  const [distributor, token, account, other] = [testAddress(1), testAddress(2), testAddress(3), testAddress(4)];
  const transfer = (address: Address, from: Address, to: Address, value: number) => ({
    address,
    topics: encodeEventTopics({ abi: erc20Abi, eventName: "Transfer", args: { from, to } }),
    data: numberToHex(value, { size: 32 }),
  });
  const logs = [
    transfer(token, distributor, account, 1),
    transfer(distributor, distributor, account, 10),
    transfer(token, other, account, 100),
    transfer(token, distributor, other, 1_000),
  ] as Log[];

  const reward = { account, amount: 5n, proof: [], root: ZERO_HASH };
  assert.equal(sumPayments(logs, { distributor, token, reward }), 1n);
});
