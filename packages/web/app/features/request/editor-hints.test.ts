import assert from "node:assert/strict";
import { it } from "node:test";
import { languages } from "@quorate/runtimes/internal";
import { getHints } from "./editor-hints.ts";

it("the editor has help and completion for every language that runs here", () => {
  const names = ["javascript", ...languages.map(({ name }) => name)];
  assert.deepEqual(
    names.filter((name) => getHints(name).length === 0),
    [],
  );
});
