import assert from "node:assert/strict";
import { test } from "node:test";
import { isQuorateError } from "@quorate/core";
import fc from "fast-check";
import { decodeState, encodeState } from "./codec.ts";

fc.configureGlobal({ seed: Number(process.env.SEED ?? 1) });
test("round-trips bigint, bytes, Map, Set and awkward keys", () => {
  const leaf = fc.oneof(
    fc.string(),
    fc.double({ noNaN: true, noDefaultInfinity: true }).map((n) => (Object.is(n, -0) ? 0 : n)),
    fc.boolean(),
    fc.constant(null),
    fc.bigInt(),
    fc.uint8Array(),
  );
  const { tree } = fc.letrec((tie) => ({
    tree: fc.oneof(
      { depthSize: "small" },
      leaf,
      fc.array(tie("tree"), { maxLength: 4 }),
      fc.dictionary(fc.oneof(fc.string(), fc.constant("$q"), fc.constant("v")), tie("tree"), {
        maxKeys: 4,
        noNullPrototype: true,
      }),
      fc.array(fc.tuple(fc.string(), tie("tree")), { maxLength: 3 }).map((pairs) => new Map(pairs)),
      fc.array(leaf, { maxLength: 3 }).map((items) => new Set(items)),
    ),
  }));
  fc.assert(fc.property(tree, (value) => assert.deepEqual(decodeState(encodeState(value)), value)));
  for (const bad of [Number.NaN, () => 1, new Date(), Symbol("x")]) {
    assert.throws(
      () => encodeState({ bad }),
      (error) => isQuorateError(error, "STATE_UNSTORABLE"),
    );
  }
  for (const text of [
    "{",
    '{"$q":"n","v":"x"}',
    '{"$q":"b","v":5}',
    '{"$q":"m","v":[1]}',
    '{"$q":"o"}',
    '{"$q":"y"}',
  ]) {
    assert.throws(
      () => decodeState(text),
      (error) => isQuorateError(error, "STATE_CORRUPT"),
    );
  }
});
