import assert from "node:assert/strict";
import { test } from "node:test";
import type { ProviderTerms } from "@quorate/core/internal";
import { testAddress } from "@quorate/testkit";
import { type PublicClient, parseGwei } from "viem";
import { followGas } from "./follow-gas.ts";

const token = testAddress(1);

/** The rate of a provider that published its terms at 1 gwei. */
async function getRate(gwei: string | undefined, coinRate?: bigint): Promise<bigint | undefined> {
  const terms = { tokens: { [token]: { gas: { perMegagas: 3_000n, coinRate } } } } as unknown as ProviderTerms;
  const node = { getGasPrice: async () => parseGwei(gwei ?? assert.fail("away")), getCode: async () => undefined };
  const [provider] = await followGas([{ terms }], node as unknown as PublicClient);
  return provider?.terms.tokens[token]?.gas?.perMegagas;
}

test("published rates follow a rise of gas at once, and a fall with a margin", async () => {
  const rates = await Promise.all(["20", "1", "0.6", "0.05"].map((gwei) => getRate(gwei, 3_000_000n)));
  assert.deepEqual(rates, [60_000n, 3_000n, 3_000n, 300n]);
});

test("they stay without a coin rate or an endpoint", async () => {
  assert.deepEqual([await getRate("20"), await getRate(undefined, 3_000_000n)], [3_000n, 3_000n]);
});
