import assert from "node:assert/strict";
import { test } from "node:test";
import { RetryableError } from "@quorate/core";
import { buildManifest, testAddress } from "@quorate/testkit";
import type { RelayClient } from "@quorate/wire";
import { parseTrustPolicy } from "../../market/trust/policy.ts";
import { resolveJobOptions } from "../steps/request/job-options.ts";
import { type EstimateParameters, estimateJob } from "./estimate.ts";
import { estimateCost, resolveRunTerms, suggestMaxPrice } from "./prices.ts";

const token = testAddress(0x70ce);
const manifest = buildManifest();
const pkg = { manifest, files: { [manifest.program]: "" } };
const options = { token, priceCeiling: 200n };

/** Provider `n` is online and asks `prices[n - 1]`. */
function createClient(prices: readonly bigint[] | Error, policy: object = {}): Parameters<typeof estimateJob>[0] {
  const listProfiles = async () => {
    if (prices instanceof Error) throw prices;
    return prices.map((from, index) => ({
      profile: { provider: testAddress(index + 1), body: { engines: [manifest.engine], prices: [{ token, from }] } },
      presence: { expiry: 2 ** 40 },
    }));
  };
  return {
    relays: { listProfiles, listTerms: async () => [] } as unknown as RelayClient,
    trustPolicy: parseTrustPolicy({ version: 1, ...policy }),
  };
}

test("resolving options fills in every default, and resolving twice changes nothing", () => {
  const resolved = resolveJobOptions({ ...options, seats: 5 });
  assert.deepEqual([resolved.bond, resolved.carrierFee, resolved.quorum, resolved.callbackGas], [200n, 10n, 3, 0]);
  assert.deepEqual(resolveJobOptions(resolved), resolved);
  assert.equal(resolveJobOptions({ ...options, callback: token }).callbackGas, 500_000);
});

test("estimates the cheapest panel, the maximum, and the total with a second panel", async () => {
  const estimate = await estimateJob(createClient([100n, 80n, 500n, 90n, 70n]), { package: pkg, options });
  assert.deepEqual(estimate.parts, {
    seats: [70n, 80n, 90n],
    standby: 5n,
    shadows: 0n,
    settlementFee: 6n,
    total: 251n,
    escrow: 311n,
  });
  const { likelyCost, maxCost, maxTotal, suggestedMaxPrice } = estimate;
  assert.deepEqual([likelyCost, maxCost, maxTotal, suggestedMaxPrice], [251n, 616n, 616n + 1_016n, 120n]);
  assert.equal(estimate.providers.others.length, 1);
});

test("the same providers cost the same at any maximum price", async () => {
  const client = createClient([700n, 800n, 900n, 900n, 9_000n]);
  for (const priceCeiling of [900n, 1_200n, 10_000n, 50_000n])
    assert.equal((await estimateJob(client, { package: pkg, options: { token, priceCeiling } })).likelyCost, 2_505n);
});

test("the settlement fee shrinks to what the total has room for", async () => {
  const client = createClient([700n, 800n, 900n]);
  const job = { package: pkg, options: { token, priceCeiling: 10_000n, spares: 0 } };
  const { options: usual, maxCost } = await estimateJob(client, job);

  const { options: fitted } = await estimateJob(client, { ...job, maxTotal: maxCost - 1n });
  assert.equal(fitted.carrierFee, usual.carrierFee - 1n);
});

test("a price far above the maximum doesn't raise the settlement fee with it", async () => {
  const estimate = await estimateJob(createClient([70n, 80n, 9_000n]), { package: pkg, options });
  assert.equal(estimate.options.carrierFee, 12n);
});

test("uses the suggested maximum price if none is given", async () => {
  const estimate = await estimateJob(createClient([70n, 80n, 90n, 100n]), { package: pkg, options: { token } });
  assert.deepEqual([estimate.options.priceCeiling, estimate.options.bond, estimate.likelyCost], [120n, 120n, 251n]);
  assert.equal(suggestMaxPrice([1_001n]), 1_300n);
  assert.equal(suggestMaxPrice([]), undefined);
});

