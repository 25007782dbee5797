import assert from "node:assert/strict";
import { test } from "node:test";
import { findOutputWarnings } from "./internal.ts";
import { packageScript } from "./testing/python-package.ts";

test("reports a repeated RuntimeWarning once", () => {
  const log = "a.py:1: RuntimeWarning: overflow\na.py:2: RuntimeWarning: overflow\n";
  assert.deepEqual(findOutputWarnings(packageScript(""), new Uint8Array(), log), [
    "Check the result, because the script warned: RuntimeWarning: overflow",
  ]);
});

test("reports an assignment that pandas 3 ignores", () => {
  const log = "a.py:7: ChainedAssignmentError: A value is being set on a copy\n";
  assert.match(findOutputWarnings(packageScript(""), new Uint8Array(), log).join(), /at a.py:7 changes nothing/);
});
