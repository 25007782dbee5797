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

test("a code types its details, and other errors keep their type", () => {
  const explain = (error: QuorateError): string =>
    isQuorateError(error, "FUNDS_MISSING") ? error.details.needed : error.message;

  assert.equal(explain(new RetryableError("FUNDS_MISSING", "", { details: { needed: "2", available: "1" } })), "2");
  assert.equal(explain(new FatalError("MY_OWN", "own", { details: { needed: 2 } })), "own");
  // @ts-expect-error: the details of a known code are checked
  assert.equal(explain(new FatalError("JOB_ALREADY_PAID", "paid", { details: { jobid: "0x01" } })), "paid");
});

// This holds for all packages, which are type-checked together with their tests.
declare module "./errors.ts" {
  interface ErrorChecks {
    details: true;
  }
}
