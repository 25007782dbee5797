import assert from "node:assert/strict";
import { describe, it } from "node:test";
import { assertCode } from "@quorate/testkit";
import { createDataset, payrollHistory } from "../../testing/careers.ts";
import {
  askIncome,
  creditScore,
  type FileOptions,
  getPapers,
  listStaff,
  openEndedIncome,
  type PayRow,
  PayrollFiles,
  withFirstDays,
} from "../../testing/payroll-service.ts";
import { day, startS } from "../../testing/world.ts";
import { applyRegistration } from "../operations.ts";
import { createSubjects } from "../storage/subjects.ts";
import { planImport } from "./plan.ts";

const changes = { mapping: { lists: "changes" } } as const;
const withLogin = { heading: "user", mapping: { columns: {}, login: { column: "user" } } };
const renewed = { ...getPapers(1), documentNumber: "NEW 1" };
const listUnreadable = (count: number, first: number) => listStaff(count, first).map(([n, p]): PayRow => [n, p, "x"]);
const findPapers = ({ state, now }: PayrollFiles, login: string) => createSubjects(state).byLogin(login, now)?.papers;
const countJobs = (files: PayrollFiles) => files.status().sources?.[0]?.jobs;

describe("a source's file", () => {
  it("is refused for a row without a number, or for many that can't be read", async (t) => {
    const files = PayrollFiles.open(t);
    for (const rows of [
      [...listStaff(1), ["", 2, 1]],
      listUnreadable(1, 1),
      [...listStaff(1), ...listUnreadable(6, 2)],
    ])
      await assertCode(files.take("a", rows as PayRow[]), "IMPORT_REFUSED");
    assert.equal((await files.take("a", [...listStaff(1), ...listUnreadable(5, 2)])).heldBack?.length, 5);
    assert.equal((await files.take("b", [])).rows, 0);
  });

  it("is refused if most of its people are new, and have the same numbers in a current job elsewhere", async (t) => {
    const files = PayrollFiles.open(t);
    const attempt = (rows: PayRow[], options: FileOptions = {}) => files.take("b", rows, { ...options, isTrial: true });
    await files.take("a", listStaff(3));
    files.settle("ended", "a/3");

    await assertCode(attempt(listStaff(3)), "IMPORT_INVALID");
    await assertCode(attempt([...listStaff(1), ...listUnreadable(1, 2)]), "IMPORT_INVALID");
    await attempt(listStaff(4));
    await attempt(listStaff(1));
    await attempt([
      ["8", 1, 1],
      ["9", 2, 1],
    ]);

    await files.take("a", [...listUnreadable(2, 1), ...listStaff(1, 4)], { isTrial: true });
    await files.take("b", listStaff(2), { isNew: true });
    await attempt(listStaff(2));
  });

  it("can't be older than its own source's last one", async (t) => {
    const files = PayrollFiles.open(t);
    const older = { asOf: day(startS - 86_400) };
    await files.take("a", listStaff(1));
    await files.take("b", listStaff(1, 2), older);
    await assertCode(files.take("a", listStaff(1), older), "IMPORT_INVALID");
  });

  it("ends the jobs that it omits, and no other source's", async (t) => {
    const files = PayrollFiles.open(t);
    await files.take("a", listStaff(6));
    await files.take("b", [["7", 5, 9]]);
    await assertCode(files.take("a", [...listStaff(2), ...listStaff(9, 10)], { allowEnding: 3 }), "IMPORT_ENDS_MANY");

    const { ended } = await files.take("a", [...listStaff(1), ...listUnreadable(1, 2)], { leaveOut: ["3"] });
    assert.deepEqual([ended, countJobs(files)], [3, 3]);
    assert.deepEqual(
      ["a/1", "a/2", "a/3", "a/4", "a/5", "a/6"].map((reference) => files.read(reference)),
      [100, "invalid", 100, "none", 9, "none"],
    );
  });

  it("ends each omitted contract of a person, as of the file's day", async (t) => {
    const files = PayrollFiles.open(t, payrollHistory);
    await files.take("a", [...listStaff(2), ["8", 1, 20], ["9", 1, 3]], { addUp: true });
    await files.take("b", [["7", 1, 9]]);
    assert.equal(files.read("b/7"), 132);

    files.wait(30);
    await files.take("a", listStaff(1, 2), { asOf: day(startS + 20 * 86_400), allowEnding: 3 });
    assert.equal(files.read("b/7", askIncome(startS + 20 * 86_400)), 9);
  });

  it("changes nothing if it's refused, and can end all jobs on request", async (t) => {
    const files = PayrollFiles.open(t);
    await files.take("a", listStaff(3));
    await assertCode(files.take("a", [["1", 1, 200]]), "IMPORT_ENDS_MANY");
    assert.deepEqual([files.read("a/1"), files.read("a/3")], [100, 100]);

    await files.take("a", [], { allowEnding: 3 });
    assert.deepEqual([files.read("a/1"), countJobs(files)], ["none", 0]);
  });

  it("counts a job until its last second, and doesn't end it twice", async (t) => {
    const files = PayrollFiles.open(t);
    const lastDay = day(startS);
    const rows = listStaff(2).map(([n, p]): PayRow => [n, p, 1, lastDay]);
    files.wait((86_399 - (startS % 86_400)) / 86_400);
    assert.equal((await files.take("a", rows)).isNobodyCurrent, undefined);
    assert.deepEqual([(await files.take("a", rows.slice(1), { isTrial: true })).ended, countJobs(files)], [1, 2]);
    assert.equal((await files.take("a", [], changes)).isNobodyCurrent, undefined);

    files.wait(1 / 86_400);
    for (const [listed, options] of [
      [[], changes],
      [rows, {}],
      [[], {}],
    ] as [PayRow[], FileOptions][]) {
      const { ended, isNobodyCurrent } = await files.take("a", listed, options);
      assert.deepEqual([ended, isNobodyCurrent, countJobs(files)], [undefined, true, 0]);
    }
  });

  it("doesn't count leavers as staying", async (t) => {
    const files = PayrollFiles.open(t);
    await files.take("a", listStaff(2));
    await assertCode(files.take("a", [["1", 1, 1, "2026-06-30"]]), "IMPORT_ENDS_MANY");
  });

  it("brings back a settled job only from a later day, or on request", async (t) => {
    const files = PayrollFiles.open(t);
    await files.take("a", listStaff(2));
    files.settle("ended", "a/1", "a/2");
    await files.take("a", listStaff(2), { isNew: ["2"] });
    assert.deepEqual([files.read("a/1"), files.read("a/2")], ["none", 100]);

    files.wait(1);
    await files.take("a", listStaff(2));
    assert.equal(files.read("a/1"), 100);
  });

  it("ends the job of a number that goes to someone else", async (t) => {
    const files = PayrollFiles.open(t);
    await files.take("a", listStaff(1));
    await files.take("b", [["7", 1, 9]]);
    assert.equal((await files.take("a", [["1", 2, 50]], { isNew: ["1"] })).subjects, 1);
    assert.deepEqual([files.read("a/1"), files.read("b/7")], [50, 9]);
  });

  it("adds up a number's rows only on request", async (t) => {
    const files = PayrollFiles.open(t);
    const rows: PayRow[] = [...listStaff(1), ["1", 1, 5]];
    await files.take("a", rows);
    assert.equal(files.read("a/1"), "repeated");
    await files.take("a", rows, { addUp: true });
    assert.equal(files.read("a/1"), 105);
  });

  it("lets other work run after each row and each known person", async (t) => {
    const files = PayrollFiles.open(t);
    await files.take("a", listStaff(2));
    const pause = t.mock.fn(async () => {});
    const { state, now } = files;

    const command = files.write("a", listStaff(3));
    await planImport({ ...command, state, dataset: createDataset(), now, pacer: { isDue: () => true, pause } });
    // Rows are read, matched and checked for conflicts. People are loaded and then checked for a row.
    assert.equal(pause.mock.callCount(), 3 * 3 + 2 * 2);
  });

  it("leaves the ID details of a record without a source alone", async (t) => {
    const files = PayrollFiles.open(t);
    await files.take(undefined, listStaff(1));
    await files.take("a", [["7", { ...getPapers(1), name: "Kim Other" }, 1]], { newPapers: ["7"] });
    assert.deepEqual(findPapers(files, "a/7"), getPapers(1));
  });

  it("corrects a person's ID details only when they change in that source", async (t) => {
    const files = PayrollFiles.open(t);
    await files.take("a", listStaff(1));
    await files.take("b", [["7", 1, 9]]);
    const correct = async (source: string, row: PayRow) => (await files.take(source, [row])).newPapers?.length;

    assert.equal(await correct("a", ["1", { ...getPapers(1), name: "SAMPLE Sam" }, 1]), undefined);
    assert.equal(await correct("a", ["1", renewed, 1]), 1);
    assert.deepEqual([await correct("b", ["7", 1, 9]), await correct("c", ["9", 1, 9])], [undefined, undefined]);
    assert.deepEqual(findPapers(files, "b/7"), renewed);
  });
});

