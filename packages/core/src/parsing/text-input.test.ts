import assert from "node:assert/strict";
import { test } from "node:test";
import { oneLine, visibleText } from "./text-input.ts";

test("untrusted text can't clear a terminal or reverse its direction", () => {
  assert.equal(visibleText("Zoë 東京 👋\n\tnext line"), "Zoë 東京 👋\n\tnext line");
  assert.equal(visibleText("\u001b[2J\u009b31m\u202etxt.exe\r"), "\\u001b[2J\\u009b31m\\u202etxt.exe\\u000d");
});

test("no kind of line break is left in one line", () => {
  const line = oneLine("a\n\r\v\f\u0085\u2028\u2029b");
  assert.equal(line, "a\\n\\u000d\\u000b\\u000c\\u0085\\u2028\\u2029b");
  assert.equal(oneLine(line), line);
});
