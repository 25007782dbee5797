import assert from "node:assert/strict";
import { it } from "node:test";
import { describeRecord } from "./record-words.ts";

it("counts the jobs in which a provider agreed, was outvoted or was late, and names what went wrong", () => {
  assert.deepEqual(describeRecord({ aligned: 0, faults: 0, late: 0 }), { text: "No track record yet", problems: "" });
  assert.deepEqual(describeRecord({ aligned: 1_205, faults: 1, late: 2 }), {
    text: "Agreed in 1,205 of 1,208 jobs",
    problems: "1 outvoted answer, 2 missed deadlines",
  });
});
