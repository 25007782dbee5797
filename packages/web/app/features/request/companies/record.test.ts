import assert from "node:assert/strict";
import { it } from "node:test";
import { emptyRecord } from "../../../parts/seats.ts";
import { recordWords } from "./record.ts";

it("what went wrong with a provider is said before anybody chooses it", () => {
  const record = emptyRecord(`0x${"11".repeat(20)}`);
  assert.deepEqual(recordWords(record), { text: "No jobs yet", wrong: "" });
  assert.deepEqual(recordWords({ ...record, aligned: 5, faults: 1, late: 2 }), {
    text: "Right in 5 of 8 jobs",
    wrong: "1 wrong answer, too late 2 times",
  });
});
