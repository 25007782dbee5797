import assert from "node:assert/strict";
import { it } from "node:test";
import { testAddress } from "@quorate/testkit";
import { custom, encodeErrorResult, offchainLookupAbiItem } from "viem";
import { createChainClient } from "./public-client.ts";

it("doesn't fetch a URL that a contract asks for", async (t) => {
  const fetched = t.mock.method(globalThis, "fetch", async () => new Response("", { status: 404 }));
  const to = testAddress(1);
  const args = [to, ["https://gateway.invalid/"], "0x", "0x00000000", "0x"] as const;
  const data = encodeErrorResult({ abi: [offchainLookupAbiItem], args });
  const request = () => Promise.reject(Object.assign(new Error("execution reverted"), { code: 3, data }));

  const client = createChainClient({ chainId: 1, rpc: [] }, custom({ request }, { retryCount: 0 }));
  await assert.rejects(client.call({ to, data: "0x12345678" }));
  assert.equal(fetched.mock.callCount(), 0);
});
