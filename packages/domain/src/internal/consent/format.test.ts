import assert from "node:assert/strict";
import { test } from "node:test";
import type { Statement } from "@quorate/proofs/internal";
import { testCreditFile as scorecard } from "@quorate/sdk/internal/checks";
import { income } from "../../testing/world.ts";
import { english } from "./english.ts";
import { formatStatement } from "./format.ts";
import { german } from "./german.ts";

test("a comparison keeps every digit, in the reader's notation", () => {
  const range = { relation: "outside", low: "0.5", high: "90071992547409931.01" } as const;
  assert.equal(
    formatStatement({ kind: "attribute", attribute: income, ...range, asOf: 0 }, german),
    "Einkommen beträgt weniger als 0,50\u00a0EUR oder mehr als 90.071.992.547.409.931,01\u00a0EUR, Stand 01.01.1970",
  );
});

test("a scorecard names each condition, and how many are needed", () => {
  const clauses = [
    { coefficients: { "annual income": "0.36", "debt service": "-1" }, atLeast: "0", weight: 1 },
    { coefficients: { "annual income": "1", "debt service": "-1" }, atLeast: "30000", weight: 1 },
  ];
  const format = (cutoff: number) =>
    formatStatement({ kind: "scorecard", scorecard, clauses, cutoff, asOf: 0 } as Statement, english);
  const [ratio, sum] = [
    "debt service is at most 36% of annual income",
    "annual income (USD) − debt service (USD) is at least 30,000",
  ];

  assert.equal(format(2), `${ratio} and ${sum} as of Jan 1, 1970`);
  assert.equal(format(1), `credit file meets at least 1 of (${ratio}), (${sum}) as of Jan 1, 1970`);
});
