import assert from "node:assert/strict";
import { test } from "node:test";
import { FatalError, isQuorateError, QuorateError, RetryableError } from "./errors.ts";

test("an error has its code, cause, docs path, details and class name", () => {
  const cause = new Error("below");
  const error = new FatalError("BROKEN", "It broke.", { cause, docsPath: "a.md", details: { seat: 2 } });
  assert.equal(error.code, "BROKEN");
  assert.equal(error.name, "FatalError");
  assert.equal(error.cause, cause);
  assert.equal(error.docsPath, "a.md");
  assert.deepEqual(error.details, { seat: 2 });
});

test("an error has no cause unless one is given", () => {
  assert.equal("cause" in new RetryableError("LATER", "Later."), false);
});

test("isQuorateError checks the class and code", () => {
  assert.equal(isQuorateError(new QuorateError("A", "a")), true);
  assert.equal(isQuorateError(new RetryableError("A", "a"), "A"), true);
  assert.equal(isQuorateError(new RetryableError("A", "a"), "B"), false);
  assert.equal(isQuorateError(new Error("A")), false);
});

test("instanceof accepts errors from a second copy of the module, and still tells the classes apart", async () => {
  const copy = (await import(new URL("./errors.ts?copy", import.meta.url).href)) as typeof import("./errors.ts");
  assert.notEqual(copy.FatalError, FatalError);
  class OwnError extends FatalError {}
  const classesOf = (value: unknown) =>
    [QuorateError, FatalError, RetryableError, OwnError]
      .filter((type) => value instanceof type)
      .map(({ name }) => name);
  assert.deepEqual(classesOf(new copy.FatalError("A", "a")), ["QuorateError", "FatalError"]);
  assert.deepEqual(classesOf(new copy.RetryableError("A", "a")), ["QuorateError", "RetryableError"]);
  assert.deepEqual(classesOf(new copy.QuorateError("A", "a")), ["QuorateError"]);
  assert.deepEqual(classesOf(new OwnError("A", "a")), ["QuorateError", "FatalError", "OwnError"]);
  for (const value of [new Error("a"), { code: "A" }, "A", null, undefined]) assert.deepEqual(classesOf(value), []);
  assert.ok(copy.isQuorateError(new OwnError("A", "a"), "A"));
});
