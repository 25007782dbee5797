import assert from "node:assert/strict";
import { test } from "node:test";
import { assertCode } from "@quorate/testkit";
import { readShared, toLinkPart } from "./share.ts";

const json = { name: "Zoë – 100 €", list: [1, "2", null], nested: { a: true } };

test("reads shared data from a link, its last part, or plain text", () => {
  const part = toLinkPart(json);
  assert.match(part, /^[A-Za-z0-9_-]+$/);
  for (const text of [part, `https://example.test/app/#/check/${part}`, `  ${JSON.stringify(json)}\n`]) {
    assert.deepEqual(readShared(text, "a receipt"), json);
  }
});

test("rejects anything else with a clear error", async () => {
  for (const text of ["", "   ", "hello", "{", "https://example.test/#/check/", "x".repeat(1_000_001)]) {
    await assertCode(() => readShared(text, "a receipt"), "SHARED_TEXT_INVALID");
  }
});
