import assert from "node:assert/strict";
import { describe, it } from "node:test";
import { assertCode } from "@quorate/testkit";
import { payrollHistory } from "../../testing/careers.ts";
import {
  askIncome,
  askScore,
  creditScore,
  type FileOptions,
  getPapers,
  listStaff,
  openEndedIncome,
  type PayRow,
  PayrollFiles,
  withFirstDays,
} from "../../testing/payroll-service.ts";
import { day, income, payroll, startS } from "../../testing/world.ts";
import { applyImport, applyRegistration, applyRename } from "../operations.ts";
import { createSubjects } from "../storage/subjects.ts";

const changes = { mapping: { lists: "changes" } } as const;
const anonymous = { heading: "team", mapping: { papers: undefined, ignore: ["name", "born", "passport"] } };
const scores = { mapping: { records: [creditScore] } };
const readAll = (files: PayrollFiles, ...references: string[]) => references.map((one) => files.read(one));
const signsIn = ({ state, now }: PayrollFiles, login: string) => createSubjects(state).byLogin(login, now)?.id;
const register = ({ state }: PayrollFiles, reference: string, person: number, correct = false) =>
  applyRegistration(state, { reference, papers: getPapers(person), correct, codeLifeS: 60 });

describe("a file that names no source", () => {
  it("ends the people whom it omits, although its mapping doesn't say whom it lists", async (t) => {
    const files = PayrollFiles.open(t);
    await files.take(undefined, listStaff(3));
    assert.equal((await files.take(undefined, listStaff(2), { mapping: { lists: undefined } })).ended, 1);
    assert.deepEqual(readAll(files, "2", "3"), [100, "none"]);
  });

  it("can't be older than the last one, and expires from its own day", async (t) => {
    const files = PayrollFiles.open(t);
    await files.take(undefined, listStaff(1), { asOf: day(startS - 50 * 86_400) });
    await assert.rejects(files.take(undefined, listStaff(1), { asOf: day(startS - 51 * 86_400) }), /older/);
    files.wait(11);
    assert.equal(files.read("1"), "expired");
  });

  it("stops if it's another employer's, whoever has its numbers", async (t) => {
    const files = PayrollFiles.open(t);
    await files.take(undefined, listStaff(8));
    const strangers = listStaff(8).map(([number], n): PayRow => [number, 20 + n, 60 + 40 * n]);

    await assertCode(files.take(undefined, listStaff(8, 20)), "IMPORT_ENDS_MANY");
    await assert.rejects(files.take(undefined, strangers), /another employer's.*other people's ID details/);
    await assert.rejects(files.take(undefined, strangers, { isNew: true }), /another employer's/);
    await assert.rejects(files.take(undefined, strangers, anonymous), /another employer's.*very different pay/);
    await assert.rejects(files.take(undefined, [["1", 1, 12]], changes), /another employer's.*--allow-ending 1/);
    assert.equal(files.read("1"), 100);

    await files.take(undefined, [["1", 1, 12]], { ...changes, allowEnding: 1 });
    assert.equal(files.read("1"), 12);
  });

  it("stops if it gives most numbers to other people after their jobs have ended", async (t) => {
    const files = PayrollFiles.open(t);
    await files.take(
      undefined,
      listStaff(2).map(([number, person]): PayRow => [number, person, 100, "2026-06-30"]),
    );
    const strangers = listStaff(2).map(([number], n): PayRow => [number, 20 + n, 100]);
    await assert.rejects(files.take(undefined, strangers), /other people's ID details/);
    await files.take(undefined, strangers, { isNew: ["1", "2"] });
  });

  it("stops if most of its amounts are empty", async (t) => {
    const files = PayrollFiles.open(t);
    await files.take(undefined, listStaff(3));
    const empty = (count: number) =>
      listStaff(3).map(([number, person], n): PayRow => [number, person, n < count ? "" : 100]);
    await assertCode(files.take(undefined, empty(2)), "IMPORT_ENDS_MANY");
    await files.take(undefined, empty(1));
    assert.deepEqual(readAll(files, "1", "2"), ["none", 100]);
  });

  it("doesn't split the record of someone who was in a named source all along", async (t) => {
    const files = PayrollFiles.open(t);
    await files.take("a", listStaff(1));
    await files.take(undefined, listStaff(3));
    files.settle("ended", "1");
    assert.deepEqual(files.listRecords("a/1"), ["100 2026-01-01 9999-12-31"]);
  });

  it("keeps a record that has run out, unless its person has left", async (t) => {
    const files = PayrollFiles.open(t);
    const lapsed = { mapping: { records: [{ ...openEndedIncome, validUntil: "2026-06-30" }] } };
    await files.take(undefined, [...listStaff(1), ["2", 2, 100, "2026-06-30"]], lapsed);
    assert.deepEqual([files.listRecords("1"), files.listRecords("2")], [["100 2026-01-01 2026-06-30"], []]);
  });

  it("keeps today's pay if it only announces a later raise", async (t) => {
    const files = PayrollFiles.open(t);
    await files.take(undefined, listStaff(1));
    await files.take(undefined, [["1", 1, 120, "2027-01-01"]], {
      ...withFirstDays,
      mapping: { ...withFirstDays.mapping, ...changes.mapping },
    });
    assert.deepEqual(files.listRecords("1"), ["100 2026-01-01 2026-12-31", "120 2027-01-01 9999-12-31"]);
  });

  it("stops if most of its people have a job with its attribute in a named source", async (t) => {
    const files = PayrollFiles.open(t);
    await files.take(undefined, listStaff(4));
    await files.take("a", listStaff(3), { takeOver: true });
    files.settle("ended", "a/3");
    const getNotes = async (rows: PayRow[], options: FileOptions = {}) =>
      `${(await files.take(undefined, rows, { isTrial: true, allowEnding: 1, ...options })).notes}`;

    await assert.rejects(getNotes(listStaff(3)), /job in the source a/);
    await assert.rejects(getNotes(listStaff(3), anonymous), /job in the source a/);
    assert.match(await getNotes(listStaff(3), { isNew: true }), /in a named one, so they get no answers: 1, 2\./);
    assert.match(await getNotes(listStaff(4)), /no answers: 1, 2\./);
    assert.doesNotMatch(await getNotes(listStaff(3), scores), /in a named one/);
  });

  it("changes single records, and leaves blank ones as they are", async (t) => {
    const files = PayrollFiles.open(t);
    await files.take(undefined, listStaff(4));
    const rows: PayRow[] = [
      ["1", 1, 110],
      ["2", 2, ""],
      ["3", 3, "", "2026-06-30"],
      ["5", 5, 50],
    ];
    await files.take(undefined, rows, changes);
    assert.deepEqual(readAll(files, "1", "2", "3", "4", "5"), [110, 100, "none", 100, 50]);
  });
});

describe("separate files for each attribute", () => {
  it("have their own leavers, dates and expiry", async (t) => {
    const files = PayrollFiles.open(t);
    const readScore = (reference: string) => files.read(reference, askScore(files.now));
    await files.take(undefined, listStaff(3), { mapping: { records: [openEndedIncome, creditScore] } });

    files.wait(50);
    await files.take(undefined, listStaff(2));
    const older = { asOf: day(startS), ...anonymous, mapping: { ...anonymous.mapping, ...scores.mapping } };
    await files.take(undefined, listStaff(2, 2), older);
    assert.deepEqual([...readAll(files, "1", "3"), readScore("1"), readScore("3")], [100, "none", "none", 1]);

    files.wait(11);
    assert.deepEqual([files.read("2"), readScore("2"), files.status().withheld], [100, "expired", []]);
    assert.equal(createSubjects(files.state).counts().subjects, 3);
  });

  it("may be for two currencies, or for an attribute and a scorecard that has it too", async (t) => {
    const dollars = { ...income, unit: "USD" };
    const debt = payroll.scorecards[0]?.fields[0] ?? assert.fail();
    const files = PayrollFiles.open(t, { ...payroll, attributes: [income, dollars, debt] });
    for (const record of [{ unit: "EUR" }, { unit: "USD" }, { attribute: "debt" }])
      await files.take(undefined, listStaff(1), { mapping: { records: [{ ...openEndedIncome, ...record }] } });
    await files.take(undefined, listStaff(1), scores);

    const read = (attribute: typeof income) => files.read("1", { ...askIncome(files.now), attribute } as never);
    assert.deepEqual([read(income), read(dollars), read(debt), files.read("1", askScore(files.now))], [100, 100, 1, 1]);
  });
});

describe("a reference", () => {
  it("is the registered person's, and signs them in even after they have left", async (t) => {
    const files = PayrollFiles.open(t);
    register(files, "2", 2);
    assert.equal((await files.take(undefined, listStaff(2), anonymous)).subjects, 1);
    await files.take(undefined, listStaff(1), anonymous);
    assert.deepEqual([signsIn(files, "1"), signsIn(files, "2"), files.read("2")], [2, 1, "none"]);
  });

  it("gets ID details from a later file, and keeps them through one that has none", async (t) => {
    const files = PayrollFiles.open(t);
    for (const options of [anonymous, {}, anonymous]) await files.take(undefined, listStaff(1), options);
    assert.deepEqual(createSubjects(files.state).byReference("1")?.papers, getPapers(1));

    await files.take(undefined, [["1", 2, 100]]);
    assert.equal(files.read("1"), "identity");
    register(files, "1", 2, true);
    await files.take(undefined, [["1", 2, 100]]);
    assert.equal(files.read("1"), 100);
  });

  it("without ID details is held back if it resembles a known one, until that's renamed", async (t) => {
    const files = PayrollFiles.open(t);
    await files.take(undefined, [["0042", 1, 100], ...listStaff(1, 7)], anonymous);
    const rows: PayRow[] = [["42", 1, 110], ...listStaff(1, 7)];
    const partial = { ...anonymous, mapping: { ...anonymous.mapping, ...changes.mapping } };
    await files.take(undefined, rows, partial);
    assert.deepEqual(readAll(files, "0042", "42"), ["similar", "unknown"]);
    assert.equal((await files.take(undefined, rows, { ...partial, isNew: ["42"], isTrial: true })).subjects, 1);

    applyRename(files.state, { reference: "0042", to: "42" });
    const { subjects, ended } = await files.take(undefined, rows, anonymous);
    assert.deepEqual([subjects, ended, files.read("42"), signsIn(files, "42")], [0, undefined, 110, 1]);
  });

  it("that's new for a known person stays held back however often the file is imported", async (t) => {
    const files = PayrollFiles.open(t);
    await files.take(undefined, listStaff(2));
    const rows: PayRow[] = [["9", 1, 50], ...listStaff(1, 2)];
    for (let repeat = 0; repeat < 2; repeat++) await files.take(undefined, rows);
    assert.equal(files.read("9"), "rehire");

    await files.take(undefined, rows, { isNew: ["9"] });
    assert.deepEqual([files.read("9"), signsIn(files, "9"), signsIn(files, "1")], [50, 1, undefined]);
  });

  it("that goes to someone else takes none of their predecessor's records along, in any dataset", async (t) => {
    const files = PayrollFiles.open(t);
    const { state } = files;
    await files.take(undefined, listStaff(1), { mapping: { records: [openEndedIncome, creditScore] } });
    state.db.prepare("INSERT INTO dataset (dataset, definition) VALUES ('0x02', ?)").run(JSON.stringify(payroll));
    const take = (dataset: string, person: number, options: FileOptions) =>
      applyImport(state, { ...files.write(undefined, [["1", person, 100]], options), dataset }, t.signal);

    assert.equal((await take("0x02", 1, anonymous)).subjects, 0);
    await take("0x01", 2, { isNew: ["1"] });
    assert.deepEqual([files.read("1"), files.read("1", askScore(files.now))], [100, "none"]);

    assert.equal((await take("0x02", 2, anonymous)).heldBack?.[0]?.reason, "identity");
    assert.equal(signsIn(files, "1"), undefined);
    await take("0x02", 2, { ...anonymous, isNew: ["1"] });
    assert.equal(signsIn(files, "1"), 2);
  });
});

describe("one person's references", () => {
  const rows: PayRow[] = [
    ["A", 1, 100],
    ["B", 1, 10],
  ];

  it("add up on request, at once, and stay so until one of them ends", async (t) => {
    const files = PayrollFiles.open(t);
    await files.take(undefined, rows, { isNew: true });
    assert.equal(files.read("A"), "rehire");

    await files.take(undefined, rows, { heading: "team", addUp: true });
    assert.equal(files.read("A"), 110);
    files.wait(30);
    await files.take(undefined, [["B", 1, 15]], { heading: "team", ...changes });
    assert.equal(files.read("B"), 115);
    await files.take(undefined, [["B", 1, 15]]);
    assert.equal(files.read("B"), 15);
  });

  it("that were registered apart give no answer, until they're added up under the one with a key", async (t) => {
    const files = PayrollFiles.open(t);
    for (const reference of ["A", "B"]) register(files, reference, 1);
    createSubjects(files.state).enroll(2, [1n, 2n], 3n);
    assert.match(`${(await files.take(undefined, rows, anonymous)).notes}`, /several references: A \+ B\./);
    assert.equal(files.read("A"), "several");

    await files.take(undefined, rows, { ...anonymous, addUp: true });
    await files.take(undefined, rows, anonymous);
    assert.deepEqual([...readAll(files, "A", "B"), signsIn(files, "A")], [110, 110, 2]);
  });
});

it("an earlier year's file brings back neither an old passport nor an old departure", async (t) => {
  const files = PayrollFiles.open(t, payrollHistory);
  await files.take(undefined, listStaff(2));
  const rows: PayRow[] = [
    ["1", { ...getPapers(1), documentNumber: "OLD 1" }, 80],
    ["2", 2, 80, "2024-06-30"],
  ];
  await files.take(undefined, rows, {
    mapping: { records: [{ ...openEndedIncome, validFrom: "2024-01-01", validUntil: "2024-12-31" }] },
  });

  assert.deepEqual(createSubjects(files.state).byReference("1")?.papers, getPapers(1));
  assert.deepEqual(files.listRecords("2"), ["80 2024-01-01 2024-06-30", "100 2026-01-01 9999-12-31"]);
});

it("an earlier year's file adds history, in any order, and ends nobody", async (t) => {
  const files = PayrollFiles.open(t, payrollHistory);
  const takeYear = (year: number, rows: PayRow[]) => {
    const records = [{ ...openEndedIncome, validFrom: `${year}-01-01`, validUntil: `${year}-12-31` }];
    return files.take(undefined, rows, { mapping: { records } });
  };

  assert.equal((await takeYear(2024, listStaff(9))).isNobodyCurrent, undefined);
  assert.equal((await takeYear(2026, listStaff(2))).ended, undefined);
  assert.equal((await takeYear(2025, [["1", 1, 90], ...listStaff(1, 20)])).ended, undefined);
  assert.deepEqual(files.listRecords("1"), [
    "100 2024-01-01 2024-12-31",
    "90 2025-01-01 2025-12-31",
    "100 2026-01-01 2026-12-31",
  ]);
  assert.deepEqual([files.read("2"), (await takeYear(2026, listStaff(2))).ended], [100, undefined]);
});
