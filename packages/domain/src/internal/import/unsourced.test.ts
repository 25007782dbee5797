import assert from "node:assert/strict";
import { describe, it } from "node:test";
import { createDataset, createPay, createScore, payrollHistory } from "../../testing/careers.ts";
import {
  creditScore,
  type FileOptions,
  getPapers,
  listStaff,
  openEndedIncome,
  type PayRow,
  PayrollFiles,
  withFirstDays,
} from "../../testing/payroll-service.ts";
import { day, mapping as incomeMapping, payroll, startS } from "../../testing/world.ts";
import { createPacer } from "../pacer.ts";
import { createSubjects } from "../storage/subjects.ts";
import { openDraft } from "./draft.ts";
import type { ImportMapping } from "./mapping.ts";
import { ImportError, type ImportReport } from "./report.ts";
import { countManyAbsent, isMapped, planUnsourced } from "./unsourced.ts";

const renewed = { ...getPapers(1), documentNumber: "NEW 1" };
const count = ({ added, corrected, unchanged }: ImportReport) => ({ added, corrected, unchanged });
const midnight = new Date((startS - (startS % 86_400)) * 1_000).toISOString().replace(".000", "");

/** Imports a file of changes. */
function take(files: PayrollFiles, rows: readonly PayRow[], options: FileOptions = {}): Promise<ImportReport> {
  return files.take(undefined, rows, { ...options, mapping: { lists: "changes", ...options.mapping } });
}

function during(validFrom: string, validUntil: string): FileOptions {
  return { mapping: { records: [{ ...openEndedIncome, validFrom, validUntil }] } };
}

async function listProblems(taking: Promise<unknown>): Promise<string> {
  const error = await taking.catch((refusal: unknown) => refusal);
  assert.ok(error instanceof ImportError);
  return error.problems.map(({ line, rule, message }) => `${line} ${rule} ${message}`).join("\n");
}

describe("a row", () => {
  it("ends the record that it overlaps, but only in a correction", async (t) => {
    const files = PayrollFiles.open(t);
    await take(files, listStaff(1), { mode: "add" });
    assert.match(
      await listProblems(take(files, [["2", 2, 1], ...listStaff(1)], { mode: "add" })),
      /^3 VALIDITY_OVERLAPS/,
    );
    assert.equal(files.read("2"), "unknown");

    const raise = () => take(files, [["1", 1, 200, "2026-07-01"]], withFirstDays);
    assert.deepEqual(count(await raise()), { added: 1, corrected: 1, unchanged: 0 });
    files.wait(50);
    assert.deepEqual(count(await raise()), { added: 0, corrected: 0, unchanged: 1 });
    assert.deepEqual(files.listRecords("1"), ["100 2026-01-01 2026-06-30", "200 2026-07-01 9999-12-31"]);
    files.wait(50);
    assert.equal(files.read("1"), 200);
  });

  it("never replaces an earlier row of its file, and is added to it only on request", async (t) => {
    const files = PayrollFiles.open(t);
    const rows: PayRow[] = [...listStaff(1), ["1", 1, 5]];
    await take(files, listStaff(1));
    assert.match(await listProblems(take(files, rows)), /^3 VALIDITY_OVERLAPS .*--add-up/);
    assert.match(await listProblems(take(files, [...listStaff(1), ...listStaff(1)])), /says the same/);
    assert.match(
      await listProblems(take(files, rows, { addUp: true, mapping: { records: [creditScore] } })),
      /^3 VALID/,
    );

    const report = await take(files, rows, { addUp: true });
    assert.deepEqual([count(report), files.read("1")], [{ added: 1, corrected: 1, unchanged: 0 }, 105]);
    assert.doesNotMatch(`${report.notes}`, /different dates/);
  });

  it("is added only where it overlaps, even if it repeats a stored record", async (t) => {
    const files = PayrollFiles.open(t);
    const options = { ...withFirstDays, addUp: true };
    const main: PayRow = ["1", 1, 100, "2026-01-01"];
    await take(files, [main], options);

    const report = await take(files, [["1", 1, 5, "2026-07-01"], main, ["1", 1, 1, "2026-07-01"]], options);
    assert.match(`${report.notes}`, /added up where they overlap: 1\./);
    assert.deepEqual(count(report), { added: 2, corrected: 2, unchanged: 0 });
    assert.deepEqual(files.listRecords("1"), ["100 2026-01-01 2026-06-30", "106 2026-07-01 9999-12-31"]);
  });

  it("with a last day ends its person's later records of the same attribute", async (t) => {
    const files = PayrollFiles.open(t);
    const past = { ...openEndedIncome, validFrom: "2025-01-01", validUntil: "2025-12-31" };
    await take(files, listStaff(2), { mapping: { records: [past, openEndedIncome, creditScore] } });
    const leaver: PayRow[] = [["1", 1, "", "2026-06-30"]];
    assert.match(
      await listProblems(take(files, leaver, { mode: undefined })),
      /^2 VALIDITY_OVERLAPS .*outlasts[^\n]*$/,
    );

    assert.equal((await take(files, leaver)).corrected, 1);
    assert.equal((await take(files, leaver, { mode: "add" })).corrected, 0);
    const rest = ["100 2025-01-01 2025-12-31", "100 2026-01-01 2026-06-30", "1 2026-01-01 9999-12-31"];
    assert.deepEqual(files.listRecords("1"), rest);

    await take(files, [["2", 2, "", "2026-06-30"]], { mapping: { records: [creditScore] } });
    assert.deepEqual(files.listRecords("2").slice(1), ["100 2026-01-01 9999-12-31", "1 2026-01-01 2026-06-30"]);
  });

  it("with a last day ends the record of each leaver in a file of changes", async (t) => {
    const files = PayrollFiles.open(t);
    await take(files, listStaff(3));
    await take(
      files,
      listStaff(3).map(([number, person]): PayRow => [number, person, "", "2026-06-30"]),
    );
    assert.deepEqual(
      ["1", "2", "3"].map((reference) => files.read(reference)),
      ["none", "none", "none"],
    );
  });

  it("with a last day leaves the person's other contract in the same file alone", async (t) => {
    const files = PayrollFiles.open(t);
    await take(files, listStaff(1));
    await take(files, [["1", 1, "", "2026-06-30"], ...listStaff(1)]);
    assert.equal(files.read("1"), 100);
  });
});

