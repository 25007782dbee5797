import assert from "node:assert/strict";
import { it } from "node:test";
import { createDataset, createJob } from "../../testing/careers.ts";
import { getPapers, listStaff, PayrollFiles } from "../../testing/payroll-service.ts";
import { applyRegistration } from "../operations.ts";
import { openPeople, replaceJob } from "./people.ts";

it("changes that belong together are written together, and unchanged people aren't written", async (t) => {
  const files = PayrollFiles.open(t);
  await files.take(undefined, listStaff(4));
  applyRegistration(files.state, { reference: "5", papers: getPapers(3), codeLifeS: 60 });
  const people = openPeople(files.state, createDataset());
  const find = (number: string) => people.byNumber(number)[0] ?? assert.fail();

  for (const number of ["1", "2"]) replaceJob(find(number), undefined, createJob(`a/${number}`));
  people.correctPapers(find("3"), getPapers(9));
  people.writeTogether([find("2"), find("5"), find("4")]);

  const written = [...people.listChanges()].map((group) => group.map(({ subjectId }) => subjectId));
  assert.deepEqual(written, [[1], [2, 3, 5]]);
});
