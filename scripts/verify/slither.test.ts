import assert from "node:assert/strict";
import { test } from "node:test";
import { compareAnswers, type Finding } from "./slither.ts";

const element = { name: "open", type_specific_fields: { parent: { name: "Market" } } };
const finding: Finding = { check: "timestamp", impact: "Low", description: "", elements: [element] };
const row = "| `timestamp` | `Market.open` | 1 | A deadline. |";

test("each finding needs an answer, and each answer its number of findings", () => {
  assert.deepEqual(compareAnswers([finding], row), []);
  assert.deepEqual(compareAnswers([], row), ["No longer found: timestamp Market.open 1"]);
  assert.match(`${compareAnswers([finding, finding], row)}`, /^No answer to timestamp Market.open 2/);
  assert.match(`${compareAnswers([finding], row.replace("A deadline.", ""))}`, /^No answer/);
});
