import assert from "node:assert/strict";
import { test } from "node:test";
import {
  evaluateProviderTerms,
  type ProviderTerms,
  type Request,
  requirementsOf,
  silentLogger,
} from "@quorate/core/internal";
import { type JobOptions, suggestSettlementFee } from "@quorate/sdk/internal/jobs";
import type { KnownProvider } from "@quorate/sdk/internal/steps";
import { buildManifest, buildRequest, testDomain } from "@quorate/testkit";
import { parseGwei } from "viem";
import { buildPolicy } from "../../testing/ports.ts";
import { createChainReader } from "../runtime/chain-reader.ts";
import { getPublicTerms } from "../runtime/presence.ts";
import { LivePrices } from "./live-prices.ts";

const request = buildRequest({ seats: 3, spares: 1, shadows: 0, carrierFee: 0n, commitWindow: 600, revealWindow: 600 });
const { token } = request;
const requirements = requirementsOf(buildManifest());

const createPolicy = (coinRate?: string) =>
  buildPolicy({ tokens: { [token]: { prices: { base: "1000000" }, bond: { most: "100000000" }, coinRate } } });
const publish = (coinRate?: string) => getPublicTerms(createPolicy(coinRate), [requirements.engine], parseGwei("20"));
const terms = publish("3000000000");

test("a price covers committing, and the part of settling that the fee doesn't", () => {
  const getPrice = (changes: Partial<Request>) =>
    evaluateProviderTerms(terms, { ...request, ...changes, requirements }).price;

  assert.equal(getPrice({}), 19_300_000n);
  assert.equal(getPrice({ carrierFee: 5_000_000n }), 14_300_000n);
  assert.equal(getPrice({ carrierFee: 99_000_000n }), 14_250_000n, "half of it pays for committing");
  assert.equal(getPrice({ seats: 4, callbackGas: 100_000 }), 28_450_000n);
});

test("clients that only read the base price see a default job's gas in it", () => {
  assert.equal(Object.values(terms.tokens)[0]?.prices.base, 19_300_000n);
});

test("a policy without a coin rate ignores gas", () => {
  assert.equal(evaluateProviderTerms(publish(), { ...request, requirements }).price, 1_000_000n);
});

function suggestFee(published: readonly ProviderTerms[], changes: Partial<JobOptions> = {}, maxTotal?: bigint): bigint {
  const providers = published.map((each) => ({ terms: each }) as KnownProvider);
  const wishes = { token, priceCeiling: 23_000_000n, ...changes };
  return suggestSettlementFee(providers, { wishes, requirements, packageBytes: 0, maxTotal });
}

test("the default settlement fee covers settling, and one provider's rate can't raise it", () => {
  const [honest, greedy, flat] = [terms, publish("900000000000"), publish()];

  assert.equal(suggestFee([greedy, honest, honest]), 15_750_000n);
  assert.equal(suggestFee([greedy, honest]), 15_750_000n);
  assert.equal(suggestFee([greedy]), 23_000_000n);
  assert.equal(suggestFee([flat]), 65_000n);
  assert.equal(suggestFee([honest], { carrierFee: 0n }), 0n);
  assert.equal(suggestFee([honest], {}, 72_000_000n), 1_850_000n, "three seats and a spare leave only this much");
});

test("a higher maximum price doesn't raise the settlement fee, with or without gas", () => {
  for (const panel of [Array(3).fill(terms), Array(3).fill(publish()), [publish(), publish(), terms]])
    assert.equal(suggestFee(panel, { priceCeiling: 99_000_000n }), suggestFee(panel));
});

test("the settlement fee rises for a provider that counts gas only if the job needs that one", () => {
  const flat = publish();
  const carrierFee = suggestFee([flat, flat, terms]);

  assert.deepEqual(
    evaluateProviderTerms(terms, { ...request, priceCeiling: undefined, carrierFee, requirements }).objections,
    [],
  );
  assert.equal(suggestFee([flat, flat, flat, terms]), suggestFee([flat]));
});

test("published prices follow gas once it moves by more than a tenth", () => {
  const prices = new LivePrices(createPolicy("1"), undefined, silentLogger);
  const seen = [100n, 110n, 111n, 50n].map((wei) => {
    prices.noteGasPrice(wei);
    return prices.gasPrice;
  });
  assert.deepEqual(seen, [100n, 100n, 111n, 50n]);
});

test("reads the data fee of OP Stack and Arbitrum, and none elsewhere", async () => {
  const answers = { getL1FeeUpperBound: 800_000n, getOperatorFee: 200_000n, getPricesInWei: [200_000n, 1_000n] };
  const read = (suffix: string): Promise<bigint> => {
    const getCode = async ({ address }: { address: string }) => (address.endsWith(suffix) ? "0xfe" : undefined);
    const readContract = async ({ functionName }: { functionName: keyof typeof answers }) => answers[functionName];
    return createChainReader([{ getCode, readContract, request: readContract } as never], testDomain).dataFeePerGas();
  };
  assert.deepEqual(await Promise.all(["0F", "6C", "none"].map(read)), [5n, 10n, 0n]);
});
