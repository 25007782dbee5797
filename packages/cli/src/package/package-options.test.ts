import assert from "node:assert/strict";
import { test } from "node:test";
import { loadProgram } from "@quorate/sdk/node";
import { getUnsetValueWarnings } from "./package-options.ts";

test("warns about a value that an SQL script uses but doesn't get", async () => {
  const script = "-- :note\n.print :shown\nSELECT '12:30', \"a:b\" FROM t WHERE n > :min AND n < :max AND m > :min;";
  const { manifest, files } = await loadProgram({ program: "r.sql", runtime: "wasi", files: { "r.sql": script } });
  const unset = (...values: string[]) =>
    getUnsetValueWarnings({
      manifest: { ...manifest, program: "sqlite-3.40.1.wasm", args: ["r.sql", ...values] },
      files,
    });
  assert.deepEqual(unset("max=9"), [":min has no value, so SQL takes it for NULL. Add --arg min=VALUE."]);
  assert.deepEqual(unset("max=9", "min=1"), []);
});
