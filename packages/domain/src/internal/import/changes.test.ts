import assert from "node:assert/strict";
import { it, type TestContext } from "node:test";
import { NO_END, personOf } from "@quorate/proofs/internal";
import { createDataset, createJob, createPay } from "../../testing/careers.ts";
import { getPapers, PayrollFiles } from "../../testing/payroll-service.ts";
import type { Job } from "../sources/career.ts";
import { openHoldStores } from "../sources/holds.ts";
import { saveSource } from "../storage/sources.ts";
import { createChangeWriter, type SubjectChange } from "./changes.ts";

const NOW = 1_000_000;
const dataset = createDataset();
const papers = getPapers(1);
const renewed = { ...papers, documentNumber: "NEW 1" };
const toCareer = (...jobs: Job[]) => ({ jobs, doubts: [] });
const unsourced = toCareer(createJob(":0/E2"));

/** Subject 1 is from a source. Subject 2 is the same person, and was registered. */
function openWriter(t: TestContext) {
  const { state } = PayrollFiles.open(t);
  for (const name of ["a", ":0"])
    saveSource(state, 1, { name, asOf: 0, importedAt: 0, attributes: ["income"], jobs: 1, heldBack: 0 });
  const write = createChangeWriter(state, [dataset], dataset, NOW);
  const person = personOf(papers);
  write({ subjectId: 1, added: { reference: "a/1", person, papers, isSourced: true } });
  write({ subjectId: 2, added: { reference: "E2", person, papers } });

  const select = state.db.prepare("SELECT held_from, oldest_listing FROM career WHERE subject_id = 1");
  const writeAndIndex = (change: SubjectChange) => {
    write(change);
    return Object.values(select.get() ?? {});
  };
  return { ...openHoldStores(state), write: writeAndIndex };
}

it("a career is indexed by its first hold from now on, and by the oldest of several listings", (t) => {
  const { write } = openWriter(t);
  const index = (other: Partial<Job>) =>
    write({ subjectId: 1, career: toCareer(createJob("a/1", { listedAt: 7 }), createJob("b/1", other)) });

  assert.deepEqual(index({ listedAt: 5 }), [null, 5]);
  assert.deepEqual(index({ values: [] }), [0, 0]);
  assert.deepEqual(index({ values: [createPay(1, 0, NOW)] }), [NOW + 1, 0]);
  assert.deepEqual(index({ values: [createPay(1, 0, NO_END - 1)] }), [NO_END, 0]);
  assert.deepEqual(index({ values: [], endsAt: 9 }), [null, null]);
});

it("a job in the default source, or other ID details, update the holds of all of a person's references", (t) => {
  const { write } = openWriter(t);
  write({ subjectId: 1, career: toCareer(createJob("a/1")) });
  assert.equal(write({ subjectId: 2, career: unsourced })[0], 0);
  assert.equal(write({ subjectId: 2, career: toCareer() })[0], null);
  assert.equal(write({ subjectId: 2, papers: renewed, career: unsourced })[0], null);
  assert.equal(write({ subjectId: 2, papers })[0], 0);
});

it("a subject from a source is named after a current job, and others keep their reference", (t) => {
  const { write, subjects } = openWriter(t);
  const rename = (subjectId: number, ...jobs: Job[]) => {
    write({ subjectId, career: toCareer(...jobs) });
    return subjects.byId(subjectId).reference;
  };
  const ended = createJob("a/1", { endsAt: 9 });

  assert.equal(rename(1, createJob("b/1"), createJob("a/1")), "a/1");
  assert.equal(rename(1, ended), "a/1");
  assert.equal(rename(1, ended, createJob("b/1")), "b/1");
  assert.equal(rename(2, createJob("c/1")), "E2");
});

it("new ID details give a person's records new leaves", (t) => {
  const { write, subjects, records } = openWriter(t);
  subjects.enroll(2, [1n, 2n], 3n);
  write({ subjectId: 2, career: unsourced });
  const [before] = records.of(2, 1);

  // A consent to the hosted copy outlasts details that didn't change.
  records.copy(dataset, before ?? assert.fail(), { publicKey: [4n, 5n], nk: 6n, subjectId: 7n });
  write({ subjectId: 2, papers });
  assert.notEqual(records.copies(2, 1)[0]?.leaf, 0n);

  write({ subjectId: 2, papers: renewed });
  assert.deepEqual(subjects.byId(2).papers, renewed);
  assert.deepEqual(records.of(2, 1)[0]?.body, before?.body);
  assert.notEqual(records.of(2, 1)[0]?.leaf, before?.leaf);
});
