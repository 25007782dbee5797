import assert from "node:assert/strict";
import { test } from "node:test";
import { rehearse } from "./rehearse.ts";

test("the rehearsal's program runs to its end, so all of the engine has been used", async () => {
  const result = await rehearse();
  assert.equal(result.kind, "ok", JSON.stringify(result));
});
