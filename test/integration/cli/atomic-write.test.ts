import assert from "node:assert/strict";
import { test } from "node:test";
import { safeWriteFile } from "../../../packages/cli/src/state/atomic-write.ts";

test("a folder that Linux can't create although its parent exists fails at once", () => {
  assert.throws(() => safeWriteFile("/proc/nowhere/file", ""), { code: "ENOENT" });
});
