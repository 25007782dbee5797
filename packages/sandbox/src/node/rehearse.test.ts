import assert from "node:assert/strict";
import { test } from "node:test";
import { rehearse } from "./rehearse.ts";

test("the warm-up program runs to completion, so it exercises the whole engine", async () => {
  const result = await rehearse();
  assert.equal(result.kind, "ok", JSON.stringify(result));
});
