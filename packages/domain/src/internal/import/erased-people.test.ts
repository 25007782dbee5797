import assert from "node:assert/strict";
import { it } from "node:test";
import { getPapers, PayrollFiles } from "../../testing/payroll-service.ts";
import { createErasures } from "../storage/erasures.ts";
import { createSubjects } from "../storage/subjects.ts";
import { createErasedCheck } from "./erased-people.ts";
import type { Import } from "./report.ts";

const papers = getPapers(1);
const renewed = { ...papers, documentNumber: "NEW 1" };

it("an erased person stays out under any number, until the operator names them", (t) => {
  const { state } = PayrollFiles.open(t);
  createErasures(state).add(["E1", "a/7"], papers);
  const isErased = (settings: Partial<Import>, reference: string, details?: typeof papers) =>
    createErasedCheck({ state, ...settings } as Import)({ reference, papers: details });

  assert.equal(isErased({}, "E1"), true);
  assert.equal(isErased({}, "E2", papers), true);
  assert.equal(isErased({ sourceName: "a" }, "7", renewed), true);
  assert.equal(isErased({ isNew: true }, "E1", papers), true);
  assert.equal(isErased({ isNew: ["E2"] }, "E1", papers), true);

  assert.equal(isErased({}, "E1", getPapers(2)), false);
  assert.equal(isErased({ sourceName: "b" }, "7", renewed), false);
  assert.equal(isErased({ isNew: ["E1"] }, "E1", papers), false);
  assert.equal(isErased({ sourceName: "a", isNew: ["a/7"] }, "7", papers), false);
});

it("someone who was brought back stays in, but whoever took their number doesn't let them in", (t) => {
  const { state } = PayrollFiles.open(t);
  const subjects = createSubjects(state);
  const isErased = createErasedCheck({ state } as Import);
  for (const person of [1, 2, 3]) createErasures(state).add([`E${person}`], getPapers(person));
  subjects.upsert("E1", papers);
  subjects.upsert("E2");
  subjects.upsert("E3", getPapers(4));

  assert.equal(isErased({ reference: "X1", papers }), false);
  assert.equal(isErased({ reference: "E1", papers: renewed }), false);
  assert.equal(isErased({ reference: "E1", papers: undefined }), false);
  assert.equal(isErased({ reference: "E2", papers: getPapers(2) }), false);
  assert.equal(isErased({ reference: "E3", papers: getPapers(3) }), true);
});
