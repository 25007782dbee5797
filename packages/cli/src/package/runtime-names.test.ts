import assert from "node:assert/strict";
import { test } from "node:test";
import { languages } from "@quorate/runtimes/internal";
import { runtimeNames } from "./runtime-names.ts";

test("the help names every language", () => {
  assert.equal(
    runtimeNames,
    [...languages.map(({ name }) => name), "python-3.11", "python-3.13", "js or wasi"].join(", "),
  );
});
