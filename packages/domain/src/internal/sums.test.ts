import assert from "node:assert/strict";
import { it } from "node:test";
import { attributeOf, SIGN_SHIFT, VALUE_LIMIT } from "@quorate/proofs/internal";
import { createPay, createScore } from "../testing/careers.ts";
import { income, payroll } from "../testing/world.ts";
import { sumAmounts, sumOverlaps } from "./sums.ts";

it("a sum has to be in range, whether or not its attribute is signed", () => {
  const signed = { ...income, signed: true };
  const definition = { ...payroll, attributes: [income, signed] };
  const sumSigned = (...amounts: bigint[]) =>
    sumAmounts(
      definition,
      amounts.map((amount) => ({ ...createPay(SIGN_SHIFT + amount), topic: attributeOf(signed) })),
    );

  assert.equal(sumAmounts(definition, [createPay(VALUE_LIMIT - 2n), createPay(1)]), VALUE_LIMIT - 1n);
  assert.equal(sumAmounts(definition, [createPay(VALUE_LIMIT - 1n), createPay(1)]), undefined);
  assert.equal(sumSigned(10n, -3n, -2n), SIGN_SHIFT + 5n);
  assert.equal(sumSigned(1n - SIGN_SHIFT, -1n), 0n);
  assert.equal(sumSigned(-SIGN_SHIFT, -1n), undefined);
});

it("rows are summed only where they overlap, and a gap between them gets no record", () => {
  assert.deepEqual(sumOverlaps(payroll, [createPay(1, 30, 39), createPay(100, 0, 10), createPay(10, 10, 19)]), [
    createPay(100, 0, 9),
    createPay(110, 10, 10),
    createPay(10, 11, 19),
    createPay(1, 30, 39),
  ]);
});

it("scorecards are never summed", () => {
  assert.equal(sumOverlaps(payroll, [createScore(), createScore()]), undefined);
});
