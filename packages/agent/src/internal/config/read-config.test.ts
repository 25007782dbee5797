import assert from "node:assert/strict";
import { test } from "node:test";
import { isQuorateError } from "@quorate/core";
import { damagedJson, testAddress } from "@quorate/testkit";
import { examplePolicy } from "./example-policy.ts";
import { parseConfig } from "./read-config.ts";

test("parses settings with their policy, or rejects them with an error code", async () => {
  const config = {
    chainId: 1,
    market: testAddress(1),
    provider: testAddress(2),
    dataDir: "data",
    relays: ["http://127.0.0.1:7"],
    rpcUrls: ["http://127.0.0.1:8545", "http://127.0.0.1:8546"],
    profile: { name: "Ada" },
    policy: JSON.parse(examplePolicy({ token: testAddress(3), decimals: 6, requesters: [testAddress(4)] })),
  };
  assert.equal((await parseConfig(config)).policy.version, 1);
  for (const json of damagedJson([config], 1)) {
    await parseConfig(json).catch((error) => {
      const codes = ["AGENT_CONFIG", "POLICY_MISSING", "POLICY_INVALID"];
      assert.ok(isQuorateError(error) && codes.includes(error.code), error);
    });
  }
});
