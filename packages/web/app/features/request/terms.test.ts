import assert from "node:assert/strict";
import { describe, it } from "node:test";
import { defaultWindowLimits } from "@quorate/core";
import type { JobWishes } from "@quorate/sdk";
import { getMaxJobCost, resolveJobOptions } from "@quorate/sdk/jobs";
import { describeEndings } from "./endings.ts";
import { readTerms, type TermsContext } from "./terms.ts";

const token = `0x${"aa".repeat(20)}` as const;
const unit = 1_000_000n;
const context: Omit<TermsContext, "supply"> = {
  token,
  decimals: 6,
  symbol: "tUSD",
  windows: defaultWindowLimits,
  trustedAsking: [],
  plan: { seats: 3, spares: 1 },
  asking: [80n * unit, 90n * unit, 100n * unit, 110n * unit, 120n * unit],
  wallTimeMs: 20_000,
};

function wishesOf(terms: Parameters<typeof readTerms>[0], changes: Partial<TermsContext> = {}): JobWishes {
  const { wishes, problems } = readTerms(terms, { ...context, ...changes });
  assert.ok(wishes !== undefined, JSON.stringify(problems));
  return wishes;
}

describe("terms without typing", () => {
  it("follow what providers ask and the plan", () => {
    const wishes = wishesOf({});
    assert.equal(wishes.priceCeiling, 140n * unit);
    assert.equal(wishes.bond, 140n * unit);
    assert.equal(wishes.carrierFee, 7n * unit);
    assert.deepEqual([wishes.seats, wishes.quorum, wishes.spares, wishes.shadows], [3, 2, 1, 0]);
    assert.equal(wishes.commitWindow, 3_600);
  });

  it("are the SDK's defaults", () => {
    assert.deepEqual(wishesOf({}), resolveJobOptions({ token, priceCeiling: 140n * unit }));
  });

  it("suggest a price for the trusted providers, if they're enough", () => {
    assert.equal(wishesOf({}, { trustedAsking: [200n, 200n, 400n] }).priceCeiling, 500n);
    assert.equal(wishesOf({}, { trustedAsking: [200n, 200n] }).priceCeiling, 140n * unit);
  });

  it("have windows that fit the program and the market", () => {
    assert.equal(wishesOf({}, { wallTimeMs: 3_600_000 }).commitWindow, 7_200);
    assert.equal(wishesOf({}, { windows: { minWindow: 5, maxWindow: 600 } }).commitWindow, 600);
  });

  it("allow as many seats as the contract does", () => {
    const { seats, quorum, spares } = wishesOf({ seats: "16" });
    assert.deepEqual([seats, quorum, spares], [16, 9, 0]);
  });

  it("ask for a price when nobody says what it asks", () => {
    const { problems, wishes } = readTerms({}, { ...context, asking: [] });
    assert.equal(wishes, undefined);
    assert.match(problems.priceCeiling ?? "", /Enter an amount/);
  });

  it("let the quorum follow the seats", () => {
    assert.equal(wishesOf({ seats: "5" }).quorum, 3);
    assert.equal(wishesOf({ seats: "2" }).quorum, 2);
  });
});

describe("terms that the market would refuse", () => {
  const cases: readonly (readonly [string, Parameters<typeof readTerms>[0], string, RegExp])[] = [
    ["a quorum of half", { seats: "4", quorum: "2" }, "quorum", /3 to 4 have to agree/],
    ["one seat", { seats: "1" }, "seats", /from 2 to 16/],
    ["a window below the market's", { commitWindow: "10" }, "commitWindow", /from 5 min \(300\)/],
    ["too many digits", { priceCeiling: "1.0000001" }, "priceCeiling", /more than the 6 decimals/],
    ["a price with two readings", { priceCeiling: "1.000" }, "priceCeiling", /^This can mean 1 or 1000\./],
    ["a call-out fee above half", { calloutPercent: "51" }, "calloutPercent", /from 0 to 50/],
    ["more than 16 places", { seats: "7", spares: "5", shadows: "5" }, "spares", /can't exceed 16/],
    ["an amount beyond the ledger", { bond: `${10n ** 24n}` }, "bond", /more than the market can hold/],
  ];
  for (const [name, terms, field, words] of cases) {
    it(`${name}: said beside the field`, () => {
      const { problems, wishes } = readTerms(terms, context);
      assert.equal(wishes, undefined);
      assert.match((problems as Record<string, string>)[field] ?? "", words);
    });
  }
});

it("a price that too few take, and a run that is too long for its window, are warned of", () => {
  assert.match(readTerms({ priceCeiling: "5" }, context).warnings.join(), /Prices start at 80\.00\stUSD/);
  assert.match(readTerms({ priceCeiling: "90" }, context).warnings.join(), /2 of 5 providers/);
  assert.match(
    readTerms({ commitWindow: "3600" }, { ...context, wallTimeMs: 1_801_000 }).warnings.join(),
    /wouldn't offer/,
  );
  assert.deepEqual(readTerms({}, context).warnings, []);
});

describe("endings", () => {
  const wishes = wishesOf({ priceCeiling: "100", spares: "0" });
  const bound = getMaxJobCost(wishes);

  it("pay out and return the whole escrow, whatever happens", () => {
    for (const terms of [wishes, wishesOf({ spares: "2", shadows: "1", seats: "5" }), wishesOf({ seats: "2" })]) {
      for (const { title, paid, settlementFee, refunded } of describeEndings(terms)) {
        assert.equal(paid + settlementFee + refunded, getMaxJobCost(terms), title);
      }
    }
  });

  it("cost what the market's rules say", () => {
    const [agree, late, declined, dissent, undecided] = describeEndings(wishes);
    assert.equal(bound, 305n * unit);
    assert.equal(agree?.refunded, 0n);
    assert.deepEqual([late?.refunded, late?.bonds], [100n * unit, "1 lost, the others returned"]);
    assert.deepEqual([declined?.refunded, declined?.bonds], [100n * unit, "all returned"]);
    assert.deepEqual([dissent?.refunded, dissent?.bonds], [100n * unit, "1 on hold, the others returned"]);
    assert.equal(undecided?.paid, 30n * unit);
  });

  it("without a majority to spare have no dissent that leaves an answer", () => {
    assert.equal(
      describeEndings(wishesOf({ seats: "2", spares: "0" })).some(
        ({ title }) => title === "One gives a different answer",
      ),
      false,
    );
  });
});
