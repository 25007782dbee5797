// What 0.6.0 stored in `records`, all without a source unless one is named:
//
// 1, 2   pay of 100 for 2026, and a scorecard from 20 days later. 1 also has pay of 90 for 2025, and a key
// 3      pay, and a job in the source b
// 4, N   pay. N has no ID details
// 5      erased
// A + B  a sum of 100 and 10, under A, who has a key
// C + D  such a sum, of which the source a has taken over C
// E, F   one person, whose pay wasn't added up
import assert from "node:assert/strict";
import { it, type TestContext } from "node:test";
import { askIncome, askScore, getPapers, listStaff, type PayRow, PayrollFiles } from "../../testing/payroll-service.ts";
import { day, startS } from "../../testing/world.ts";
import { countUnconfirmed } from "./freshness.ts";
import { migrateToDefaultSource } from "./migrate-default-source.ts";
import { createSubjects } from "./subjects.ts";

const DAY_S = 86_400;
const changes = { mapping: { lists: "changes" } } as const;
const upgrade = (t: TestContext, name = "records") => PayrollFiles.upgrade(t, name, startS + 20 * DAY_S);
const readAll = (files: PayrollFiles, references: string) => references.split(" ").map((one) => files.read(one));

it("everyone gets the answers that they got before, or is refused for the same reason", (t) => {
  const files = upgrade(t);
  assert.deepEqual(readAll(files, "1 2 4 N A B"), [100, 100, 100, 70, 110, 110]);
  assert.deepEqual(readAll(files, "3 C D E F 5"), [...Array(3).fill("unsourced"), "several", "several", "unknown"]);
  assert.deepEqual(
    [files.read("1", askIncome(Date.UTC(2025, 5) / 1_000)), files.read("2", askScore(files.now))],
    [90, 1],
  );

  const subjects = createSubjects(files.state);
  const signedIn = ["1", "B", "C", "5"].map((login) => subjects.byLogin(login, files.now)?.papers);
  assert.deepEqual(signedIn, [getPapers(1), getPapers(10), getPapers(11), undefined]);
});

it("leaves and hosted copies stay, so that consents do, and a second run changes nothing", (t) => {
  const { state } = upgrade(t);
  const read = (sql: string) => state.db.prepare(sql).all().map(Object.values);
  assert.deepEqual(read("SELECT id, substr(leaf, 1, 6), copy_of FROM record WHERE leaf <> '0' ORDER BY id"), [
    [1, "527075", null],
    [3, "147701", null],
    [11, "118848", null],
    [12, "108736", null],
    [16, "766389", 3],
    [17, "207434", 11],
    [18, "147574", 12],
    [19, "960208", 1],
  ]);

  const changed = read("SELECT total_changes()");
  migrateToDefaultSource(state);
  assert.deepEqual(read("SELECT total_changes()"), changed);
});

it("each attribute keeps the date of its last import, and the mapping's last day is still announced", async (t) => {
  const files = upgrade(t);
  const parts = files.status().defaultSource.map(({ attributes, asOf }) => `${attributes} ${day(asOf)}`);
  assert.deepEqual(parts, ["income 2026-09-21", "debt,score 2026-10-11"]);
  await assert.rejects(files.take(undefined, listStaff(1), { asOf: "2026-09-20" }), /older/);

  files.wait(41);
  assert.deepEqual([files.read("2"), files.read("2", askScore(files.now))], ["expired", 1]);
  assert.equal(countUnconfirmed(files.state, 1, undefined, Date.UTC(2026, 11, 2) / 1_000).ending?.records, 10);
});

it("the next import ends the leavers whom 0.6.0 kept, and leaves erased people out", async (t) => {
  const files = upgrade(t);
  const rows: PayRow[] = [...listStaff(2), ...listStaff(1, 5), ["A", 10, 101], ["B", 10, 11], ["E", 12, 100]];
  const { ended, subjects, notes } = await files.take(undefined, rows, { heading: "team", allowEnding: 5 });
  assert.deepEqual([ended, subjects, /no answers/.test(`${notes}`)], [5, 0, false]);
  assert.deepEqual(readAll(files, "1 3 4 5 B C E"), [100, 5, "none", "unknown", 112, 100, 100]);
});

it("a sum's parts are never mixed with a newer value of one of them", async (t) => {
  const files = upgrade(t);
  await files.take(undefined, [["B", 10, 11]], changes);
  assert.equal(files.read("A"), "noValue");
  await files.take(undefined, [["A", 10, 101]], changes);
  assert.equal(files.read("A"), 112);

  files.settle("ended", "a/C");
  assert.equal(files.read("D"), "noValue");
});

it("a take-over goes on where 0.6.0 left it", async (t) => {
  const files = upgrade(t);
  await files.take("c", [["D", 11, 10]], { takeOver: true });
  await files.take("d", [["B", 10, 10]], { takeOver: true });
  assert.deepEqual(readAll(files, "D A"), [110, "unsourced"]);
});

it("an import that 0.6.0 had committed is finished", (t) => {
  assert.deepEqual(readAll(upgrade(t, "killed-import"), "1 2 9 4 A"), [120, "none", 50, 100, 110]);
});
