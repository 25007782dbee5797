import assert from "node:assert/strict";
import { test } from "node:test";
import type { MarketClient } from "@quorate/sdk";
import { testAddress } from "@quorate/testkit";
import { type Address, createPublicClient, custom, encodeAbiParameters, parseAbiParameters, toHex } from "viem";
import { createToken } from "../chain/token.ts";
import { listEndings } from "./end-authorizations.ts";
import { getNextLimits } from "./funding.ts";

test("ends current and former keys so that setup can renew them, and leaves a revoked key revoked", async () => {
  const now = 1_000;
  const [current, former, revoked] = [testAddress(0x11), testAddress(0x12), testAddress(0x13)];
  const request = async ({ method, params }: { method: string; params: [{ data: string }] }) => {
    if (method !== "eth_call") return { number: "0x1", timestamp: toHex(now), transactions: [] };
    const limits = params[0].data.includes(revoked.slice(2))
      ? ([0, 0, now - 1] as const)
      : ([50, 600, now + 1] as const);
    return encodeAbiParameters(parseAbiParameters("uint32, uint32, uint32"), limits);
  };
  const reader = { public: createPublicClient({ transport: custom({ request }) }), market: testAddress(1) };
  const token = createToken(testAddress(2), "TEST", 6);

  const agents = [current, former, revoked, current];
  const endings = await listEndings({
    provider: testAddress(3),
    reader: reader as MarketClient,
    tokens: [token],
    agents,
  });
  const kept = { maxBondPerSeat: 50n, minCommitWindow: 600 };
  const end = (agent: Address) => ({ agent, token: token.address, ...kept, validUntil: 0 });
  assert.deepEqual(endings, [end(current), end(former)]);

  const usual = { maxBondPerSeat: 100n, minCommitWindow: 300, lifetimeS: 9 };
  assert.deepEqual(getNextLimits(current, { ...kept, validUntil: now }, now, usual), { ...kept, lifetimeS: 9 });
});