describe("a row that is held back", () => {
  it("stays doubtful until a file of its own source decides it", async (t) => {
    const files = PayrollFiles.open(t);
    await files.take("a", [...listUnreadable(2, 1), ...listStaff(1, 3)]);
    await files.take("b", [
      ["1", 9, 9],
      ["8", 1, 9],
      ["9", 2, 9],
    ]);
    await files.take("b", [
      ["1", 9, 9],
      ["8", 1, 9],
      ["9", 2, 9],
    ]);
    await files.take("a", listStaff(1, 2), changes);
    assert.deepEqual([files.read("b/8"), files.read("b/9")], ["invalid", 109]);

    await files.take("a", listStaff(2, 2), { leaveOut: ["1"] });
    assert.equal(files.read("b/8"), "invalid");
    await files.take("a", listStaff(2, 2));
    assert.equal(files.read("b/8"), 9);
  });

  it("holds back the valid rows with its number, and says if it names nobody", async (t) => {
    const files = PayrollFiles.open(t);
    const nameless: PayRow = ["2", { ...getPapers(2), name: "" }, 1];
    const { heldBack = [], subjects } = await files.take("a", [...listUnreadable(1, 1), ...listStaff(1), nameless]);

    assert.deepEqual([files.read("a/1"), subjects], ["invalid", 1]);
    assert.match(`${heldBack[0]?.message}`, /"pay"/);
    assert.deepEqual(
      heldBack.map(({ line, message }) => [line, /any other job/.test(message)]),
      [
        [2, false],
        [4, true],
      ],
    );
  });

  it("signs in only the one person whose ID details it has", async (t) => {
    const files = PayrollFiles.open(t);
    await files.take("a", listStaff(2));
    const shared: PayRow[] = [
      ["8", 8, 1],
      ["8", 9, 1],
    ];
    await files.take("a", [["1", 7, 1], ...listUnreadable(2, 2), ...shared]);
    assert.deepEqual(
      ["a/1", "a/2", "a/3", "a/8"].map((login) => findPapers(files, login)),
      [getPapers(1), getPapers(2), getPapers(3), undefined],
    );
  });

  it("gives its login only to a rehire, and only if it's nobody else's", async (t) => {
    const files = PayrollFiles.open(t);
    await files.take(undefined, [["u6", 6, 1]]);
    const staff = listStaff(5).map(([n, p]): PayRow => [n, p, 1, `u${n}`]);
    await files.take("a", staff, withLogin);
    const rehires: PayRow[] = [
      ["11", 1, 1, "new"],
      ["12", 2, 1, "u2"],
      ["13", 3, 1, "u5"],
      ["14", 4, 1, "u6"],
    ];
    await files.take("a", [...rehires, ["5", 5, 1, "u5"], ["7", 7, "x", "u7"]], { ...withLogin, allowEnding: 4 });

    assert.deepEqual(
      ["new", "u2", "u5", "u6", "u7"].map((login) => findPapers(files, login)),
      [getPapers(1), getPapers(2), getPapers(5), getPapers(6), undefined],
    );
  });

  it("is one whose login an earlier row of the file has", async (t) => {
    const files = PayrollFiles.open(t);
    const { heldBack } = await files.take(
      "a",
      [
        ["1", 1, 1, "u1"],
        ["2", 2, 1, "u1"],
      ],
      withLogin,
    );
    assert.deepEqual(
      heldBack?.map(({ reason }) => reason),
      ["login"],
    );
  });
});

