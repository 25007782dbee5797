import assert from "node:assert/strict";
import { describe, it } from "node:test";
import { NO_END } from "@quorate/proofs/internal";
import { createJob, createPay, createScore, payrollHistory } from "../../testing/careers.ts";
import { getPapers } from "../../testing/payroll-service.ts";
import { payroll } from "../../testing/world.ts";
import type { MappedRow } from "../import/mapper.ts";
import type { RecordBody } from "../storage/records.ts";
import type { Job } from "./career.ts";
import { endJob, isLasting, listJob, type SourceFile } from "./jobs.ts";

const at = (days: number): number => days * 86_400;
const file: SourceFile = {
  source: "a",
  definition: payrollHistory,
  asOf: at(100),
  previousAsOf: at(70),
  marksLeavers: true,
  fixedStart: 0,
  listsEveryone: true,
  attributes: ["income"],
  now: at(100),
};
const known = createJob("a/1", {
  values: [createPay(100, at(10))],
  startsAt: at(10),
  since: at(40),
  through: at(70),
  listedAt: at(70),
});

function toRow(records: readonly RecordBody[], leftAt?: number): MappedRow {
  return { line: 2, reference: "1", papers: getPapers(1), records, leftAt };
}

const raise = toRow([createPay(200, at(90))]);

describe("a job's values", () => {
  const listValues = (rows: MappedRow[], earlier = known, changes: Partial<SourceFile> = {}) =>
    listJob({ ...file, ...changes }, earlier, rows).values;

  it("last until a raise that begins within 45 days, and otherwise end before today", () => {
    const [soon, late] = [createPay(200, at(145)), createPay(200, at(145) + 1)];
    assert.deepEqual(listValues([toRow([soon])]), [createPay(100, at(10), at(145) - 1), soon]);
    assert.deepEqual(listValues([toRow([late])]), [createPay(100, at(10), at(99) - 1), late]);
    assert.deepEqual(listValues([toRow([])]), [createPay(100, at(10), at(99) - 1)]);
    assert.deepEqual(listValues([toRow([])], known, { now: at(110) }), [createPay(100, at(10), at(100) - 1)]);
  });

  it("end on a leaver's last day, unless another of their rows has none", () => {
    const left = toRow([], at(80));
    assert.deepEqual(listValues([left]), [createPay(100, at(10), at(80))]);
    assert.equal(listJob(file, known, [left]).endsAt, at(80));
    assert.equal(listJob(file, known, [left, raise]).endsAt, NO_END);
  });

  it("lose an announced raise that the next file doesn't repeat", () => {
    const next = createPay(300, at(120));
    const listAfter = (from: number) => listValues([toRow([next])], { ...known, values: [createPay(200, from)] });
    assert.deepEqual(listAfter(at(100)), [createPay(200, at(100), at(120) - 1), next]);
    assert.deepEqual(listAfter(at(100) + 1), [next]);
  });

  it("are replaced by a row that begins no later", () => {
    const [same, later] = [createPay(200, at(10)), createPay(200, at(10) + 1)];
    assert.deepEqual(listValues([toRow([same])]), [same]);
    assert.deepEqual(listValues([toRow([later])]), [createPay(100, at(10), at(10)), later]);
  });

  it("are dropped once they no longer pass for today, if the dataset has no history", () => {
    const rows = [toRow([createPay(1, 0, at(99) - 1), createPay(2, at(99), at(99))])];
    assert.deepEqual(listValues(rows, known, { definition: payroll }), [createPay(2, at(99), at(99))]);
  });
});

