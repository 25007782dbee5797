import assert from "node:assert/strict";
import { test } from "node:test";
import { readReference } from "./login.ts";

test("a login's reference is a text or a whole number, and never an unverified address", () => {
  assert.equal(readReference({ employee: 42 }, "employee"), "42");
  for (const employee of [undefined, ["E-1"], 2 ** 53])
    assert.throws(() => readReference({ employee }, "employee"), /no claim/);

  const claims = JSON.parse('{ "email": "ada@pay.example", "email_verified": true }');
  assert.equal(readReference(claims, "email"), "ada@pay.example");
  assert.throws(() => readReference({ email: claims.email }, "email"), /hasn't verified/);
});