describe("ID details", () => {
  it("change only in a correction, once in a file, and in one part unless more is confirmed", async (t) => {
    const files = PayrollFiles.open(t);
    await take(files, listStaff(1));
    const subjects = createSubjects(files.state);
    subjects.enroll(1, [1n, 2n], 3n);

    for (const [rows, options] of [
      [[["1", renewed, ""]], { mode: "add" }],
      [[...listStaff(1), ["1", renewed, ""]], {}],
      [[["1", 2, 1]], { newPapers: ["2"] }],
      [
        [
          ["2", 2, 1],
          ["2", { ...getPapers(2), documentNumber: "X" }, ""],
        ],
        {},
      ],
    ] as [PayRow[], FileOptions][])
      assert.match(await listProblems(take(files, rows, options)), /PAPERS_DIFFER/);

    const { newPapers, toEnrol } = await take(files, [["1", renewed, 100]]);
    assert.deepEqual([newPapers, toEnrol], [[{ reference: "1", parts: ["documentNumber"] }], undefined]);
    assert.deepEqual((await take(files, [["1", 2, 100]], { newPapers: ["1"] })).toEnrol, ["1"]);
    assert.deepEqual(subjects.byId(1).papers, getPapers(2));
  });

  it("can't become another person's without a confirmation", async (t) => {
    const files = PayrollFiles.open(t);
    await take(files, [...listStaff(1), ["2", renewed, 1], ["3", 3, 1], ["4", 3, 1]]);
    assert.match(
      await listProblems(take(files, [["1", renewed, 1]], { isNew: ["2"] })),
      /would get the ID details of "2"/,
    );
    await take(files, [["1", renewed, 1]], { isNew: true, isTrial: true });
    await take(files, [["1", renewed, 1]], { isNew: ["1"] });

    const moved = { ...getPapers(3), documentNumber: "NEW 3" };
    await take(files, [
      ["3", moved, 1],
      ["4", moved, 1],
    ]);
    assert.deepEqual(createSubjects(files.state).byReference("4")?.papers, moved);
  });

  it("or a similar number make a new reference wait for a confirmation", async (t) => {
    const files = PayrollFiles.open(t);
    await take(files, listStaff(1));
    const rows: PayRow[] = [
      ["01", 2, 1],
      ["7", 1, 1],
    ];
    assert.match(await listProblems(take(files, rows)), /^2 SUBJECT_SIMILAR .*looks like.*\n3 .*has the ID details/);
    assert.match(await listProblems(take(files, rows, { isNew: ["01"] })), /^3 SUBJECT_SIMILAR[^\n]*$/);

    const { similar } = await take(files, [...rows, ["8", 8, 1], ["08", 9, 1]], { isNew: true });
    assert.deepEqual(
      similar?.map(({ reference, known }) => `${reference} ${known}`),
      ["01 1", "7 1"],
    );
  });
});

