import assert from "node:assert/strict";
import { it } from "node:test";
import { testAddress } from "@quorate/testkit";
import type { Candidate } from "../../../parts/supply.ts";
import { getQuote } from "./quote.ts";

const candidates: readonly Candidate[] = [800n, 1_000n, 1_100n, 1_200n, 1_300n].map((price, index) => ({
  provider: testAddress(index + 1),
  name: "ABCDE".charAt(index),
  price,
}));
const options = { token: testAddress(9), priceCeiling: 1_400n, carrierFee: 70n };
const sum = (amounts: readonly bigint[]): bigint => amounts.reduce((total, amount) => total + amount, 0n);

it("seats the cheapest providers, pays the next one to stand by, and keeps the rest in reserve", () => {
  const { panel, reserve, likelyCost, parts } = getQuote(candidates, { options, jobs: 1 });
  assert.deepEqual(
    panel.map(({ name, role, price }) => `${name} ${role} ${price}`),
    ["A seat 800", "B seat 1000", "C seat 1100", "D spare 60"],
  );
  assert.deepEqual(reserve, candidates.slice(4));
  assert.deepEqual([likelyCost, parts?.escrow], [3_030n, 3_730n]);
});

it("charges no standby fee without a fourth provider", () => {
  const { likelyCost, parts } = getQuote(candidates.slice(0, 3), { options, jobs: 1 });
  assert.deepEqual([likelyCost, parts?.escrow], [2_970n, 3_370n]);
});

it("has no likely price unless enough providers take the job and publish a price", () => {
  const [first, second, third] = candidates as [Candidate, Candidate, Candidate];
  for (const rest of [[], [{ ...third, price: undefined }], [{ ...third, needs: [] }]]) {
    assert.equal(getQuote([first, second, ...rest], { options, jobs: 1 }).likelyCost, undefined);
  }
});

it("has lines that add up to the maximum and to the likely price, to the last base unit", () => {
  const sizes = [{}, { seats: 2, spares: 0 }, { seats: 2, spares: 2, shadows: 1 }, { seats: 16, spares: 0 }];
  for (const size of sizes) {
    for (const [secondPanel, jobs] of [
      [true, 1],
      [false, 1],
      [true, 7],
    ] as const) {
      const odd = { ...options, ...size, priceCeiling: 1_403n, standbyBps: 333 };
      const { max, maxTotal, panel, likelyCost } = getQuote(candidates, { options: odd, secondPanel, jobs });
      assert.equal(sum(Object.values(max)), maxTotal);
      assert.equal(max.secondPanel > 0n, secondPanel);
      if (jobs > 1 || size.seats === 16) continue;
      assert.equal(sum(panel.map(({ price }) => price ?? 0n)) + options.carrierFee, likelyCost);
    }
  }
});
