import assert from "node:assert/strict";
import { describe, it } from "node:test";
import { defaultWindowLimits } from "@quorate/core/internal";
import { getMaxJobCost, type ResolvedJobOptions, resolveJobOptions } from "@quorate/sdk/internal/jobs";
import { describeEndings } from "./endings.ts";
import { readTerms, type TermsContext } from "./read-terms.ts";
import { describeNeed, listWarnings } from "./warnings.ts";

const token = `0x${"aa".repeat(20)}` as const;
const unit = 1_000_000n;
const context: TermsContext = {
  token,
  decimals: 6,
  symbol: "tUSD",
  windows: defaultWindowLimits,
  trustedAsking: [],
  plan: { seats: 3, spares: 1 },
  asking: [80n * unit, 90n * unit, 100n * unit, 110n * unit, 120n * unit],
  wallTimeMs: 20_000,
};

function getOptions(terms: Parameters<typeof readTerms>[0], changes: Partial<TermsContext> = {}): ResolvedJobOptions {
  const { options, problems } = readTerms(terms, { ...context, ...changes });
  assert.ok(options !== undefined, JSON.stringify(problems));
  return options;
}

describe("default terms", () => {
  it("follow what providers ask and the plan", () => {
    const options = getOptions({});
    assert.equal(options.priceCeiling, 130n * unit);
    assert.equal(options.bond, 130n * unit);
    assert.equal(options.carrierFee, 6_500_000n);
    assert.deepEqual([options.seats, options.quorum, options.spares, options.shadows], [3, 2, 1, 0]);
    assert.equal(options.commitWindow, 3_600);
  });

  it("are the SDK's defaults", () => {
    assert.deepEqual(getOptions({}), resolveJobOptions({ token, priceCeiling: 130n * unit }));
  });

  it("suggest a price for the trusted providers, if they're enough", () => {
    assert.equal(getOptions({}, { trustedAsking: [200n, 200n, 400n] }).priceCeiling, 500n);
    assert.equal(getOptions({}, { trustedAsking: [200n, 200n] }).priceCeiling, 130n * unit);
  });

  it("have windows that fit the program and the market", () => {
    assert.equal(getOptions({}, { wallTimeMs: 3_600_000 }).commitWindow, 7_200);
    assert.equal(getOptions({}, { windows: { minWindow: 5, maxWindow: 600 } }).commitWindow, 600);
  });

  it("allow as many seats as the contract does", () => {
    const { seats, quorum, spares } = getOptions({ seats: "16" });
    assert.deepEqual([seats, quorum, spares], [16, 9, 0]);
  });

  it("ask for a price when nobody says what it asks", () => {
    const { problems, options } = readTerms({}, { ...context, asking: [] });
    assert.equal(options, undefined);
    assert.match(problems.priceCeiling ?? "", /Enter an amount/);
  });

  it("let the quorum follow the seats", () => {
    assert.equal(getOptions({ seats: "5" }).quorum, 3);
    assert.equal(getOptions({ seats: "2" }).quorum, 2);
  });
});

describe("terms that the market would refuse", () => {
  const cases: readonly (readonly [string, Parameters<typeof readTerms>[0], string, RegExp])[] = [
    ["a quorum of half", { seats: "4", quorum: "2" }, "quorum", /3 to 4 have to agree/],
    ["one seat", { seats: "1" }, "seats", /from 2 to 16/],
    ["a window below the market's", { commitWindow: "10" }, "commitWindow", /from 5 min \(300\)/],
    ["too many digits", { priceCeiling: "1.0000001" }, "priceCeiling", /^Round it to 6 decimal places/],
    ["a price with two readings", { priceCeiling: "1.000" }, "priceCeiling", /^This can mean 1 or 1000\./],
    ["a call-out fee above half", { calloutPercent: "51" }, "calloutPercent", /from 0 to 50/],
    ["more than 16 places", { seats: "7", spares: "5", shadows: "5" }, "spares", /can't exceed 16/],
    ["an amount beyond the ledger", { bond: `${10n ** 24n}` }, "bond", /more than the market can hold/],
  ];
  for (const [name, terms, field, words] of cases) {
    it(`${name}: reported at the field`, () => {
      const { problems, options } = readTerms(terms, context);
      assert.equal(options, undefined);
      assert.match((problems as Record<string, string>)[field] ?? "", words);
    });
  }
});

it("warns of a price that too few providers accept, and of a time limit that is too long for its window", () => {
  const warn = (typed: Parameters<typeof readTerms>[0], changes: Partial<TermsContext> = {}): string =>
    listWarnings(getOptions(typed, changes), { ...context, ...changes }).join();
  assert.match(warn({ priceCeiling: "5" }), /Prices start at 80\.00\stUSD/);
  assert.match(warn({ priceCeiling: "90" }), /2 of 5 providers/);
  assert.match(warn({ commitWindow: "3600" }, { wallTimeMs: 1_801_000 }), /wouldn't offer/);
  assert.equal(warn({}), "");
});

it("names the field that a provider needs changed", () => {
  assert.equal(describeNeed({ figure: "memoryBytes", to: 2 ** 27 }, context), "Memory: 128 MiB");
  assert.equal(
    describeNeed({ figure: "priceCeiling", to: 1_300_000n }, context),
    "Maximum price per provider: 1.30\u00a0tUSD",
  );
});

describe("endings", () => {
  const options = getOptions({ priceCeiling: "100", spares: "0" });
  const bound = getMaxJobCost(options);

  it("pay out and return the whole escrow, whatever happens", () => {
    for (const terms of [options, getOptions({ spares: "2", shadows: "1", seats: "5" }), getOptions({ seats: "2" })]) {
      for (const { title, paid, settlementFee, refunded } of describeEndings(terms)) {
        assert.equal(paid + settlementFee + refunded, getMaxJobCost(terms), title);
      }
    }
  });

  it("cost what the market's rules say", () => {
    const [agree, late, declined, dissent, undecided] = describeEndings(options);
    assert.equal(bound, 305n * unit);
    assert.equal(agree?.refunded, 0n);
    assert.deepEqual([late?.refunded, late?.bonds], [100n * unit, "1 lost, the others returned"]);
    assert.deepEqual([declined?.refunded, declined?.bonds], [100n * unit, "all returned"]);
    assert.deepEqual([dissent?.refunded, dissent?.bonds], [100n * unit, "1 on hold, the others returned"]);
    assert.equal(undecided?.paid, 30n * unit);
  });

  it("don't include a dissenter when every provider has to agree", () => {
    assert.equal(
      describeEndings(getOptions({ seats: "2", spares: "0" })).some(
        ({ title }) => title === "One gives a different answer",
      ),
      false,
    );
  });
});