describe("one person's references", () => {
  const main: PayRow = ["A", 1, 100];
  const side: PayRow = ["B", 1, 10];
  const listAll = (files: PayrollFiles) => ["A", "B"].map((reference) => files.listRecords(reference).length);

  it("are added up on request, and then stay so until there's another", async (t) => {
    const files = PayrollFiles.open(t);
    assert.match(`${(await take(files, [main, side])).notes}`, /^These people get no answers.*A \+ B/);
    assert.equal(files.read("A"), "several");

    assert.match(`${(await take(files, [main, side], { addUp: true })).notes}`, /were added up: A \+ B\./);
    await take(files, [["B", 1, 20], main]);
    assert.deepEqual([files.read("B"), listAll(files)], [120, [1, 0]]);

    await take(files, [main, side, ["C", 1, 1]], { isNew: true });
    assert.equal(files.read("A"), "several");
  });

  it("keep their sum under the one that has it, or else has a key", async (t) => {
    const files = PayrollFiles.open(t);
    const subjects = createSubjects(files.state);
    await take(files, [main, side]);
    subjects.enroll(2, [1n, 2n], 3n);
    await take(files, [main, side], { addUp: true });
    assert.deepEqual(listAll(files), [0, 1]);

    subjects.enroll(1, [4n, 5n], 6n);
    await take(files, [main, side]);
    assert.deepEqual(listAll(files), [0, 1]);
  });

  it("aren't added to an earlier file's record, under another name, or as scorecards", async (t) => {
    const files = PayrollFiles.open(t);
    const options = { addUp: true, isNew: true, isTrial: true };
    await take(files, [main]);

    for (const [rows, mapping] of [
      [[side], {}],
      [[side, ["C", 1, 1]], {}],
      [[main, ["B", { ...getPapers(1), name: "Kim Other" }, 1]], {}],
      [[main, side], { records: [creditScore] }],
    ] as [PayRow[], Partial<ImportMapping>][])
      assert.match(`${(await take(files, rows, { ...options, mapping })).notes}`, /get no answers/);
  });

  it("are added up only where this file's rows overlap", async (t) => {
    const files = PayrollFiles.open(t);
    await take(files, [main, side, ["C", 1, 1]]);
    assert.match(`${(await take(files, [main, side], { addUp: true, isTrial: true })).notes}`, /were added up/);

    const records = [{ ...openEndedIncome, validFrom: "2025-01-01", validUntil: "2025-12-31" }];
    await take(files, [side], { addUp: true, mapping: { records } });
    assert.deepEqual(listAll(files), [1, 2]);
  });

  it("are written together, also when they stop being one person's", async (t) => {
    const files = PayrollFiles.open(t);
    await take(files, [main, ["X", 2, 1], side]);
    const { state, now } = files;
    const dataset = createDataset();
    const draft = await openDraft(state, dataset, now);

    const command = files.write(undefined, [main, ["X", 2, 1], ["B", renewed, 1], ["Y", 2, 1]], { isNew: true });
    const { changes } = await planUnsourced({ ...command, state, dataset, now, pacer: createPacer() }, draft);
    const groups = [...changes].map((group) => group.map(({ subjectId }) => subjectId));
    draft.close();
    assert.deepEqual(groups, [
      [2, 4],
      [1, 3],
    ]);
  });

  it("need a row each while their sum is current, unless the file lists everyone", async (t) => {
    const files = PayrollFiles.open(t);
    await take(files, [["X", 3, 1], ["Y", 3, 1], main, side, ["C", 2, 1]], {
      addUp: true,
      ...during("2026-01-01", midnight),
    });
    assert.match(await listProblems(take(files, [main])), /^2 VALUE_MISSING .*row for B\./);
    assert.equal((await listProblems(take(files, [main, ["X", 3, 1]]))).match(/VALUE_MISSING/g)?.length, 2);
    assert.match(await listProblems(take(files, [side])), /^2 VALUE_MISSING .*row for A\./);
    const everyone = { mapping: { lists: "everyone" }, allowEnding: 2, isTrial: true } as const;
    assert.match(await listProblems(take(files, [main], { ...everyone, leaveOut: ["B"] })), /row for B/);

    await take(files, [main], everyone);
    await take(files, [["C", 2, 1]]);
    await take(files, [main], { mapping: { records: [creditScore] } });
    files.wait(1);
    await take(files, [main]);
    assert.equal(files.read("B"), 100);
  });
});

