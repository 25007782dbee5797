import assert from "node:assert/strict";
import { test } from "node:test";
import { shellWord } from "./shell-word.ts";

test("an argument with line breaks is quoted on one line", { skip: process.platform === "win32" }, () => {
  assert.equal(shellWord("Ada's\\\r\n\u2028pay"), String.raw`$'Ada\'s\\\x0d\n\xe2\x80\xa8pay'`);
});