describe("a file of changes about the past", () => {
  const changes = { ...file, listsEveryone: false };
  const past = toRow([createPay(5, at(20), at(70) - 1)]);

  it("doesn't renew the job, unlike any other file", () => {
    assert.equal(listJob(changes, known, [past]).listedAt, at(70));

    for (const job of [
      listJob(file, known, [past]),
      listJob({ ...changes, definition: payroll }, known, [past]),
      listJob(changes, undefined, [past]),
      listJob(changes, known, [toRow([])]),
      listJob(changes, known, [past, toRow([], at(80))]),
      listJob(changes, known, [past, toRow([createPay(5, at(70), at(70))])]),
    ])
      assert.equal(job.listedAt, at(100));
  });

  it("replaces only its own topic and period", () => {
    const values = [createPay(1, 9, 20), createPay(2, 21, 30), createScore(0, 99)];
    const correction = createPay(5, 10, 30);
    assert.deepEqual(listJob(changes, { ...known, values }, [toRow([correction])]).values, [
      createPay(1, 9, 9),
      createScore(0, 99),
      correction,
    ]);
  });
});

describe("the days that the files show", () => {
  const getDays = (earlier: Partial<Job> | undefined, changes: Partial<SourceFile> = {}, row = raise) => {
    const { startsAt, since, through } = listJob({ ...file, ...changes }, earlier && { ...known, ...earlier }, [row]);
    return [startsAt, since, through].map((time) => time / 86_400);
  };

  it("go on from the previous file, if that was at most 45 days ago", () => {
    assert.deepEqual(getDays({ listedAt: at(55) }), [10, 40, 100]);
    assert.deepEqual(getDays({ listedAt: at(55) - 1 }), [10, 100, 100]);
  });

  it("begin again after a departure", () => {
    assert.deepEqual(getDays({ endsAt: at(99) }), [10, 40, 100]);
    assert.deepEqual(getDays({ endsAt: at(99) - 1 }), [90, 100, 100]);
    assert.deepEqual(getDays({ listedAt: at(100), endsAt: at(100) }), [10, 40, 100]);
    assert.deepEqual(getDays({ listedAt: at(100), endsAt: at(100) - 1 }), [90, 100, 100]);
  });

  it("begin again if the job was only announced", () => {
    assert.deepEqual(getDays({ since: at(70) }), [10, 70, 100]);
    assert.deepEqual(getDays({ since: at(70) + 1 }), [90, 100, 100]);
  });

  it("begin on a new job's own first day, but not on the mapping's", () => {
    const future = toRow([createPay(1, at(110))]);
    assert.deepEqual(getDays(undefined, {}, future), [110, 110, 100]);
    assert.deepEqual(getDays(undefined, { fixedStart: at(110) }, future), [110, 100, 100]);
    assert.deepEqual(getDays(undefined, {}, toRow([])), [100, 100, 100]);
  });

  it("end on a leaver's last day", () => {
    assert.deepEqual(getDays({}, {}, toRow([], at(80))), [10, 40, 80]);
  });

  it("end with the previous file, and at least 28 days ago, if leavers aren't marked", () => {
    const getThrough = (earlier: Partial<Job> | undefined, previousAsOf: number | undefined) =>
      getDays(earlier, { marksLeavers: false, previousAsOf })[2];
    assert.equal(getThrough({ through: at(40) }, at(70)), 70);
    assert.equal(getThrough({ through: at(40) }, at(90)), 72);
    assert.equal(getThrough(undefined, undefined), 72);
    assert.equal(getThrough({ through: at(95) }, at(70)), 95);
    assert.equal(getThrough({ through: at(40), listedAt: at(100) }, at(100)), 40);
  });
});

it("a missing job ends before its file's day and before today, and its pay with its last listing", () => {
  const values = [createPay(100, at(10), at(71) - 1)];
  assert.deepEqual(endJob(payrollHistory, known, at(90), at(100)), { ...known, endsAt: at(90) - 1, values });
  assert.deepEqual(endJob(payroll, known, at(100), at(100)), { ...known, endsAt: at(99) - 1, values: [] });
  assert.equal(endJob(payroll, { ...known, endsAt: at(80) }, at(90), at(100)).endsAt, at(80));
});

it("a job lasts while a question about today can still name its last second", () => {
  assert.equal(isLasting({ ...known, endsAt: at(99) }, at(100)), true);
  assert.equal(isLasting({ ...known, endsAt: at(99) - 1 }, at(100)), false);
});
