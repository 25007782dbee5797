import assert from "node:assert/strict";
import { it, type TestContext } from "node:test";
import { NOBODY } from "@quorate/proofs/internal";
import { createDataset } from "../../testing/careers.ts";
import { PayrollFiles } from "../../testing/payroll-service.ts";
import { payroll } from "../../testing/world.ts";
import type { Pacer } from "../pacer.ts";
import { createSubjects } from "../storage/subjects.ts";
import { commitImport, finishImport, type ImportPlan, recoverImport } from "./journal.ts";

const dataset = createDataset();

/** A plan that adds groups of subjects. */
function createPlan(sizes: readonly number[], onCommit = (): void => {}): ImportPlan {
  let lastId = 0;
  const add = () => ({ subjectId: ++lastId, added: { reference: `E${lastId}`, person: NOBODY } });
  return { dataset, changes: sizes.map((length) => Array.from({ length }, add)), onCommit };
}

function createFakePacer(isDue: boolean, onPause = (): unknown => undefined): Pacer {
  return { isDue: () => isDue, pause: async () => void onPause() };
}

function openJournal(t: TestContext) {
  const { state } = PayrollFiles.open(t);
  const listLines = () =>
    state.db
      .prepare("SELECT line FROM staged ORDER BY line")
      .all()
      .map(({ line }) => line);
  return { state, listLines, countSubjects: () => createSubjects(state).counts().subjects };
}

it("a committed import is written in chunks that keep a person's references together", async (t) => {
  const { state, listLines, countSubjects } = openJournal(t);
  await commitImport(state, createPlan([49, 1, 49, 2, 1]), createFakePacer(false));
  assert.deepEqual([listLines(), countSubjects()], [[0, 1, 2, 3], 0]);

  const seen: number[] = [];
  await finishImport(
    state,
    [dataset],
    createFakePacer(true, () => seen.push(countSubjects())),
  );
  assert.deepEqual([seen, listLines()], [[50, 101, 102, 102], []]);
});

it("a time slice takes as many chunks as fit, and none is empty", async (t) => {
  const { state, listLines } = openJournal(t);
  const seen: unknown[] = [];
  await commitImport(
    state,
    createPlan([50, 50]),
    createFakePacer(false, () => seen.push(listLines())),
  );
  assert.deepEqual(seen, [[1, 2]]);
});

it("a restart finishes a committed import in its own dataset, and discards any other", async (t) => {
  const { state, listLines, countSubjects } = openJournal(t);
  recoverImport(state, [dataset]);
  await commitImport(state, createPlan([50, 1]), createFakePacer(false));
  state.db.exec("DELETE FROM staged WHERE line = 0");
  recoverImport(state, [dataset]);
  assert.deepEqual([listLines(), countSubjects()], [[], 0]);

  const second = { ...dataset, id: 2 };
  state.db.prepare("INSERT INTO dataset (id, dataset, definition) VALUES (2, '0x02', ?)").run(JSON.stringify(payroll));
  const changes = [...createPlan([50, 1]).changes].map((group) =>
    group.map((one) => ({ ...one, career: { jobs: [], doubts: [] } })),
  );
  await commitImport(state, { dataset: second, changes, onCommit: () => {} }, createFakePacer(false));
  recoverImport(state, [dataset, second]);
  assert.equal(state.db.prepare("SELECT count(*) AS n FROM career WHERE dataset_id = 2").get()?.n, 51);
});

it("an import that is aborted, or fails as it commits, leaves nothing staged", async (t) => {
  const { state, listLines } = openJournal(t);
  const fail = (): never => assert.fail("stopped");
  await assert.rejects(commitImport(state, createPlan([50, 1]), createFakePacer(true, fail)), /stopped/);
  assert.deepEqual(listLines(), []);
  await assert.rejects(commitImport(state, createPlan([1], fail), createFakePacer(false)), /stopped/);
  assert.deepEqual(listLines(), []);

  const closeAndFail = (): never => {
    state.db.close();
    return fail();
  };
  await assert.rejects(commitImport(state, createPlan([1]), createFakePacer(true, closeAndFail)), /stopped/);
});
