import assert from "node:assert/strict";
import { it } from "node:test";
import { testAddress } from "@quorate/testkit";
import { buildNetworkCommand } from "./network-command.ts";

it("the suggested network command has the chain, both markets, the token, founding providers and relays", () => {
  const [market, token, queries] = [testAddress(1), testAddress(2), testAddress(3)];
  const relays = [{ url: "http://127.0.0.1:8546" }, { url: "http://127.0.0.1:8547" }];
  const foundingProviders = [{ provider: testAddress(4), name: "Ember Grid" }];
  assert.equal(
    buildNetworkCommand(
      { rpc: "http://127.0.0.1:8545", deployment: { chainId: 31_337, market, token }, relays, foundingProviders },
      queries,
    ),
    `network add local --rpc http://127.0.0.1:8545 --chain-id 31337 --market ${market} --query-market ` +
      `${queries} --token ${token} --confirmations 1 --founding-provider 'Ember Grid=${testAddress(4)}' --relay ` +
      "http://127.0.0.1:8546 http://127.0.0.1:8547",
  );
});
