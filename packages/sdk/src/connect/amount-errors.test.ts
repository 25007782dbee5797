import assert from "node:assert/strict";
import { test } from "node:test";
import { FatalError } from "@quorate/core";
import { formatUnits } from "viem";
import { withFormattedAmounts } from "./amounts.ts";

test("money errors show token amounts, and keep base units in their details", () => {
  for (const [message, expected] of [
    ["It can need 465000000 base units, and you have 0, so no.", "It can need 465 tUSD, and you have 0 tUSD, so no."],
    [
      "It can cost 1500000 base units: the total of 400000. Raise it.",
      "It can cost 1.5 tUSD: the total of 0.4 tUSD. Raise it.",
    ],
    ["It can cost 1.5 tUSD. Raise it.", "It can cost 1.5 tUSD. Raise it."],
  ] as const) {
    const error = new FatalError("BUDGET_TOO_LOW", message, { details: { needed: "465000000" } });
    withFormattedAmounts(error, (amount) => `${formatUnits(amount, 6)} tUSD`);
    assert.deepEqual([error.message, error.details], [expected, { needed: "465000000" }]);
  }
});
