import assert from "node:assert/strict";
import { test } from "node:test";
import { resultHashOf, utf8 } from "@quorate/core/internal";
import { hashLocalResult, hashResult } from "./result-hash.ts";

const randomKey = (): Uint8Array => crypto.getRandomValues(new Uint8Array(32));

test("a local result's hash is never used for other bytes or another job", () => {
  const [key, otherKey] = [randomKey(), randomKey()];
  const local = utf8("the result");
  assert.equal(hashLocalResult(key, local), resultHashOf(key, local));

  for (const text of ["the result", "the resulT", "the resul", "the result ", ""])
    assert.equal(hashResult(key, utf8(text)), resultHashOf(key, utf8(text)), text);
  assert.equal(hashResult(otherKey, local), resultHashOf(otherKey, local));

  const rerun = utf8("another result");
  assert.equal(hashLocalResult(key, rerun), resultHashOf(key, rerun));
});
