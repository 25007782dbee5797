import assert from "node:assert/strict";
import { describe, it } from "node:test";
import { type IdentityDocument, NOBODY } from "@quorate/proofs/internal";
import { createJob, createPay, createScore } from "../../testing/careers.ts";
import { getPapers } from "../../testing/payroll-service.ts";
import type { MappedRow } from "../import/mapper.ts";
import { getIdentityKey, type StoredSubject } from "../storage/subjects.ts";
import type { Doubt, Job } from "./career.ts";
import { doubtRows, findFormer, findHolding, type Match, type Matching, type Mismatch, matchRows } from "./match.ts";
import { toReference } from "./names.ts";
import type { People, Person } from "./people.ts";

const NOW = 1_000_000;
const [own, other, third] = [getPapers(1), getPapers(2), getPapers(3)];
const renewed = { ...own, documentNumber: "NEW 1" };
const renamed = { ...own, name: "Kim Other" };
const ended = { endsAt: 9 };
const doubt: Doubt = { source: "c", number: "9", kind: "invalid", isTheirs: true };
const yes = (): boolean => true;

/** Someone whom a source added. */
function createPerson(name: string, papers: IdentityDocument, jobs: Record<string, Partial<Job>> = {}): Person {
  const subject = { id: 1, reference: name, person: 1n, papers, isSourced: true } as const;
  const held = Object.entries(jobs).map(([reference, changes]) => createJob(reference, { papers, ...changes }));
  return { subject, isNew: false, jobs: held, doubts: [] };
}

/** Someone in the default source. */
function createUnsourced(reference: string, changes: Partial<StoredSubject> = {}): Person {
  const subject = { id: 1, reference, person: 1n, papers: own, ...changes };
  return { subject, isNew: false, jobs: [createJob(`:0/${reference}`, { papers: subject.papers })], doubts: [] };
}

function toPeople(all: readonly Person[]): People {
  const listKeys = ({ subject, jobs }: Person) =>
    [subject.papers, subject.otherSpelling, ...jobs.map(({ papers }) => papers)].flatMap((one) =>
      one ? getIdentityKey(one) : [],
    );
  const listNames = ({ jobs }: Person) => jobs.flatMap((job) => [toReference(job), job.login, job.formerReference]);
  const people: Partial<People> = {
    listHolders: (name) => all.filter((person) => listNames(person).includes(name)),
    byNumber: (name) => all.filter(({ subject }) => !subject.isSourced && subject.reference === name),
    byIdentity: (papers) => all.filter((person) => listKeys(person).includes(getIdentityKey(papers))),
    listGroup: (person) => all.filter((one) => listKeys(one)[0] === listKeys(person)[0]),
  };
  return people as People;
}

function toMatching(all: readonly Person[], changes: Partial<Matching> = {}): Matching {
  const no = (): boolean => false;
  const flags = { addUp: false, takeOver: false, isListed: no, isNew: no, mayResemble: no, hasNewPapers: no };
  return { people: toPeople(all), source: "a", now: NOW, ...flags, ...changes };
}

function toRow(changes: Partial<MappedRow> = {}): MappedRow {
  return { line: 2, reference: "1", papers: own, records: [createPay(100)], ...changes };
}

function toText(result: Match | Mismatch): string {
  const name = (person: Person) => person.subject.reference;
  if ("doubt" in result)
    return `${result.doubt}: ${result.owner ? `own ${name(result.owner)}` : ""}${result.others.map(name)}`;

  const { person, job, replaced } = result;
  const parts = [person ? name(person) : "new", job && toReference(job), replaced && `replaces ${name(replaced)}`];
  return parts.filter(Boolean).join(" ");
}

/** Matches a row with the number 1 in the source `a`. */
function match(all: readonly Person[], row: Partial<MappedRow> = {}, changes: Partial<Matching> = {}): string {
  return toText(matchRows(toMatching(all, changes), [toRow(row)]));
}

const ann = createPerson("ann", own, { "b/1": {}, "a/2": {}, "a/1": {} });
const bob = createPerson("bob", other, { "b/7": { login: "u7" } });

it("a number belongs to the job that ends last", () => {
  const leaver = createPerson("leaver", other, { "a/1": ended });
  assert.deepEqual(findHolding(toPeople([leaver, ann]), "a", "1"), { person: ann, job: ann.jobs[2] });
});