test("a spare or a shadow never sets the suggested price", async () => {
  for (const optional of [[], [110n], [5_000n], [110n, 5_000n]]) {
    const client = createClient([100n, 100n, 100n, ...optional]);
    const estimate = await estimateJob(client, { package: pkg, options: { token, shadows: 1 } });
    assert.deepEqual([estimate.options.priceCeiling, estimate.options.bond], [130n, 130n]);
  }
});

test("two providers first leaves room for the third, who decides if they disagree", async () => {
  const parameters = { package: pkg, options: { token }, replication: "two-first" } as const;
  assert.equal((await estimateJob(createClient([100n, 100n, 200n, 5_000n]), parameters)).suggestedMaxPrice, 250n);
});

test("counts only providers that would be chosen: trusted, one per organization, the preferred first", async () => {
  const prices = [10n, 20n, 30n, 40n, 50n, 60n];
  const allow = [2, 3, 4, 5, 6].map((n) => ({ provider: testAddress(n), ...(n < 4 && { organization: "Lab" }) }));
  const seats = async (more: Partial<EstimateParameters>) =>
    (await estimateJob(createClient(prices, { allow }), { package: pkg, options, ...more })).parts?.seats;
  assert.deepEqual(await seats({}), [20n, 40n, 50n]);
  assert.deepEqual(await seats({ preferred: [testAddress(6)] }), [60n, 20n, 40n]);
});

test("without relays or prices, gives the maximums for a set price and refuses to guess one", async () => {
  const offline = createClient(new RetryableError("RELAYS_UNREACHABLE", "No relay answered."));
  const { likelyCost, maxCost } = await estimateJob(offline, { package: pkg, options });
  assert.deepEqual([likelyCost, maxCost], [undefined, 620n]);
  await assert.rejects(estimateJob(offline, { package: pkg, options: { token } }), { code: "RELAYS_UNREACHABLE" });
  await assert.rejects(estimateJob(createClient([]), { package: pkg, options: { token } }), { code: "PRICE_UNKNOWN" });
});

test("two providers first pays two, and its second panel has three", () => {
  const { parts, maxCost, maxTotal } = estimateCost([100n, 100n, 100n], { options, replication: "two-first" });
  assert.deepEqual([parts?.seats, parts?.total, maxCost, maxTotal], [[100n, 100n], 215n, 420n, 420n + 620n]);
});

test("two providers first never weakens a larger panel, and needs a second one", () => {
  for (const terms of [
    { options: { ...options, seats: 5 } },
    { options: { ...options, quorum: 3 } },
    { options: { ...options, callback: token } },
    { options, secondPanel: false },
  ]) {
    assert.throws(() => resolveRunTerms({ ...terms, replication: "two-first" }), { code: "REPLICATION_INVALID" });
  }
});

test("the total is one job's without a second panel, and never above the given one", () => {
  assert.equal(resolveRunTerms({ options, secondPanel: false }).maxTotal, 620n);
  assert.equal(resolveRunTerms({ options: { ...options, callback: token } }).maxTotal, 620n);
  assert.equal(resolveRunTerms({ options, maxTotal: 900n }).maxTotal, 900n);
  assert.equal(resolveRunTerms({ options, maxTotal: 9_000n }).maxTotal, 1_640n);
});

test("a batch pays the average price, and needs the maximum only for its last job", () => {
  const batch = estimateCost([60n, 80n, 100n, 160n, 201n], { options, jobs: 10, secondPanel: false });
  assert.deepEqual([batch.likelyCost, batch.maxTotal, batch.requiredFunds], [3_150n, 6_200n, 9n * 315n + 620n]);
});

test("a spare that doesn't exist costs nothing, and too few providers give no likely cost", () => {
  assert.equal(estimateCost([100n, 100n, 100n], { options }).likelyCost, 310n);
  assert.equal(estimateCost([100n, 100n, 201n], { options }).likelyCost, undefined);
});

test("the default commit window leaves a long program twice its time", async () => {
  const long = { ...pkg, manifest: { ...manifest, limits: { ...manifest.limits, wallTimeMs: 3_000_000 } } };
  assert.equal(resolveRunTerms({ package: long, options }).options.commitWindow, 6_000);
  assert.equal((await estimateJob(createClient([]), { package: long, options })).options.commitWindow, 6_000);
  assert.equal(
    resolveRunTerms({ package: long, options: { ...options, commitWindow: 600 } }).options.commitWindow,
    600,
  );
});
