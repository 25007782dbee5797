import assert from "node:assert/strict";
import { test } from "node:test";
import { visibleText } from "./text-input.ts";

test("untrusted text can't clear a terminal or reverse its direction", () => {
  assert.equal(visibleText("Zoë 東京 👋\n\tnext line"), "Zoë 東京 👋\n\tnext line");
  assert.equal(visibleText("\u001b[2J\u009b31m\u202etxt.exe\r"), "\\u001b[2J\\u009b31m\\u202etxt.exe\\u000d");
});