describe("several rows with one number", () => {
  const matchWith = (second: Partial<MappedRow>, addUp: boolean, first: Partial<MappedRow> = {}) =>
    toText(matchRows(toMatching([ann], { addUp }), [toRow(first), toRow(second)]));

  it("are one job if their amounts don't overlap, or are added up on request", () => {
    assert.equal(matchWith({ records: [createPay(1, 10)] }, false, { records: [createPay(1, 0, 9)] }), "ann a/1");
    assert.equal(matchWith({}, true), "ann a/1");
    assert.equal(matchWith({}, false), "repeated: own ann");
    assert.equal(matchWith({ records: [createScore()] }, true, { records: [createScore()] }), "repeated: own ann");
  });

  it("are never one job if their logins or ID details differ", () => {
    assert.equal(matchWith({ login: "u2" }, true), "repeated: own ann");
    assert.equal(matchWith({ papers: renewed }, true), "repeated: ann");
  });
});

describe("a doubtful row", () => {
  const hold = (all: readonly Person[], ...rows: Partial<MappedRow>[]) =>
    toText(doubtRows(toMatching(all), "invalid", "1", rows.map(toRow)));

  it("holds back its number's current holder, and whoever its ID details name, or else its login", () => {
    assert.equal(hold([ann, bob], { papers: other }), "invalid: ann,bob");
    assert.equal(hold([ann, bob], { papers: undefined, login: "u7" }), "invalid: ann,bob");
    assert.equal(hold([bob, ann], { papers: undefined }), "invalid: ann");
    assert.equal(hold([createPerson("leaver", other, { "a/1": ended })], {}), "invalid: ");
  });

  it("is only a person's own if it names nobody else", () => {
    assert.equal(hold([ann, bob], {}), "invalid: own ann");
    assert.equal(hold([ann, createUnsourced("E1")], {}), "invalid: ann,E1");
  });
});

describe("a known number", () => {
  it("stays its person's if one ID detail changes, or the operator confirms more", () => {
    assert.equal(match([ann], { papers: renewed }), "ann a/1");
    assert.equal(match([ann], { papers: other }), "identity: ann");
    assert.equal(match([ann], { papers: other }, { hasNewPapers: yes }), "ann a/1");
  });

  it("doesn't take on someone else's ID details, even by one change", () => {
    const row = { papers: renewed };
    assert.equal(match([ann, createPerson("kim", renewed, { "b/7": {} })], row), "identity: ann,kim");
    assert.equal(match([ann, createUnsourced("E1", row)], row), "identity: ann,E1");
    assert.equal(match([ann, { ...createPerson("doubted", renewed), doubts: [doubt] }], row), "ann a/1");
  });

  it("can take on details that its person has elsewhere", () => {
    const moved = createPerson("ann", own, { "a/1": {}, "b/1": { papers: renewed } });
    assert.equal(match([moved], { papers: renewed }), "ann a/1");
    assert.equal(match([ann, createUnsourced("E1")], { papers: renamed }), "ann a/1");
    assert.equal(match([ann], { papers: { ...own, name: "SAMPLE, Sam" } }), "ann a/1");
  });

  it("can take on details that the operator has already corrected by hand", () => {
    const byIdentity = (papers: IdentityDocument) => (papers === renewed ? [ann] : []);
    assert.equal(match([], { papers: renewed }, { people: { ...toPeople([ann]), byIdentity } }), "ann a/1");
  });

  it("goes to someone else only after its job has ended, or on request", () => {
    const row = { papers: other };
    assert.equal(match([createPerson("ann", own, { "a/1": ended })], row), "new replaces ann");
    assert.equal(match([ann], row, { isNew: yes }), "new replaces ann");
    assert.equal(match([ann, bob], row, { hasNewPapers: yes }), "bob replaces ann");
    assert.equal(match([ann, bob], { papers: { ...other, name: "Kim Other" } }, { isNew: yes }), "name: bob");
  });

  it("doesn't end its own person's job when it returns to their earlier details", () => {
    const changed = createPerson("ann", own, { "a/1": { papers: other } });
    assert.equal(match([changed], {}, { isNew: yes }), "ann a/1");
  });
});

