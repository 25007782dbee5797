import assert from "node:assert/strict";
import { test } from "node:test";
import { type Address, numberToHex } from "viem";
import { getMaxJobCost } from "./pricing/budget.ts";
import { planSecondPanel } from "./second-panel.ts";

const providers = (count: number): Address[] =>
  Array.from({ length: count }, (_, n) => numberToHex(n + 1, { size: 20 }));
const base = { token: numberToHex(99, { size: 20 }), priceCeiling: 100n };

function plan({ seats = 3, quorum = 2, known = 9, liars = 0, budget = 10_000n }) {
  const end = { panel: providers(seats), dishonest: providers(liars), unable: [] };
  const { options, obstacle } = planSecondPanel({
    options: { ...base, seats, quorum },
    end,
    candidates: providers(known),
    budget,
  });
  if (options === undefined) return obstacle;
  assert.ok(getMaxJobCost(options) <= budget);
  return `${options.quorum} of ${options.seats} + ${options.spares}`;
}

test("grows to the next odd number of seats", () => {
  assert.equal(plan({ seats: 2 }), "2 of 3 + 1");
  assert.equal(plan({ seats: 3 }), "3 of 5 + 1");
  assert.equal(plan({ seats: 4, quorum: 3 }), "3 of 5 + 1");
  assert.equal(plan({ seats: 15, quorum: 8, known: 20 }), "9 of 16 + 0");
});

test("shrinks to the providers that are left, but never below the first quorum", () => {
  assert.equal(plan({ known: 5, liars: 2 }), "2 of 3 + 0");
  assert.equal(plan({ known: 4, liars: 2 }), "2 of 2 + 0");
  assert.equal(plan({ known: 4, liars: 2, quorum: 3 }), "providers");
  assert.equal(plan({ seats: 5, quorum: 5 }), "5 of 7 + 1");
});

test("doesn't pay the same providers again without a new one", () => {
  assert.equal(plan({ known: 3 }), "providers");
});

test("drops the spare, then seats, to fit the budget", () => {
  assert.equal(plan({ budget: 505n }), "3 of 5 + 0");
  assert.equal(plan({ budget: 310n }), "2 of 3 + 1");
  assert.equal(plan({ budget: 204n }), "budget");
});
