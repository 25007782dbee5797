import assert from "node:assert/strict";
import { test } from "node:test";
import { createNotes } from "./notes.ts";
import { proposeMapping } from "./presets.ts";

test("warns if current pay is dated from the hire date and the past can be queried", () => {
  const days = { attribute: "income", validFrom: "2026-01-01", validUntil: "2026-12-31" };
  const notesOf = (history: boolean, ...columns: string[]): readonly string[] => {
    const { mapping } = proposeMapping(["employee", "income", ...columns], days);
    return createNotes(mapping, { version: 1, name: "payroll", history, attributes: [], scorecards: [] }).end();
  };
  assert.match(notesOf(true, "Hire Date").join(), /count from "Hire Date" on/);
  assert.deepEqual(notesOf(false, "Hire Date"), []);
  assert.deepEqual(notesOf(true), []);
});