describe("a new number", () => {
  const elsewhere = createPerson("ann", own, { "b/1": {} });

  it("joins the reference that has jobs, or else doubts, or else a key", () => {
    const keys = { publicKey: [1n, 2n], nk: 3n, subjectId: 4n } as const;
    const doubted = { ...createPerson("doubted", own), doubts: [doubt] };
    const all = [createUnsourced("E1"), createUnsourced("1"), createUnsourced("E3", { keys }), doubted, elsewhere];
    const found = [5, 4, 3, 2, 1, 0].map((count) => match(all.slice(0, count), {}, { takeOver: true }));
    assert.deepEqual(found, ["ann", "doubted", "E3", "1", "E1", "new"]);
  });

  it("needs a name that some source has for its person, or the operator's word", () => {
    assert.equal(match([elsewhere], { papers: renamed }), "name: ann");
    assert.equal(match([elsewhere], { papers: renamed }, { hasNewPapers: yes }), "ann");
    assert.equal(match([createPerson("ann", own, { "b/1": { papers: renamed } })], { papers: renamed }), "ann");
    assert.equal(match([createUnsourced("E1")], { papers: renamed }), "name: E1");
  });

  it("joins someone of whom only a hash is stored, until a job gives them a name", () => {
    const hashed = createUnsourced("E1", { papers: undefined, otherSpelling: own });
    assert.equal(match([hashed], { papers: renamed }), "E1");
    assert.equal(match([{ ...hashed, jobs: elsewhere.jobs }], { papers: renamed }), "name: E1");
  });

  it("is a doubtful rehire if the source had its person, unless it's confirmed or a second contract", () => {
    const all = [createPerson("ann", own, { "a/2": {} })];
    assert.equal(match(all), "rehire: own ann");
    assert.equal(match(all, {}, { addUp: true }), "rehire: own ann");
    assert.equal(match(all, {}, { isListed: yes }), "rehire: own ann");
    assert.equal(match(all, {}, { addUp: true, isListed: (number) => number === "2" }), "ann");
    assert.equal(match(all, {}, { isNew: (number) => number === "1" }), "ann");
  });

  it("continues its person's old job when they get their number back", () => {
    const holder = createPerson("bob", other, { "a/1": {} });
    const back = createPerson("ann", own, { "b/1": {}, "a/2": ended, "a/1": ended });
    assert.equal(match([holder, back], {}, { isNew: yes }), "ann a/1 replaces bob");
    assert.equal(
      match([createPerson("bob", other, { "a/1": { endsAt: 99 } }), createPerson("ann", own, { "a/1": ended })]),
      "ann a/1 replaces bob",
    );
  });

  it("takes over the record under the same number only on request", () => {
    const all = [createUnsourced("1")];
    assert.equal(match(all, { papers: renewed }), "new");
    assert.equal(match(all, { papers: renewed }, { takeOver: true }), "1");
  });
});

it("a record is taken over by a row with its number or login, and its ID details or else its amount", () => {
  const isFormer = (person: Person, row: Partial<MappedRow> = {}) =>
    findFormer(toPeople([person]), [toRow(row)])?.person === person;
  assert.equal(isFormer(createUnsourced("u1"), { login: "u1", papers: renewed }), true);
  assert.equal(isFormer(createUnsourced("u1")), false);
  assert.equal(isFormer(createUnsourced("1"), { papers: other }), false);

  const hashed = createUnsourced("1", { papers: undefined, otherSpelling: own });
  assert.deepEqual([isFormer(hashed), isFormer(hashed, { papers: renewed })], [true, false]);

  const unnamed = createUnsourced("1", { papers: undefined, person: NOBODY });
  assert.deepEqual([isFormer(unnamed), isFormer(unnamed, { records: [createPay(101)] })], [true, false]);
});

describe("a login", () => {
  it("is doubtful while someone else signs in with it, unless the operator moves it", () => {
    assert.equal(match([ann, bob], { login: "u7" }), "login: bob,ann");
    assert.equal(match([bob], { login: "u7" }), "login: bob");
    assert.equal(match([bob], { login: "b/7" }), "login: bob");
    assert.equal(
      match([createPerson("bob", other, { "b/7": { formerReference: "E7" } })], { login: "E7" }),
      "login: bob",
    );
    assert.equal(match([createUnsourced("E7", { papers: other })], { login: "E7" }), "login: E7");
    assert.equal(match([ann, bob], { login: "u7" }, { isNew: yes }), "ann a/1");
  });

  it("is free once its job has ended or is replaced", () => {
    const moved = createPerson("bob", other, { "b/7": { login: "u7", ...ended }, "c/7": {} });
    assert.equal(match([moved], { login: "u7" }), "new");

    const replaced = createPerson("kim", third, { "a/1": { login: "u1" } });
    const taker = createPerson("ann", own, { "b/1": {} });
    assert.equal(match([replaced, taker], { login: "u1" }, { hasNewPapers: yes }), "ann replaces kim");
  });

  it("may be one that its person already has", () => {
    const shared = createPerson("ann", own, { "a/1": {}, "b/1": { login: "u1" } });
    assert.equal(match([shared], { login: "u1", papers: renewed }), "ann a/1");
    assert.equal(match([ann, createUnsourced("E1")], { login: "E1" }), "ann a/1");
    assert.equal(match([createPerson("ann", own, { "a/1": { login: "u7" } }), bob], { login: "u7" }), "ann a/1");
  });

  it("can be dropped", () => {
    assert.equal(match([createPerson("ann", own, { "a/1": { login: "u1" } }), bob]), "ann a/1");
  });

  it("isn't checked for a row that's doubtful already", () => {
    assert.equal(match([ann, bob], { login: "u7", papers: third }), "identity: ann");
  });
});
