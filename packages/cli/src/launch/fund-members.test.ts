import assert from "node:assert/strict";
import { test } from "node:test";
import { testAddress } from "@quorate/testkit";
import { getAddress } from "viem";
import { chooseGasAmount, planGas } from "./fund-members.ts";

const [first, second] = [getAddress(testAddress(1)), getAddress(testAddress(2))];
const lists = { founders: [{ provider: first, name: "Aurora" }], members: [first] };

test("founders get gas first, and the rest is counted", () => {
  const plan = (balance: bigint) => planGas([second, first], lists.founders, balance, 10n);
  assert.deepEqual(plan(13n), { funded: [first], unfunded: [second], missing: 7n });
  assert.deepEqual(plan(20n), { funded: [first, second], unfunded: [], missing: 0n });
});

test("everyone gets a smaller share after fees rose, but never less than a setup needs", () => {
  const amounts = [900n, 350n, 200n].map((balance) => chooseGasAmount(100n, balance, 4, 50n));
  assert.deepEqual(amounts, [100n, 70n, 50n]);
});
