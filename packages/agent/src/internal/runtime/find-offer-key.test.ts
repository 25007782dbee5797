import assert from "node:assert/strict";
import { test } from "node:test";
import { jobMarketAbi as abi } from "@quorate/abi";
import { type Hex, jobIdOf } from "@quorate/core/internal";
import { buildRequest, buildSignedOffer, testAddress, testDomain, testHash } from "@quorate/testkit";
import { encodeFunctionData } from "viem";
import { findOfferKey } from "./find-offer-key.ts";

test("an offer's key is only taken from the market's own call that opened that job", () => {
  const open = (job: number): Hex => {
    const offers = [1, 2].map((n) => buildSignedOffer({ provider: testAddress(n), encryptionKey: testHash(job + n) }));
    return encodeFunctionData({ abi, functionName: "open", args: [buildRequest({ nonce: BigInt(job) }), 0, offers] });
  };
  const jobId = jobIdOf(buildRequest({ nonce: 20n }), testDomain);
  const find = (input: Hex, to = testDomain.market) => findOfferKey({ to, input }, testDomain, jobId, testAddress(2));

  assert.equal(find(open(20)), testHash(22));
  assert.equal(
    find(encodeFunctionData({ abi, functionName: "multicall", args: [[open(10), open(20)]] })),
    testHash(22),
  );
  assert.equal(find(open(20), testAddress(9)), undefined);
});
