import assert from "node:assert/strict";
import { test } from "node:test";
import { splitJsonArray, splitJsonObject } from "./printed-json.ts";

const SOURCES = ["3.10", "-0", "1E400", "-Infinity", "null", '""', '"\\\\"', '"\\",]: NaN"', "[]", '{"a": [1.0, {}]}'];

test("any two values keep their source text and their order", () => {
  for (const first of SOURCES) {
    for (const second of SOURCES) {
      assert.deepEqual(splitJsonArray(` [${first} ,\n${second}]\n`), [first, second]);

      const members = splitJsonObject(`{"10": ${first},"9":${second} }`) ?? assert.fail();
      assert.deepEqual([...members].flat(), ["10", first, "9", second]);
    }
  }
  assert.deepEqual([splitJsonArray("[ ]"), splitJsonObject("{}")], [[], new Map()]);
});

test("rejects invalid JSON and repeated names", () => {
  for (const text of ['{"a":1,"\\u0061":2}', '{"a":1}{"a":2}', '{"a":01}', '{"a":1NaN}', "{NaN:1}", "{", "[1]"])
    assert.equal(splitJsonObject(text), undefined, text);
});
