import assert from "node:assert/strict";
import { test } from "node:test";
import { testAddress } from "@quorate/testkit";
import type { DomainOffer } from "@quorate/wire";
import { type FetchedDataset, offerFor } from "./fetch-dataset.ts";

const [dollars, shells] = [testAddress(1), testAddress(2)];

function datasetWith(...offers: readonly Pick<DomainOffer, "circuit" | "token" | "price">[]): FetchedDataset {
  return { offers } as unknown as FetchedDataset;
}

test("picks the cheapest offer in the provider's first token", () => {
  const dataset = datasetWith(
    { circuit: "scorecard", token: dollars, price: 1n },
    { circuit: "sealed-answer", token: dollars, price: 2_500_000n },
    { circuit: "sealed-answer", token: shells, price: 3n },
    { circuit: "sealed-answer", token: dollars, price: 2_000_000n },
  );
  assert.equal(offerFor(dataset, "sealed-answer"), dataset.offers[3]);
  assert.equal(offerFor(dataset, "scorecard"), dataset.offers[0]);
  assert.equal(offerFor(dataset, "sealed-answer", shells), dataset.offers[2]);
  assert.equal(offerFor(dataset, "scorecard", shells), undefined);
  assert.equal(offerFor(datasetWith(), "scorecard"), undefined);
});
