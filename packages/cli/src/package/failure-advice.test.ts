import assert from "node:assert/strict";
import { test } from "node:test";
import { buildManifest } from "@quorate/testkit";
import { withAdvice } from "./failure-advice.ts";

const pkg = { manifest: buildManifest(), files: new Map() };

test("names the alternative to a module that can't run", () => {
  assert.match(withAdvice(pkg, "ModuleNotFoundError: No module named 'scipy'"), /Use numpy, pandas or statistics/);
});

test("names the flag that would help", () => {
  assert.match(withAdvice(pkg, "EOFError: EOF when reading a line"), /name it with --stdin\. It said:\nEOFError/);
});
