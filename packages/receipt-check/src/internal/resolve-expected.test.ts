import assert from "node:assert/strict";
import { test } from "node:test";
import { testAddress } from "@quorate/testkit";
import { checkReceipt } from "../check-receipt.ts";
import { mockQueryMarket } from "../mock/index.ts";

const attribute = { name: "income", unit: "JPY", scale: 0, signed: false, description: "Gross" };
const market = mockQueryMarket();
const receipt = market.receipt({ statement: { kind: "attribute", attribute, relation: "at-least", value: "100000" } });

for (const [question, providerCount, isAccepted] of [
  [{ atLeast: 100_000 }, 1, true],
  [{ atLeast: "90000 JPY" }, 2, true],
  [{ atLeast: 100_000 }, 2, false],
  [{ atLeast: "100000 USD" }, 1, false],
  [{ atLeast: 100_001 }, 1, false],
  [{ atMost: 100_000 }, 1, false],
  [{ atLeast: 100_000, attribute: "savings" }, 1, false],
  [{ atLeast: 100_000, asOf: "2020-01-01" }, 1, false],
  [{}, 1, false],
] as const) {
  const verb = isAccepted ? "meets" : "doesn't meet";
  test(`at least 100000 JPY ${verb} ${JSON.stringify(question)}, with ${providerCount} trusted`, async () => {
    const providers = [...market.accepts.providers, testAddress(9)].slice(0, providerCount);
    const statement = { attribute: "income", ...question };
    const accepts = { ...market.accepts, providers, statement, person: "anybody" as const };

    const { isYes, facts } = await checkReceipt(receipt, { accepts, client: market.client });
    assert.deepEqual([isYes, facts.refusal], [isAccepted, isAccepted ? undefined : "RECEIPT_STATEMENT"]);
  });
}