describe("a file of everyone", () => {
  it("counts only known people with a current value as staying", async (t) => {
    const files = PayrollFiles.open(t);
    await files.take(undefined, listStaff(2));
    const endsMany = { code: "IMPORT_ENDS_MANY" };
    await assert.rejects(files.take(undefined, [["1", 1, 1, "2026-06-30"], ...listStaff(3, 5)]), endsMany);
    assert.equal((await files.take(undefined, listStaff(1, 2), during("2026-01-01", midnight))).ended, 1);
  });

  it("ends today's pay if a blank row comes before the next one", async (t) => {
    const files = PayrollFiles.open(t);
    await files.take(undefined, listStaff(2));
    const from = day(startS + 20 * 86_400);
    await files.take(
      undefined,
      [
        ["1", 1, 5, from],
        ["2", 2, "", from],
        ["2", 2, 5, from],
      ],
      withFirstDays,
    );
    assert.deepEqual([files.read("1"), files.read("2")], [100, "none"]);
  });

  it("warns of a leaver who gets answers again, and of a file of strangers", async (t) => {
    const files = PayrollFiles.open(t);
    const getNotes = async (rows: PayRow[], options: FileOptions = {}) =>
      `${(await take(files, rows, { ...options, isTrial: true })).notes ?? ""}`;
    assert.equal(await getNotes(listStaff(2)), "");
    await files.take(undefined, listStaff(2));
    await files.take(undefined, listStaff(1));

    assert.match(await getNotes(listStaff(3), during("2026-01-01", midnight)), /^These people had left.*: 2\./);
    assert.equal(await getNotes(listStaff(3), during("2026-01-01", "2026-06-30")), "");
    assert.match(
      await getNotes(
        [
          ["2", 2, 1, "2026-01-31"],
          ["2", 2, 1],
        ],
        { addUp: true },
      ),
      /had left.*: 2\./,
    );
    assert.match(await getNotes(listStaff(2, 3)), /^Nobody in this file is known/);
    assert.deepEqual(
      [await getNotes(listStaff(1, 3)), await getNotes([...listStaff(1), ...listStaff(2, 3)])],
      ["", ""],
    );
  });

  it("keeps a missing person's history up to the last import that listed them", async (t) => {
    const files = PayrollFiles.open(t, payrollHistory);
    await files.take(undefined, listStaff(2));
    files.wait(30);
    await files.take(undefined, listStaff(1));
    assert.deepEqual(files.listRecords("2"), [`100 2026-01-01 ${day(startS)}`]);
  });
});

it("a failure that isn't a row's fault is passed on as it is", async (t) => {
  const files = PayrollFiles.open(t);
  const failure = new Error("out of memory");
  t.mock.method(files.state.vault, "seal", () => assert.fail(failure));
  await assert.rejects(take(files, listStaff(1)), (error) => error === failure);
});

it("a mapping covers only the attributes and scorecards that it names", () => {
  const covers = (...records: ImportMapping["records"]) =>
    [createPay(1), createScore()].map((body) => isMapped({ ...incomeMapping, records }, payroll, body));
  assert.deepEqual(
    [covers(openEndedIncome), covers(creditScore)],
    [
      [true, false],
      [false, true],
    ],
  );
  assert.deepEqual(covers({ ...openEndedIncome, attribute: "bonus" }, { ...creditScore, scorecard: "rent" }), [
    false,
    false,
  ]);
});

it("absent people are only counted if they outnumber both 2,000 and the rows", () => {
  assert.deepEqual(
    [countManyAbsent(2_000, 1), countManyAbsent(2_001, 1), countManyAbsent(2_001, 2_001)],
    [undefined, 2_001, undefined],
  );
});
