import assert from "node:assert/strict";
import { it } from "node:test";
import { createDataset, createJob, createPay, createScore, payrollHistory } from "../../testing/careers.ts";
import { askIncome, askScore } from "../../testing/payroll-service.ts";
import type { StoredSubject } from "../storage/subjects.ts";
import type { Career, Job } from "./career.ts";
import { findHold, type HoldStores, listWithheld, readHolds } from "./holds.ts";

const dataset = createDataset();
const times = { asOf: 50, now: 50, maxAgeS: 100 };
const toSubject = (id: number): StoredSubject => ({ id, reference: `E${id}`, person: 1n });
const toCareer = (...jobs: Job[]): Career => ({ jobs, doubts: [] });
const doubted: Career = { jobs: [], doubts: [{ source: "a", number: "9", kind: "invalid", isTheirs: true }] };

/** The subjects 1 and 2 are one person. */
function createStores(careers: Record<number, Career>): HoldStores {
  const withIdentity = (subject: StoredSubject) => (subject.id <= 2 ? [1, 2].map(toSubject) : [subject]);
  return {
    subjects: { withIdentity, byId: toSubject },
    careers: { of: (id: number) => careers[id], listMaybeHeld: () => Object.keys(careers).map(Number) },
  } as unknown as HoldStores;
}

function describeHolds(stores: HoldStores, when: Parameters<typeof readHolds>[3] = times, where = dataset): string[] {
  return readHolds(stores, where, toSubject(1), when).map(({ reason, references }) => `${reason} ${references}`);
}

it("a doubt under any of a person's references holds them back", () => {
  const stores = createStores({ 1: toCareer(createJob("a/1")), 2: doubted });
  assert.deepEqual(describeHolds(stores), ["invalid a/9"]);
  assert.deepEqual(readHolds(stores, dataset, toSubject(3), times), []);
});

it("a career that's about to be stored replaces only its own subject's", () => {
  const stores = createStores({ 2: doubted });
  assert.equal(readHolds(stores, dataset, toSubject(1), times, toCareer()).length, 1);
  assert.equal(readHolds(stores, dataset, toSubject(2), times, toCareer()).length, 0);
});

it("a current job in the default source holds back a named one with the same attribute, under any reference", () => {
  const named = createJob("a/1");
  const beside = (changes: Partial<Job>) =>
    describeHolds(createStores({ 1: toCareer(named), 2: toCareer(createJob(":0/E2", changes)) }));

  assert.deepEqual([beside({}), beside({ values: [] })], [["unsourced E2"], ["unsourced E2"]]);
  assert.deepEqual(describeHolds(createStores({ 1: toCareer(named, createJob(":0/E1")) })), ["unsourced E1"]);
  assert.deepEqual(beside({ endsAt: 49, values: [] }), []);
  assert.deepEqual(beside({ attributes: ["debt", "score"], values: [createScore()] }), []);
});

it("a migrated sum holds its person back once one of its parts has ended or has a value of its own", () => {
  const part = createJob(":0/A", { values: [{ ...createPay(110), sumParts: 2 }] });
  const beside = (changes: Partial<Job>) =>
    describeHolds(createStores({ 1: toCareer(part, createJob(":0/B", changes)) }));

  assert.deepEqual(beside({ values: [{ ...createPay(0), sumParts: 2 }] }), []);
  assert.deepEqual([beside({}), beside({ endsAt: 49, values: [] })], [["noValue A"], ["noValue A"]]);
});

it("one of several jobs that no file has listed lately holds its person back", () => {
  const old = createJob("b/1");
  const stores = createStores({ 1: toCareer(createJob("a/1", { listedAt: 90 }), old) });
  const late = { ...times, now: 101 };
  assert.deepEqual(describeHolds(stores, { ...times, now: 100 }), []);
  assert.deepEqual(describeHolds(stores, late), ["expired b/1"]);
  assert.deepEqual(describeHolds(stores, { ...late, maxAgeS: undefined }), []);
  assert.deepEqual(describeHolds(createStores({ 1: toCareer(old) }), late), []);

  const withHistory = createDataset(payrollHistory);
  assert.deepEqual(describeHolds(stores, late, withHistory), []);
  assert.deepEqual(describeHolds(stores, { ...late, asOf: 101 }, withHistory), ["expired b/1"]);
});

it("a blank or unaddable attribute stops only the questions about it, and other conflicts stop all", () => {
  const attributes = ["income", "debt", "score"];
  const full = { attributes, values: [createPay(1), createScore()] };
  const ask = (...others: Partial<Job>[]) => {
    const jobs = [full, ...others].map((changes, n) => createJob(`a/${n}`, changes));
    const stores = createStores({ 1: toCareer(...jobs) });
    return [askIncome(50), askScore(50)].map((statement) => findHold(stores, dataset, toSubject(1), statement, times));
  };

  assert.deepEqual(ask({}), [undefined, undefined]);
  assert.deepEqual(ask(full), [undefined, "notAddable"]);
  assert.deepEqual(ask({ attributes }), [undefined, "noValue"]);
  assert.deepEqual(ask({ attributes: ["income", "score"] }), [undefined, "noValue"]);
  assert.deepEqual(ask({ values: [] }), ["noValue", "noValue"]);
  assert.deepEqual(ask({ since: 1 }), ["overlap", "overlap"]);
});

it("a question is held back by the jobs of the time that it asks about", () => {
  const stores = createStores({ 1: toCareer(createJob("a/1"), createJob("b/1", { endsAt: 9, values: [] })) });
  const ask = (asOf: number) => findHold(stores, dataset, toSubject(1), askIncome(asOf), times);
  assert.deepEqual([ask(9), ask(10)], ["noValue", undefined]);
});

it("the status lists only people who are held back, up to its limit", () => {
  const stores = createStores({ 3: toCareer(createJob("a/1")), 4: doubted, 5: doubted, 6: doubted });
  assert.deepEqual(
    listWithheld(stores, dataset, times, 2).map(({ reason }) => reason),
    ["invalid", "invalid"],
  );
});
