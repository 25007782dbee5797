import assert from "node:assert/strict";
import { test } from "node:test";
import { isVerifierReplaced } from "@quorate/sdk/internal";
import { testAddress, testHash } from "@quorate/testkit";
import { parseNetwork, parseSiteConfig } from "../../src/config.ts";
import { withSiteKeys } from "./networks.ts";

test("a visitor's copy of a market learns from the site that its verifier was replaced", () => {
  const copy = parseNetwork({
    name: "Mine",
    chainId: 8453,
    rpc: ["https://mine.example"],
    market: testAddress(1),
    tokens: [{ address: testAddress(2), symbol: "USDC", decimals: 6 }],
    verifiers: { scorecard: [testHash(1)] },
  });
  const keys = {
    verifiers: { scorecard: [testHash(1), testHash(2)] },
    verifierAddresses: { scorecard: testAddress(3) },
  };
  const site = parseSiteConfig({ version: 1, networks: [{ ...copy, ...keys, rpc: ["https://site.example"] }] });

  const updated = withSiteKeys(copy, site);
  assert.deepEqual([updated.rpc, updated.verifiers], [copy.rpc, keys.verifiers]);
  assert.equal(isVerifierReplaced(updated, "scorecard", testHash(1)), true);

  const other = withSiteKeys({ ...copy, market: testAddress(4) }, site);
  assert.equal(isVerifierReplaced(other, "scorecard", testHash(1)), false);
});
