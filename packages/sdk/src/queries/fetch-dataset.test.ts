import assert from "node:assert/strict";
import { test } from "node:test";
import { testAddress } from "@quorate/testkit";
import type { DomainOffer } from "@quorate/wire/internal";
import { type FetchedDataset, findOffer } from "./fetch-dataset.ts";

const [dollars, shells] = [testAddress(1), testAddress(2)];

function makeDataset(...offers: readonly Pick<DomainOffer, "circuit" | "token" | "price">[]): FetchedDataset {
  return { offers } as unknown as FetchedDataset;
}

test("picks the cheapest offer in the provider's first token", () => {
  const dataset = makeDataset(
    { circuit: "scorecard", token: dollars, price: 1n },
    { circuit: "sealed-answer", token: dollars, price: 2_500_000n },
    { circuit: "sealed-answer", token: shells, price: 3n },
    { circuit: "sealed-answer", token: dollars, price: 2_000_000n },
  );
  assert.equal(findOffer(dataset, "sealed-answer"), dataset.offers[3]);
  assert.equal(findOffer(dataset, "scorecard"), dataset.offers[0]);
  assert.equal(findOffer(dataset, "sealed-answer", shells), dataset.offers[2]);
  assert.equal(findOffer(dataset, "scorecard", shells), undefined);
  assert.equal(findOffer(makeDataset(), "scorecard"), undefined);
});
