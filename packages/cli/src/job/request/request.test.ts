import assert from "node:assert/strict";
import { test } from "node:test";
import { parseCommitWindow } from "./request.ts";

test("the default commit window grows with the time limit", () => {
  assert.equal(parseCommitWindow({}, 60_000), 3_600);
  assert.equal(parseCommitWindow({}, 2_400_000), 4_800);
  assert.equal(parseCommitWindow({ commitWindow: "1h" }, 2_400_000), 3_600);
});
