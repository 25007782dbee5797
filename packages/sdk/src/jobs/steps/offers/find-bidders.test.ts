import assert from "node:assert/strict";
import { test } from "node:test";
import { requirementsOf } from "@quorate/core/internal";
import { buildManifest, buildRequest, testAddress } from "@quorate/testkit";
import type { RelayClient } from "@quorate/wire";
import { parseTrustPolicy } from "../../../market/trust/policy.ts";
import { findBidders } from "./find-bidders.ts";

test("a provider that asks more than the maximum price isn't waited for", async () => {
  const job = { request: buildRequest({ priceCeiling: 130n }), requirements: requirementsOf(buildManifest()) };
  const records = [130n, 131n].map((from, index) => ({
    profile: { provider: testAddress(index + 1), body: { engines: [], prices: [{ token: job.request.token, from }] } },
    presence: { expiry: 2 ** 40 },
  }));
  const relays = { listProfiles: async () => records, listTerms: async () => [] } as unknown as RelayClient;

  const bidders = await findBidders(relays, parseTrustPolicy({ version: 1, accept: "anyone" }), undefined, job);
  assert.deepEqual(bidders, [testAddress(1)]);
});
