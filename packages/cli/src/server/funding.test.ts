import assert from "node:assert/strict";
import { test } from "node:test";
import { isQuorateError } from "@quorate/core";
import type { MarketClient } from "@quorate/sdk";
import { assertCode, testAddress } from "@quorate/testkit";
import { createPublicClient, custom, parseGwei, toHex } from "viem";
import { createToken } from "../chain/token.ts";
import type { Context } from "../framework/context.ts";
import { fundServer, getNextLimits, parseTarget, readGasTarget } from "./funding.ts";
import { MIN_AGENT_WEI, sizeGasBalance } from "./gas-target.ts";

const provider = testAddress(5);
const token = createToken(testAddress(2), "QTD", 6);

/** A market on a real chain where every balance is zero. */
function createEmptyMarket(chainId: number): MarketClient {
  const answers: Record<string, unknown> = {
    eth_call: `0x${"0".repeat(192)}`,
    eth_getCode: "0x",
    eth_getBalance: "0x0",
    eth_gasPrice: toHex(parseGwei("1")),
    eth_getBlockByNumber: { number: "0x10", timestamp: "0x6900", transactions: [] },
  };
  const transport = custom({ request: async ({ method }: { method: string }) => answers[method] });
  return { public: createPublicClient({ transport }), chainId, market: testAddress(1) };
}

test("an underfunded setup says how much to send, where and why, before unlocking a key", async () => {
  const needs = {
    agent: testAddress(7),
    token,
    bond: parseTarget(undefined, "--deposit", token, [100_000_000n, 200_000_000n]),
    gas: await readGasTarget(createEmptyMarket(137), "0.5", {
      provider,
      agent: testAddress(7),
      dailyCost: 1n,
      lifetimeS: 1,
    }),
    limits: { maxBondPerSeat: 1n, minCommitWindow: 300, lifetimeS: 86_400 },
  };
  const signer = (): never => assert.fail("the key was opened");
  const refused = await fundServer({} as Context, { reader: createEmptyMarket(137), signer }, provider, needs, {
    yes: true,
  }).then(
    () => undefined,
    (error: unknown) => error,
  );
  assert.ok(isQuorateError(refused, "MONEY_MISSING"), String(refused));
  assert.equal(
    refused.message,
    `Your account ${provider} needs 200 QTD and 0.51 POL more to pay in 200 QTD for bonds, let the agent ` +
      `${needs.agent} sign for you, and send the agent 0.5 POL for gas. Nothing was sent. ` +
      "Send it there, then run this command again. --deposit chooses another sum for bonds.",
  );
});

test("renews an agent's authorization in time and within its limits, but never after a revocation", async () => {
  const [agent, now, day] = [testAddress(7), 1_800_000_000, 86_400];
  const usual = { maxBondPerSeat: 100n, minCommitWindow: 300, lifetimeS: 90 * day };
  const next = (maxBondPerSeat: bigint, minCommitWindow: number, validUntil: number) =>
    getNextLimits(agent, { maxBondPerSeat, minCommitWindow, validUntil }, now, usual);
  assert.equal(next(0n, 0, 0), usual);
  assert.equal(next(50n, 600, now + 30 * day), undefined);
  for (const left of [20, -20]) {
    assert.deepEqual(next(50n, 600, now + left * day), { ...usual, maxBondPerSeat: 50n, minCommitWindow: 600 });
  }
  await assertCode(() => next(0n, 0, now - day), "AGENT_REVOKED");
});

test("a chosen bond raises the agent's limit, but never lowers it under open offers", () => {
  const found = { maxBondPerSeat: 50n, minCommitWindow: 600, validUntil: 1e9 };
  const next = (maxBondPerSeat: bigint) =>
    getNextLimits(testAddress(7), found, 0, { maxBondPerSeat, minCommitWindow: 300, lifetimeS: 9, raisesBond: true });
  assert.deepEqual(next(80n), { maxBondPerSeat: 80n, minCommitWindow: 600, lifetimeS: 9 });
  assert.deepEqual([next(50n), next(20n)], [undefined, undefined]);
});

test("an agent gets gas for its whole authorization, as far as its organization can spare it", () => {
  const need = { dailyCost: 10n ** 15n, lifetimeS: 90 * 86_400 };
  const getDays = (funds: bigint) => sizeGasBalance(need, funds * need.dailyCost).map((wei) => wei / need.dailyCost);

  assert.deepEqual(getDays(1_000n), [45n, 90n]);
  assert.deepEqual(getDays(30n), [10n, 20n]);
  assert.deepEqual(getDays(0n), [3n, 10n]);
  assert.equal(sizeGasBalance({ ...need, dailyCost: 1n, reserve: 7n }, 10n ** 18n)[1], MIN_AGENT_WEI + 7n);
});
