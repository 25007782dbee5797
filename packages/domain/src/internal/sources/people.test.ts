import assert from "node:assert/strict";
import { it, type TestContext } from "node:test";
import { createDataset, createJob, payrollHistory } from "../../testing/careers.ts";
import { getPapers, listStaff, PayrollFiles } from "../../testing/payroll-service.ts";
import { openPeople, type People, replaceJob } from "./people.ts";

const FIRST_SECOND = Date.UTC(2026, 0, 1) / 1_000;
const all = (): boolean => true;

/** The references 1 to 4 are on file without a source, and the last two are one person's. */
async function openStaff(t: TestContext) {
  const files = PayrollFiles.open(t, payrollHistory);
  await files.take(undefined, [["1", 1, 100, "2026-12-31"], ...listStaff(2, 2), ["4", 3, 1]]);
  const people = openPeople(files.state, createDataset(payrollHistory), files.now);
  return { people, find: (reference: string) => people.byOwnReference(reference) ?? assert.fail() };
}

const listChangedIds = (people: People) => [...people.listChanges()].map((group) => group.map((one) => one.subjectId));

it("new jobs are written before old records end, and one person's references together", async (t) => {
  const { people, find } = await openStaff(t);
  people.endUnsourced(find("1"), all);
  people.correctPapers(find("3"), getPapers(9));
  replaceJob(find("2"), undefined, createJob("a/2"));
  assert.deepEqual(listChangedIds(people), [[2], [1], [3, 4]]);
});

it("a record that ends earlier anyway is left alone, and one may keep a single second", async (t) => {
  const { people, find } = await openStaff(t);
  const lastSecond = Date.UTC(2027, 0, 1) / 1_000 - 1;
  assert.deepEqual([people.endUnsourced(find("1"), all, lastSecond + 1), listChangedIds(people)], [[], []]);
  assert.equal(people.endUnsourced(find("1"), all, lastSecond).length, 1);

  people.endUnsourced(find("2"), all, FIRST_SECOND);
  assert.equal(people.listUnsourced(find("2"))[0]?.body.validUntil, FIRST_SECOND);
});
