import assert from "node:assert/strict";
import { it } from "node:test";
import { assertCode } from "@quorate/testkit";
import { creditScore, type FileOptions, listStaff, type PayRow, PayrollFiles } from "../../testing/payroll-service.ts";

it("a file without a source is refused if most of its people have a current job with its attribute", async (t) => {
  const files = PayrollFiles.open(t);
  await files.take(undefined, listStaff(4));
  await files.take("a", listStaff(3), { takeOver: true });
  files.settle("ended", "a/3");
  const getNotes = async (rows: PayRow[], options: FileOptions = {}) =>
    `${(await files.take(undefined, rows, { isTrial: true, allowEnding: 1, ...options })).notes}`;

  await assertCode(getNotes(listStaff(3)), "IMPORT_INVALID");
  assert.match(await getNotes(listStaff(3), { isNew: true }), /a job in a source too, so they get no answers: 1, 2\./);
  assert.match(await getNotes(listStaff(4)), /no answers: 1, 2\./);
  assert.doesNotMatch(await getNotes([["1", 1, ""], ["2", 2, ""], ...listStaff(1, 4)]), /job in a source/);
  assert.doesNotMatch(await getNotes(listStaff(3), { mapping: { records: [creditScore] } }), /job in a source/);
});
