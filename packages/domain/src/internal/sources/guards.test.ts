import assert from "node:assert/strict";
import { it } from "node:test";
import { attributeOf } from "@quorate/proofs/internal";
import { createJob, createPay } from "../../testing/careers.ts";
import { income, payroll } from "../../testing/world.ts";
import type { Import } from "../import/report.ts";
import type { JobValue } from "./career.ts";
import { type Evidence, getPayFactor, requireFewEnding, requireOwnFile } from "./guards.ts";

it("up to five people or a tenth may leave at once, but never most, unless that many are allowed", () => {
  const end = (ending: number, staying: number, allowEnding?: number) => () =>
    requireFewEnding({ allowEnding }, Array(ending).fill("E1"), staying);

  for (const [size, usual] of [
    [4, 2],
    [20, 5],
    [100, 10],
  ] as const) {
    end(usual, size - usual)();
    end(usual + 1, size - usual - 1, usual + 1)();
    assert.throws(end(usual + 1, size - usual - 1, usual), { code: "IMPORT_ENDS_MANY" });
  }
});

function isRefused(evidence: Partial<Evidence>, settings: object = {}, ending = 0, numbers = 4): boolean {
  const input = { mapping: { papers: {} }, ...settings } as Import;
  try {
    requireOwnFile(input, { twins: new Map(), known: 0, mismatched: 0, factors: [], ...evidence }, numbers, ending);
    return false;
  } catch (error) {
    assert.match(`${error}`, /another employer/);
    return true;
  }
}

it("a file is another employer's if most known numbers end, or get other ID details, or more than twice or half the pay", () => {
  assert.equal(isRefused({ known: 3, mismatched: 2 }), true);
  assert.equal(isRefused({ known: 4, mismatched: 2 }), false);
  assert.equal(isRefused({ known: 1, mismatched: 1 }), false);
  assert.equal(isRefused({ known: 3, mismatched: 1, factors: [2.1] }), true);
  assert.deepEqual([isRefused({ known: 1, factors: [2] }), isRefused({ known: 1, factors: [2.1] })], [false, true]);
  assert.deepEqual(
    [0, 1].map((ending) => isRefused({ known: 2, factors: [3] }, {}, ending)),
    [false, true],
  );
  assert.equal(isRefused({ known: 1 }, {}, 5), false);

  const allow = (allowEnding: number) => isRefused({ known: 3, mismatched: 2 }, { allowEnding });
  assert.deepEqual([allow(1), allow(2)], [true, false]);
});

it("one such change is enough in a file of mostly new numbers", () => {
  const refuses = (numbers: number) => isRefused({ known: 4, factors: [3] }, {}, 0, numbers);
  assert.deepEqual([refuses(9), refuses(10)], [false, true]);
});

it("without ID details, a quarter more or less for most of a staff is enough", () => {
  const refuses = (known: number, factor: number, mapping = {}) =>
    isRefused({ known, factors: Array(known).fill(factor) }, { mapping });
  assert.deepEqual([refuses(6, 1.3), refuses(6, 1.25), refuses(5, 1.3)], [true, false, false]);
  assert.equal(refuses(6, 1.3, { papers: {} }), false);
});

it("only pay that is known before and after has a factor", () => {
  const balance = { ...income, name: "balance" };
  const definition = { ...payroll, attributes: [income, balance] };
  const compare = (before: JobValue[], after: JobValue[]) =>
    getPayFactor(definition, createJob(":0/1", { values: before }), createJob(":0/1", { values: after }), 50);
  const toBalance = (amount: number) => [{ ...createPay(amount), topic: attributeOf(balance) }];

  assert.equal(compare([createPay(100)], [createPay(20), createPay(5), createPay(1, 51)]), 4);
  assert.equal(compare([createPay(10)], [createPay(30)]), 3);
  for (const [before, after] of [
    [[createPay(100)], [createPay(100)]],
    [[createPay(0)], [createPay(100)]],
    [[], [createPay(100)]],
    [[createPay(100)], []],
    [[{ ...createPay(100), sumParts: 2 }], [createPay(10)]],
    [toBalance(100), toBalance(1)],
  ] as [JobValue[], JobValue[]][])
    assert.equal(compare(before, after), undefined);
});
