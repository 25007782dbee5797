import assert from "node:assert/strict";
import { test } from "node:test";
import { testAddress } from "@quorate/testkit";
import { createPublicClient, custom } from "viem";
import type { MarketClient } from "../../chain/clients/market-client.ts";
import { readDistributorToken } from "./distributor.ts";

function readToken(answerCall: () => string) {
  const request = async ({ method }: { method: string }) => (method === "eth_getCode" ? "0x00" : answerCall());
  const client = { public: createPublicClient({ transport: custom({ request }, { retryCount: 0 }) }) };
  return readDistributorToken(client as unknown as MarketClient, testAddress(1));
}

test("a contract with an empty or a short answer isn't a distributor", async () => {
  for (const answer of ["0x", "0x01"])
    await assert.rejects(
      readToken(() => answer),
      { code: "REWARD_DISTRIBUTOR_MISSING" },
    );
});

test("an endpoint's failure isn't blamed on the contract", async () => {
  await assert.rejects(
    readToken(() => assert.fail("The endpoint is down.")),
    { code: "NODE_UNREACHABLE" },
  );
});
