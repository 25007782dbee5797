import assert from "node:assert/strict";
import { test } from "node:test";
import { inspect } from "node:util";
import { testAddress, testHash } from "@quorate/testkit";
import { createWalletClient, http } from "viem";
import { privateKeyToAccount } from "viem/accounts";
import type { Network } from "../chain/clients/network.ts";
import { connectWallet } from "./wallet.ts";

test("an error of a wallet's own RPC endpoint doesn't have its key", async () => {
  const url = "https://rpc.test/v2/Key12345";
  const fetchFn = async () => new Response(`No such key: ${url}`, { status: 401, headers: { "x-url": url } });
  const transport = http(url, { fetchFn, retryCount: 0 });
  const wallet = createWalletClient({ account: privateKeyToAccount(testHash(1)), transport });

  const network = { chainId: 1, market: testAddress(1), rpc: [] } as unknown as Network;
  const error = await connectWallet(network, wallet).catch((thrown) => thrown);
  assert.equal(error.code, "NODE_UNREACHABLE");
  assert.doesNotMatch(inspect(error, { depth: null }), /Key12345/);
});
