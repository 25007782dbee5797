import assert from "node:assert/strict";
import { test } from "node:test";
import { compileCircuit } from "./compile.ts";

test("simultaneous compilations each fail with their own message", async () => {
  await Promise.all([
    assert.rejects(compileCircuit("pragma circom 2.1.0; nonsense"), /^Error: circom failed:\n.*Missing semicolon/),
    assert.rejects(compileCircuit("pragma circom 2.1.0;"), /^Error: circom failed:\n.*No main specified/),
  ]);
});
