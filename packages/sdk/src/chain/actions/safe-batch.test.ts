import assert from "node:assert/strict";
import { test } from "node:test";
import { testAddress } from "@quorate/testkit";
import { concat, toFunctionSelector, toHex } from "viem";
import { encodeAuthorizeAgent } from "./authorize-agent.ts";
import { createSafeBatch } from "./safe-batch.ts";
import { encodeWithdraw } from "./withdraw.ts";

const [safe, market, token, agent] = [testAddress(1), testAddress(2), testAddress(3), testAddress(4)];
const withdrawal = encodeWithdraw({ market, token, to: safe, amount: 2n ** 90n });
const limits = { maxBondPerSeat: 0n, minCommitWindow: 300, validUntil: 1_800_000_000, reserve: 5n };
const parameters = {
  chainId: 8_453,
  safe,
  name: "Bonds",
  description: "Für März",
  createdAt: 1_798_000_000_000,
  calls: [
    withdrawal,
    encodeAuthorizeAgent({ market, agent, token, ...limits }),
    { to: agent, data: "0x", value: 10n ** 18n },
    { ...withdrawal, data: `${withdrawal.data}00` },
  ],
} as const;

test("a batch has the checksum that Safe's Transaction Builder computes, whatever its name", () => {
  // From the Transaction Builder's own `addChecksum`.
  const checksum = "0xdd4f865774d1845f2c3591f62af6fee0655ca677fdc07d4162ab7058fd2b262c";
  for (const name of ["Bonds", "Renamed"])
    assert.equal(createSafeBatch({ ...parameters, name }).meta.checksum, checksum);
});

test("a batch shows arguments as strings, and keeps the bytes of a call that it can't reproduce", () => {
  const { transactions } = createSafeBatch(parameters);
  assert.deepEqual(
    transactions.map(({ contractMethod, data, value }) => [contractMethod?.name, data, value]),
    [
      ["withdraw", null, "0"],
      ["setReserve", null, "0"],
      ["authorize", null, "0"],
      [undefined, null, "1000000000000000000"],
      [undefined, `${withdrawal.data}00`, "0"],
    ],
  );
  assert.deepEqual(transactions[0]?.contractInputsValues, { token, to: safe, amount: "1237940039285380274899124224" });
});

test("a batch decodes a call whatever the case of its digits", () => {
  const data = concat([toFunctionSelector("agreeOn(bytes32)"), `0x${"aB".repeat(32)}`]);
  const { transactions } = createSafeBatch({ ...parameters, calls: [{ to: market, data, value: 0n }] });
  assert.deepEqual(transactions[0]?.contractInputsValues, { contentHash: `0x${"ab".repeat(32)}` });
});

test("a batch names a sponsor's calls, also one without arguments", () => {
  const contentHash = toHex(7, { size: 32 });
  const takeBack = toFunctionSelector("takeBack()");
  const calls = [concat([toFunctionSelector("agreeOn(bytes32)"), contentHash]), takeBack, concat([takeBack, "0x00"])];
  const batch = createSafeBatch({ ...parameters, calls: calls.map((data) => ({ to: market, data, value: 0n })) });
  assert.deepEqual(
    batch.transactions.map(({ contractMethod, contractInputsValues }) => [contractMethod?.name, contractInputsValues]),
    [
      ["agreeOn", { contentHash }],
      ["takeBack", {}],
      [undefined, null],
    ],
  );
});
