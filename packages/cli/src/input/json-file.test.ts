import assert from "node:assert/strict";
import { test } from "node:test";
import { inspect } from "node:util";
import { readTextFile } from "./json-file.ts";

test("a URL in place of a file is refused without its key", () => {
  assert.throws(
    () => readTextFile("https://rpc.example/v2/hunter2?key=hunter2", "network file"),
    (error) => /rpc\.example.* is a URL/.test(String(error)) && !inspect(error).includes("hunter2"),
  );
});
