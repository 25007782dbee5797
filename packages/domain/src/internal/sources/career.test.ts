import assert from "node:assert/strict";
import { it } from "node:test";
import { attributeOf, NO_END, SIGN_SHIFT, VALUE_LIMIT } from "@quorate/proofs/internal";
import { createJob, createPay, createScore } from "../../testing/careers.ts";
import { income, payroll } from "../../testing/world.ts";
import { deriveRecords, type Job, listConflicts, listJobsAt } from "./career.ts";

const scored = ["debt", "score"];
const derive = (...jobs: Job[]) => deriveRecords(payroll, { jobs, doubts: [] }).map(({ body }) => body);
const describeConflicts = (...jobs: Job[]) =>
  listConflicts(payroll, { jobs, doubts: [] }, 5).map((hold) => `${hold.reason} ${hold.attribute} ${hold.references}`);

it("signed amounts add up, unless their sum is out of range", () => {
  const signed = { ...income, signed: true };
  const sum = (...amounts: bigint[]) => {
    const values = amounts.map((amount) => ({ ...createPay(SIGN_SHIFT + amount), topic: attributeOf(signed) }));
    const career = { jobs: [createJob("a/1", { values })], doubts: [] };
    return deriveRecords({ ...payroll, attributes: [signed] }, career).flatMap(({ body }) => body.values);
  };
  assert.deepEqual(
    [sum(10n, -3n, -2n), sum(1n - SIGN_SHIFT, -1n), sum(-SIGN_SHIFT, -1n)],
    [[SIGN_SHIFT + 5n], [0n], []],
  );
});

for (const [units, sums] of [
  [["EUR", "EUR"], [14n]],
  [["EUR/year", "EUR/year"], [14n]],
  [["€", "€"], [14n]],
  [["EUR", "USD"], []],
  [["points", "points"], []],
  [["", ""], []],
] as const) {
  it(`two jobs in "${units.join('" and "')}" ${sums.length > 0 ? "add" : "don't add"} up`, () => {
    const attributes = units.map((unit) => ({ ...income, unit }));
    const jobs = attributes.map((attribute, n) =>
      createJob(`s${n}/1`, { values: [{ ...createPay(7), topic: attributeOf(attribute) }] }),
    );
    const definition = { ...payroll, attributes };
    const career = { jobs, doubts: [] };

    assert.deepEqual(
      deriveRecords(definition, career).flatMap(({ body }) => body.values),
      sums,
    );
    assert.equal(listConflicts(definition, career, 5)[0]?.reason, sums.length > 0 ? undefined : "notAddable");
  });
}

it("one job's rows add up in any unit", () => {
  const points = { ...income, unit: "points" };
  const values = [7, 3].map((amount) => ({ ...createPay(amount), topic: attributeOf(points) }));
  const career = { jobs: [createJob("a/1", { values })], doubts: [] };
  assert.deepEqual(deriveRecords({ ...payroll, attributes: [points] }, career)[0]?.body.values, [10n]);
});

it("a job counts from its first second to its last, and while it has a value", () => {
  const jobs = [createJob("a/1", { startsAt: 10, endsAt: 19, values: [createPay(1, 30, 39)] })];
  const times = [9, 10, 19, 20, 29, 30, 39, 40].filter((time) => listJobsAt({ jobs, doubts: [] }, time).length > 0);
  assert.deepEqual(times, [10, 19, 30, 39]);
});

it("two jobs add up only if each lasted until the other had begun", () => {
  const first = createJob("a/1", { since: 1, through: 3 });
  assert.deepEqual(describeConflicts(first, createJob("b/1", { since: 3, through: 9 })), []);
  // A file that doesn't mark leavers shows less than its own day.
  assert.deepEqual(describeConflicts(first, createJob("b/1", { since: 3, through: 1 })), []);

  const later = createJob("b/1", { since: 4, through: 9 });
  assert.deepEqual(describeConflicts(first, later), ["overlap income a/1,b/1"]);
  assert.deepEqual(describeConflicts(createJob("c/1", { through: 9 }), later, first), ["overlap income c/1,b/1,a/1"]);
  assert.deepEqual(derive(first, later), []);
});

it("a job without a value stops the sum, but is no conflict by itself", () => {
  const blank = createJob("a/1", { values: [] });
  const later = createJob("b/1", { since: 4 });
  assert.deepEqual(describeConflicts(blank), []);
  assert.deepEqual(describeConflicts(blank, createJob("b/1")), ["noValue income a/1"]);
  assert.deepEqual(describeConflicts(blank, later), ["overlap income a/1,b/1"]);
  assert.deepEqual(describeConflicts(blank, { ...later, values: [] }), ["noValue income a/1,b/1"]);
});

it("a source that has other attributes doesn't conflict", () => {
  const other = createJob("b/1", { attributes: scored, values: [createScore()], since: 4 });
  assert.deepEqual(derive(createJob("a/1"), other), [createPay(100), createScore()]);
});

it("two scorecards, or a sum that's out of range, give no record of that topic", () => {
  const both = { attributes: ["income", ...scored], values: [createPay(1), createScore()] };
  assert.deepEqual(derive(createJob("a/1", both), createJob("b/1", both)), [createPay(2)]);
  assert.deepEqual(derive(createJob("a/1", { ...both, values: [...both.values, createScore()] })), [createPay(1)]);
  assert.deepEqual(derive(createJob("a/1", { values: [createPay(VALUE_LIMIT - 1n)] }), createJob("b/1", both)), [
    createScore(),
  ]);
});

it("a sum includes every job, and has the lowest budget and the oldest listing", () => {
  const jobs = [
    createJob("a/1", { listedAt: 8 }),
    createJob("b/1", { listedAt: 7, values: [{ ...createPay(10), budget: 3 }] }),
    createJob("c/1", { listedAt: 9, values: [createPay(1)] }),
  ];
  assert.deepEqual(deriveRecords(payroll, { jobs, doubts: [] }), [
    { body: { ...createPay(111), budget: 3 }, confirmedAt: 7 },
  ]);
});

it("a sum changes when a job begins or ends, but not when another topic does", () => {
  const main = createJob("a/1", { attributes: ["income", ...scored], values: [createPay(100), createScore(12, 14)] });
  const side = createJob("b/1", { startsAt: 10, endsAt: 19, values: [createPay(10, 10, 19)] });
  const next = createJob("c/1", { startsAt: 20, endsAt: 29, values: [createPay(1, 20, 29)] });

  assert.deepEqual(derive(main, side, next), [
    createPay(100, 0, 9),
    createPay(110, 10, 19),
    createScore(12, 14),
    createPay(101, 20, 29),
    createPay(100, 30, NO_END),
  ]);
});