describe("a take-over", () => {
  const takeOver = { takeOver: true };

  it("ends only the records with the source's attributes, and only on request", async (t) => {
    const files = PayrollFiles.open(t);
    await files.take(undefined, listStaff(1), { mapping: { records: [openEndedIncome, creditScore] } });
    await files.take("a", [["1", 1, 50]]);
    assert.equal(files.read("a/1"), "unsourced");
    const again = await files.take("a", [["1", 1, 50]]);
    assert.deepEqual([again.subjects, /in the default source and in a named one/.test(`${again.notes}`)], [0, true]);

    assert.match(`${(await files.take("a", [["1", 1, 50]], takeOver)).notes}`, /lower than/);
    assert.deepEqual(files.listRecords("1"), ["1 2026-01-01 9999-12-31", "50 2026-01-01 9999-12-31"]);
  });

  it("stops for a file that's a month older than the default source's", async (t) => {
    const files = PayrollFiles.open(t);
    await files.take(undefined, listStaff(1));
    const takeAt = (days: number) => files.take("a", listStaff(1), { ...takeOver, asOf: day(startS - days * 86_400) });
    await assert.rejects(takeAt(28), /older than the last one/);
    await takeAt(27);
  });

  it("keeps history up to the job's first day, or to the file's if the row is blank", async (t) => {
    const files = PayrollFiles.open(t, payrollHistory);
    await files.take(undefined, listStaff(2));
    files.wait(30);
    const options = { ...withFirstDays, ...takeOver, asOf: "2026-09-01" };
    await files.take(
      "a",
      [
        ["1", 1, 200, "2026-07-01"],
        ["2", 2, "", "2026-07-01"],
      ],
      options,
    );

    assert.deepEqual(files.listRecords("1"), ["100 2026-01-01 2026-06-30", "200 2026-07-01 9999-12-31"]);
    assert.deepEqual(files.listRecords("2"), ["100 2026-01-01 2026-08-31"]);
  });

  it("corrects the ID details of all of a person's references, but only with their first job", async (t) => {
    const files = PayrollFiles.open(t);
    const namesake = { ...getPapers(1), name: "Kim Other" };
    const rows: PayRow[] = [
      ["A", 1, 100],
      ["B", 1, 10],
      ["C", namesake, 1],
    ];
    for (const [reference, person] of rows) {
      const papers = typeof person === "number" ? getPapers(person) : person;
      applyRegistration(files.state, { reference, papers, codeLifeS: 60 });
    }
    await files.take(undefined, rows);
    await files.take("a", [["A", renewed, 100]], takeOver);
    await files.take("b", [["B", 1, 10]], takeOver);

    const subjects = createSubjects(files.state);
    assert.deepEqual(
      [1, 2, 3].map((id) => subjects.byId(id).papers),
      [renewed, renewed, namesake],
    );
  });

  it("gives no answer from a sum until all of its parts have moved or ended", async (t) => {
    const files = PayrollFiles.open(t);
    await files.take(
      undefined,
      [
        ["A", 1, 100],
        ["B", 1, 10],
        ["C", 1, 1],
      ],
      { addUp: true },
    );
    await files.take("b", [["B", 1, 10]], takeOver);
    await files.take("a", [["A", 1, 100]], takeOver);
    assert.deepEqual(files.status().withheld?.[0]?.references, ["C"]);

    files.settle("ended", "C");
    assert.deepEqual([files.read("A"), files.read("B")], [110, 110]);
  });
});
