import assert from "node:assert/strict";
import { it } from "node:test";
import { creditScore, listStaff, openEndedIncome, PayrollFiles } from "../../testing/payroll-service.ts";

const unknown = { code: "SUBJECT_UNKNOWN" };

it("confirming jobs adds them up and renews them, all or none", async (t) => {
  const files = PayrollFiles.open(t);
  await files.take("a", [["1/x", 1, 100]]);
  files.wait(50);
  await files.take("b", [["7", 1, 9]]);

  assert.throws(() => files.settle("current", "a/1/x", "a/2"), unknown);
  assert.equal(files.settle("current", "b/7")[0]?.reason, "overlap");
  assert.deepEqual(files.settle("current", "b/7", "a/1/x"), []);
  files.wait(59);
  assert.equal(files.read("b/7"), 109);
});

it("an ended job leaves the sum, and can't be confirmed or ended again", async (t) => {
  const files = PayrollFiles.open(t);
  await files.take("a", listStaff(2));
  await files.take("b", [["7", 1, 9]]);

  assert.deepEqual(files.settle("ended", "a/1", "a/2"), []);
  assert.deepEqual([files.read("b/7"), files.read("a/2")], [9, "none"]);
  assert.throws(() => files.settle("current", "a/1"), unknown);
  assert.throws(() => files.settle("ended", "a/1"), unknown);
});

it("ending a row that was held back drops only that doubt", async (t) => {
  const files = PayrollFiles.open(t);
  await files.take("a", [["1", 1, "much"], ...listStaff(1, 2)]);
  await files.take("b", [["1", 1, "more"], ...listStaff(1, 3)]);
  await files.take("c", [["1", 1, 50]]);

  assert.throws(() => files.settle("ended", "a/9"), unknown);
  assert.deepEqual(files.settle("ended", "a/1")[0]?.references, ["b/1"]);
  assert.deepEqual([files.settle("ended", "b/1"), files.read("c/1")], [[], 50]);
});

it("a job in the default source is ended with all of its attributes", async (t) => {
  const files = PayrollFiles.open(t);
  await files.take(undefined, listStaff(2), { mapping: { records: [openEndedIncome, creditScore] } });

  files.settle("ended", "1");
  assert.deepEqual([files.listRecords("1"), files.read("2")], [[], 100]);
  assert.throws(() => files.settle("ended", "1"), unknown);
});
